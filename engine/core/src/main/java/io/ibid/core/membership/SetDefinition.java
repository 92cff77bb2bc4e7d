package io.ibid.core.membership;

import static io.ibid.core.membership.Placeholders.invalid;

import com.google.re2j.Pattern;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.ColumnQuery;
import io.ibid.core.query.function.Truth;
import io.ibid.core.value.Value;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * One element of a template's {@code sets}.
 *
 * @param query may have placeholders for claims
 * @param flattens whether the set takes the elements of an array
 */
record SetDefinition(String name, String query, boolean flattens) {
    private static final Pattern NAME = Pattern.compile("[A-Za-z_][A-Za-z0-9_]*");
    static final String USER = "user";
    static final String NOW = ColumnQuery.LOGIN_TIME;

    /** Checks the form of the list and the names, but not the queries. */
    static List<SetDefinition> parseAll(Value sets) {
        if (Truth.isAbsent(sets)) {
            return List.of();
        }
        if (!(sets instanceof Value.Array(List<Value> elements))) {
            throw invalid("invalid permissions: sets must be an array of objects with a name and a query");
        }
        Map<String, SetDefinition> byName = new LinkedHashMap<>();
        for (Value element : elements) {
            if (!(element instanceof Value.Struct fields
                    && fields.size() == (fields.get("flatten") instanceof Value.Bool ? 3 : 2)
                    && fields.get("name") instanceof Value.Text(String name)
                    && fields.get("query") instanceof Value.Text(String query))) {
                throw invalid("invalid permissions: sets[" + byName.size()
                        + "] must have the strings name and query, and no other field than the boolean flatten");
            }
            SetDefinition set =
                    new SetDefinition(name, query, fields.get("flatten").equals(Value.TRUE));
            if (!NAME.matches(name) || name.equals(USER) || name.equals(NOW)) {
                throw set.rejected(
                        "its name must consist of letters, digits and _, and may not begin with a digit, or be user or now");
            }
            if (byName.put(name, set) != null) {
                throw set.rejected("an earlier set has the same name");
            }
        }
        return List.copyOf(byName.values());
    }

    /** Returns the arguments of the first set. Each set adds its own values for the later ones. */
    static Value.Struct arguments(String user, long nowMs) {
        return Value.Struct.builder()
                .put(USER, Value.of(user))
                .put(NOW, Value.of(nowMs))
                .build();
    }

    IbidException rejected(String cause) {
        return invalid("invalid permissions: the set \"" + name + "\": " + cause);
    }
}
