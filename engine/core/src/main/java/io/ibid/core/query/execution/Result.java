package io.ibid.core.query.execution;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Warning;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of an execution. A SELECT that needs no sort computes its rows on demand, so it holds its snapshot and can
 * still fail until it is closed. A mutation has done all its work when its result is returned. Confined to one caller.
 */
public interface Result extends AutoCloseable {

    StatementKind kind();

    /** Returns the next row, or null after the last one. */
    @Nullable
    ResultRow next();

    /**
     * Returns all remaining rows.
     *
     * @throws io.ibid.core.error.IbidException {@code query/evaluation} if they do not fit into memory together
     */
    List<ResultRow> rest();

    /** Returns the ids that a mutation has written, in order. The list is empty for any other statement. */
    List<Value> mutatedIds();

    /** Returns at most ten warnings. The list is complete after the last row. */
    List<Warning> warnings();

    /** Returns the number of warnings, including those that {@link #warnings} omits. It is final after the last row. */
    long warningsTotal();

    @Override
    void close();
}
