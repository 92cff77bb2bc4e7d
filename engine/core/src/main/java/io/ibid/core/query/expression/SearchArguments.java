package io.ibid.core.query.expression;

import io.ibid.core.query.syntax.Expression;
import io.ibid.core.search.SearchedField;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;

/** The first argument of MATCH and RANK, in which a path continues in the elements of arrays. */
public final class SearchArguments {

    private SearchArguments() {}

    /** Returns the fields that a call searches, which are none unless it is MATCH or RANK. */
    public static List<Expression> fields(Expression.Call call) {
        if (!call.name().equalsIgnoreCase("match") && !call.name().equalsIgnoreCase("rank")) {
            return List.of();
        }
        Expression first = call.arguments().getFirst();
        return first instanceof Expression.ArrayLiteral array ? array.elements() : List.of(first);
    }

    /** Compiles the arguments of any call. */
    static List<Evaluator> compile(Expression.Call call, Compiler compiler) {
        List<Expression> given = call.arguments();
        if (fields(call).stream().noneMatch(field -> pathOf(field).depth() > 1)) {
            return compiler.compileAll(given);
        }
        List<Evaluator> fields =
                fields(call).stream().map(field -> field(field, compiler)).toList();
        List<Evaluator> arguments = new ArrayList<>();
        arguments.add(given.getFirst() instanceof Expression.ArrayLiteral ? array(fields) : fields.getFirst());
        arguments.addAll(compiler.compileAll(given.subList(1, given.size())));
        return arguments;
    }

    private static Path pathOf(Expression expression) {
        if (expression instanceof Expression.Field field) {
            return field.path();
        }
        return expression instanceof Expression.Unqualified field ? field.path() : Path.ROOT;
    }

    private static Evaluator field(Expression expression, Compiler compiler) {
        Path path = pathOf(expression);
        if (path.depth() < 2) {
            return compiler.compile(expression);
        }
        Path first = Path.of(path.key(0));
        Evaluator top = compiler.compile(
                expression instanceof Expression.Field field
                        ? new Expression.Field(field.at(), field.term(), first)
                        : new Expression.Unqualified(
                                expression.at(), ((Expression.Unqualified) expression).terms(), first));
        return scope -> SearchedField.follow(top.evaluate(scope), path);
    }

    private static Evaluator array(List<Evaluator> fields) {
        return scope -> {
            List<Value> values = new ArrayList<>(fields.size());
            for (Evaluator field : fields) {
                Value value = field.evaluate(scope);
                values.add(value.equals(Value.MISSING) ? Value.NULL : value);
            }
            return new Value.Array(values);
        };
    }
}
