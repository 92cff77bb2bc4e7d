package io.ibid.core.value;

import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** Reads CBOR, either the deterministic form only or any well-formed one. */
public final class CborReader {

    private static final int INDEFINITE = 31;
    /**
     * The greatest initial capacity of a container. Counts are untrusted, and 256 nested containers that each claim the
     * whole input would exhaust the memory.
     */
    private static final int INITIAL_CAPACITY_MAX = 64;

    private final ByteReader in;
    private final boolean canonical;
    private final ParseBudget budget;
    /** Hears of each object in which a name has two different values. */
    private @Nullable BiConsumer<Value.Struct, String> onCollision;

    CborReader(ByteReader in, boolean canonical, ParseBudget budget) {
        this.budget = budget;
        this.in = in;
        this.canonical = canonical;
    }

    /** Accepts only the deterministic form. */
    public CborReader(ByteReader in, ParseBudget budget) {
        this(in, true, budget);
    }

    /** Whether the next value begins like a struct. */
    public boolean isAtStruct() {
        return in.peek() >> 5 == CborWriter.MAP;
    }

    /**
     * Passes over the next value with the checks of {@link Cbor#read}, and returns its {@link Nesting#depth}. The budget
     * is charged as if the value were decoded, which it may be later, unless it is a single string or number.
     */
    public int validate() {
        return validate(0);
    }

    /** Passes over the next value without allocating memory for it. Checks only the lengths. */
    public void discard() {
        for (long left = 1; left > 0; left--) {
            int initial = in.u8();
            int info = initial & 0x1f;
            switch (initial >> 5) {
                case CborWriter.UNSIGNED, CborWriter.NEGATIVE -> argument(info);
                case CborWriter.BYTES, CborWriter.TEXT -> in.skip(length(info, 1));
                case CborWriter.ARRAY -> left += length(info, 1);
                case CborWriter.MAP -> left += 2L * length(info, 2);
                case CborWriter.TAG -> throw malformed("Tags are not supported");
                default -> in.skip(info < 24 ? 0 : 1 << (info - 24));
            }
        }
    }

    Value value(@Nullable BiConsumer<Value.Struct, String> onCollision) {
        this.onCollision = onCollision;
        return value(0);
    }

    Value value(int depth) {
        int initial = in.u8();
        int info = initial & 0x1f;
        return switch (initial >> 5) {
            case CborWriter.UNSIGNED -> integer(argument(info), false);
            case CborWriter.NEGATIVE -> integer(argument(info), true);
            case CborWriter.BYTES -> binary(info);
            case CborWriter.TEXT -> new Value.Text(text(info));
            case CborWriter.ARRAY -> array(info, Nesting.enter(depth));
            case CborWriter.MAP -> struct(info, Nesting.enter(depth));
            case CborWriter.TAG -> throw malformed("Tags are not supported");
            default -> simple(initial);
        };
    }

    /** Returns the greatest depth that is reached. */
    private int validate(int depth) {
        int initial = in.u8();
        int info = initial & 0x1f;
        long bytes = ParseBudget.NUMBER_BYTES;
        switch (initial >> 5) {
            case CborWriter.UNSIGNED, CborWriter.NEGATIVE -> {
                if (info >= 24 && argument(info) < 0) {
                    throw malformed("An integer beyond 64 bits");
                }
            }
            case CborWriter.TEXT -> {
                int length = length(info, 1);
                Utf8.requireValid(in.buffer(), in.position(), length);
                in.skip(length);
                bytes = (long) ParseBudget.TEXT_BYTES + length;
            }
            case CborWriter.BYTES -> {
                int length = length(info, 1);
                in.skip(length);
                budget.charge((long) ParseBudget.BINARY_BYTES + length);
                return depth;
            }
            case CborWriter.ARRAY -> {
                return validateElements(length(info, 1), Nesting.enter(depth));
            }
            case CborWriter.MAP -> {
                return validateFields(length(info, 2), Nesting.enter(depth));
            }
            case CborWriter.TAG -> throw malformed("Tags are not supported");
            default -> {
                if (initial != CborWriter.FLOAT64) {
                    simple(initial);
                    return depth;
                }
                requireMinimal(Double.longBitsToDouble(in.fixed64()));
            }
        }
        if (depth > 0) {
            budget.charge(bytes);
        }
        return depth;
    }

    private int validateElements(int count, int depth) {
        budget.charge(ParseBudget.ARRAY_BYTES + (long) ParseBudget.ELEMENT_BYTES * count);
        int deepest = depth;
        for (int i = 0; i < count; i++) {
            deepest = Math.max(deepest, validate(depth));
        }
        return deepest;
    }

    private int validateFields(int count, int depth) {
        budget.charge(ParseBudget.STRUCT_BYTES);
        int deepest = depth;
        for (int i = 0, before = 0, beforeEnd = 0; i < count; i++) {
            int start = in.position();
            key(before, beforeEnd);
            before = start;
            beforeEnd = in.position();
            deepest = Math.max(deepest, validate(depth));
        }
        return deepest;
    }

    /** Reads the name of a field, given the range of the previous one, which is empty for the first. */
    private String key(int before, int beforeEnd) {
        int start = in.position();
        int initial = in.u8();
        if (initial >> 5 != CborWriter.TEXT) {
            throw malformed("Non-string map key");
        }
        String name = name(initial & 0x1f);
        if (canonical
                && Arrays.compareUnsigned(in.buffer(), before, beforeEnd, in.buffer(), start, in.position()) >= 0) {
            throw malformed("Keys out of order");
        }
        return name;
    }

    private Value binary(int info) {
        byte[] bytes = info == INDEFINITE ? chunks(CborWriter.BYTES).toByteArray() : in.bytes(length(info, 1));
        budget.charge((long) ParseBudget.BINARY_BYTES + bytes.length);
        return new Value.Binary(bytes);
    }

    private Value number(double value) {
        budget.charge(ParseBudget.NUMBER_BYTES);
        return Value.of(value);
    }

    private Value integer(long argument, boolean negative) {
        budget.charge(ParseBudget.NUMBER_BYTES);
        if (argument >= 0) {
            return Value.of(negative ? ~argument : argument);
        }
        throw malformed("An integer beyond 64 bits");
    }

    private Value simple(int initial) {
        return switch (initial) {
            case CborWriter.FALSE -> Value.FALSE;
            case CborWriter.TRUE -> Value.TRUE;
            case CborWriter.NULL -> Value.NULL;
            case CborWriter.FLOAT16 -> half((short) ((in.u8() << 8) | in.u8()));
            case CborWriter.FLOAT32 -> single(in.fixed32());
            case CborWriter.FLOAT64 -> twice(in.fixed64());
            case CborWriter.UNDEFINED -> {
                if (canonical) {
                    throw malformed("Unsupported value undefined");
                }
                yield Value.NULL;
            }
            case CborWriter.BREAK -> throw malformed("Break code outside an indefinite-length item");
            default -> throw malformed("Unsupported simple value 0x" + Integer.toHexString(initial));
        };
    }

    private Value half(short bits) {
        float value = Float.float16ToFloat(bits);
        if (canonical && Float.isNaN(value) && bits != 0x7e00) {
            throw malformed("Non-canonical NaN");
        }
        return number(value);
    }

    private Value single(int bits) {
        float value = Float.intBitsToFloat(bits);
        if (canonical && (Float.isNaN(value) || Float.float16ToFloat(Float.floatToFloat16(value)) == value)) {
            throw malformed("Non-minimal float encoding");
        }
        return number(value);
    }

    private Value twice(long bits) {
        double value = Double.longBitsToDouble(bits);
        requireMinimal(value);
        return number(value);
    }

    private void requireMinimal(double value) {
        if (canonical && (Double.isNaN(value) || (float) value == value)) {
            throw malformed("Non-minimal float encoding");
        }
    }

    private long argument(int info) {
        if (info < 24) {
            return info;
        }
        long argument;
        long smallest;
        switch (info) {
            case 24 -> {
                argument = in.u8();
                smallest = 24;
            }
            case 25 -> {
                argument = ((long) in.u8() << 8) | in.u8();
                smallest = 1L << 8;
            }
            case 26 -> {
                argument = in.fixed32() & 0xffffffffL;
                smallest = 1L << 16;
            }
            case 27 -> {
                argument = in.fixed64();
                smallest = 1L << 32;
            }
            default -> throw malformed("Invalid length code " + info);
        }
        if (canonical && Long.compareUnsigned(argument, smallest) < 0) {
            throw malformed("Non-minimal number encoding");
        }
        return argument;
    }

    /** Reads a length or count of items, each of which takes at least the given number of the remaining bytes. */
    private int length(int info, int bytesEach) {
        long length = argument(info);
        if (length < 0 || length > Integer.MAX_VALUE || length * bytesEach > in.remaining()) {
            throw malformed("A length of " + Long.toUnsignedString(length) + " with " + in.remaining() + " bytes left");
        }
        return (int) length;
    }

    private String text(int info) {
        if (info != INDEFINITE) {
            int length = length(info, 1);
            budget.charge((long) ParseBudget.TEXT_BYTES + length);
            return in.rawText(length);
        }
        ByteWriter whole = chunks(CborWriter.TEXT);
        budget.charge((long) ParseBudget.TEXT_BYTES + whole.size());
        return Utf8.decode(whole.buffer(), 0, whole.size());
    }

    private String name(int info) {
        if (info == INDEFINITE) {
            return text(info);
        }
        int length = length(info, 1);
        String name = Names.ofField(in.buffer(), in.position(), length, budget);
        in.skip(length);
        return name;
    }

    private ByteWriter chunks(int major) {
        indefinite();
        ByteWriter whole = new ByteWriter();
        for (int initial = in.u8(); initial != CborWriter.BREAK; initial = in.u8()) {
            if (initial >> 5 != major || (initial & 0x1f) == INDEFINITE) {
                throw malformed("String chunk of the wrong type");
            }
            int length = length(initial & 0x1f, 1);
            if (major == CborWriter.TEXT) {
                whole.rawText(in.rawText(length)); // each chunk is valid UTF-8 by itself
            } else {
                whole.bytes(in.buffer(), in.position(), length);
                in.skip(length);
            }
        }
        return whole;
    }

    private Value array(int info, int depth) {
        budget.charge(ParseBudget.ARRAY_BYTES);
        if (info != INDEFINITE) {
            int count = length(info, 1);
            budget.charge((long) ParseBudget.ELEMENT_BYTES * count);
            List<Value> elements = new ArrayList<>(Math.min(count, INITIAL_CAPACITY_MAX));
            for (int i = 0; i < count; i++) {
                elements.add(value(depth));
            }
            return new Value.Array(elements);
        }
        indefinite();
        List<Value> elements = new ArrayList<>();
        while (in.peek() != CborWriter.BREAK) {
            budget.charge(ParseBudget.ELEMENT_BYTES);
            elements.add(value(depth));
        }
        in.skip(1);
        return new Value.Array(elements);
    }

    private Value struct(int info, int depth) {
        boolean indefinite = info == INDEFINITE;
        if (indefinite) {
            indefinite();
        }
        int count = indefinite ? 0 : length(info, 2);
        budget.charge(ParseBudget.STRUCT_BYTES);
        Value.Struct.Builder fields = Value.Struct.builder(Math.min(count, INITIAL_CAPACITY_MAX));
        int before = 0;
        int beforeEnd = 0;
        for (int i = 0; indefinite ? in.peek() != CborWriter.BREAK : i < count; i++) {
            int start = in.position();
            String name = key(before, beforeEnd);
            before = start;
            beforeEnd = in.position();
            fields.put(name, value(depth));
        }
        if (indefinite) {
            in.skip(1);
        }
        String colliding = fields.collidingName();
        Value.Struct struct = fields.build();
        if (colliding != null && onCollision != null) {
            onCollision.accept(struct, colliding);
        }
        return struct;
    }

    private void indefinite() {
        if (canonical) {
            throw malformed("Non-canonical indefinite length");
        }
    }

    private MalformedException malformed(String what) {
        return new MalformedException(what + " in CBOR, before byte " + in.position());
    }
}
