package io.ibid.peer.sdk;

import com.fasterxml.jackson.core.JsonFactory;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.util.RawValue;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.IOException;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Converts between Jackson's tokens and plain objects, without any of the application's serializers. */
final class JacksonTokens {
    private static final JsonFactory JSON = new JsonFactory();
    private static final Pattern INTEGER = Pattern.compile("-?[0-9]+");

    private JacksonTokens() {}

    /** Reads the only value of a parser. Numbers keep all their digits, and embedded objects stay as they are. */
    static @Nullable Object read(JsonParser in, FieldPath path) throws IOException {
        Object value = value(in, in.nextToken(), path);
        if (in.nextToken() != null) {
            throw path.invalid("the JSON has more than one value");
        }
        return value;
    }

    /** Returns the fields of the object at a deserializer's parser, which has passed its start if it has read a type id. */
    static Map<String, TokenBuffer> bufferFields(JsonParser in, DeserializationContext context) throws IOException {
        Map<String, TokenBuffer> fields = new LinkedHashMap<>();
        if (in.hasToken(JsonToken.START_OBJECT)) {
            in.nextToken();
        }
        for (; in.hasToken(JsonToken.FIELD_NAME); in.nextToken()) {
            String name = in.currentName();
            in.nextToken();
            fields.put(name, context.bufferAsCopyOfValue(in));
        }
        return fields;
    }

    /** Joins the result of {@link #bufferFields} to an object. */
    static TokenBuffer object(Map<String, TokenBuffer> fields, JsonParser source, DeserializationContext context)
            throws IOException {
        TokenBuffer out = context.bufferForInputBuffering(source);
        out.writeStartObject();
        for (Map.Entry<String, TokenBuffer> field : fields.entrySet()) {
            out.writeFieldName(field.getKey());
            out.append(field.getValue());
        }
        out.writeEndObject();
        return out;
    }

    static boolean isAtObject(JsonParser in) {
        return in.hasToken(JsonToken.START_OBJECT)
                || in.hasToken(JsonToken.FIELD_NAME)
                || in.hasToken(JsonToken.END_OBJECT);
    }

    private static @Nullable Object value(JsonParser in, @Nullable JsonToken token, FieldPath path) throws IOException {
        path.checkDepth();
        return switch (token == null ? JsonToken.NOT_AVAILABLE : token) {
            case START_OBJECT -> fields(in, path);
            case START_ARRAY -> elements(in, path.deeper());
            case VALUE_NULL -> null;
            case VALUE_TRUE, VALUE_FALSE -> in.getBooleanValue();
            case VALUE_STRING -> in.getText();
            case VALUE_NUMBER_INT, VALUE_NUMBER_FLOAT ->
                in.getNumberValueDeferred() instanceof String text ? number(text, path) : in.getNumberValue();
            case VALUE_EMBEDDED_OBJECT ->
                in.getEmbeddedObject() instanceof RawValue raw ? parsed(raw, path) : in.getEmbeddedObject();
            default -> throw path.invalid("the JSON has no value");
        };
    }

    private static Map<String, @Nullable Object> fields(JsonParser in, FieldPath path) throws IOException {
        Map<String, @Nullable Object> fields = new LinkedHashMap<>();
        for (String name = in.nextFieldName(); name != null; name = in.nextFieldName()) {
            FieldPath field = path.field(name);
            Object value = value(in, in.nextToken(), field);
            // A class often has a property that repeats its type id.
            if (fields.containsKey(name) && !Objects.deepEquals(fields.get(name), value)) {
                throw field.invalid("two keys or properties have this name, and their values differ");
            }
            fields.put(name, value);
        }
        return fields;
    }

    private static List<@Nullable Object> elements(JsonParser in, FieldPath path) throws IOException {
        List<@Nullable Object> elements = new ArrayList<>();
        for (JsonToken token = in.nextToken(); token != JsonToken.END_ARRAY; token = in.nextToken()) {
            elements.add(value(in, token, path));
        }
        return elements;
    }

    private static Number number(String text, FieldPath path) {
        if (INTEGER.matcher(text).matches()) {
            return new BigInteger(text);
        }
        try {
            BigDecimal decimal = new BigDecimal(text);
            if (decimal.signum() == 0) {
                return Double.valueOf(text); // keeps the sign
            }
            return decimal.scale() == 0 ? decimal.setScale(1) : decimal; // 1.5e1 is a float
        } catch (NumberFormatException e) {
            throw path.invalid(text + " cannot be stored as a number", e);
        }
    }

    private static @Nullable Object parsed(RawValue raw, FieldPath path) throws IOException {
        try (JsonParser in = JSON.createParser(Objects.toString(raw.rawValue(), ""))) {
            return read(in, path);
        } catch (JsonProcessingException e) {
            throw path.invalid("the JSON is invalid: " + e.getOriginalMessage(), e);
        }
    }

    /** Writes a result of {@link PlainValues#of}, which may also hold a {@link BigInteger}. */
    static void write(@Nullable Object plain, JsonGenerator out) throws IOException {
        switch (plain) {
            case null -> out.writeNull();
            case String text -> out.writeString(text);
            case Boolean flag -> out.writeBoolean(flag);
            case Long number -> out.writeNumber(number.longValue());
            case Double number -> out.writeNumber(number.doubleValue());
            case BigInteger number -> out.writeNumber(number);
            case byte[] bytes -> out.writeBinary(bytes);
            case List<?> elements -> {
                out.writeStartArray();
                for (Object element : elements) {
                    write(element, out);
                }
                out.writeEndArray();
            }
            case Map<?, ?> fields -> {
                out.writeStartObject();
                for (Map.Entry<?, ?> field : fields.entrySet()) {
                    out.writeFieldName((String) field.getKey());
                    write(field.getValue(), out);
                }
                out.writeEndObject();
            }
            default -> throw new AssertionError(plain.getClass() + " is not plain");
        }
    }
}
