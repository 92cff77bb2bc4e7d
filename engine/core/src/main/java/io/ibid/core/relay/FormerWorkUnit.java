package io.ibid.core.relay;

import io.ibid.core.crdt.Delta;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.change.Reception;
import io.ibid.core.store.change.SignatureRules;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Signatory;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.store.record.VersionSignature;
import java.util.List;
import java.util.function.ToIntBiFunction;

/**
 * Copies of a former user that this device has just signed, with the rules for merging them.
 *
 * @param sender the device's own store, so that no remote peer is taken to have them
 * @param ranks see {@link SignatureRules#rankOf}
 */
record FormerWorkUnit(
        StoreId sender, List<Staged> versions, Signatory author, ToIntBiFunction<DocumentKey, VersionSignature> ranks)
        implements IncomingUnit, Reception.OfEverything, SignatureRules {

    @Override
    public Deltas open() {
        return Deltas.of(versions);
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
    public boolean tracksOwnCommits() {
        return true;
    }

    /** The author may have copied the token of an attachment without the right to read it. */
    @Override
    public boolean trustsReferences() {
        return false;
    }

    @Override
    public SignatureRules signatures() {
        return this;
    }

    @Override
    public Signatory verify(DocumentKey key, Delta signedForm, VersionSignature signature) {
        return author;
    }

    @Override
    public boolean isEntitled(DocumentKey key, VersionSignature signature, Published head) {
        return true;
    }

    @Override
    public int rankOf(DocumentKey key, VersionSignature signature) {
        return ranks.applyAsInt(key, signature);
    }

    @Override
    public boolean keepsSignatures() {
        return true;
    }

    @Override
    public boolean keepsSignedCopies(DocumentKey key) {
        return true;
    }
}
