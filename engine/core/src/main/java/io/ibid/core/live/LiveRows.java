package io.ibid.core.live;

import io.ibid.core.query.data.ResultRow;
import java.util.AbstractList;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;

/**
 * A range of a tree of entries, as a list of their rows. A screen shows only a few rows of many, so nothing is copied
 * until a reader iterates over all of them. Immutable.
 */
final class LiveRows extends AbstractList<ResultRow> implements RandomAccess {
    private final EntryTree.Node tree;
    private final Comparator<Entry> order;
    private final int from;
    private final int to;

    /** @param to greater than {@code from}, and at most the size of the tree */
    LiveRows(EntryTree.Node tree, Comparator<Entry> order, int from, int to) {
        this.tree = tree;
        this.order = order;
        this.from = from;
        this.to = to;
    }

    @Override
    public int size() {
        return to - from;
    }

    @Override
    public ResultRow get(int index) {
        return EntryTree.at(tree, from + Objects.checkIndex(index, size())).row();
    }

    @Override
    public Iterator<ResultRow> iterator() {
        List<ResultRow> rows = new ArrayList<>(size());
        EntryTree.forEach(tree, from, to, entry -> rows.add(entry.row()));
        return rows.iterator();
    }

    /** Returns whether both lists come from one window, so that they share their unchanged entries. */
    boolean isVersionOf(LiveRows other) {
        return order.equals(other.order);
    }

    /**
     * Returns the rows that this list shares with an older version, in ascending order. The merge of the two trees skips
     * their common subtrees, and so takes about {@code log n} steps for each changed row.
     */
    @SuppressWarnings("ReferenceEquality") // only the same object is known to be unchanged
    List<SharedRun> sharedWith(LiveRows old) {
        List<SharedRun> runs = new ArrayList<>();
        Subtrees before = new Subtrees(old);
        Subtrees after = new Subtrees(this);
        while (before.position < old.size() && after.position < size()) {
            EntryTree.Node a = before.peek();
            EntryTree.Node b = after.peek();
            boolean areLeaves = a.size() == 1 && b.size() == 1;
            if (a == b || (areLeaves && a.entry() == b.entry())) {
                int start = Math.max(0, -Math.min(before.position, after.position));
                int end = Math.min(a.size(), Math.min(old.size() - before.position, size() - after.position));
                append(runs, before.position + start, after.position + start, end - start);
                before.skip();
                after.skip();
            } else if (areLeaves) {
                (order.compare(a.entry(), b.entry()) <= 0 ? before : after).skip();
            } else {
                (a.size() >= b.size() ? before : after).split();
            }
        }
        return runs;
    }

    private static void append(List<SharedRun> runs, int from, int to, int length) {
        if (length <= 0) {
            return;
        }
        SharedRun last = runs.isEmpty() ? null : runs.getLast();
        if (last != null && last.from() + last.length() == from && last.to() + last.length() == to) {
            runs.set(runs.size() - 1, new SharedRun(last.from(), last.to(), last.length() + length));
        } else {
            runs.add(new SharedRun(from, to, length));
        }
    }

    /** The entries that a merge has not passed yet, as a sequence of subtrees. */
    private static final class Subtrees {
        private final Deque<EntryTree.Node> pending = new ArrayDeque<>();

        /** The position of the next entry in the list; negative before the OFFSET. */
        private int position;

        Subtrees(LiveRows rows) {
            pending.push(rows.tree);
            position = -rows.from;
        }

        EntryTree.Node peek() {
            return pending.element();
        }

        void skip() {
            position += pending.pop().size();
        }

        /** Replaces the next subtree by its left side, its own entry and its right side. */
        void split() {
            EntryTree.Node node = pending.pop();
            if (node.right() != null) {
                pending.push(node.right());
            }
            pending.push(new EntryTree.Node(node.entry(), node.sortPrefix(), 1, null, null));
            if (node.left() != null) {
                pending.push(node.left());
            }
        }
    }
}
