package io.ibid.serialization;

import io.ibid.DittoULong;
import io.ibid.core.value.ValueOrder;
import io.ibid.peer.sdk.FieldPath;
import io.ibid.peer.sdk.PlainValues;
import io.ibid.peer.sdk.UserObjects;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Converts an application's objects to {@link DittoCborSerializable} values. */
enum ObjectReader {
    /** Reads the objects as the application has passed them. */
    GIVEN,

    /** Reads what the mapper has returned, which must not pass through it again. */
    MAPPED;

    DittoCborSerializable read(@Nullable Object object, FieldPath path) {
        path.checkDepth();
        return switch (object) {
            case null -> DittoCborSerializable.nullValue();
            case DittoCborSerializable value -> value;
            case DittoULong number -> DittoCborSerializable.of(number);
            case Object other
            when this == GIVEN && PlainValues.needsMapper(other) -> MAPPED.read(UserObjects.plain(other, path), path);
            case BigInteger number -> DittoCborSerializable.of(number);
            case Float number when Float.isFinite(number) -> DittoCborSerializable.of(number.floatValue());
            case Map<?, ?> map -> dictionary(map, path);
            case Iterable<?> elements -> array(elements, path);
            case Object[] elements -> array(Arrays.asList(elements), path);
            default -> DittoCborSerializable.wrap(PlainValues.unmapped(object, path));
        };
    }

    private DittoCborSerializable array(Iterable<?> elements, FieldPath path) {
        List<DittoCborSerializable> values = new ArrayList<>();
        for (Object element : elements) {
            values.add(read(element, path.deeper()));
        }
        return DittoCborSerializable.Array.holding(values);
    }

    /** A map with other keys than strings has passed through the mapper. */
    private DittoCborSerializable dictionary(Map<?, ?> map, FieldPath path) {
        SortedMap<String, DittoCborSerializable> fields = new TreeMap<>(ValueOrder.KEYS);
        map.forEach((key, value) -> fields.put((String) key, read(value, path.field((String) key))));
        return DittoCborSerializable.Dictionary.holding(fields);
    }
}
