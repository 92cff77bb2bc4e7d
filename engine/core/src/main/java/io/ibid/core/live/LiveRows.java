package io.ibid.core.live;

import io.ibid.core.query.data.ResultRow;
import java.util.AbstractList;
import java.util.ArrayList;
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
    private final int from;
    private final int to;

    /** @param to greater than {@code from}, and at most the size of the tree */
    LiveRows(EntryTree.Node tree, int from, int to) {
        this.tree = tree;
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
}
