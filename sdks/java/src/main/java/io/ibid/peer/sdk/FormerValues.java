package io.ibid.peer.sdk;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.util.ClassUtil;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import io.ibid.peer.logging.ChangedValues;
import java.io.IOException;
import org.jspecify.annotations.Nullable;

/**
 * Reads what release 0.5.0 has stored without Jackson 3's serializers. A value that the application's deserializer
 * rejects is read without it, if the class has a property for each of its fields.
 */
final class FormerValues extends DelegatingDeserializer {
    private static final long serialVersionUID = 1L;

    private final ObjectMapper former;
    private final JavaType type;

    /** @param former a mapper that ignores the annotations of Jackson 3 */
    FormerValues(JsonDeserializer<?> reader, ObjectMapper former, JavaType type) {
        super(reader);
        this.former = former;
        this.type = type;
    }

    @Override
    protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> reader) {
        return new FormerValues(reader, former, type);
    }

    @Override
    public JsonDeserializer<?> createContextual(DeserializationContext context, @Nullable BeanProperty property)
            throws JsonMappingException {
        JavaType actual = context.getContextualType();
        return new FormerValues(context.handleSecondaryContextualization(_delegatee, property, actual), former, actual);
    }

    @Override
    public @Nullable Object getNullValue(DeserializationContext context) throws JsonMappingException {
        return orZero(_delegatee.getNullValue(context));
    }

    @Override
    public @Nullable Object getAbsentValue(DeserializationContext context) throws JsonMappingException {
        return orZero(_delegatee.getAbsentValue(context));
    }

    private @Nullable Object orZero(@Nullable Object value) {
        return value == null && type.isPrimitive() ? ClassUtil.defaultValue(type.getRawClass()) : value;
    }

    @Override
    public @Nullable Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
        TokenBuffer stored = JacksonTokens.isAtObject(in)
                ? JacksonTokens.object(JacksonTokens.bufferFields(in, context), in, context)
                : context.bufferAsCopyOfValue(in);
        try {
            return super.deserialize(stored.asParserOnFirstToken(), context);
        } catch (IOException | RuntimeException rejection) {
            try {
                Object value = former.readerFor(type)
                        .with(
                                DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                                DeserializationFeature.FAIL_ON_NUMBERS_FOR_ENUMS)
                        .readValue(stored.asParser(former));
                String warning = "a stored " + type.toCanonical() + " is read as release 0.5.0 wrote it,"
                        + " because the class that its @JsonDeserialize names has rejected it";
                ChangedValues.warnOnce(warning, warning + ": " + rejection.getMessage());
                return value;
            } catch (IOException otherForm) {
                rejection.addSuppressed(otherForm);
                throw rejection;
            }
        }
    }
}
