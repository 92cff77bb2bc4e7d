package io.ibid.core.query.legacy;

import io.ibid.core.query.syntax.Expression;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;

/** Translates single constructs of the legacy language to DQL expressions. */
final class LegacyTerms {

    private LegacyTerms() {}

    /** Translates {@code x == null} or {@code x != null}, in which an absent field counts as null. */
    static Expression nullTest(int at, Expression operand, boolean isNull) {
        List<Expression> tests =
                List.of(new Expression.IsNull(at, operand, !isNull), new Expression.IsMissing(at, operand, !isNull));
        return isNull ? new Expression.Or(at, tests) : new Expression.And(at, tests);
    }

    static Expression member(Expression base, String name, int at) {
        if (base instanceof Expression.Names(int start, List<String> names)) {
            List<String> longer = new ArrayList<>(names);
            longer.add(name);
            return new Expression.Names(start, longer);
        }
        return new Expression.Member(at, base, name);
    }

    /** Translates a function call. */
    static Expression call(int at, String name, Expression first, Expression second, Value.Struct arguments) {
        return switch (name) {
            case "contains" -> contains(at, first, second, arguments);
            case "regex" -> new Expression.Call(at, "regexp_like", List.of(first, second));
            default -> new Expression.Call(at, name, List.of(first, second));
        };
    }

    /**
     * Translates {@code contains}, which searches a list for an element or a string for a substring. A known list
     * becomes IN, which an index can serve. A list with null does not, because IN would then give NULL instead of FALSE
     * for a value that is not in the list.
     */
    private static Expression contains(int at, Expression list, Expression element, Value.Struct arguments) {
        if (isPlainList(list, arguments)) {
            return list instanceof Expression.ArrayLiteral(int place, List<Expression> elements) && !elements.isEmpty()
                    ? new Expression.InList(at, element, false, elements)
                    : new Expression.InArray(at, element, false, list);
        }
        return new Expression.Call(
                at,
                "ifmissing",
                List.of(
                        new Expression.Call(at, "array_contains", List.of(list, element)),
                        new Expression.Call(at, "contains", List.of(list, element))));
    }

    private static boolean isPlainList(Expression list, Value.Struct arguments) {
        if (list instanceof Expression.ArrayLiteral literal) {
            return literal.elements().stream()
                    .map(element -> known(element, arguments))
                    .noneMatch(value -> value instanceof Value.Null || value instanceof Value.Missing);
        }
        return known(list, arguments) instanceof Value.Array array
                && !array.elements().contains(Value.NULL);
    }

    /**
     * Returns the expression's value if it does not depend on the document, and otherwise MISSING. An absent part of an
     * argument is null.
     */
    static Value known(Expression expression, Value.Struct arguments) {
        return switch (expression) {
            case Expression.Literal literal -> literal.value();
            case Expression.Parameter parameter -> arguments.get(parameter.name());
            case Expression.Member member -> member(known(member.base(), arguments), member.name());
            case Expression.Subscript subscript -> element(known(subscript.base(), arguments), subscript.index());
            default -> Value.MISSING;
        };
    }

    private static Value member(Value base, String name) {
        if (base instanceof Value.Missing) {
            return Value.MISSING;
        }
        Value member = base instanceof Value.Struct struct ? struct.get(name) : Value.MISSING;
        return member instanceof Value.Missing ? Value.NULL : member;
    }

    private static Value element(Value base, long index) {
        if (base instanceof Value.Missing) {
            return Value.MISSING;
        }
        return base instanceof Value.Array(List<Value> elements) && index < elements.size()
                ? elements.get((int) index)
                : Value.NULL;
    }
}
