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
        return this instanceof Question || this instanceof Listing;
    }

    /** Sender: opens the exchange. */
    sealed interface Question extends HeldStep {
        /** The count of a question that has no candidates and wants only the filter, since the wire has no count of 0. */
        int FILTER_ONLY = 1;

        /** Returns the number of documents in question, from 1 to {@link SyncThreshold#HELD_CANDIDATES}. */
        int candidates();

        /**
         * Returns the most documents for which the receiver responds with a filter. A list takes eight bytes for each
         * candidate, and a filter a byte and a quarter for each document.
         */
        default int filterItemsMax() {
            return SyncThreshold.HELD_FILTER_ITEMS.cap(6 * candidates() + Long.BYTES);
        }
    }

    /** The question concerns the copies that any of the receiver's queries selects. */
    record Ask(int candidates) implements Question {}

    /**
     * The question concerns only the copies that these queries select.
     *
     * @param queries their ids, ascending
     */
    record AskOfQueries(int candidates, List<Long> queries) implements Question {
        public AskOfQueries {
            queries = List.copyOf(queries);
        }
    }

    /**
     * Receiver: a filter of all copies that the question concerns. Ends the exchange, and also replaces later ones until the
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

        /** Returns the list that a {@link Question#FILTER_ONLY} owes a receiver without a filter. Its hits mean nothing. */
        public static Listing ofNoCandidates() {
            return new Listing(List.of(0L));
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
