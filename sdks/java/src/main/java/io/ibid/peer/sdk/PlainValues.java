package io.ibid.peer.sdk;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Nesting;
import io.ibid.core.value.Value;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Converts between values and plain Java objects: {@code null}, {@link Boolean}, {@link Long}, {@link Double},
 * {@link String}, {@code byte[]}, {@link List} and {@link Map}.
 */
public final class PlainValues {

    private PlainValues() {}

    /** Converts a value to a plain object. Lists and maps are unmodifiable, and byte strings are copies. */
    public static @Nullable Object of(Value value) {
        return switch (value) {
            case Value.Missing missing -> null;
            case Value.Null none -> null;
            case Value.Bool(boolean flag) -> flag;
            case Value.Int(long number) -> number;
            case Value.Float(double number) -> number;
            case Value.Text(String text) -> text;
            case Value.Binary(byte[] bytes) -> bytes.clone();
            case Value.Array(List<Value> elements) -> list(elements);
            case Value.Struct struct -> map(struct);
        };
    }

    private static List<@Nullable Object> list(List<Value> elements) {
        List<@Nullable Object> plain = new ArrayList<>(elements.size());
        for (Value element : elements) {
            plain.add(of(element));
        }
        return Collections.unmodifiableList(plain);
    }

    /** Converts a struct to a map, with the fields in the order of their names. */
    public static Map<String, @Nullable Object> map(Value.Struct struct) {
        Map<String, @Nullable Object> plain = LinkedHashMap.newLinkedHashMap(struct.size());
        for (int i = 0; i < struct.size(); i++) {
            plain.put(struct.name(i), of(struct.value(i)));
        }
        return Collections.unmodifiableMap(plain);
    }

    /** Converts the arguments of a statement. Null means none. */
    public static Value.Struct arguments(@Nullable Map<String, ?> arguments) {
        return arguments == null ? Value.Struct.EMPTY : (Value.Struct) valueOf(arguments);
    }

    /**
     * Converts an object to a value. It accepts the results of {@link #of}, all other numbers, maps with string keys,
     * iterables, arrays of objects, the API's value classes, and records and beans. Characters and enums become
     * strings.
     *
     * @throws IbidException {@code query/arguments-invalid}, naming the class that cannot be converted
     */
    public static Value valueOf(@Nullable Object object) {
        return valueOf(object, 0);
    }

    private static Value valueOf(@Nullable Object object, int depth) {
        if (depth > Nesting.MAX) {
            throw invalid("the nesting is deeper than " + Nesting.MAX + " levels");
        }
        Value content = ValueAccessor.contentOf(object);
        if (content != null) {
            return content;
        }
        Value token = TokenAccessor.tokenOf(object);
        if (token != null) {
            return token;
        }
        return switch (object) {
            case null -> Value.NULL;
            case Boolean flag -> Value.of(flag);
            case Long number -> Value.of(number);
            case Integer number -> Value.of(number.longValue());
            case Short number -> Value.of(number.longValue());
            case Byte number -> Value.of(number.longValue());
            case Double number -> real(number);
            case Float number -> real(number.doubleValue());
            case String text -> Value.of(text);
            case Character character -> Value.of(character.toString());
            case Enum<?> constant -> Value.of(constant.name());
            case byte[] bytes -> new Value.Binary(bytes.clone());
            case Map<?, ?> map -> struct(map, depth);
            case Iterable<?> elements -> array(elements, depth);
            case Object[] elements -> array(Arrays.asList(elements), depth);
            case Number number -> decimal(number);
            default -> valueOf(UserObjects.plain(object), depth + 1);
        };
    }

    /** Converts any other kind of number through its string form. */
    private static Value decimal(Number number) {
        BigDecimal decimal;
        try {
            decimal = new BigDecimal(number.toString());
        } catch (NumberFormatException e) {
            throw invalid("the " + number.getClass().getName() + " " + number + " cannot be stored as a number");
        }
        if (decimal.scale() != 0) {
            return real(decimal.doubleValue());
        }
        if (decimal.unscaledValue().bitLength() < Long.SIZE) {
            return Value.of(decimal.longValue());
        }
        throw invalid("integers beyond 64 bits cannot be stored in documents");
    }

    private static Value real(double number) {
        return Double.isFinite(number) ? Value.of(number) : Value.NULL;
    }

    private static Value.Struct struct(Map<?, ?> map, int depth) {
        Value.Struct.Builder struct = Value.Struct.builder();
        map.forEach((key, element) -> {
            if (!(key instanceof String name)) {
                throw invalid("map keys must be strings, not " + key);
            }
            struct.put(name, valueOf(element, depth + 1));
        });
        return struct.build();
    }

    private static Value.Array array(Iterable<?> elements, int depth) {
        List<Value> values = new ArrayList<>();
        for (Object element : elements) {
            values.add(valueOf(element, depth + 1));
        }
        return new Value.Array(values);
    }

    /**
     * Returns whether {@link #valueOf} accepts the object without looking into it as a container or bean. A token
     * counts as a scalar.
     */
    public static boolean isScalar(Object object) {
        return object instanceof Number
                || object instanceof Boolean
                || object instanceof String
                || object instanceof Character
                || object instanceof Enum<?>
                || object instanceof byte[]
                || ValueAccessor.contentOf(object) != null
                || TokenAccessor.tokenOf(object) != null;
    }

    private static IbidException invalid(String reason) {
        return new IbidException(ErrorCode.QUERY_ARGUMENTS_INVALID, "Invalid arguments: " + reason);
    }
}
