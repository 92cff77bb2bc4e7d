package io.ibid.peer.sdk;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.PropertyNamingStrategy;
import com.fasterxml.jackson.databind.deser.BeanDeserializerBase;
import com.fasterxml.jackson.databind.deser.BeanDeserializerModifier;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.introspect.BeanPropertyDefinition;
import com.fasterxml.jackson.databind.util.NameTransformer;
import com.fasterxml.jackson.databind.util.TokenBuffer;
import java.io.IOException;
import java.util.HashMap;
import java.util.Map;

/**
 * Reads the fields that release 0.5.0 has stored without Jackson 3's naming strategy. If an object has both names, the
 * strategy's wins, since every save now writes that one. With an alias, the order of the fields would decide.
 */
final class FormerNames extends BeanDeserializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public JsonDeserializer<?> modifyDeserializer(
            DeserializationConfig config, BeanDescription bean, JsonDeserializer<?> reader) {
        if (!(reader instanceof BeanDeserializerBase) || !Jackson3Annotations.hasNaming(bean.getClassInfo())) {
            return reader;
        }
        PropertyNamingStrategy configured = config.getPropertyNamingStrategy();
        Map<String, String> newNames = new HashMap<>();
        for (BeanPropertyDefinition property : bean.findProperties()) {
            if (!property.isExplicitlyNamed()) {
                String own = property.getInternalName();
                newNames.put(
                        configured == null ? own : configured.nameForField(config, property.getField(), own),
                        property.getName());
            }
        }
        bean.findProperties().forEach(property -> newNames.remove(property.getName()));
        return newNames.isEmpty() ? reader : new RenamingReader(reader, newNames);
    }

    private static final class RenamingReader extends DelegatingDeserializer {
        private static final long serialVersionUID = 1L;

        /** Maps a former name to the present one. No name is both. */
        private final transient Map<String, String> newNames;

        RenamingReader(JsonDeserializer<?> reader, Map<String, String> newNames) {
            super(reader);
            this.newNames = newNames;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> reader) {
            return new RenamingReader(reader, newNames);
        }

        @Override
        public JsonDeserializer<Object> unwrappingDeserializer(NameTransformer prefix) {
            Map<String, String> prefixed = new HashMap<>();
            newNames.forEach((former, present) -> prefixed.put(prefix.transform(former), prefix.transform(present)));
            return new RenamingReader(_delegatee.unwrappingDeserializer(prefix), prefixed);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return super.deserialize(renamed(in, context), context);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context, Object target) throws IOException {
            return super.deserialize(renamed(in, context), context, target);
        }

        private JsonParser renamed(JsonParser in, DeserializationContext context) throws IOException {
            if (!JacksonTokens.isAtObject(in)) {
                return in;
            }
            Map<String, TokenBuffer> fields = JacksonTokens.bufferFields(in, context);
            newNames.forEach((former, present) -> {
                TokenBuffer value = fields.remove(former);
                if (value != null) {
                    fields.putIfAbsent(present, value);
                }
            });
            return JacksonTokens.object(fields, in, context).asParserOnFirstToken();
        }
    }
}
