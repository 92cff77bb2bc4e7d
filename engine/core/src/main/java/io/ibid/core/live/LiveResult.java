package io.ibid.core.live;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Warning;
import java.util.List;

/** The rows of a live query as of one commit. Immutable; holds no snapshot, however long it is kept. */
public final class LiveResult {
    private final long commitId;
    private final TreeVersion version;
    private final long offset;
    private final long end;
    private final List<Warning> warnings;
    private boolean isClaimed;

    LiveResult(long commitId, TreeVersion version, long offset, long end, List<Warning> warnings) {
        this.commitId = commitId;
        this.version = version;
        this.offset = offset;
        this.end = end;
        this.warnings = warnings;
    }

    public List<Warning> warnings() {
        return warnings;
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
        return tree == null || offset >= to ? List.of() : new LiveRows(tree, version.order(), (int) offset, (int) to);
    }
}
