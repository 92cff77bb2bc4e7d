package io.ibid.peer.sdk;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import java.io.IOException;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.ValueDeserializer;

/** Adapts a deserializer of Jackson 3 to Jackson 2. The deserializer reads the JSON text of a value. */
final class Jackson3Deserializer extends JsonDeserializer<Object> implements ContextualDeserializer {
    private final ValueDeserializer<?> deserializer;

    private Jackson3Deserializer(ValueDeserializer<?> deserializer) {
        this.deserializer = deserializer;
    }

    static Jackson3Deserializer ofValues(Class<?> type) {
        ValueDeserializer<?> deserializer = (ValueDeserializer<?>) Jackson3Runtime.create(type);
        deserializer.resolve(Jackson3Runtime.readContext());
        return new Jackson3Deserializer(deserializer);
    }

    static KeyDeserializer ofKeys(Class<?> type) {
        var keys = (tools.jackson.databind.KeyDeserializer) Jackson3Runtime.create(type);
        return new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) {
                return keys.deserializeKey(key, Jackson3Runtime.readContext());
            }
        };
    }

    @Override
    public Jackson3Deserializer createContextual(DeserializationContext context, @Nullable BeanProperty property) {
        return new Jackson3Deserializer(Jackson3Runtime.readContext()
                .handlePrimaryContextualization(
                        deserializer,
                        Jackson3Runtime.property(property),
                        Jackson3Runtime.type(context.getContextualType())));
    }

    @Override
    public @Nullable Object getNullValue(DeserializationContext context) {
        return deserializer.getNullValue(Jackson3Runtime.readContext());
    }

    @Override
    public @Nullable Object getAbsentValue(DeserializationContext context) {
        return deserializer.getAbsentValue(Jackson3Runtime.readContext());
    }

    @Override
    public @Nullable Object getEmptyValue(DeserializationContext context) {
        return deserializer.getEmptyValue(Jackson3Runtime.readContext());
    }

    @Override
    public @Nullable Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
        String name = deserializer.getClass().getName();
        try (var json = Jackson3Runtime.MAPPER.createParser(context.readTree(in).toString())) {
            json.nextToken();
            Object value = deserializer.deserialize(
                    json, (tools.jackson.databind.DeserializationContext) json.objectReadContext());
            if (json.nextToken() != null) {
                throw JsonMappingException.from(in, name + " has read only a part of the value");
            }
            return value;
        } catch (RuntimeException e) {
            throw JsonMappingException.from(in, name + " has failed: " + e, e);
        }
    }
}
