package io.ibid.transfer.client;

import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The result of a statement. Rows may be computed on demand, so reading them can still fail. */
public interface StatementResult extends AutoCloseable {

    /** Returns whether the statement is a mutation, even one that changed nothing. */
    boolean isMutation();

    /** Returns the next row, or null after the last one. */
    Value.@Nullable Struct next();

    /** Returns the ids of the documents that a mutation wrote. The list is complete after the last row. */
    List<Value> mutatedIds();

    /**
     * Returns the commit of a mutation, or the commit at which a query ran. It is known after the last row at the
     * latest.
     */
    long commitId();

    /** Returns at most ten warnings. The list is complete after the last row. */
    List<String> warnings();

    /** Returns the number of all warnings. */
    long warningsTotal();

    @Override
    void close();
}
