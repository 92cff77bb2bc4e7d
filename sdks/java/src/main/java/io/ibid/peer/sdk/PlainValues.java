package io.ibid.peer.sdk;

import io.ibid.core.error.IbidException;
import io.ibid.core.platform.DoubleText;
import io.ibid.core.value.Json;
import io.ibid.core.value.RoundedNumbers;
import io.ibid.core.value.Value;
import io.ibid.peer.logging.ChangedValues;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Collections;
import java.util.Date;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Converts between values and plain Java objects: {@code null}, {@link Boolean}, {@link Long}, {@link Double},
 * {@link String}, {@code byte[]}, {@link List} and {@link Map}.
 */
public final class PlainValues {
    /** The classes whose values need no mapper, unless the application has configured it. */
    private static final Set<Class<?>> SCALARS = Set.of(
            Boolean.class,
            Byte.class,
            Short.class,
            Integer.class,
            Float.class,
            Double.class,
            BigInteger.class,
            BigDecimal.class,
            Character.class,
            Date.class,
            byte[].class);

    private static volatile boolean mapsEverything;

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

    /** Parses an application's JSON, and logs a warning if a number is rounded. */
    public static Value parseJson(String json) {
        Value value = Json.parse(json);
        ChangedValues.checkNumbers(json.getBytes(StandardCharsets.UTF_8));
        return value;
    }

    /** Converts the arguments of a statement. Null means none. */
    public static Value.Struct arguments(@Nullable Map<String, ?> arguments) {
        return arguments == null
                ? Value.Struct.EMPTY
                : (Value.Struct) convert(arguments, FieldPath.ROOT, PlainValues::valueOf);
    }

    /**
     * Converts an application's object to the value that Jackson writes for it. Bytes stay bytes, and times get the text
     * of {@link Times}.
     *
     * @throws IbidException {@code query/arguments-invalid}, naming the field that cannot be converted
     */
    public static Value valueOf(@Nullable Object object) {
        return valueOf(object, FieldPath.ROOT);
    }

    private static Value valueOf(@Nullable Object object, FieldPath path) {
        return object != null && needsMapper(object)
                ? unmapped(UserObjects.plain(object, path), path)
                : convert(object, path, PlainValues::valueOf);
    }

    /** Converts what the mapper has returned, or a value that the application's serializers must not change. */
    public static Value unmapped(@Nullable Object object, FieldPath path) {
        return convert(object, path, PlainValues::unmapped);
    }

    static void setMapsEverything(boolean isConfigured) {
        mapsEverything = isConfigured;
    }

    /** Returns false if Jackson is known to write the object as {@link #convert} does, which is faster. */
    public static boolean needsMapper(Object object) {
        if (mapsEverything) {
            return true;
        }
        return switch (object) {
            case String text -> false;
            case Long number -> false;
            case Object scalar when SCALARS.contains(scalar.getClass()) -> false;
            case Map<?, ?> map when isStandard(map) -> !hasOnlyStringKeys(map);
            case Collection<?> elements when isStandard(elements) -> false;
            case Iterable<?> range when range.getClass().getName().startsWith("kotlin.") -> false;
            case Object[] elements -> false;
            default ->
                !Times.isTime(object)
                        && !ValueAccessor.isValue(object)
                        && AttachmentTokenAccessor.tokenOf(object) == null;
        };
    }

    /** Another container may have annotations, or be a tree of JSON. */
    private static boolean isStandard(Object container) {
        String name = container.getClass().getName();
        return name.startsWith("java.") || name.startsWith("kotlin.");
    }

    private static boolean hasOnlyStringKeys(Map<?, ?> map) {
        for (Object key : map.keySet()) {
            if (!(key instanceof String)) {
                return false;
            }
        }
        return true;
    }

    /** Converts the fields and elements of a container. */
    private interface Children {
        Value valueOf(@Nullable Object child, FieldPath path);
    }

    private static Value convert(@Nullable Object object, FieldPath path, Children children) {
        path.checkDepth();
        Value content = contentOf(object, path);
        if (content != null) {
            return content;
        }
        Value token = AttachmentTokenAccessor.tokenOf(object);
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
            case Double number -> Value.of(number.doubleValue());
            case Float number -> Value.of(number.doubleValue());
            case String text -> Value.of(text);
            case Character character -> Value.of(character.toString());
            case byte[] bytes -> new Value.Binary(bytes.clone());
            case Map<?, ?> map -> struct(map, path, children);
            case Iterable<?> elements -> array(elements, path, children);
            case Object[] elements -> array(Arrays.asList(elements), path, children);
            case Number number -> decimal(number, path);
            case Object date when date.getClass() == Date.class -> milliseconds((Date) date, path);
            case Object time when Times.isTime(time) -> Value.of(Times.text(time, path));
            default -> unmapped(UserObjects.plain(object, path), path.deeper());
        };
    }

    private static @Nullable Value contentOf(@Nullable Object object, FieldPath path) {
        try {
            return ValueAccessor.contentOf(object);
        } catch (IbidException e) {
            throw path.invalid(String.valueOf(e.getMessage()).replace("Invalid arguments: ", ""));
        }
    }

    /** Stores a date as earlier releases did, because applications compare it with the dates that they have stored. */
    @SuppressWarnings("JavaUtilDate") // the application has chosen the class
    private static Value milliseconds(Date date, FieldPath path) {
        path.warnOnce("a java.util.Date is stored as whole milliseconds, which no query compares with the ISO text"
                + " of the other SDKs; use an Instant");
        return Value.of(date.getTime());
    }

    /** Converts any other kind of number through its string form. */
    private static Value decimal(Number number, FieldPath path) {
        BigDecimal decimal;
        try {
            decimal = new BigDecimal(number.toString());
        } catch (NumberFormatException e) {
            throw path.invalid("the " + number.getClass().getName() + " " + number + " cannot be stored as a number");
        }
        if (decimal.scale() != 0) {
            if (!DoubleText.keepsDigits(decimal)) {
                path.warnOnce(RoundedNumbers.warning("a decimal"));
            }
            return Value.of(decimal.doubleValue());
        }
        if (decimal.unscaledValue().bitLength() < Long.SIZE) {
            return Value.of(decimal.longValue());
        }
        throw path.invalid("integers beyond 64 bits cannot be stored in documents");
    }

    private static Value.Struct struct(Map<?, ?> map, FieldPath path, Children children) {
        Value.Struct.Builder struct = Value.Struct.builder();
        map.forEach((key, element) -> {
            if (!(key instanceof String name)) {
                throw path.invalid("a name must be a string, not " + key);
            }
            struct.put(name, children.valueOf(element, path.field(name)));
        });
        return struct.build();
    }

    private static Value.Array array(Iterable<?> elements, FieldPath path, Children children) {
        List<Value> values = new ArrayList<>();
        FieldPath inner = path.deeper();
        for (Object element : elements) {
            values.add(children.valueOf(element, inner));
        }
        return new Value.Array(values);
    }
}
