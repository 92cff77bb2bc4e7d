package io.ibid.peer.sdk;

import com.fasterxml.jackson.annotation.JsonFormat;
import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.KeyDeserializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.deser.ContextualDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.BeanSerializerModifier;
import com.fasterxml.jackson.databind.ser.ContextualSerializer;
import com.fasterxml.jackson.databind.ser.std.DateSerializer;
import io.ibid.peer.logging.ChangedValues;
import java.io.IOException;
import java.time.DateTimeException;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.time.temporal.TemporalAccessor;
import java.util.Date;
import org.jspecify.annotations.Nullable;

/** Leaves the times in an application's objects to {@link Times}, unless a {@link JsonFormat} has a pattern for them. */
final class TimeValues extends SimpleModule {
    private static final long serialVersionUID = 1L;

    TimeValues() {
        Times.types().forEach(this::add);
        setSerializerModifier(new Dates());
    }

    private <T> void add(Class<T> type) {
        addSerializer(type, new Writer(type, null));
        addDeserializer(type, new Reader<>(type, null));
        addKeyDeserializer(type, new KeyDeserializer() {
            @Override
            public Object deserializeKey(String key, DeserializationContext context) throws IOException {
                return new Reader<>(type, null).parse(key, context);
            }
        });
    }

    private static JsonFormat.Value formatOf(Class<?> type, @Nullable BeanProperty property, MapperConfig<?> config) {
        return property == null ? config.getDefaultPropertyFormat(type) : property.findPropertyFormat(config, type);
    }

    private static @Nullable DateTimeFormatter patternOf(
            Class<?> type, JsonFormat.Value format, MapperConfig<?> config) {
        if (!format.hasPattern() || !TemporalAccessor.class.isAssignableFrom(type)) {
            return null;
        }
        DateTimeFormatter pattern = DateTimeFormatter.ofPattern(
                format.getPattern(), format.hasLocale() ? format.getLocale() : config.getLocale());
        if (format.hasTimeZone()) {
            return pattern.withZone(format.getTimeZone().toZoneId());
        }
        return type == Instant.class ? pattern.withZone(ZoneOffset.UTC) : pattern;
    }

    private static final class Writer extends JsonSerializer<Object> implements ContextualSerializer {
        private final Class<?> type;
        private final @Nullable DateTimeFormatter pattern;

        Writer(Class<?> type, @Nullable DateTimeFormatter pattern) {
            this.type = type;
            this.pattern = pattern;
        }

        @Override
        public Writer createContextual(SerializerProvider serializers, @Nullable BeanProperty property) {
            JsonFormat.Value format = formatOf(type, property, serializers.getConfig());
            if (format.getShape().isNumeric() || format.getShape().isStructured()) {
                String warning = (property == null ? type.getName() : "the property " + property.getName())
                        + " is stored as text. For the shape " + format.getShape()
                        + ", add Jackson's JavaTimeModule through DittoJackson";
                ChangedValues.warnOnce(warning, warning);
            }
            return new Writer(type, patternOf(type, format, serializers.getConfig()));
        }

        @Override
        public void serialize(Object time, JsonGenerator out, SerializerProvider serializers) throws IOException {
            if (pattern == null) {
                out.writeEmbeddedObject(time);
            } else {
                out.writeString(pattern.format((TemporalAccessor) time));
            }
        }
    }

    private static final class Reader<T> extends JsonDeserializer<T> implements ContextualDeserializer {
        private final Class<T> type;
        private final @Nullable DateTimeFormatter pattern;

        Reader(Class<T> type, @Nullable DateTimeFormatter pattern) {
            this.type = type;
            this.pattern = pattern;
        }

        @Override
        public Reader<T> createContextual(DeserializationContext context, @Nullable BeanProperty property) {
            return new Reader<>(
                    type, patternOf(type, formatOf(type, property, context.getConfig()), context.getConfig()));
        }

        @Override
        public T deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return parse(context.readValue(in, Object.class), context);
        }

        /** A field with a pattern may also hold ISO text, which other writers and release 0.4.0 store. */
        T parse(Object stored, DeserializationContext context) throws JsonMappingException {
            try {
                return type.cast(pattern == null ? Times.parse(stored, type) : Times.parse(stored, type, pattern));
            } catch (DateTimeException e) {
                String form = pattern == null ? "ISO 8601" : "its pattern or in ISO 8601";
                throw JsonMappingException.from(context, stored + " is no " + type.getSimpleName() + " in " + form, e);
            }
        }
    }

    private static final class Dates extends BeanSerializerModifier {
        private static final long serialVersionUID = 1L;

        @Override
        public JsonSerializer<?> modifySerializer(
                SerializationConfig config, BeanDescription type, JsonSerializer<?> serializer) {
            return serializer.getClass() == DateSerializer.class ? new DateWriter() : serializer;
        }
    }

    /** Leaves a date to {@link PlainValues}, which warns of it. Jackson replaces this for a {@code JsonFormat}. */
    private static final class DateWriter extends DateSerializer {
        private static final long serialVersionUID = 1L;

        @Override
        @SuppressWarnings("JavaUtilDate") // the application has chosen the class
        public void serialize(Date date, JsonGenerator out, SerializerProvider serializers) throws IOException {
            if (_asTimestamp(serializers)) {
                out.writeEmbeddedObject(new Date(date.getTime()));
            } else {
                super.serialize(date, out, serializers);
            }
        }
    }
}
