package io.ibid.core.query.preparation;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Locale;

/**
 * Finds a comparison of {@code type()} or {@code json_type()} with a name that the function never returns. Its negation
 * selects every document, so a mutation fails, and a query warns. Stateless.
 */
final class TypeTests {
    private static final List<String> TYPES =
            List.of("boolean", "string", "integer", "float", "object", "array", "binary", "null", "missing");
    private static final List<String> JSON_TYPES =
            List.of("boolean", "string", "number", "object", "array", "binary", "null");

    private TypeTests() {}

    /** @param candidates the values that the operand is compared with */
    static void check(Expression operand, List<Expression> candidates, Preparation preparation) {
        String function = operand instanceof Expression.Call call ? call.name().toLowerCase(Locale.ROOT) : "";
        if (!function.equals("type") && !function.equals("json_type")) {
            return;
        }
        List<String> returned = function.equals("type") ? TYPES : JSON_TYPES;
        for (Expression candidate : candidates) {
            if (candidate instanceof Expression.Literal(int at, Value.Text(String name)) && !returned.contains(name)) {
                List<String> meant = meant(name, returned);
                if (meant.stream().allMatch(type -> isListed(type, candidates))) {
                    continue; // the list has the right names too
                }
                String mistake =
                        function + "() never returns '" + name + "'; it returns '" + String.join("' or '", meant) + "'";
                if (preparation.isWriting()) {
                    throw preparation.error(ErrorCode.QUERY_INVALID, mistake, at);
                }
                preparation.warnings().add(mistake);
            }
        }
    }

    private static List<String> meant(String name, List<String> returned) {
        String start = name.toLowerCase(Locale.ROOT);
        List<String> completed =
                returned.stream().filter(type -> type.startsWith(start)).toList();
        return switch (name) {
            case "number" -> List.of("integer", "float");
            case "integer", "float" -> List.of("number");
            case "missing" -> List.of("null");
            default -> completed.isEmpty() ? returned : completed;
        };
    }

    private static boolean isListed(String type, List<Expression> candidates) {
        return candidates.stream()
                .anyMatch(candidate -> candidate instanceof Expression.Literal literal
                        && literal.value().equals(Value.of(type)));
    }
}
