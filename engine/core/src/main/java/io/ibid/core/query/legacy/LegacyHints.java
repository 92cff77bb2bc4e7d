package io.ibid.core.query.legacy;

import io.ibid.core.error.NearestName;
import java.util.List;
import java.util.Locale;

/** Hints for the error messages of a caller who has written DQL, SQL or JavaScript instead of the legacy language. */
final class LegacyHints {
    /** The functions, each with two arguments. */
    static final List<String> FUNCTIONS = List.of("contains", "starts_with", "ends_with", "regex");

    private LegacyHints() {}

    /** Returns the hint for a character that begins no token. */
    static String sign(char c) {
        return switch (c) {
            case '=' -> "; equality is written `==`";
            case '&' -> "; AND is written `&&`";
            case '|' -> "; OR is written `||`";
            case ':' -> "; an argument is written `$args.name`";
            case '`' -> "; a name with special characters is written `a['b-c']`";
            case '+', '*', '/', '%' -> "; the query builder has no arithmetic, use a DQL statement";
            default -> "";
        };
    }

    /** Returns the hint for a token that stands where an operator or the end was expected. */
    static String operator(LegacyToken found, boolean afterComparison) {
        if (found.kind() == LegacyToken.Kind.SIGN) {
            return switch (found.text()) {
                case "==", "!=", "<", "<=", ">", ">=" ->
                    afterComparison ? "; two comparisons are joined with `&&`" : "";
                case "-" -> sign('+');
                default -> "";
            };
        }
        return switch (found.text().toLowerCase(Locale.ROOT)) {
            case "and" -> sign('&');
            case "or" -> sign('|');
            case "not" -> "; a condition is negated by `!` before it";
            case "in" -> "; use `contains(list, value)` to test whether a list has a value";
            case "like" -> "; use `starts_with`, `ends_with`, `contains` or `regex`";
            case "between" -> "; write `a >= low && a <= high`";
            case "is" -> "; write `== null` or `!= null`";
            case "order", "sort" -> "; the order is set by `sort(...)`";
            case "limit", "offset" -> "; write `limit(...)` or `offset(...)` behind `find(...)`";
            default -> "";
        };
    }

    /** Returns the hint for a name at the beginning of a condition. */
    static String beginning(String name) {
        return switch (name.toLowerCase(Locale.ROOT)) {
            case "select", "insert", "update", "delete", "evict" ->
                "; only a condition is allowed here, pass a DQL statement to `execute`";
            case "not" -> "; a condition is negated by `!` before it";
            default -> "";
        };
    }

    /** Returns the hint for an unknown function. */
    static String function(String name) {
        String nearest = NearestName.resembling(name, FUNCTIONS);
        return nearest.isEmpty()
                ? "; the functions are " + String.join(", ", FUNCTIONS)
                : "; did you mean `" + nearest + "`?";
    }
}
