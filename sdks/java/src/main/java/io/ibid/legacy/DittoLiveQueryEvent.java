package io.ibid.legacy;

import io.ibid.core.live.Difference;
import java.math.BigInteger;
import java.util.List;

/** What has changed since the last call of a live query. */
public sealed interface DittoLiveQueryEvent {

    /** Whether it is the first call. */
    default boolean isInitial() {
        return this instanceof Initial;
    }

    /** A number that is the same on all peers for the same documents in the same order: 64 bits, not negative. */
    default BigInteger hash(List<DittoDocument> documents) {
        return ContentHash.of(documents);
    }

    /** The {@link #hash} as four words that people can read to each other. */
    default String hashMnemonic(List<DittoDocument> documents) {
        return ContentHash.mnemonic(hash(documents));
    }

    /**
     * The first call: these are the documents that matched when the live query began. It comes once and before all
     * others.
     */
    final class Initial implements DittoLiveQueryEvent {
        static final Initial EVENT = new Initial();

        private Initial() {}

        @Override
        public String toString() {
            return "Initial";
        }
    }

    /**
     * A later call. To make the new list out of the old one: take out what is deleted and what moves away; then, in
     * ascending order, put what is inserted and what moves in at its index in the new list, and replace what is
     * updated.
     */
    final class Update implements DittoLiveQueryEvent {
        /** The documents of the last call. */
        public final List<DittoDocument> oldDocuments;

        /** Indices in the new list, ascending. */
        public final List<Integer> insertions;

        /** Indices in the old list, ascending. */
        public final List<Integer> deletions;

        /**
         * Indices in the new list, ascending, of documents with another content than before; also of such that moved.
         */
        public final List<Integer> updates;

        /** Documents that are in another order; one that is merely pushed along by others is not among them. */
        public final List<DittoLiveQueryMove> moves;

        Update(List<DittoDocument> old, Difference difference) {
            this.oldDocuments = old;
            this.insertions = difference.insertions();
            this.deletions = difference.deletions();
            this.updates = difference.updates();
            this.moves = moves(difference);
        }

        /** {@link #oldDocuments}. */
        public List<DittoDocument> getOldDocuments() {
            return oldDocuments;
        }

        /** {@link #insertions}. */
        public List<Integer> getInsertions() {
            return insertions;
        }

        /** {@link #deletions}. */
        public List<Integer> getDeletions() {
            return deletions;
        }

        /** {@link #updates}. */
        public List<Integer> getUpdates() {
            return updates;
        }

        /** {@link #moves}. */
        public List<DittoLiveQueryMove> getMoves() {
            return moves;
        }

        @Override
        public String toString() {
            return "Update[insertions=" + insertions + ", deletions=" + deletions + ", updates=" + updates + ", moves="
                    + moves + "]";
        }

        static List<DittoLiveQueryMove> moves(Difference difference) {
            return difference.moves().stream()
                    .map(move -> new DittoLiveQueryMove(move.from(), move.to()))
                    .toList();
        }
    }
}
