package io.ibid.peer.sdk;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JacksonException;
import tools.jackson.core.JsonParser;
import tools.jackson.core.JsonToken;
import tools.jackson.core.TokenStreamContext;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;
import tools.jackson.databind.module.SimpleModule;
import tools.jackson.databind.util.RawValue;

/** Converts an application's objects with a copy of its own mapper of Jackson 3, under the SDK's rules for values. */
public final class Jackson3Mapper implements UserObjects.Replacement {
    private final ObjectMapper sdk = UserObjects.newMapper(null);
    private final JsonMapper mapper;

    public Jackson3Mapper(JsonMapper application) {
        // A later module takes precedence, so the application's converters win over the SDK's.
        mapper = application
                .rebuild()
                .removeAllModules()
                .addModule(new Jackson3Values(application, sdk))
                .addModules(application.registeredModules())
                .addModule(new SimpleModule("ibid-lost-content").setSerializerModifier(new Jackson3LostContent()))
                .addModule(inserting(new Jackson3Introspector(
                        application.serializationConfig().getAnnotationIntrospector())))
                .enable(SerializationFeature.FAIL_ON_EMPTY_BEANS)
                .disable(SerializationFeature.WRAP_ROOT_VALUE)
                .disable(
                        DeserializationFeature.UNWRAP_ROOT_VALUE,
                        DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES,
                        DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES,
                        DeserializationFeature.ACCEPT_FLOAT_AS_INT)
                .build();
    }

    /** A module's introspector precedes those of all earlier modules, which that of the builder would not. */
    private static SimpleModule inserting(Jackson3Introspector annotations) {
        return new SimpleModule("ibid-annotations") {
            @Override
            public void setupModule(SetupContext context) {
                context.insertAnnotationIntrospector(annotations);
            }
        };
    }

    /** The SDK's mapper writes the objects that the two modules above have embedded. */
    @Override
    public void write(Object object, JsonGenerator out) throws IOException {
        try (JsonParser in = mapper.writeValueIntoBuffer(object).asParser()) {
            while (in.nextToken() != null) {
                if (in.hasToken(JsonToken.VALUE_EMBEDDED_OBJECT) && !(in.getEmbeddedObject() instanceof RawValue)) {
                    writeEmbedded(in, out);
                } else {
                    Jackson3Serializer.copyToken(in, out);
                }
            }
        } catch (JacksonException e) {
            throw converted(e);
        }
    }

    private void writeEmbedded(JsonParser in, JsonGenerator out) throws IOException {
        try {
            sdk.writeValue(out, in.getEmbeddedObject());
        } catch (JsonMappingException e) {
            for (TokenStreamContext place = in.streamReadContext(); place != null; place = place.getParent()) {
                if (place.inObject()) {
                    e.prependPath(null, place.currentName());
                }
            }
            throw e;
        }
    }

    @Override
    public <T> @Nullable T read(@Nullable Object plain, Class<T> type) throws IOException {
        try {
            return mapper.readValue(Jackson3Runtime.MAPPER.writeValueIntoBuffer(plain), type);
        } catch (JacksonException e) {
            throw converted(e);
        }
    }

    private static JsonMappingException converted(JacksonException failure) {
        JsonMappingException converted = new JsonMappingException(null, failure.getOriginalMessage(), failure);
        List<JacksonException.Reference> path = new ArrayList<>(failure.getPath());
        Collections.reverse(path);
        for (JacksonException.Reference step : path) {
            if (step.getPropertyName() != null) {
                converted.prependPath(step.from(), step.getPropertyName());
            }
        }
        return converted;
    }
}
