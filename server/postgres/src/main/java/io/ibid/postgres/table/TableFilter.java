package io.ibid.postgres.table;

import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.StructRow;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.value.Value;
import java.util.Set;

/**
 * The condition that selects the rows which sync. It is DQL, and Ibid evaluates it, so it never reaches PostgreSQL,
 * and means the same in a copy, in the stream and in a push. Immutable.
 */
final class TableFilter {
    private final SubscriptionQuery query;
    private final Set<String> columns;

    /** @throws io.ibid.core.query.syntax.QueryException unless a subscription could have the condition */
    TableFilter(String condition) {
        Parser.parseExpression(condition); // rejects further clauses, such as LIMIT
        query = SubscriptionQuery.prepare(
                "SELECT * FROM `$row` WHERE " + condition, StatementOptions.FLEXIBLE, Value.Struct.EMPTY);
        columns = query.fields();
    }

    /** Returns the names that the condition reads. */
    Set<String> columns() {
        return columns;
    }

    /** @param row has the document's {@code _id}, and at least the {@link #columns} */
    boolean matches(Value.Struct row) {
        return query.matches(StructRow.of(row, query.typing()));
    }
}
