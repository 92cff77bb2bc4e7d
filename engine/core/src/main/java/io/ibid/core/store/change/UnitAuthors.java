package io.ibid.core.store.change;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.image.Attribution;
import io.ibid.core.store.record.Signatory;
import org.jspecify.annotations.Nullable;

/** Tells feeds who has contributed the deltas of a unit. The holder of the write lock calls these methods. */
public interface UnitAuthors {

    /** Returns the time of the wall clock at which the unit was complete. */
    long receivedAtMs();

    /**
     * Returns the contributor of a delta.
     *
     * @param signer null if the delta rests on its sender's right alone
     * @param news the delta's events that the document lacked
     */
    Attribution.Contributor contributorOf(@Nullable Signatory signer, VersionVector news);
}
