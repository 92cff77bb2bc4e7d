package io.ibid.core.query.cursor;

import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.value.DocumentId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the documents that several index scans have in common. It first reads the ids of all scans but the last into
 * memory, the shortest scan first, and keeps only the ids that each shares with the previous ones. It then runs the
 * last scan, and fetches only the documents with these ids.
 */
final class IntersectCursor implements Cursor {
    private final Plan.IntersectScan plan;
    private final Cursors cursors;
    private final Scope scope;
    private @Nullable SeenIds common;
    private @Nullable IndexCursor last;

    IntersectCursor(Plan.IntersectScan plan, Cursors cursors, Scope scope) {
        this.plan = plan;
        this.cursors = cursors;
        this.scope = scope;
    }

    @Override
    public boolean next() {
        if (last == null) {
            SeenIds ids = common();
            common = ids;
            last = cursors.indexScan(plan.scans().getLast(), ids::contains, plan);
        }
        return last.next();
    }

    private SeenIds common() {
        List<Plan.IndexScan> scans = plan.scans();
        SeenIds found = null;
        for (Plan.IndexScan scan : scans.subList(0, scans.size() - 1)) {
            SeenIds before = found;
            SeenIds ids = new SeenIds(scope);
            try (IndexCursor cursor = cursors.indexScan(scan, null, plan)) {
                for (DocumentId id = cursor.nextId(); id != null; id = cursor.nextId()) {
                    if (before == null || before.contains(id)) {
                        ids.accepts(id);
                    }
                }
            }
            if (before != null) {
                before.clear();
            }
            found = ids;
        }
        if (found == null) {
            throw new AssertionError("an intersection of one scan");
        }
        return found;
    }

    @Override
    public void close() {
        if (last != null) {
            last.close();
        }
        if (common != null) {
            common.clear();
        }
    }
}
