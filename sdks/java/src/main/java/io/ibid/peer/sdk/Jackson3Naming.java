package io.ibid.peer.sdk;

import com.fasterxml.jackson.databind.PropertyNamingStrategy;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.AnnotatedField;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.AnnotatedMethod;
import com.fasterxml.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.SerializationConfig;

/** Adapts a naming strategy of Jackson 3 to Jackson 2. */
final class Jackson3Naming extends PropertyNamingStrategy {
    private static final long serialVersionUID = 1L;

    private final tools.jackson.databind.PropertyNamingStrategy strategy;

    Jackson3Naming(Class<?> type) {
        strategy = (tools.jackson.databind.PropertyNamingStrategy) Jackson3Runtime.create(type);
    }

    @Override
    public String nameForField(MapperConfig<?> config, AnnotatedField field, String name) {
        return rename(field, name);
    }

    @Override
    public String nameForGetterMethod(MapperConfig<?> config, AnnotatedMethod getter, String name) {
        return rename(getter, name);
    }

    @Override
    public String nameForSetterMethod(MapperConfig<?> config, AnnotatedMethod setter, String name) {
        return rename(setter, name);
    }

    @Override
    public String nameForConstructorParameter(MapperConfig<?> config, AnnotatedParameter parameter, String name) {
        return rename(parameter, name);
    }

    private String rename(AnnotatedMember member, String name) {
        if (name.equals("_id")) {
            return name; // snake case would drop the underscore, and every save would then create a document
        }
        SerializationConfig config = Jackson3Runtime.MAPPER.serializationConfig();
        var converted = Jackson3Runtime.member(member);
        if (converted instanceof tools.jackson.databind.introspect.AnnotatedField field) {
            return strategy.nameForField(config, field, name);
        }
        if (converted instanceof tools.jackson.databind.introspect.AnnotatedMethod method) {
            return method.getParameterCount() == 0
                    ? strategy.nameForGetterMethod(config, method, name)
                    : strategy.nameForSetterMethod(config, method, name);
        }
        return strategy.nameForConstructorParameter(
                config, (tools.jackson.databind.introspect.AnnotatedParameter) converted, name);
    }
}
