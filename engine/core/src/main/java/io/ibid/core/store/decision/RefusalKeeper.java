package io.ibid.core.store.decision;

import io.ibid.core.env.PeerKey;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.record.DocumentKey;

/** Keeps the versions that this peer refuses. Only a server has an implementation, which devices thus need not load. */
public interface RefusalKeeper {
    RefusalKeeper NONE = new RefusalKeeper() {};

    /** Starts to collect the refused versions of one session with a device. Loop only. */
    default Collector collectFrom(PeerKey device, String userId) {
        return Collector.NONE;
    }

    /** Starts to drop the versions that need no keeping any more. Loop only. */
    default void expire() {}

    /** Sees one unit at a time: first under the write lock, and then on the loop. */
    interface Collector {
        Collector NONE = new Collector() {};

        /** Returns the unit's proposal, or a {@code Need} for the refused versions that have not come whole. */
        default Proposal review(Head head, IncomingUnit unit, Refusals refusals, Proposal proposal) {
            return proposal;
        }

        /** Called for each document that a NEED has named. */
        default void onRequested(DocumentKey document) {}

        /** Whether the document comes on request, in place of a version that was refused. */
        default boolean wasRequested(DocumentKey document) {
            return false;
        }

        /** Called once the last reviewed unit is durable. */
        default void onApplied() {}
    }
}
