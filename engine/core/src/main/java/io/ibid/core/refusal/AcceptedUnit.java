package io.ibid.core.refusal;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.change.Reception;
import io.ibid.core.store.change.UnitAuthors;
import io.ibid.core.store.image.Attribution;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Signatory;
import io.ibid.core.store.record.StoreId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A refused version that an operator has accepted, with the rules for merging it.
 *
 * @param sender the server's own store, so that every device is sent the result, the author's too
 */
record AcceptedUnit(StoreId sender, DocumentKey key, Delta delta, String userId, long receivedAtMs)
        implements IncomingUnit, Reception.OfEverything, UnitAuthors {
    @Override
    public Deltas open() {
        return Deltas.of(List.of(new Staged(key, delta)));
    }

    @Override
    public List<SidePut> sidePuts() {
        return List.of();
    }

    @Override
    public Reception reception() {
        return this;
    }

    @Override
    public UnitAuthors authors() {
        return this;
    }

    /** Nobody has checked whose events the version has, so feeds get the weakest authorship. */
    @Override
    public Attribution.Contributor contributorOf(@Nullable Signatory signer, VersionVector news) {
        return new Attribution.Contributor(
                userId, null, Attribution.Authorship.RELAYED, HybridClock.milliseconds(news.maxHlc()));
    }

    @Override
    public Settlement settlement() {
        return Settlement.ALL_EDITS;
    }

    /** The author may have copied the token of an attachment without the right to read it. */
    @Override
    public boolean trustsReferences() {
        return false;
    }
}
