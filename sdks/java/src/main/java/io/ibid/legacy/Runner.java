package io.ibid.legacy;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.function.Function;

/** Runs DQL statements, either separately or together in one transaction. */
interface Runner {

    Outcome run(String statement, Value.Struct arguments);

    /** Runs the work in one transaction: this runner's, or otherwise a new one. */
    <T> T together(Function<Runner, T> work);

    /** The rows that a statement returned, and the ids of the documents that it wrote. */
    record Outcome(List<ResultRow> rows, List<Value> ids) {}
}
