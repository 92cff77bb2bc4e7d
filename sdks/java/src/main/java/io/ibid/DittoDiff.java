package io.ibid;

import io.ibid.core.live.Difference;
import java.util.Collections;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The difference between a result and the previous one. Items are identified by {@code _id}, or by their whole content
 * if they have none. Immutable.
 *
 * <p>To turn the old list into the new one, first remove the deleted and the moved items. Then, in ascending order, add
 * the inserted and the moved items at their indices in the new list, and replace the updated items. An item whose index
 * shifts only because of other items does not count as moved.
 */
public final class DittoDiff {
    private final Set<Integer> insertions;
    private final Set<Integer> deletions;
    private final Set<Integer> updates;
    private final List<Move> moves;

    /** Creates an empty diff. */
    public DittoDiff() {
        this(Difference.NONE);
    }

    DittoDiff(Difference difference) {
        insertions = set(difference.insertions());
        deletions = set(difference.deletions());
        updates = set(difference.updates());
        moves = difference.moves().stream()
                .map(move -> new Move(move.from(), move.to()))
                .toList();
    }

    private static Set<Integer> set(List<Integer> indices) {
        return Collections.unmodifiableSet(new LinkedHashSet<>(indices));
    }

    /** Returns the indices of the inserted items in the new list, in ascending order. */
    public Set<Integer> getInsertions() {
        return insertions;
    }

    /** Returns the indices of the deleted items in the old list, in ascending order. */
    public Set<Integer> getDeletions() {
        return deletions;
    }

    /**
     * Returns the indices in the new list of the items whose content changed, in ascending order. They include items
     * that also moved.
     */
    public Set<Integer> getUpdates() {
        return updates;
    }

    /** Returns the items whose order relative to the other items changed, sorted by their indices in the new list. */
    public List<Move> getMoves() {
        return moves;
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof DittoDiff that
                && insertions.equals(that.insertions)
                && deletions.equals(that.deletions)
                && updates.equals(that.updates)
                && moves.equals(that.moves);
    }

    @Override
    public int hashCode() {
        return Objects.hash(insertions, deletions, updates, moves);
    }

    @Override
    public String toString() {
        return "DittoDiff(insertions=" + insertions + ", deletions=" + deletions + ", updates=" + updates + ", moves="
                + moves + ")";
    }

    /** An item that moved from one index to another. */
    public static final class Move {
        private final int from;
        private final int to;

        Move(int from, int to) {
            this.from = from;
            this.to = to;
        }

        /** Returns the index in the old list. */
        public int getFrom() {
            return from;
        }

        /** Returns the index in the new list. */
        public int getTo() {
            return to;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Move that && from == that.from && to == that.to;
        }

        @Override
        public int hashCode() {
            return 31 * from + to;
        }

        @Override
        public String toString() {
            return from + "->" + to;
        }
    }
}
