package io.ibid.peer.sdk;

import com.fasterxml.jackson.databind.AnnotationIntrospector;
import com.fasterxml.jackson.databind.JavaType;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonMappingException;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.PropertyName;
import com.fasterxml.jackson.databind.annotation.JsonPOJOBuilder.Value;
import com.fasterxml.jackson.databind.annotation.JsonSerialize.Typing;
import com.fasterxml.jackson.databind.cfg.MapperConfig;
import com.fasterxml.jackson.databind.introspect.Annotated;
import com.fasterxml.jackson.databind.introspect.AnnotatedClass;
import com.fasterxml.jackson.databind.introspect.AnnotatedMember;
import com.fasterxml.jackson.databind.introspect.JacksonAnnotationIntrospector;
import com.fasterxml.jackson.databind.introspect.NopAnnotationIntrospector;
import com.fasterxml.jackson.databind.jsontype.TypeResolverBuilder;
import com.fasterxml.jackson.databind.ser.BeanPropertyWriter;
import java.lang.annotation.Annotation;
import java.lang.reflect.Proxy;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.EnumNamingStrategy;
import tools.jackson.databind.KeyDeserializer;
import tools.jackson.databind.ValueDeserializer;
import tools.jackson.databind.ValueSerializer;
import tools.jackson.databind.annotation.EnumNaming;
import tools.jackson.databind.annotation.JsonAppend;
import tools.jackson.databind.annotation.JsonDeserialize;
import tools.jackson.databind.annotation.JsonNaming;
import tools.jackson.databind.annotation.JsonPOJOBuilder;
import tools.jackson.databind.annotation.JsonSerialize;
import tools.jackson.databind.annotation.JsonTypeIdResolver;
import tools.jackson.databind.annotation.JsonTypeResolver;
import tools.jackson.databind.annotation.JsonValueInstantiator;
import tools.jackson.databind.util.Converter;

/**
 * Answers Jackson 2's questions about a class from the annotations of {@code tools.jackson.databind}. Both versions share
 * all other annotations. An annotation does not count where Jackson 2's of the same name stands beside it.
 */
final class Jackson3Annotations extends NopAnnotationIntrospector {
    private static final long serialVersionUID = 1L;

    private static final String JACKSON_2 = "com.fasterxml.jackson.databind.annotation.";

    /** The defaults of the attributes that name a class. */
    private static final Set<Class<?>> UNSET = Set.of(
            Void.class,
            ValueSerializer.None.class,
            ValueDeserializer.None.class,
            KeyDeserializer.None.class,
            Converter.None.class);

    private static final AnnotationIntrospector TYPES = new RefinedTypes();

    private final ObjectMapper former;

    private Jackson3Annotations(ObjectMapper former) {
        this.former = former;
    }

    /** @param former a mapper that ignores these annotations, as release 0.5.0 does */
    static AnnotationIntrospector introspector(ObjectMapper former) {
        return new Jackson3Annotations(former);
    }

    private static <A extends Annotation> @Nullable A find(Annotated element, Class<A> type) {
        A annotation = element.getAnnotation(type);
        try {
            return annotation == null || element.hasAnnotation(Class.forName(JACKSON_2 + type.getSimpleName()))
                    ? null
                    : annotation;
        } catch (ClassNotFoundException e) {
            throw new LinkageError("Jackson 2 has no @" + type.getSimpleName(), e);
        }
    }

    /** Returns an adapter for the class that an attribute names, or null if it names none. */
    private static <A extends Annotation, T> @Nullable T adapt(
            Annotated element, Class<A> type, Function<A, Class<?>> attribute, Function<Class<?>, T> adapter) {
        A annotation = find(element, type);
        Class<?> named = annotation == null ? Void.class : attribute.apply(annotation);
        return UNSET.contains(named) ? null : adapter.apply(named);
    }

    static boolean hasNaming(AnnotatedClass type) {
        return find(type, JsonNaming.class) != null;
    }

    @Override
    public @Nullable Object findNamingStrategy(AnnotatedClass type) {
        return adapt(type, JsonNaming.class, JsonNaming::value, Jackson3Naming::new);
    }

    /** An annotation makes a private member a property. */
    @Override
    public @Nullable PropertyName findNameForSerialization(Annotated member) {
        return member.hasAnnotation(JsonSerialize.class) ? PropertyName.USE_DEFAULT : null;
    }

    @Override
    public @Nullable PropertyName findNameForDeserialization(Annotated member) {
        return member.hasAnnotation(JsonDeserialize.class) ? PropertyName.USE_DEFAULT : null;
    }

    @Override
    public String[] findEnumValues(MapperConfig<?> config, AnnotatedClass type, Enum<?>[] constants, String[] names) {
        EnumNaming naming = find(type, EnumNaming.class);
        if (naming != null && naming.value() != EnumNamingStrategy.class) {
            EnumNamingStrategy strategy = Jackson3Runtime.create(naming.value());
            Arrays.setAll(names, i -> names[i] != null ? names[i] : Jackson3Runtime.nameOf(constants[i], strategy));
        }
        return names;
    }

    /** Release 0.5.0 has stored a constant under its own name. */
    @Override
    public void findEnumAliases(MapperConfig<?> config, AnnotatedClass type, Enum<?>[] constants, String[][] aliases) {
        if (find(type, EnumNaming.class) != null) {
            for (int i = 0; i < constants.length; i++) {
                aliases[i] = aliases[i] == null ? new String[1] : Arrays.copyOf(aliases[i], aliases[i].length + 1);
                aliases[i][aliases[i].length - 1] = constants[i].name();
            }
        }
    }

    @Override
    @SuppressWarnings("deprecation") // Jackson 2.15 calls this form
    public String[] findEnumValues(Class<?> type, Enum<?>[] constants, String[] names) {
        MapperConfig<?> config = former.getSerializationConfig();
        return findEnumValues(config, config.introspectClassAnnotations(type).getClassInfo(), constants, names);
    }

    @Override
    @SuppressWarnings("deprecation") // Jackson 2.15 calls this form
    public void findEnumAliases(Class<?> type, Enum<?>[] constants, String[][] aliases) {
        MapperConfig<?> config = former.getDeserializationConfig();
        findEnumAliases(config, config.introspectClassAnnotations(type).getClassInfo(), constants, aliases);
    }

    @Override
    public @Nullable Object findSerializer(Annotated element) {
        return adapt(element, JsonSerialize.class, JsonSerialize::using, Jackson3Serializer::ofValues);
    }

    @Override
    public @Nullable Object findContentSerializer(Annotated element) {
        return adapt(element, JsonSerialize.class, JsonSerialize::contentUsing, Jackson3Serializer::ofValues);
    }

    @Override
    public @Nullable Object findNullSerializer(Annotated element) {
        return adapt(element, JsonSerialize.class, JsonSerialize::nullsUsing, Jackson3Serializer::ofValues);
    }

    @Override
    public @Nullable Object findKeySerializer(Annotated element) {
        return adapt(element, JsonSerialize.class, JsonSerialize::keyUsing, Jackson3Serializer::ofKeys);
    }

    @Override
    public @Nullable Object findSerializationConverter(Annotated element) {
        return adapt(element, JsonSerialize.class, JsonSerialize::converter, Jackson3Converter::forWriting);
    }

    @Override
    public @Nullable Object findSerializationContentConverter(AnnotatedMember member) {
        return adapt(member, JsonSerialize.class, JsonSerialize::contentConverter, Jackson3Converter::forWriting);
    }

    @Override
    public @Nullable Typing findSerializationTyping(Annotated element) {
        JsonSerialize annotation = find(element, JsonSerialize.class);
        return annotation == null ? null : Typing.valueOf(annotation.typing().name());
    }

    @Override
    public @Nullable Object findDeserializer(Annotated element) {
        return deserializer(element, JsonDeserialize::using, JsonDeserialize::converter);
    }

    @Override
    public @Nullable Object findContentDeserializer(Annotated element) {
        return deserializer(element, JsonDeserialize::contentUsing, JsonDeserialize::contentConverter);
    }

    @Override
    public @Nullable Object findDeserializationConverter(Annotated element) {
        Jackson3Converter converter = converter(element, JsonDeserialize::converter);
        return converter == null || converter.changesType() ? null : converter;
    }

    @Override
    public @Nullable Object findDeserializationContentConverter(AnnotatedMember member) {
        Jackson3Converter converter = converter(member, JsonDeserialize::contentConverter);
        return converter == null || converter.changesType() ? null : converter;
    }

    private static @Nullable Jackson3Converter converter(
            Annotated element, Function<JsonDeserialize, Class<?>> attribute) {
        return adapt(element, JsonDeserialize.class, attribute, Jackson3Converter::forReading);
    }

    /** A converter between two types changes the stored form, so it needs the same fallback as a deserializer. */
    private @Nullable Object deserializer(
            Annotated element,
            Function<JsonDeserialize, Class<?>> using,
            Function<JsonDeserialize, Class<?>> converting) {
        JsonDeserializer<?> reader = adapt(element, JsonDeserialize.class, using, Jackson3Deserializer::ofValues);
        Jackson3Converter converter = converter(element, converting);
        if (converter != null && converter.changesType()) {
            reader = converter.after(reader, former.getTypeFactory());
        }
        return reader == null ? null : new FormerValues(reader, former, element.getType());
    }

    @Override
    public @Nullable Object findKeyDeserializer(Annotated element) {
        return adapt(element, JsonDeserialize.class, JsonDeserialize::keyUsing, Jackson3Deserializer::ofKeys);
    }

    @Override
    public @Nullable Class<?> findPOJOBuilder(AnnotatedClass type) {
        JsonDeserialize annotation = find(type, JsonDeserialize.class);
        if (annotation != null && hasBuilderPrefix(annotation)) {
            throw new IllegalArgumentException("the builderPrefix of Jackson 3's @JsonDeserialize on " + type.getName()
                    + " is not supported; replace it by @JsonPOJOBuilder(withPrefix) on the builder");
        }
        return adapt(type, JsonDeserialize.class, JsonDeserialize::builder, builder -> builder);
    }

    private static boolean hasBuilderPrefix(JsonDeserialize annotation) {
        try {
            return !annotation.builderPrefix().equals(JsonDeserialize.USE_DEFAULT_PREFIX);
        } catch (NoSuchMethodError absentInVersion30) {
            return false;
        }
    }

    @Override
    public @Nullable Value findPOJOBuilderConfig(AnnotatedClass builder) {
        JsonPOJOBuilder annotation = find(builder, JsonPOJOBuilder.class);
        return annotation == null ? null : new Value(annotation.buildMethodName(), annotation.withPrefix());
    }

    @Override
    public JavaType refineSerializationType(MapperConfig<?> config, Annotated element, JavaType type)
            throws JsonMappingException {
        return TYPES.refineSerializationType(config, element, type);
    }

    @Override
    public JavaType refineDeserializationType(MapperConfig<?> config, Annotated element, JavaType type)
            throws JsonMappingException {
        return TYPES.refineDeserializationType(config, element, type);
    }

    @Override
    public void findAndAddVirtualProperties(MapperConfig<?> config, AnnotatedClass type, List<BeanPropertyWriter> all) {
        reject(type, JsonAppend.class);
    }

    @Override
    public @Nullable Object findValueInstantiator(AnnotatedClass type) {
        reject(type, JsonValueInstantiator.class);
        return null;
    }

    @Override
    public @Nullable TypeResolverBuilder<?> findTypeResolver(
            MapperConfig<?> config, AnnotatedClass type, JavaType base) {
        rejectResolvers(type);
        return null;
    }

    @Override
    public @Nullable TypeResolverBuilder<?> findPropertyTypeResolver(
            MapperConfig<?> config, AnnotatedMember member, JavaType base) {
        rejectResolvers(member);
        return null;
    }

    @Override
    public @Nullable TypeResolverBuilder<?> findPropertyContentTypeResolver(
            MapperConfig<?> config, AnnotatedMember member, JavaType container) {
        rejectResolvers(member);
        return null;
    }

    private static void rejectResolvers(Annotated element) {
        reject(element, JsonTypeResolver.class);
        reject(element, JsonTypeIdResolver.class);
    }

    private static void reject(Annotated element, Class<? extends Annotation> type) {
        if (find(element, type) != null) {
            String place = element instanceof AnnotatedMember member ? member.getFullName() : element.getName();
            throw new IllegalArgumentException("@" + type.getName() + " on " + place + " is not supported; add @"
                    + JACKSON_2 + type.getSimpleName()
                    + " beside it, or convert with your own mapper's valueToTree and treeToValue");
        }
    }

    /** Applies Jackson 2's rules for {@code as}, {@code keyAs} and {@code contentAs}, which have one type in both versions. */
    private static final class RefinedTypes extends JacksonAnnotationIntrospector {
        private static final long serialVersionUID = 1L;

        private static final Map<String, Class<? extends Annotation>> COUNTERPARTS =
                Map.of("JsonSerialize", JsonSerialize.class, "JsonDeserialize", JsonDeserialize.class);

        @Override
        protected <A extends Annotation> @Nullable A _findAnnotation(Annotated element, Class<A> wanted) {
            Class<? extends Annotation> type = COUNTERPARTS.get(wanted.getSimpleName());
            Annotation found = type == null ? null : find(element, type);
            if (found == null) {
                return null;
            }
            return wanted.cast(Proxy.newProxyInstance(
                    wanted.getClassLoader(),
                    new Class<?>[] {wanted},
                    (proxy, attribute, none) -> found.annotationType()
                            .getMethod(attribute.getName())
                            .invoke(found)));
        }
    }
}
