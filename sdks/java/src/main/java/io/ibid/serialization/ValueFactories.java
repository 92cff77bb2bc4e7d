package io.ibid.serialization;

import io.ibid.DittoException;
import io.ibid.DittoULong;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.sdk.FieldPath;
import io.ibid.peer.sdk.PlainValues;
import java.math.BigInteger;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The factory methods of {@link DittoCborSerializable}. */
abstract class ValueFactories extends NullableAccessors {

    public static DittoCborSerializable of(String text) {
        return DittoCborSerializable.wrap(Value.of(Objects.requireNonNull(text, "text")));
    }

    public static DittoCborSerializable of(boolean flag) {
        return DittoCborSerializable.wrap(Value.of(flag));
    }

    public static DittoCborSerializable of(int number) {
        return DittoCborSerializable.of((long) number);
    }

    public static DittoCborSerializable of(long number) {
        return DittoCborSerializable.of(BigInteger.valueOf(number));
    }

    /** Returns an integer for numbers from -2^64 to 2^64 - 1, and a value with the tag 2 or 3 beyond that. */
    public static DittoCborSerializable of(BigInteger number) {
        return Whole.fromInteger(Objects.requireNonNull(number, "number"));
    }

    public static DittoCborSerializable of(DittoULong number) {
        return DittoCborSerializable.of(Objects.requireNonNull(number, "number").toBigInteger());
    }

    /** Returns a number. No document can store NaN or an infinity. */
    public static DittoCborSerializable of(float number) {
        return Float.isFinite(number)
                ? new DittoCborSerializable.FloatValue(new Value.Float(number))
                : of((double) number);
    }

    /** Returns a number. No document can store NaN or an infinity. */
    public static DittoCborSerializable of(double number) {
        return DittoCborSerializable.wrap(PlainValues.unmapped(number, FieldPath.ROOT));
    }

    /** Returns a byte string with a copy of the bytes. */
    public static DittoCborSerializable of(byte[] bytes) {
        return DittoCborSerializable.wrap(
                new Value.Binary(Objects.requireNonNull(bytes, "bytes").clone()));
    }

    /** @throws IllegalArgumentException if an element cannot be converted to a value */
    public static DittoCborSerializable.Array of(List<?> elements) {
        return (DittoCborSerializable.Array) from(Objects.requireNonNull(elements, "elements"));
    }

    /** @throws IllegalArgumentException if a field cannot be converted to a value */
    public static DittoCborSerializable.Dictionary of(Map<String, ?> fields) {
        return (DittoCborSerializable.Dictionary) from(Objects.requireNonNull(fields, "fields"));
    }

    /**
     * Converts an object to a value. The result is what Jackson writes for it, with the settings of
     * {@link DittoJackson}. Bytes stay bytes, integers may have any size, and values of this class stay as they are.
     *
     * @throws IllegalArgumentException naming the field that cannot be converted
     */
    public static DittoCborSerializable from(@Nullable Object object) {
        try {
            return ObjectReader.GIVEN.read(object, FieldPath.ROOT);
        } catch (IbidException e) {
            throw new IllegalArgumentException(e.getMessage(), e);
        }
    }

    public static DittoCborSerializable nullValue() {
        return DittoCborSerializable.NullValue.INSTANCE;
    }

    public static DittoCborSerializable.Array.Builder buildArray() {
        return new DittoCborSerializable.Array.Builder();
    }

    public static DittoCborSerializable.Dictionary.Builder buildDictionary() {
        return new DittoCborSerializable.Dictionary.Builder();
    }

    /**
     * Reads JSON. Integers beyond 64 bits become doubles.
     *
     * @throws DittoException.ValidationException {@code validation/invalid-json}, with line and column
     */
    public static DittoCborSerializable fromJsonString(String json) throws DittoException {
        try {
            return DittoCborSerializable.wrap(PlainValues.parseJson(Objects.requireNonNull(json, "json")));
        } catch (IbidException e) {
            throw DittoException.ValidationException.invalidJson(e);
        }
    }

    /**
     * Reads any well-formed CBOR whose maps have string keys.
     *
     * @throws DittoException.ValidationException {@code validation/invalid-cbor}
     */
    public static DittoCborSerializable fromCbor(byte[] cbor) throws DittoException {
        try {
            return CborInput.read(Objects.requireNonNull(cbor, "cbor"));
        } catch (IbidException e) {
            throw DittoException.ValidationException.invalidCbor(e);
        }
    }
}
