package io.ibid.bridge.calls;

import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Fields;
import io.ibid.runtime.logging.Excerpt;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.function.Function;
import java.util.stream.Collectors;

/** Reads the types of arguments that {@link Fields} lacks. A bad value is a {@code validation/invalid}. */
final class Arguments {
    private Arguments() {}

    static Path path(Fields fields, String name) {
        return pathOf(name, fields.text(name));
    }

    static Path pathOf(String name, String text) {
        if (text.isEmpty()) {
            throw Fields.invalid(name, "a path");
        }
        try {
            return Path.of(text);
        } catch (InvalidPathException e) {
            throw Fields.invalid(name, "a path: " + e.getReason());
        }
    }

    static long integer(Fields fields, String name, long min, long max) {
        long value = fields.integer(name);
        if (value < min || value > max) {
            throw Fields.invalid(name, "from " + min + " to " + max + ", not " + value);
        }
        return value;
    }

    static List<Fields> objects(Fields fields, String name, int sizeMax) {
        if (!(fields.arguments().get(name) instanceof Value.Array(List<Value> elements))
                || elements.size() > sizeMax
                || !elements.stream().allMatch(Value.Struct.class::isInstance)) {
            throw Fields.invalid(name, "an array of at most " + sizeMax + " objects");
        }
        return elements.stream()
                .<Fields>map(element -> () -> (Value.Struct) element)
                .toList();
    }

    /** Returns the constant that has the field's text as its {@link #nameOf name}. */
    static <E extends Enum<E>> E choice(Fields fields, String name, E[] constants) {
        return choice(fields, name, constants, Arguments::nameOf);
    }

    static <E> E choice(Fields fields, String name, E[] constants, Function<E, String> naming) {
        String text = fields.text(name);
        for (E constant : constants) {
            if (naming.apply(constant).equals(text)) {
                return constant;
            }
        }
        String names = Arrays.stream(constants).map(naming).collect(Collectors.joining(", "));
        throw Fields.invalid(name, "one of " + names + ", not " + Excerpt.of(text));
    }

    /** Returns the name of a constant in the calls, such as {@code LowPower} for {@code LOW_POWER}. */
    static String nameOf(Enum<?> constant) {
        return Arrays.stream(constant.name().split("_", -1))
                .map(word -> word.charAt(0) + word.substring(1).toLowerCase(Locale.ROOT))
                .collect(Collectors.joining());
    }
}
