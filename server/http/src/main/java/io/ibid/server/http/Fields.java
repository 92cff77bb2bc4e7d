package io.ibid.server.http;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads the fields of a JSON object by type. Null counts as absent. An error names the field, and never quotes its
 * value. Immutable.
 */
public final class Fields {
    private final Value.Struct fields;

    public Fields(Value.Struct fields) {
        this.fields = fields;
    }

    public static IbidException invalid(String cause) {
        return new IbidException(ErrorCode.VALIDATION, cause);
    }

    /**
     * Rejects any other field. Ignoring a misspelled {@code condition}, for example, would make a feed send every
     * document.
     */
    public void allowOnly(String... names) {
        for (int i = 0; i < fields.size(); i++) {
            if (!List.of(names).contains(fields.name(i))) {
                throw invalid("unknown field \"" + fields.name(i) + "\"; expected " + String.join(", ", names));
            }
        }
    }

    public boolean has(String name) {
        return !(get(name) instanceof Value.Missing || get(name) instanceof Value.Null);
    }

    public Value get(String name) {
        return fields.get(name);
    }

    public String text(String name) {
        if (get(name) instanceof Value.Text(String text)) {
            return text;
        }
        throw mismatch(name, "a string");
    }

    public @Nullable String optionalText(String name) {
        return has(name) ? text(name) : null;
    }

    /** Returns a field that is one string or a list of strings. The list is empty if the field is absent. */
    public List<String> texts(String name) {
        List<Value> values =
                get(name) instanceof Value.Array(List<Value> list) ? list : has(name) ? List.of(get(name)) : List.of();
        if (!values.stream().allMatch(Value.Text.class::isInstance)) {
            throw mismatch(name, "a string or a list of strings");
        }
        return values.stream().map(value -> ((Value.Text) value).value()).toList();
    }

    public long number(String name, long min, long max, long fallback) {
        if (get(name) instanceof Value.Int(long number) && number >= min && number <= max) {
            return number;
        }
        if (has(name)) {
            throw invalid("\"" + name + "\" must be an integer from " + min + " to " + max);
        }
        return fallback;
    }

    /** Returns a boolean field, or false if it is absent. */
    public boolean flag(String name) {
        if (has(name) && !(get(name) instanceof Value.Bool)) {
            throw invalid("\"" + name + "\" must be true or false");
        }
        return get(name).equals(Value.TRUE);
    }

    public Value.Struct object(String name) {
        if (get(name) instanceof Value.Struct object) {
            return object;
        }
        throw mismatch(name, "an object");
    }

    private IbidException mismatch(String name, String expected) {
        return invalid("\"" + name + "\"" + (has(name) ? "" : " is missing, and") + " must be " + expected);
    }
}
