package io.ibid.core.live;

import io.ibid.core.query.data.ResultRow;
import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.RandomAccess;

/** The rows of a live query as of one commit. Immutable; holds no snapshot, however long it is kept. */
public final class LiveResult {
    private final long commitId;
    private final TreeVersion version;
    private final long offset;
    private final long end;
    private boolean isClaimed;

    LiveResult(long commitId, TreeVersion version, long offset, long end) {
        this.commitId = commitId;
        this.version = version;
        this.offset = offset;
        this.end = end;
    }

    /** Returns the commit as of which the query has these rows. */
    public long commitId() {
        return commitId;
    }

    /**
     * Returns true for the first call only, so that a result is delivered once. Only the delivery in flight may call
     * it.
     */
    public boolean claim() {
        boolean isFirst = !isClaimed;
        isClaimed = true;
        return isFirst;
    }

    /**
     * Returns the rows in order, as an immutable list. A row that no commit has touched is the same object as in
     * earlier results.
     */
    public List<ResultRow> rows() {
        EntryTree.Node tree = version.tree();
        long to = Math.min(end, EntryTree.size(tree));
        return tree == null || offset >= to ? List.of() : new LiveRows(tree, (int) offset, (int) to);
    }

    /**
     * A range of a tree of entries, as a list of their rows. A screen shows only a few rows of many, so nothing is
     * copied until a reader iterates over all of them. Immutable.
     */
    private static final class LiveRows extends AbstractList<ResultRow> implements RandomAccess {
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
}
