package io.ibid;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.lang.reflect.Modifier;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.net.URISyntaxException;
import java.nio.charset.StandardCharsets;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/**
 * Every member that was public when {@code public-api.txt} was last written is still public, so callers do not break
 * unnoticed. After an intended change, or to protect new members, run this test with {@code -Dibid.api.write=FILE} and
 * review the difference. The file of a release, such as {@code public-api-0.6.0.txt}, is never written again: additions
 * pass, removals and changes fail.
 */
class PublicApiTest {
    private static final List<String> PACKAGES =
            List.of("io/ibid", "io/ibid/legacy", "io/ibid/serialization", "io/ibid/transports");

    @Test
    void the_public_surface_is_the_one_that_was_agreed_on() throws Exception {
        String target = System.getProperty("ibid.api.write");
        if (target != null) {
            Files.write(Path.of(target), surface());
        }
        assertThat(lostSince("/public-api.txt")).isEmpty();
    }

    @Test
    void every_member_of_a_release_is_still_there() throws Exception {
        assertThat(lostSince("/public-api-0.6.0.txt")).isEmpty();
    }

    /** Returns the lines of a golden file that describe no current member. */
    private static Set<String> lostSince(String file) throws Exception {
        Set<String> members = new TreeSet<>();
        try (InputStream golden = PublicApiTest.class.getResourceAsStream(file)) {
            new String(golden.readAllBytes(), StandardCharsets.UTF_8).lines().forEach(members::add);
        }
        assertThat(members).hasSizeGreaterThan(500);
        surface().forEach(members::remove);
        return members;
    }

    private static List<String> surface() throws Exception {
        Set<String> lines = new TreeSet<>();
        for (String folder : PACKAGES) {
            for (Class<?> type : classesIn(folder)) {
                if (isVisible(type)) {
                    describe(type, lines);
                }
            }
        }
        return List.copyOf(lines);
    }

    private static List<Class<?>> classesIn(String folder) throws IOException, URISyntaxException {
        Path library = Path.of(
                Ditto.class.getProtectionDomain().getCodeSource().getLocation().toURI());
        try (FileSystem jar = Files.isDirectory(library) ? null : FileSystems.newFileSystem(library);
                Stream<Path> files = Files.list(jar == null ? library.resolve(folder) : jar.getPath(folder))) {
            return files.map(file -> file.getFileName().toString())
                    .filter(name -> name.endsWith(".class") && !name.equals("package-info.class"))
                    .sorted()
                    .<Class<?>>map(name -> load(folder.replace('/', '.') + "." + name.replace(".class", "")))
                    .toList();
        }
    }

    private static Class<?> load(String name) {
        try {
            return Class.forName(name, false, PublicApiTest.class.getClassLoader());
        } catch (ClassNotFoundException e) {
            throw new UncheckedIOException(new IOException(e));
        }
    }

    private static boolean isVisible(Class<?> type) {
        Class<?> outer = type.getDeclaringClass();
        return Modifier.isPublic(type.getModifiers())
                && !type.isAnonymousClass()
                && !type.isLocalClass()
                && (outer == null || isVisible(outer));
    }

    private static void describe(Class<?> type, Set<String> lines) {
        String name = type.getName().replace('$', '.');
        lines.add(kind(type) + " " + name + ancestors(type));
        for (Field field : type.getFields()) {
            if (field.getDeclaringClass() == type) {
                lines.add(name + "." + field.getName() + ": " + text(field.getGenericType()));
            }
        }
        for (Constructor<?> constructor : type.getConstructors()) {
            lines.add(name + "(" + texts(constructor.getGenericParameterTypes()) + ")"
                    + thrown(constructor.getExceptionTypes()));
        }
        for (Method member : type.getMethods()) {
            boolean isInherited = isVisible(member.getDeclaringClass()) && member.getDeclaringClass() != type;
            Method method = member.isBridge() ? hidden(member) : member;
            if (method != null
                    && !isInherited
                    && method.getDeclaringClass().getName().startsWith("io.ibid")) {
                lines.add(name + "." + (Modifier.isStatic(method.getModifiers()) ? "static " : "") + method.getName()
                        + "("
                        + texts(method.getGenericParameterTypes()) + "): " + text(method.getGenericReturnType())
                        + thrown(method.getExceptionTypes()));
            }
        }
    }

    /**
     * A method that a class inherits from a non-public class appears as a bridge; returns that method. Returns null for
     * other bridges, which are not members of their own.
     */
    private static @Nullable Method hidden(Method bridge) {
        for (Class<?> above = bridge.getDeclaringClass().getSuperclass();
                above != null && !isVisible(above);
                above = above.getSuperclass()) {
            for (Method method : above.getDeclaredMethods()) {
                if (!method.isBridge()
                        && method.getName().equals(bridge.getName())
                        && method.getReturnType() == bridge.getReturnType()
                        && Arrays.equals(method.getParameterTypes(), bridge.getParameterTypes())) {
                    return method;
                }
            }
        }
        return null;
    }

    private static String kind(Class<?> type) {
        return type.isRecord() ? "record" : type.isEnum() ? "enum" : type.isInterface() ? "interface" : "class";
    }

    private static String ancestors(Class<?> type) {
        List<String> names = new ArrayList<>();
        for (Class<?> above = type.getSuperclass();
                above != null && above != Object.class;
                above = above.getSuperclass()) {
            if (Modifier.isPublic(above.getModifiers())) {
                names.add(above.getName().replace('$', '.'));
                break;
            }
            interfaces(above).forEach(names::add);
        }
        interfaces(type).forEach(names::add);
        String components = type.isRecord()
                ? Arrays.stream(type.getRecordComponents())
                        .map(RecordComponent::getName)
                        .collect(Collectors.joining(", ", "(", ")"))
                : "";
        return components + (names.isEmpty() ? "" : " < " + String.join(", ", names));
    }

    private static Stream<String> interfaces(Class<?> type) {
        return Arrays.stream(type.getInterfaces()).map(it -> it.getName().replace('$', '.'));
    }

    private static String text(Type type) {
        return type.getTypeName()
                .replace('$', '.')
                .replace("java.lang.", "")
                .replace("java.util.concurrent.", "")
                .replace("java.util.", "");
    }

    private static String texts(Type[] types) {
        return Arrays.stream(types).map(PublicApiTest::text).collect(Collectors.joining(", "));
    }

    private static String thrown(Class<?>[] exceptions) {
        return exceptions.length == 0
                ? ""
                : " throws "
                        + Arrays.stream(exceptions)
                                .map(Class::getSimpleName)
                                .sorted()
                                .collect(Collectors.joining(", "));
    }
}
