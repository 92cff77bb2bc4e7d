package io.ibid.core.sync.wire;

import io.ibid.core.sync.reconcile.HashFilter;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;

/**
 * The steps of HELD, by which a sender learns which of some changed documents the receiver holds. No query selects
 * these documents any more. So they are sent only to a receiver that has an older version, which its query does select.
 * Immutable.
 */
public sealed interface HeldStep {

    /** Returns whether the sender of the direction sends this step, rather than its receiver. */
    default boolean isFromSender() {
        return this instanceof Ask || this instanceof Listing;
    }

    /** Sender: asks about this many documents, from 1 to {@link SyncThreshold#HELD_CANDIDATES}. */
    record Ask(int candidates) implements HeldStep {}

    /**
     * Receiver: a filter of all documents that it holds. Ends the exchange, and also replaces later ones until the
     * lane's next CUT.
     */
    record Filter(HashFilter held) implements HeldStep {}

    /** Receiver: a filter would be larger than a list of the candidates, so it asks for that list. */
    record ListRequest() implements HeldStep {}

    /** Sender: the keyed hashes of the candidates. */
    record Listing(List<Long> hashes) implements HeldStep {
        public Listing {
            hashes = List.copyOf(hashes);
        }
    }

    /**
     * Receiver: which of the listed candidates it holds. Ends the exchange.
     *
     * @param indexes their indexes in the list, ascending from 0
     */
    record Hits(List<Integer> indexes) implements HeldStep {
        public Hits {
            indexes = List.copyOf(indexes);
        }
    }
}
