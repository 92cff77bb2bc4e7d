package io.ibid.core.query;

import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** Interprets the USE clauses that change a result, for {@link NaiveSelect}. */
final class NaiveHints {

    private NaiveHints() {}

    /** Returns the ids to which the hint restricts the statement, or null if it names none. */
    static @Nullable List<Value> ids(Command.Hint hint, Function<Expression, Value> evaluator) {
        return switch (hint) {
            case Command.Hint.Ids(int at, List<Expression> ids) ->
                ids.stream().map(evaluator).toList();
            case Command.Hint.IdList(int at, Expression list) -> ((Value.Array) evaluator.apply(list)).elements();
            case Command.Hint.Index names -> null;
            case Command.Hint.Directives directives -> null;
        };
    }
}
