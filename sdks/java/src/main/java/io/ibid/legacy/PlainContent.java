package io.ibid.legacy;

import io.ibid.core.value.Value;
import io.ibid.peer.sdk.PlainValues;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Converts an application's plain objects, which may contain {@link DittoDocumentId}s, to values. */
final class PlainContent {

    private PlainContent() {}

    /** Converts an object to a value, or throws {@code query/arguments-invalid}. */
    static Value value(@Nullable Object object) {
        return PlainValues.valueOf(unwrapped(object));
    }

    static Value.Struct arguments(@Nullable Map<String, ?> arguments) {
        return arguments == null ? Value.Struct.EMPTY : (Value.Struct) value(arguments);
    }

    private static @Nullable Object unwrapped(@Nullable Object object) {
        return switch (object) {
            case DittoDocumentId id -> id.getValue();
            case Map<?, ?> map -> {
                Map<@Nullable Object, @Nullable Object> plain = LinkedHashMap.newLinkedHashMap(map.size());
                map.forEach((key, element) -> plain.put(key, unwrapped(element)));
                yield plain;
            }
            case List<?> list -> {
                List<@Nullable Object> plain = new ArrayList<>(list.size());
                list.forEach(element -> plain.add(unwrapped(element)));
                yield plain;
            }
            case null, default -> object;
        };
    }

    /** Returns a deep, mutable copy. */
    static @Nullable Object changeable(@Nullable Object plain) {
        return switch (plain) {
            case Map<?, ?> map -> changeableMap(map);
            case List<?> list -> {
                List<@Nullable Object> copy = new ArrayList<>(list.size());
                list.forEach(element -> copy.add(changeable(element)));
                yield copy;
            }
            case null, default -> plain;
        };
    }

    static Map<String, @Nullable Object> changeableMap(Map<?, ?> map) {
        Map<String, @Nullable Object> copy = LinkedHashMap.newLinkedHashMap(map.size());
        map.forEach((key, element) -> copy.put((String) key, changeable(element)));
        return copy;
    }
}
