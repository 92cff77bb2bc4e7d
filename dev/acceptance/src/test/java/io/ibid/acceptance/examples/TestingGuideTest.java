package io.ibid.acceptance.examples;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Checkout;
import io.ibid.testkit.GuideTabs;
import java.io.IOException;
import org.junit.jupiter.api.Test;

/** Checks that the guide's tests in Java and Kotlin are tests that their modules run. */
final class TestingGuideTest {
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
}
