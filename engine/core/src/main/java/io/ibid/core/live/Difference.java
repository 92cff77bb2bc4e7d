package io.ibid.core.live;

import java.util.List;

/**
 * How a result differs from an earlier one. Rows are identified by their {@code _id}.
 *
 * <p>To turn the old list into the new one, first remove the deleted and the moved rows. Then, in ascending order,
 * insert the inserted and the moved rows at their new positions, and replace the updated ones. As few rows as possible
 * are moves: a row that is merely shifted by others is not a move.
 *
 * @param insertions positions in the new list, ascending
 * @param deletions positions in the old list, ascending
 * @param updates positions in the new list of the rows whose value has changed, ascending; may include moved rows
 * @param moves ordered by their positions in the new list
 */
public record Difference(List<Integer> insertions, List<Integer> deletions, List<Integer> updates, List<Move> moves) {

    public static final Difference NONE = new Difference(List.of(), List.of(), List.of(), List.of());

    public Difference {
        insertions = List.copyOf(insertions);
        deletions = List.copyOf(deletions);
        updates = List.copyOf(updates);
        moves = List.copyOf(moves);
    }

    /**
     * A row whose order relative to the other rows has changed.
     *
     * @param from its position in the old list
     * @param to its position in the new list
     */
    public record Move(int from, int to) {}
}
