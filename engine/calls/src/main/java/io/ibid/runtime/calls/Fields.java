package io.ibid.runtime.calls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.runtime.logging.Excerpt;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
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

    default long integer(String name, long min, long max) {
        long value = integer(name);
        if (value < min || value > max) {
            throw invalid(name, "from " + min + " to " + max + ", not " + value);
        }
        return value;
    }

    /** Returns the constant that has the field's text as its {@link #nameOf name}. */
    default <E extends Enum<E>> E choice(String name, E[] constants) {
        return choice(name, constants, Fields::nameOf);
    }

    default <E> E choice(String name, E[] constants, Function<E, String> naming) {
        String text = text(name);
        List<String> names = new ArrayList<>();
        for (E constant : constants) {
            if (naming.apply(constant).equals(text)) {
                return constant;
            }
            names.add(naming.apply(constant));
        }
        throw invalid(name, "one of " + String.join(", ", names) + ", not " + Excerpt.of(text));
    }

    /** Returns the name of a constant in the calls, such as {@code LowPower} for {@code LOW_POWER}. */
    static String nameOf(Enum<?> constant) {
        StringBuilder name = new StringBuilder();
        boolean beginsWord = true;
        for (char letter : constant.name().toCharArray()) {
            if (letter != '_') {
                name.append(beginsWord ? letter : Character.toLowerCase(letter));
            }
            beginsWord = letter == '_';
        }
        return name.toString();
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
        if (value instanceof Value.Bool bool) {
            return bool.value();
        }
        if (value instanceof Value.Missing || value instanceof Value.Null) {
            return false;
        }
        throw invalid(name, "true or false");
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

    /** Returns the strict mode of a statement: off for one of the query builder, and otherwise null for the setting's. */
    default @Nullable Boolean strictMode() {
        return flag("isFlexible") ? Boolean.FALSE : null;
    }

    static IbidException invalid(String name, String expected) {
        return new IbidException(ErrorCode.VALIDATION, "`" + name + "` must be " + expected);
    }
}
