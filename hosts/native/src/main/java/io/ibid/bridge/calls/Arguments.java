package io.ibid.bridge.calls;

import io.ibid.core.value.Value;
import io.ibid.runtime.calls.Fields;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.List;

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
}
