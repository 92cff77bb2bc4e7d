package io.ibid.core.sync.wire;

import io.ibid.core.sync.reconcile.HashFilter;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;

/**
 * The steps of HELD, by which a sender learns which of some changed documents the receiver holds. No query selects these documents any
 * more, so they are sent only to a receiver with an older version that its query does select. Immutable.
 */
public sealed interface Holding {

    /** Whether the sender of the direction sends this step, rather than its receiver. */
    default boolean isFromSender() {
        return this instanceof Ask || this instanceof Listing;
    }

    /** Sender: asks about this many documents, from 1 to {@link SyncThreshold#HELD_CANDIDATES}. */
    record Ask(int candidates) implements Holding {}

    /** Receiver: all that it holds. Ends the exchange, and also answers later ones until the lane's next CUT. */
    record Filter(HashFilter held) implements Holding {}

    /** Receiver: a filter would be larger than a list of the candidates, so it asks for that list. */
    record ListPlease() implements Holding {}

    /** Sender: the keyed hashes of the candidates. */
    record Listing(List<Long> hashes) implements Holding {
        public Listing {
            hashes = List.copyOf(hashes);
        }
    }

    /**
     * Receiver: which of the listed candidates it holds. Ends the exchange.
     *
     * @param places their indexes in the list, ascending from 0
     */
    record Hits(List<Integer> places) implements Holding {
        public Hits {
            places = List.copyOf(places);
        }
    }
}
