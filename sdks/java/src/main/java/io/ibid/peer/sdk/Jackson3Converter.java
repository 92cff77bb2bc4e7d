package io.ibid.peer.sdk;

import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.deser.std.StdDelegatingDeserializer;
import com.fasterxml.jackson.databind.type.TypeFactory;
import com.fasterxml.jackson.databind.util.Converter;
import org.jspecify.annotations.Nullable;

/** Adapts a converter of Jackson 3 to Jackson 2. */
final class Jackson3Converter implements Converter<Object, Object> {
    private final tools.jackson.databind.util.Converter<Object, Object> converter;
    private final boolean isReading;

    @SuppressWarnings("unchecked") // the annotation promises that the converter fits the value
    private Jackson3Converter(Class<?> type, boolean isReading) {
        this.converter = (tools.jackson.databind.util.Converter<Object, Object>) Jackson3Runtime.create(type);
        this.isReading = isReading;
    }

    static Jackson3Converter forReading(Class<?> type) {
        return new Jackson3Converter(type, /* isReading= */ true);
    }

    static Jackson3Converter forWriting(Class<?> type) {
        return new Jackson3Converter(type, /* isReading= */ false);
    }

    boolean changesType() {
        TypeFactory types = TypeFactory.defaultInstance();
        return !getInputType(types).equals(getOutputType(types));
    }

    /** Returns a deserializer that converts what the given one has read, or else the usual one of the input type. */
    JsonDeserializer<?> after(@Nullable JsonDeserializer<?> input, TypeFactory types) {
        return new ConvertingReader(this, getInputType(types), input);
    }

    @Override
    public Object convert(Object value) {
        return isReading
                ? converter.convert(Jackson3Runtime.readContext(), value)
                : converter.convert(Jackson3Runtime.writeContext(), value);
    }

    @Override
    public JavaType getInputType(TypeFactory types) {
        return type(converter.getInputType(Jackson3Runtime.MAPPER.getTypeFactory()), types);
    }

    @Override
    public JavaType getOutputType(TypeFactory types) {
        return type(converter.getOutputType(Jackson3Runtime.MAPPER.getTypeFactory()), types);
    }

    /** Unlike its superclass, this knows its type before it has a delegate, so that another deserializer can wrap it. */
    private static final class ConvertingReader extends StdDelegatingDeserializer<Object> {
        private static final long serialVersionUID = 1L;

        ConvertingReader(Converter<Object, Object> converter, JavaType input, @Nullable JsonDeserializer<?> reader) {
            super(converter, input, reader);
        }

        @Override
        public Class<?> handledType() {
            return _delegateType.getRawClass();
        }

        @Override
        protected ConvertingReader withDelegate(
                Converter<Object, Object> converter, JavaType input, JsonDeserializer<?> reader) {
            return new ConvertingReader(converter, input, reader);
        }
    }

    private static JavaType type(tools.jackson.databind.JavaType type, TypeFactory types) {
        JavaType[] parameters = type.getBindings().getTypeParameters().stream()
                .map(parameter -> type(parameter, types))
                .toArray(JavaType[]::new);
        return parameters.length == 0 || type.isArrayType()
                ? types.constructType(type.getRawClass())
                : types.constructParametricType(type.getRawClass(), parameters);
    }
}
