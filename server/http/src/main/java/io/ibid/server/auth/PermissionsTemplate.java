package io.ibid.server.auth;

import io.ibid.core.auth.Permissions;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Permissions whose rules contain placeholders for a token's claims: {@code _id.shop == {{shop}}} or {@code _id.shop IN
 * {{shops}}}.
 *
 * <p>A claim never becomes query text. It is inserted as a JSON literal, which both query languages read as one value,
 * and a placeholder may not stand inside quotes or a comment, where a literal could end them.
 *
 * <p>Issuers omit a list that is empty. So after IN a missing claim is an empty list, unless that could grant more than
 * a present one, as with {@code NOT IN}. Immutable.
 */
final class PermissionsTemplate {
    /**
     * Matches quoted text and comments as a whole, so that the last alternative finds only the placeholders outside
     * them.
     */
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
    /** The {@link #sample}s of the claims that must be present even after IN. */
    private final Set<Value> required = new HashSet<>();

    /** Supplies the value of a placeholder. */
    private interface Claims {
        Value get(String name, boolean isList);
    }

    /**
     * Validates a template.
     *
     * @throws IbidException if a placeholder is misplaced, or the permissions would be invalid whatever the claims
     */
    PermissionsTemplate(Value.Struct template) {
        this.template = template;
        Claims samples = (name, isList) -> sample(name);
        Permissions.parse(mapRules(template, rule -> fill(rule, samples)));
        mapRules(template, rule -> {
            if (TOKEN.matcher(rule).results().anyMatch(token -> token.group("in") != null)) { // only DQL has IN
                required.addAll(NegatedLists.literalsOf(Parser.parseExpression(fill(rule, samples))));
            }
            return rule;
        });
    }

    /**
     * Returns a stand-in for a claim, which is used while the template is checked. No literal of the template can equal
     * it.
     */
    private static Value sample(String name) {
        return Value.of(OPEN + name);
    }

    /**
     * Fills in the claims of a token.
     *
     * @throws IbidException if a claim is missing or has the wrong type
     */
    Permissions permissionsFor(Value.Struct claims) {
        return Permissions.parse(mapRules(
                template, rule -> fill(rule, (name, isList) -> valueOf(claims, name, isList))));
    }

    private Value valueOf(Value.Struct claims, String name, boolean isList) {
        Value value = claim(claims, name);
        if (!(value instanceof Value.Missing || value instanceof Value.Null)) {
            return value;
        }
        if (isLeftOut(claims, name)) {
            throw invalid("the issuer has left the claim \"" + name
                    + "\" out of the token, as it does with a list that is too long; make it send fewer values");
        }
        if (!isList || required.contains(sample(name))) {
            throw invalid("the token has no claim \"" + name + "\"");
        }
        return Value.Array.EMPTY;
    }

    /**
     * Returns whether the token says that the claim's value is elsewhere: as a distributed claim of OpenID Connect, or
     * by Microsoft Entra's flag.
     */
    private static boolean isLeftOut(Value.Struct claims, String name) {
        return (claims.get("_claim_names") instanceof Value.Struct names && names.get(name) instanceof Value.Text)
                || (name.equals("groups") && claims.get("hasgroups").equals(Value.TRUE));
    }

    /**
     * Looks up a claim. It tries the whole name first, because claims like {@code https://example.com/shop} contain
     * dots, and then reads the name as a path.
     */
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

    private static Value.Struct mapRules(Value.Struct object, UnaryOperator<String> change) {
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

    private static String fill(String rule, Claims claims) {
        return TOKEN.matcher(rule).replaceAll(token -> Matcher.quoteReplacement(fillToken(token, claims)));
    }

    private static String fillToken(MatchResult token, Claims claims) {
        if (token.group("claim") == null) {
            if (token.group().contains(OPEN)) {
                throw invalid("the placeholder in " + token.group()
                        + " is inside quotes or a comment; write it without quotes, as in _id.shop == {{shop}}");
            }
            return token.group();
        }
        String name = token.group("claim").strip();
        Value value = claims.get(name, token.group("in") != null);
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
