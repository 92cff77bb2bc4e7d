package io.ibid.peer.sdk;

import com.fasterxml.jackson.annotation.JsonTypeInfo;
import com.fasterxml.jackson.annotation.JsonUnwrapped;
import java.util.List;
import java.util.concurrent.Future;
import org.jspecify.annotations.Nullable;
import tools.jackson.core.JsonGenerator;
import tools.jackson.databind.BeanDescription;
import tools.jackson.databind.BeanProperty;
import tools.jackson.databind.DatabindException;
import tools.jackson.databind.JavaType;
import tools.jackson.databind.SerializationConfig;
import tools.jackson.databind.SerializationContext;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.introspect.BeanPropertyDefinition;
import tools.jackson.databind.jsontype.TypeSerializer;
import tools.jackson.databind.ser.BeanSerializer;
import tools.jackson.databind.ser.ValueSerializerModifier;
import tools.jackson.databind.ser.bean.BeanSerializerBase;
import tools.jackson.databind.ser.impl.TypeWrappedSerializer;
import tools.jackson.databind.ser.jdk.IterableSerializer;
import tools.jackson.databind.ser.jdk.JDKKeySerializers;
import tools.jackson.databind.type.TypeFactory;

/** Does for a {@link Jackson3Mapper} what {@link LostContent} does for the SDK's mapper. The two Jacksons share no types. */
final class Jackson3LostContent extends ValueSerializerModifier {
    private static final long serialVersionUID = 1L;

    @Override
    public ValueSerializer<?> modifySerializer(
            SerializationConfig config, BeanDescription.Supplier bean, ValueSerializer<?> serializer) {
        if (!(serializer instanceof BeanSerializerBase usual)
                || !serializer.getClass().getName().startsWith("tools.jackson.")) {
            return serializer;
        }
        if (bean.getClassAnnotations().has(JsonTypeInfo.class)) {
            return new WithTypeId(usual);
        }
        if (!hidesContent(bean.get())) {
            return serializer;
        }
        return bean.getType().isTypeOrSubTypeOf(Iterable.class)
                ? new IterableSerializer(TypeFactory.unknownType(), false, null)
                : new Jackson3Values.Embedded(); // the SDK's mapper rejects it
    }

    private static boolean hidesContent(BeanDescription bean) {
        List<BeanPropertyDefinition> properties = bean.findProperties();
        return bean.getType().isTypeOrSubTypeOf(Future.class)
                || (properties.size() == 1
                        && properties.get(0).getInternalName().equals("empty")
                        && !properties.get(0).hasField()
                        && bean.findAnyGetter() == null);
    }

    @Override
    public ValueSerializer<?> modifyKeySerializer(
            SerializationConfig config, JavaType type, BeanDescription.Supplier bean, ValueSerializer<?> serializer) {
        if (!(serializer instanceof JDKKeySerializers.Default usual) || type.isArrayType()) {
            return serializer;
        }
        return new ValueSerializer<Object>() {
            @Override
            public void serialize(Object key, JsonGenerator out, SerializationContext context) {
                if (LostContent.lacksText(key)) {
                    throw DatabindException.from(
                            out, "a key of " + key.getClass().getName() + " has no text");
                }
                usual.serialize(key, out, context);
            }
        };
    }

    /** Writes the type id also where the declared type has none. */
    private static final class WithTypeId extends BeanSerializer {
        WithTypeId(BeanSerializerBase usual) {
            super(usual);
        }

        @Override
        public ValueSerializer<?> createContextual(SerializationContext context, @Nullable BeanProperty property) {
            ValueSerializer<?> usual = super.createContextual(context, property);
            TypeSerializer typeId = context.findTypeSerializer(_beanType);
            return typeId != null && (property == null || erasesType(property, context))
                    ? new TypeWrappedSerializer(typeId, usual)
                    : usual;
        }

        private boolean erasesType(BeanProperty property, SerializationContext context) {
            JavaType declared = property.getType();
            while (declared.getContentType() != null) {
                declared = declared.getContentType();
            }
            return declared.isTypeOrSuperTypeOf(handledType())
                    && context.findTypeSerializer(declared) == null
                    && property.getAnnotation(JsonTypeInfo.class) == null
                    && property.getAnnotation(JsonUnwrapped.class) == null;
        }
    }
}
