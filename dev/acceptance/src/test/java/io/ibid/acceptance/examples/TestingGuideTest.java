package io.ibid.acceptance.examples;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.Launched;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.GuideTabs;
import java.io.IOException;
import java.lang.reflect.Constructor;
import java.lang.reflect.Method;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import javax.tools.ToolProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the Java tests that the guide on testing shows. */
final class TestingGuideTest {
    @Test
    @Tag("long")
    void the_java_test_with_a_server_passes(@TempDir Path folder) throws Exception {
        String ibid = Launched.ibid("-Xmx256m", "-XX:+UseSerialGC").stream()
                .map(word -> '"' + word + '"')
                .collect(joining(", "));
        Path source = Files.writeString(
                folder.resolve("ServerTest.java"), serverTest().replace("\"ibid\"", ibid));
        String classPath = System.getProperty("java.class.path");
        assertThat(ToolProvider.getSystemJavaCompiler()
                        .run(null, null, null, "-proc:none", "-cp", classPath, source.toString()))
                .isZero();

        URL[] classes = {folder.toUri().toURL()};
        try (URLClassLoader loader = new URLClassLoader(classes, getClass().getClassLoader())) {
            Class<?> tests = loader.loadClass("ServerTest");
            Constructor<?> constructor = tests.getDeclaredConstructor();
            Method test = tests.getDeclaredMethod("aNoteReachesTheServer", Path.class);
            constructor.setAccessible(true);
            test.setAccessible(true);
            test.invoke(constructor.newInstance(), folder);
        }
    }

    @Test
    void the_first_java_test_is_one_that_its_module_runs() throws IOException {
        assertThat(Checkout.ROOT.resolve("sdks/junit/src/test/java/io/ibid/junit/example/NotesTest.java"))
                .content()
                .endsWith(GuideTabs.test("java"));
    }

    @Test
    void the_kotlin_test_is_one_that_its_module_runs() throws IOException {
        assertThat(Checkout.ROOT.resolve("sdks/kotlin/src/test/kotlin/io/ibid/kotlin/example/NotesTest.kt"))
                .content()
                .endsWith(GuideTabs.test("kotlin"));
    }

    private static String serverTest() throws IOException {
        Matcher block = Pattern.compile("```java\n(.*?)```", Pattern.DOTALL)
                .matcher(Files.readString(Checkout.ROOT.resolve("docs/reference/testing.md")));
        return block.results().toList().getFirst().group(1);
    }
}
