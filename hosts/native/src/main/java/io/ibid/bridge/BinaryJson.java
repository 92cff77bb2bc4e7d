package io.ibid.bridge;

import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import io.ibid.peer.logging.ChangedValues;
import java.util.Base64;
import java.util.List;

/**
 * JSON that loses no value. A byte string is an object whose only field is {@code $binary}, with its Base64. An object
 * that would be mistaken for that is wrapped, as the only field {@code $object} of another.
 */
final class BinaryJson {
    private static final String BINARY = "$binary";
    private static final String OBJECT = "$object";

    private BinaryJson() {}

    /** @throws MalformedException if the bytes are not such JSON */
    static Value parse(byte[] utf8, ParseBudget budget) {
        Value value = unwrapped(Json.parse(utf8, budget));
        ChangedValues.checkNumbers(utf8);
        return value;
    }

    private static boolean isWrapper(Value.Struct struct) {
        return struct.size() == 1
                && (struct.name(0).equals(BINARY) || struct.name(0).equals(OBJECT));
    }

    private static Value unwrapped(Value value) {
        return switch (value) {
            case Value.Array array ->
                new Value.Array(
                        array.elements().stream().map(BinaryJson::unwrapped).toList());
            case Value.Struct struct when !isWrapper(struct) -> withUnwrappedFields(struct);
            case Value.Struct wrapper
            when wrapper.get(OBJECT) instanceof Value.Struct struct -> withUnwrappedFields(struct);
            case Value.Struct wrapper when wrapper.get(BINARY) instanceof Value.Text(String base64) -> binary(base64);
            case Value.Struct ignored ->
                throw new MalformedException(BINARY + " must be a string in Base64, and " + OBJECT + " an object");
            default -> value;
        };
    }

    private static Value withUnwrappedFields(Value.Struct struct) {
        Value.Struct.Builder fields = Value.Struct.builder(struct.size());
        for (int i = 0; i < struct.size(); i++) {
            fields.put(struct.name(i), unwrapped(struct.value(i)));
        }
        return fields.build();
    }

    private static Value binary(String base64) {
        try {
            return new Value.Binary(Base64.getDecoder().decode(base64));
        } catch (IllegalArgumentException e) {
            throw new MalformedException(BINARY + " is not Base64: " + e.getMessage());
        }
    }

    static void write(ByteWriter out, Value value) {
        switch (value) {
            case Value.Array array -> writeElements(out, array.elements());
            case Value.Struct struct
            when isWrapper(struct) -> {
                writeName(out.u8('{'), OBJECT);
                writeFields(out, struct);
                out.u8('}');
            }
            case Value.Struct struct -> writeFields(out, struct);
            case Value.Binary binary -> {
                writeName(out.u8('{'), BINARY);
                Json.append(out, binary);
                out.u8('}');
            }
            default -> Json.append(out, value);
        }
    }

    private static void writeElements(ByteWriter out, List<Value> elements) {
        out.u8('[');
        for (int i = 0; i < elements.size(); i++) {
            write(i == 0 ? out : out.u8(','), elements.get(i));
        }
        out.u8(']');
    }

    private static void writeFields(ByteWriter out, Value.Struct struct) {
        out.u8('{');
        for (int i = 0; i < struct.size(); i++) {
            writeName(i == 0 ? out : out.u8(','), struct.name(i));
            write(out, struct.value(i));
        }
        out.u8('}');
    }

    private static void writeName(ByteWriter out, String name) {
        Json.append(out, Value.of(name));
        out.u8(':');
    }
}
