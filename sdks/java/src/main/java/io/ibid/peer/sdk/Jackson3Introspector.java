package io.ibid.peer.sdk;

import java.lang.annotation.Annotation;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.AnnotationIntrospector;
import tools.jackson.databind.PropertyNamingStrategy;
import tools.jackson.databind.cfg.MapperConfig;
import tools.jackson.databind.introspect.AnnotatedClass;
import tools.jackson.databind.introspect.AnnotatedField;
import tools.jackson.databind.introspect.AnnotatedMethod;
import tools.jackson.databind.introspect.AnnotatedParameter;
import tools.jackson.databind.introspect.NopAnnotationIntrospector;
import tools.jackson.databind.util.ClassUtil;

/** Keeps the name {@code _id} under every naming strategy, and rejects the annotations that only Jackson 2 reads. */
final class Jackson3Introspector extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    /** The introspector of the application's mapper. */
    private final AnnotationIntrospector annotations;

    Jackson3Introspector(AnnotationIntrospector annotations) {
        this.annotations = annotations;
    }

    // Jackson asks this of every annotation that it finds.
    @Override
    public boolean isAnnotationBundle(Annotation annotation) {
        String name = annotation.annotationType().getName();
        if (name.startsWith("com.fasterxml.jackson.databind.annotation.")) {
            throw new IllegalArgumentException("the application's mapper would ignore @" + name + ";"
                    + " use that of tools.jackson, or set ibid.use-application-mapper=false");
        }
        return false;
    }

    @Override
    public @Nullable Object findNamingStrategy(MapperConfig<?> config, AnnotatedClass type) {
        Object own = annotations.findNamingStrategy(config, type);
        Object naming = own instanceof Class<?> named ? ClassUtil.createInstance(named, true) : own;
        PropertyNamingStrategy usual =
                naming == null ? config.getPropertyNamingStrategy() : (PropertyNamingStrategy) naming;
        return usual == null ? null : new KeepingId(usual);
    }

    /** Snake case would drop the underscore, and every save would then create a document. */
    private static final class KeepingId extends PropertyNamingStrategy {
        private static final long serialVersionUID = 1L;
        private static final String ID = "_id";

        private final PropertyNamingStrategy usual;

        KeepingId(PropertyNamingStrategy usual) {
            this.usual = usual;
        }

        @Override
        public String nameForField(MapperConfig<?> config, AnnotatedField field, String name) {
            return name.equals(ID) ? ID : usual.nameForField(config, field, name);
        }

        @Override
        public String nameForGetterMethod(MapperConfig<?> config, AnnotatedMethod getter, String name) {
            return name.equals(ID) ? ID : usual.nameForGetterMethod(config, getter, name);
        }

        @Override
        public String nameForSetterMethod(MapperConfig<?> config, AnnotatedMethod setter, String name) {
            return name.equals(ID) ? ID : usual.nameForSetterMethod(config, setter, name);
        }

        @Override
        public String nameForConstructorParameter(MapperConfig<?> config, AnnotatedParameter parameter, String name) {
            return name.equals(ID) ? ID : usual.nameForConstructorParameter(config, parameter, name);
        }
    }
}
