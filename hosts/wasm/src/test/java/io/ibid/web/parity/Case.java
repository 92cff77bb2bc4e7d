package io.ibid.web.parity;

import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.util.Comparator;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A method that runs on both sides. It gets the constant if there is one. Otherwise an {@code int} parameter gets the
 * seed, and a method that takes a generator is repeated until its transcript is full.
 */
record Case(Method method, @Nullable Object constant) {
    /** The tests of a JUnit class that need no framework, or all methods of one of our classes of cases. */
    static Stream<Case> allOf(Class<?> type) {
        return Stream.of(type.getDeclaredMethods())
                .filter(method -> !Modifier.isPrivate(method.getModifiers()))
                .filter(method -> Stream.of(method.getAnnotationsByType(Tag.class))
                        .noneMatch(tag -> tag.value().equals("long")))
                .sorted(Comparator.comparing(Method::getName))
                .flatMap(Case::allOf);
    }

    private static Stream<Case> allOf(Method method) {
        ValueSource values = method.getAnnotation(ValueSource.class);
        if (values != null) {
            return Stream.of(values.strings()).map(text -> new Case(method, text));
        }
        boolean isCase = method.isAnnotationPresent(Test.class)
                || method.getDeclaringClass().getName().endsWith("Cases");
        return isCase ? Stream.of(new Case(method, null)) : Stream.empty();
    }

    @Override
    public String toString() {
        return method.getDeclaringClass().getSimpleName() + "." + method.getName();
    }
}
