package io.ibid.core.membership;

import static io.ibid.core.membership.Placeholders.invalid;

import io.ibid.core.value.Value;
import java.util.List;
import java.util.Set;

/**
 * The claims of an issuer's token, as values for placeholders. Issuers omit a list that is empty. So after IN a missing
 * claim is an empty list, unless that could grant more than a present one, as with {@code NOT IN}.
 *
 * @param required the claims that must be present even after IN
 */
record ClaimValues(Value.Struct claims, Set<String> required) implements Placeholders.Values {

    @Override
    public Value get(String name, boolean isList) {
        Value value = valueOf(name, isList);
        if (!isList) {
            return requireScalar(name, value);
        }
        // Some issuers send a list of one element as that element.
        List<Value> elements = value instanceof Value.Array(List<Value> list) ? list : List.of(value);
        elements.forEach(element -> requireScalar(name, element));
        return new Value.Array(elements);
    }

    private Value valueOf(String name, boolean isList) {
        Value value = claim(claims, name);
        if (!(value instanceof Value.Missing || value instanceof Value.Null)) {
            return value;
        }
        if (isLeftOut(name)) {
            throw invalid("the issuer has left the claim \"" + name
                    + "\" out of the token, as it does with a list that is too long; make it send fewer values");
        }
        if (!isList || required.contains(name)) {
            throw invalid("the token has no claim \"" + name + "\"");
        }
        return Value.Array.EMPTY;
    }

    /**
     * Returns whether the token says that the claim's value is elsewhere: as a distributed claim of OpenID Connect, or
     * by Microsoft Entra's flag.
     */
    private boolean isLeftOut(String name) {
        return (claims.get("_claim_names") instanceof Value.Struct names && names.get(name) instanceof Value.Text)
                || (name.equals("groups") && claims.get("hasgroups").equals(Value.TRUE));
    }

    /**
     * Looks up a claim. It tries the whole name first, because claims like {@code https://example.com/shop} contain
     * dots, and then reads the name as a path.
     */
    static Value claim(Value.Struct claims, String name) {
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

    private static Value requireScalar(String name, Value value) {
        if (value instanceof Value.Text || value instanceof Value.Int || value instanceof Value.Bool) {
            return value;
        }
        throw invalid(
                "the claim \"" + name + "\" must be a string, an integer or a boolean, or after IN a list of them");
    }
}
