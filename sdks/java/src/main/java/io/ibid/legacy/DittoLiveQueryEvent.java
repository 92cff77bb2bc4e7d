package io.ibid.legacy;

import io.ibid.core.live.Difference;
import java.math.BigInteger;
import java.util.List;

/** The changes since the previous callback of a live query. */
public sealed interface DittoLiveQueryEvent {

    /** Returns whether this is the first callback. */
    default boolean isInitial() {
        return this instanceof Initial;
    }

    /** Returns a non-negative 64-bit hash. It is the same on all peers for the same documents in the same order. */
    default BigInteger hash(List<DittoDocument> documents) {
        return ContentHash.of(documents);
    }

    /** Returns the {@link #hash} as four words that people can read to each other. */
    default String hashMnemonic(List<DittoDocument> documents) {
        return ContentHash.mnemonic(hash(documents));
    }

    /**
     * The event of the first callback, which has the documents that matched when the live query began. It occurs once,
     * before all others.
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
     * The event of a later callback. To turn the old list into the new one, first remove the deleted and the moved
     * documents. Then, in ascending order, add the inserted and the moved documents at their indices in the new list,
     * and replace the updated ones.
     */
    final class Update implements DittoLiveQueryEvent {
        /** The documents of the previous callback. */
        public final List<DittoDocument> oldDocuments;

        /** The indices of the inserted documents in the new list, in ascending order. */
        public final List<Integer> insertions;

        /** The indices of the deleted documents in the old list, in ascending order. */
        public final List<Integer> deletions;

        /**
         * The indices in the new list of the documents whose content changed, in ascending order. They include
         * documents that also moved.
         */
        public final List<Integer> updates;

        /**
         * The documents whose relative order changed. A document whose index shifts only because of others does not
         * count as moved.
         */
        public final List<DittoLiveQueryMove> moves;

        Update(List<DittoDocument> old, Difference difference) {
            this.oldDocuments = old;
            this.insertions = difference.insertions();
            this.deletions = difference.deletions();
            this.updates = difference.updates();
            this.moves = moves(difference);
        }

        /** Returns {@link #oldDocuments}. */
        public List<DittoDocument> getOldDocuments() {
            return oldDocuments;
        }

        /** Returns {@link #insertions}. */
        public List<Integer> getInsertions() {
            return insertions;
        }

        /** Returns {@link #deletions}. */
        public List<Integer> getDeletions() {
            return deletions;
        }

        /** Returns {@link #updates}. */
        public List<Integer> getUpdates() {
            return updates;
        }

        /** Returns {@link #moves}. */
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
