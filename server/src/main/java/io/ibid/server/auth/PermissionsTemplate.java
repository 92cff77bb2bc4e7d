package io.ibid.server.auth;

import io.ibid.core.auth.Permissions;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.function.Function;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Permissions whose rules contain placeholders for a token's claims: {@code _id.shop == {{shop}}} or {@code _id.shop IN {{shops}}}.
 *
 * <p>A claim never becomes query text. It is inserted as a JSON literal, which both query languages read as one value, and a placeholder
 * may not stand inside quotes or a comment, where a literal could end them. Immutable.
 */
final class PermissionsTemplate {
    /** Matches quoted text and comments as a whole, so that the last alternative finds only the placeholders outside them. */
    private static final Pattern TOKEN = Pattern.compile(
            String.join(
                    "|",
                    "'(?:[^'\\\\]++|\\\\.)*+'",
                    "\"(?:[^\"\\\\]++|\\\\.)*+\"",
                    "`[^`]*+`",
                    "--[^\\r\\n]*+",
                    "/\\*.*?\\*/",
                    "(?<in>\\bIN\\s*+)?\\{\\{(?<claim>[^{}]++)}}"),
            Pattern.CASE_INSENSITIVE | Pattern.DOTALL);

    private static final String OPEN = "{{";

    private final Value.Struct template;

    /** @throws IbidException when a placeholder is misplaced, or the permissions would be invalid for any claims */
    PermissionsTemplate(Value.Struct template) {
        this.template = template;
        Permissions.parse(fill(template, Value::of));
    }

    /** @throws IbidException when a claim is missing or has the wrong type */
    Permissions permissionsFor(Value.Struct claims) {
        return Permissions.parse(fill(template, name -> claim(claims, name)));
    }

    /** Tries the whole name first, because claims like {@code https://example.com/shop} contain dots; then reads it as a path. */
    private static Value claim(Value.Struct claims, String name) {
        Value value = claims.get(name);
        for (int dot = name.indexOf('.');
                dot >= 0 && value instanceof Value.Missing;
                dot = name.indexOf('.', dot + 1)) {
            if (claims.get(name.substring(0, dot)) instanceof Value.Struct nested) {
                value = claim(nested, name.substring(dot + 1));
            }
        }
        return value;
    }

    private static Value.Struct fill(Value.Struct object, Function<String, Value> claims) {
        Value.Struct.Builder filled = Value.Struct.builder(object.size());
        for (int i = 0; i < object.size(); i++) {
            if (object.name(i).contains(OPEN)) {
                throw invalid("a placeholder can stand in a rule, but not in the name " + object.name(i));
            }
            filled.put(object.name(i), fillValue(object.value(i), claims));
        }
        return filled.build();
    }

    private static Value fillValue(Value value, Function<String, Value> claims) {
        return switch (value) {
            case Value.Struct object -> fill(object, claims);
            case Value.Array(List<Value> rules) ->
                new Value.Array(
                        rules.stream().map(rule -> fillValue(rule, claims)).toList());
            case Value.Text(String rule) ->
                Value.of(TOKEN.matcher(rule).replaceAll(token -> Matcher.quoteReplacement(fillToken(token, claims))));
            default -> value;
        };
    }

    private static String fillToken(MatchResult token, Function<String, Value> claims) {
        if (token.group("claim") == null) {
            if (token.group().contains(OPEN)) {
                throw invalid("the placeholder in " + token.group()
                        + " is inside quotes or a comment; write it without quotes, as in _id.shop == {{shop}}");
            }
            return token.group();
        }
        String name = token.group("claim").strip();
        Value value = claims.apply(name);
        if (value instanceof Value.Missing || value instanceof Value.Null) {
            throw invalid("the token has no claim \"" + name + "\"");
        }
        if (token.group("in") == null) {
            // The spaces keep a sign or a digit from joining its neighbour, as in -{{n}}.
            return " " + Json.write(requireScalar(name, value)) + " ";
        }
        // Some issuers send a list of one element as that element.
        List<Value> elements = value instanceof Value.Array(List<Value> list) ? list : List.of(value);
        elements.forEach(element -> requireScalar(name, element));
        return "IN " + Json.write(new Value.Array(elements));
    }

    private static Value requireScalar(String name, Value value) {
        if (value instanceof Value.Text || value instanceof Value.Int || value instanceof Value.Bool) {
            return value;
        }
        throw invalid(
                "the claim \"" + name + "\" must be a string, an integer or a boolean, or after IN a list of them");
    }

    private static IbidException invalid(String message) {
        return new IbidException(ErrorCode.VALIDATION, message);
    }
}
