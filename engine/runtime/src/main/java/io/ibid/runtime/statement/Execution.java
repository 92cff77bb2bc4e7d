package io.ibid.runtime.statement;

import io.ibid.core.database.requests.Request;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Warning;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The outcome of a statement. The rows of a SELECT stream from its snapshot, which stays open until the execution is
 * closed. A mutation is durable and published before its execution exists. Confined to one caller.
 */
public final class Execution implements AutoCloseable {
    private final Result result;
    private final Runnable release;
    private final long commitId;
    private final @Nullable Request request;
    private boolean closed;

    /**
     * @param request the statement's entry in {@code system:active_requests}, or null if it has none
     * @param release frees the resources that the rows need. It runs once
     */
    Execution(Result result, long commitId, @Nullable Request request, Runnable release) {
        this.request = request;
        this.result = result;
        this.release = release;
        this.commitId = commitId;
    }

    /** Wraps a result that holds no resources, and has no entry in {@code system:active_requests}. */
    public Execution(Result result, long commitId) {
        this(result, commitId, null, () -> {});
    }

    public StatementKind kind() {
        return result.kind();
    }

    /** Returns the next row, or null after the last one. */
    public @Nullable ResultRow next() {
        if (request == null) {
            return result.next();
        }
        try {
            ResultRow row = result.next();
            if (row == null) {
                request.end(null);
            } else {
                request.addRows(1);
            }
            return row;
        } catch (Throwable e) {
            request.end(e);
            throw e;
        }
    }

    /** Returns the remaining rows. */
    public List<ResultRow> rest() {
        if (request == null) {
            return result.rest();
        }
        try {
            List<ResultRow> rows = result.rest();
            request.addRows(rows.size());
            request.end(null);
            return rows;
        } catch (Throwable e) {
            request.end(e);
            throw e;
        }
    }

    /** Returns the ids that a mutation wrote. */
    public List<Value> mutatedIds() {
        return result.mutatedIds();
    }

    /**
     * Returns the commit that a read has seen or a mutation has made. For a mutation without effect, it is the newest
     * commit.
     */
    public long commitId() {
        return commitId;
    }

    /** Returns at most ten warnings. The list is complete after the last row. */
    public List<Warning> warnings() {
        return result.warnings();
    }

    /** Returns the number of all warnings, which is final after the last row. */
    public long warningsTotal() {
        return result.warningsTotal();
    }

    /** Releases the snapshot. Idempotent. */
    @Override
    public void close() {
        if (!closed) {
            closed = true;
            try {
                result.close();
            } finally {
                if (request != null) {
                    request.end(null);
                }
                release.run();
            }
        }
    }
}
