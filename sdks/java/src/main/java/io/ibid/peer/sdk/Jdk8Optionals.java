package io.ibid.peer.sdk;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.std.DelegatingDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.std.StdDelegatingSerializer;
import com.fasterxml.jackson.databind.type.ReferenceType;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.ClassUtil;
import com.fasterxml.jackson.databind.util.Converter;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Deserializers;
import com.fasterxml.jackson.datatype.jdk8.Jdk8Module;
import java.io.IOException;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import java.util.stream.BaseStream;
import org.jspecify.annotations.Nullable;

/**
 * Registers Jackson's module for optionals, with three differences that keep the values which apps store and read.
 * Streams are rejected. An {@code OptionalLong} and its like obey the annotations and modules that apply to their
 * number. Null is read as an empty optional, even if the content has a value for null, as a {@code JsonNode} does.
 */
final class Jdk8Optionals extends SimpleModule {
    private static final long serialVersionUID = 1L;

    Jdk8Optionals() {
        addSerializer(BaseStream.class, new LostContent.Rejected());
        StdDelegatingSerializer boxing = new StdDelegatingSerializer(new Boxing());
        addSerializer(OptionalInt.class, boxing);
        addSerializer(OptionalLong.class, boxing);
        addSerializer(OptionalDouble.class, boxing);
    }

    /** Jackson's module is not registered under its own name, or Jackson would ignore an app's instance of it. */
    @Override
    public void setupModule(SetupContext context) {
        new Jdk8Module().setupModule(context);
        super.setupModule(context);
        context.addDeserializers(new OptionalReaders());
    }

    /** {@code StdConverter} would read these types from generic signatures, which R8 may remove. */
    private static final class Boxing implements Converter<Object, Optional<?>> {
        @Override
        public JavaType getInputType(TypeFactory types) {
            return types.constructType(Object.class);
        }

        @Override
        public JavaType getOutputType(TypeFactory types) {
            return types.constructType(Optional.class);
        }

        @Override
        public Optional<?> convert(Object optional) {
            return switch (optional) {
                case OptionalInt number when number.isPresent() -> Optional.of(number.getAsInt());
                case OptionalLong number when number.isPresent() -> Optional.of(number.getAsLong());
                case OptionalDouble number when number.isPresent() -> Optional.of(number.getAsDouble());
                default -> Optional.empty();
            };
        }
    }

    private static final class OptionalReaders extends Jdk8Deserializers {
        private static final long serialVersionUID = 1L;

        @Override
        public @Nullable JsonDeserializer<?> findReferenceDeserializer(
                ReferenceType type,
                DeserializationConfig config,
                BeanDescription bean,
                TypeDeserializer contentTypes,
                JsonDeserializer<?> contents) {
            ReferenceType boxed = type;
            if (type.getContentType().isPrimitive()) {
                JavaType number = config.constructType(
                        ClassUtil.wrapperType(type.getContentType().getRawClass()));
                boxed = (ReferenceType) config.getTypeFactory().constructReferenceType(Optional.class, number);
            }
            JsonDeserializer<?> reader = super.findReferenceDeserializer(boxed, config, bean, contentTypes, contents);
            return reader == null ? null : new Unboxing(reader, type.getRawClass());
        }
    }

    /** Reads an {@code Optional}, and converts it to the declared kind of optional. */
    private static final class Unboxing extends DelegatingDeserializer {
        private static final long serialVersionUID = 1L;

        private final Class<?> declared;

        Unboxing(JsonDeserializer<?> reader, Class<?> declared) {
            super(reader);
            this.declared = declared;
        }

        @Override
        protected JsonDeserializer<?> newDelegatingInstance(JsonDeserializer<?> reader) {
            return new Unboxing(reader, declared);
        }

        @Override
        public Object deserialize(JsonParser in, DeserializationContext context) throws IOException {
            return unbox((Optional<?>) super.deserialize(in, context));
        }

        @Override
        public Object getNullValue(DeserializationContext context) {
            return unbox(Optional.empty());
        }

        @Override
        public Object getAbsentValue(DeserializationContext context) {
            return getNullValue(context);
        }

        @Override
        public Object getEmptyValue(DeserializationContext context) {
            return getNullValue(context);
        }

        private Object unbox(Optional<?> boxed) {
            if (declared == OptionalInt.class) {
                return boxed.isPresent() ? OptionalInt.of((Integer) boxed.get()) : OptionalInt.empty();
            }
            if (declared == OptionalLong.class) {
                return boxed.isPresent() ? OptionalLong.of((Long) boxed.get()) : OptionalLong.empty();
            }
            if (declared == OptionalDouble.class) {
                return boxed.isPresent() ? OptionalDouble.of((Double) boxed.get()) : OptionalDouble.empty();
            }
            return boxed;
        }
    }
}
