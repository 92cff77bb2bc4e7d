package io.ibid.runtime.calls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the fields of an object that a client has sent. A field of another type is a {@code validation/invalid}. */
public interface Fields {
    Value.Struct arguments();

    /** Returns whether a field is present and not null. */
    default boolean has(String name) {
        Value value = arguments().get(name);
        return !(value instanceof Value.Missing || value instanceof Value.Null);
    }

    default String text(String name) {
        if (arguments().get(name) instanceof Value.Text text) {
            return text.value();
        }
        throw invalid(name, "a string");
    }

    default @Nullable String optionalText(String name) {
        return has(name) ? text(name) : null;
    }

    /** Returns an empty list if the field is absent. */
    default List<String> texts(String name) {
        if (!has(name)) {
            return List.of();
        }
        if (arguments().get(name) instanceof Value.Array array
                && array.elements().stream().allMatch(element -> element instanceof Value.Text)) {
            return array.elements().stream()
                    .map(element -> ((Value.Text) element).value())
                    .toList();
        }
        throw invalid(name, "an array of strings");
    }

    default long integer(String name) {
        if (arguments().get(name) instanceof Value.Int number) {
            return number.value();
        }
        throw invalid(name, "an integer");
    }

    default long integer(String name, long absent) {
        return has(name) ? integer(name) : absent;
    }

    default byte[] bytes(String name) {
        if (arguments().get(name) instanceof Value.Binary binary) {
            return binary.bytes();
        }
        throw invalid(name, "a byte string");
    }

    /** Returns false if the field is absent. */
    default boolean flag(String name) {
        Value value = arguments().get(name);
        if (has(name) && !Value.TRUE.equals(value) && !Value.FALSE.equals(value)) {
            throw invalid(name, "true or false");
        }
        return Value.TRUE.equals(value);
    }

    /** Returns an empty object if the field is absent. */
    default Value.Struct struct(String name) {
        if (arguments().get(name) instanceof Value.Struct struct) {
            return struct;
        }
        if (has(name)) {
            throw invalid(name, "an object");
        }
        return Value.Struct.EMPTY;
    }

    static IbidException invalid(String name, String expected) {
        return new IbidException(ErrorCode.VALIDATION, "`" + name + "` must be " + expected);
    }
}
