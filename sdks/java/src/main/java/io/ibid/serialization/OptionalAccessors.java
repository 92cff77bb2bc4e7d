package io.ibid.serialization;

import io.ibid.DittoAttachmentToken;
import io.ibid.DittoException;
import io.ibid.DittoULong;
import io.ibid.core.value.Value;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The accessors that never throw. Each {@code asXOrNull} returns null if the value has another type, or is a number out
 * of range. The integer accessors also accept a float without a fraction, and the floating-point accessors an integer
 * that they can hold exactly.
 */
abstract class OptionalAccessors {

    /**
     * Returns the engine's value. Returns null for an integer beyond 64 bits, a tagged value, or a container that holds
     * one of those.
     */
    abstract @Nullable Value valueOrNull();

    private @Nullable Long integerWithin(long min, long max) {
        if (valueOrNull() instanceof Value.Int(long number)) {
            return number >= min && number <= max ? number : null;
        }
        BigInteger whole = wholeOrNull();
        return whole != null && whole.bitLength() < Long.SIZE && whole.longValue() >= min && whole.longValue() <= max
                ? Long.valueOf(whole.longValue())
                : null;
    }

    public @Nullable String asStringOrNull() {
        return valueOrNull() instanceof Value.Text(String text) ? text : null;
    }

    public @Nullable Boolean asBooleanOrNull() {
        return valueOrNull() instanceof Value.Bool(boolean flag) ? Boolean.valueOf(flag) : null;
    }

    public @Nullable Byte asByteOrNull() {
        Long number = integerWithin(Byte.MIN_VALUE, Byte.MAX_VALUE);
        return number == null ? null : Byte.valueOf(number.byteValue());
    }

    public @Nullable Short asShortOrNull() {
        Long number = integerWithin(Short.MIN_VALUE, Short.MAX_VALUE);
        return number == null ? null : Short.valueOf(number.shortValue());
    }

    public @Nullable Integer asIntOrNull() {
        Long number = integerWithin(Integer.MIN_VALUE, Integer.MAX_VALUE);
        return number == null ? null : Integer.valueOf(number.intValue());
    }

    public @Nullable Long asLongOrNull() {
        return integerWithin(Long.MIN_VALUE, Long.MAX_VALUE);
    }

    public @Nullable Short asUnsignedByteOrNull() {
        Long number = integerWithin(0, 0xFF);
        return number == null ? null : Short.valueOf(number.shortValue());
    }

    public @Nullable Integer asUnsignedShortOrNull() {
        Long number = integerWithin(0, 0xFFFF);
        return number == null ? null : Integer.valueOf(number.intValue());
    }

    public @Nullable Long asUnsignedIntOrNull() {
        return integerWithin(0, 0xFFFF_FFFFL);
    }

    public @Nullable DittoULong asUnsignedLongOrNull() {
        BigInteger number = wholeOrNull();
        return number == null || number.signum() < 0 || number.bitLength() > Long.SIZE
                ? null
                : DittoULong.of(number.longValue());
    }

    /** Returns any integer, including one with the tag 2 or 3. */
    public @Nullable BigInteger asBigIntegerOrNull() {
        return this instanceof DittoCborSerializable.Tagged tagged ? tagged.bigIntegerOrNull() : wholeOrNull();
    }

    private @Nullable BigInteger wholeOrNull() {
        return valueOrNull() instanceof Value.Float(double number) && number % 1 == 0
                ? new BigDecimal(number).toBigInteger()
                : integerOrNull();
    }

    private @Nullable BigInteger integerOrNull() {
        return switch (this) {
            case DittoCborSerializable.UnsignedInteger number -> number.toBigInteger();
            case DittoCborSerializable.NegativeInteger number -> number.toBigInteger();
            default -> null;
        };
    }

    /** Returns any number that a double holds exactly. */
    public @Nullable Double asDoubleOrNull() {
        if (valueOrNull() instanceof Value.Float(double number)) {
            return number;
        }
        BigInteger integer = integerOrNull();
        if (integer == null) {
            return null;
        }
        // An integer is exact if its significant bits fit into 53.
        int bits = integer.abs().bitLength() - Math.max(0, integer.getLowestSetBit());
        return bits <= 53 ? Double.valueOf(integer.doubleValue()) : null;
    }

    /**
     * Returns a number in the range of floats, rounded to the nearest float. An integer is accepted only if a float
     * holds it exactly.
     */
    public @Nullable Float asFloatOrNull() {
        Double number = asDoubleOrNull();
        if (number == null) {
            return null;
        }
        float nearest = number.floatValue();
        boolean fits =
                integerOrNull() == null ? Float.isFinite(nearest) || !Double.isFinite(number) : nearest == number;
        return fits ? Float.valueOf(nearest) : null;
    }

    /** Returns a copy of the bytes. */
    public byte @Nullable [] asByteStringOrNull() {
        return valueOrNull() instanceof Value.Binary(byte[] bytes) ? bytes.clone() : null;
    }

    /** Returns the elements of an array. Unmodifiable. */
    public @Nullable List<DittoCborSerializable> asListOrNull() {
        if (!(this instanceof DittoCborSerializable.Array array)) {
            return null;
        }
        List<DittoCborSerializable> list = new ArrayList<>(array.size());
        array.forEach(list::add);
        return List.copyOf(list);
    }

    public DittoCborSerializable.@Nullable Dictionary asDictionaryOrNull() {
        return this instanceof DittoCborSerializable.Dictionary dictionary ? dictionary : null;
    }

    public @Nullable DittoAttachmentToken asAttachmentTokenOrNull() {
        DittoCborSerializable.Dictionary fields = asDictionaryOrNull();
        try {
            return fields == null ? null : DittoAttachmentToken.of(fields);
        } catch (DittoException noToken) {
            return null;
        }
    }

    public DittoCborSerializable.@Nullable Tagged asTaggedOrNull() {
        return this instanceof DittoCborSerializable.Tagged tagged ? tagged : null;
    }
}
