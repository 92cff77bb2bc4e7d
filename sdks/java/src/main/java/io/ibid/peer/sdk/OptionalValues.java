package io.ibid.peer.sdk;

import com.fasterxml.jackson.databind.BeanDescription;
import com.fasterxml.jackson.databind.BeanProperty;
import com.fasterxml.jackson.databind.DeserializationConfig;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializationConfig;
import com.fasterxml.jackson.databind.deser.Deserializers;
import com.fasterxml.jackson.databind.deser.std.ReferenceTypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeDeserializer;
import com.fasterxml.jackson.databind.jsontype.TypeSerializer;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.databind.ser.Serializers;
import com.fasterxml.jackson.databind.ser.std.ReferenceTypeSerializer;
import com.fasterxml.jackson.databind.type.ReferenceType;
import com.fasterxml.jackson.databind.type.TypeBindings;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.type.TypeModifier;
import com.fasterxml.jackson.databind.util.NameTransformer;
import java.lang.reflect.Type;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalDouble;
import java.util.OptionalInt;
import java.util.OptionalLong;
import org.jspecify.annotations.Nullable;

/** Maps an optional to its content, and an empty one to null, which clears a stored field. */
final class OptionalValues extends SimpleModule {
    private static final long serialVersionUID = 1L;

    private static final Map<Class<?>, Class<?>> NUMBERS = Map.of(
            OptionalInt.class, Integer.class, OptionalLong.class, Long.class, OptionalDouble.class, Double.class);

    @Override
    public void setupModule(SetupContext context) {
        context.addTypeModifier(new References());
        context.addSerializers(new Serializers.Base() {
            @Override
            public @Nullable JsonSerializer<?> findReferenceSerializer(
                    SerializationConfig config,
                    ReferenceType type,
                    BeanDescription bean,
                    TypeSerializer contentTypes,
                    JsonSerializer<Object> contents) {
                return isOptional(type) ? new Writer(type, contentTypes, contents) : null;
            }
        });
        context.addDeserializers(new Deserializers.Base() {
            @Override
            public @Nullable JsonDeserializer<?> findReferenceDeserializer(
                    ReferenceType type,
                    DeserializationConfig config,
                    BeanDescription bean,
                    TypeDeserializer contentTypes,
                    JsonDeserializer<?> contents) {
                return isOptional(type) ? new Reader(type, contentTypes, contents) : null;
            }
        });
    }

    private static boolean isOptional(JavaType type) {
        return type.hasRawClass(Optional.class) || NUMBERS.containsKey(type.getRawClass());
    }

    private static @Nullable Object contentOf(Object optional) {
        return switch (optional) {
            case OptionalInt number -> number.isPresent() ? Integer.valueOf(number.getAsInt()) : null;
            case OptionalLong number -> number.isPresent() ? Long.valueOf(number.getAsLong()) : null;
            case OptionalDouble number -> number.isPresent() ? Double.valueOf(number.getAsDouble()) : null;
            default -> ((Optional<?>) optional).orElse(null);
        };
    }

    /** Jackson applies the annotations of a property to the content of a reference type. */
    private static final class References extends TypeModifier {
        @Override
        public JavaType modifyType(JavaType type, Type declared, TypeBindings bindings, TypeFactory types) {
            if (type.isReferenceType() || !isOptional(type)) {
                return type;
            }
            Class<?> number = NUMBERS.get(type.getRawClass());
            return ReferenceType.upgradeFrom(
                    type, number == null ? type.containedTypeOrUnknown(0) : types.constructType(number));
        }
    }

    private static final class Writer extends ReferenceTypeSerializer<Object> {
        private static final long serialVersionUID = 1L;

        Writer(ReferenceType type, TypeSerializer contentTypes, JsonSerializer<Object> contents) {
            super(type, false, contentTypes, contents);
        }

        private Writer(
                Writer base,
                BeanProperty property,
                TypeSerializer contentTypes,
                JsonSerializer<?> contents,
                NameTransformer names,
                Object omitted,
                boolean omitsNull) {
            super(base, property, contentTypes, contents, names, omitted, omitsNull);
        }

        @Override
        protected Writer withResolved(
                BeanProperty property, TypeSerializer contentTypes, JsonSerializer<?> contents, NameTransformer names) {
            return new Writer(this, property, contentTypes, contents, names, _suppressableValue, _suppressNulls);
        }

        @Override
        public Writer withContentInclusion(Object omitted, boolean omitsNull) {
            return new Writer(this, _property, _valueTypeSerializer, _valueSerializer, _unwrapper, omitted, omitsNull);
        }

        @Override
        protected boolean _isValuePresent(Object optional) {
            return contentOf(optional) != null;
        }

        @Override
        protected @Nullable Object _getReferenced(Object optional) {
            return contentOf(optional);
        }

        @Override
        protected @Nullable Object _getReferencedIfPresent(Object optional) {
            return contentOf(optional);
        }
    }

    private static final class Reader extends ReferenceTypeDeserializer<Object> {
        private static final long serialVersionUID = 1L;

        Reader(JavaType type, TypeDeserializer contentTypes, JsonDeserializer<?> contents) {
            super(type, null, contentTypes, contents);
        }

        @Override
        protected Reader withResolved(TypeDeserializer contentTypes, JsonDeserializer<?> contents) {
            return new Reader(_fullType, contentTypes, contents);
        }

        @Override
        public Object getNullValue(DeserializationContext context) {
            return referenceValue(null);
        }

        @Override
        public Object referenceValue(@Nullable Object content) {
            if (_fullType.hasRawClass(OptionalInt.class)) {
                return content == null ? OptionalInt.empty() : OptionalInt.of((Integer) content);
            }
            if (_fullType.hasRawClass(OptionalLong.class)) {
                return content == null ? OptionalLong.empty() : OptionalLong.of((Long) content);
            }
            if (_fullType.hasRawClass(OptionalDouble.class)) {
                return content == null ? OptionalDouble.empty() : OptionalDouble.of((Double) content);
            }
            return Optional.ofNullable(content);
        }

        @Override
        public Object updateReference(Object optional, Object content) {
            return referenceValue(content);
        }

        @Override
        public @Nullable Object getReferenced(Object optional) {
            return contentOf(optional);
        }
    }
}
