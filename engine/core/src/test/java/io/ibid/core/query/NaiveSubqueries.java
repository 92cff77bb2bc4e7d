package io.ibid.core.query;

import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.value.Value;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/**
 * Runs a subquery anew each time that {@link NaiveEvaluator} meets it.
 *
 * @param outer the documents of the enclosing statements, by alias
 */
record NaiveSubqueries(Function<String, List<Value.Struct>> collections, Map<String, Value> outer) {
    static final NaiveSubqueries NONE = new NaiveSubqueries(name -> List.of(), Map.of());

    NaiveSubqueries inside(String alias, Value document) {
        Map<String, Value> known = new LinkedHashMap<>(outer);
        known.put(alias, document);
        return new NaiveSubqueries(collections, known);
    }

    Answers answer(Command.Select select) {
        List<Value.Struct> rows = select.joins().isEmpty()
                ? collections.apply(select.from().collection().name())
                : NaiveJoin.rows(select, collections);
        return new NaiveSelect(select, OracleStore.ARGUMENTS, this).answer(rows);
    }

    List<Value> column(Expression.Subquery subquery) {
        return answer(subquery.select()).first().stream()
                .map(row -> row.isEmpty() ? Value.MISSING : row.value(0))
                .toList();
    }

    Value value(Expression.Subquery subquery) {
        List<Value> column = column(subquery);
        if (subquery.kind() == Expression.SubqueryKind.EXISTS) {
            return Value.of(!column.isEmpty());
        }
        if (column.size() > 1) {
            throw new AssertionError("several rows: " + subquery.text());
        }
        return column.isEmpty() ? Value.MISSING : column.getFirst();
    }
}
