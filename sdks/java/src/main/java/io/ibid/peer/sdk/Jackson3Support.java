package io.ibid.peer.sdk;

import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.module.SimpleModule;
import java.lang.annotation.Annotation;

/**
 * Makes a mapper of Jackson 2 honour the annotations of Jackson 3. That library is optional, so the other classes that
 * name it are loaded only if the application has it.
 */
final class Jackson3Support extends SimpleModule {
    private static final long serialVersionUID = 1L;

    private final AnnotationIntrospector introspector;

    private Jackson3Support(AnnotationIntrospector introspector) {
        this.introspector = introspector;
    }

    /** Returns the mapper to use in place of the given one. */
    static ObjectMapper addTo(ObjectMapper mapper) {
        if (!isAccessible()) {
            return mapper.registerModule(new Jackson3Support(new InaccessibleAnnotations()));
        }
        return mapper.copy()
                .registerModule(new Jackson3Support(Jackson3Annotations.introspector(mapper))
                        .setDeserializerModifier(new FormerNames()));
    }

    /** Unlike {@code Class.forName}, a class literal also fails if this module cannot read that of the class. */
    private static boolean isAccessible() {
        try {
            return tools.jackson.databind.annotation.JsonNaming.class.isAnnotation();
        } catch (LinkageError absent) {
            return false;
        }
    }

    @Override
    public void setupModule(SetupContext context) {
        super.setupModule(context);
        context.insertAnnotationIntrospector(introspector);
    }

    /** Rejects the annotations of a Jackson 3 that only the application can load. */
    private static final class InaccessibleAnnotations extends NopAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        /** Jackson asks this of every annotation that it finds. */
        @Override
        public boolean isAnnotationBundle(Annotation annotation) {
            String name = annotation.annotationType().getName();
            if (name.startsWith("tools.jackson.databind.annotation.")) {
                throw new IllegalArgumentException(
                        "@" + name + " cannot be honoured, because Ibid cannot load Jackson 3;"
                                + " put both libraries on the same class path or module path");
            }
            return false;
        }
    }
}
