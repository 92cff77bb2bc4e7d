package io.ibid.core.membership;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * Replaces the placeholders of a rule or a query by literals. It reads the text once, so a literal never becomes a
 * further placeholder. A placeholder may not stand inside quotes or a comment, which a literal could end.
 */
final class Placeholders {
    static final String OPEN = "{{";

    /**
     * Matches quoted text and comments as a whole, so that the last alternative finds only the placeholders outside
     * them. Its groups are the IN and the name.
     */
    private static final Pattern TOKEN = Pattern.compile(
            String.join(
                    "|",
                    "'(?:[^'\\\\]|\\\\.)*'",
                    "\"(?:[^\"\\\\]|\\\\.)*\"",
                    "`[^`]*`",
                    "--[^\\r\\n]*",
                    "/\\*.*?\\*/",
                    "(\\bIN[\\s\\v]*)?\\{\\{([^{}]+)\\}\\}"),
            Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

    private Placeholders() {}

    /** Supplies the value of a placeholder, or MISSING to make it a parameter. */
    interface Values {
        /** @param isList whether the placeholder follows IN; the result must then be an array */
        Value get(String name, boolean isList);
    }

    /** Inserts each value as JSON, which both query languages read as one value. */
    static String fill(String text, Values values) {
        StringBuilder filled = new StringBuilder();
        int copied = 0;
        Matcher token = TOKEN.matcher(text);
        while (token.find()) {
            String name = token.group(2);
            if (name != null) {
                boolean isList = token.group(1) != null;
                Value value = values.get(name.strip(), isList);
                String literal = value instanceof Value.Missing ? ":" + name.strip() + " " : Json.write(value);
                // The spaces keep a sign or a digit from joining its neighbour, as in -{{n}}.
                filled.append(text, copied, token.start()).append(isList ? "IN " + literal : " " + literal + " ");
                copied = token.end();
            } else if (token.group().contains(OPEN)) {
                throw invalid("the placeholder in " + token.group()
                        + " is inside quotes or a comment; write it without quotes, as in _id.shop == {{shop}}");
            }
        }
        return filled.append(text, copied, text.length()).toString();
    }

    /** Returns the permissions with each of their strings changed. */
    static Value.Struct mapRules(Value.Struct object, UnaryOperator<String> change) {
        Value.Struct.Builder changed = Value.Struct.builder(object.size());
        for (int i = 0; i < object.size(); i++) {
            if (object.name(i).contains(OPEN)) {
                throw invalid("a placeholder can stand in a rule, but not in the name " + object.name(i));
            }
            changed.put(object.name(i), mapRulesIn(object.value(i), change));
        }
        return changed.build();
    }

    private static Value mapRulesIn(Value value, UnaryOperator<String> change) {
        return switch (value) {
            case Value.Struct object -> mapRules(object, change);
            case Value.Array(List<Value> rules) ->
                new Value.Array(
                        rules.stream().map(rule -> mapRulesIn(rule, change)).toList());
            case Value.Text(String rule) -> Value.of(change.apply(rule));
            default -> value;
        };
    }

    static int jsonBytes(Value value) {
        return Json.write(value).getBytes(StandardCharsets.UTF_8).length;
    }

    static IbidException invalid(String message) {
        return new IbidException(ErrorCode.VALIDATION, message);
    }
}
