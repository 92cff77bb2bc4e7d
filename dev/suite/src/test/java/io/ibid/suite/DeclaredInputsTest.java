package io.ibid.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Checkout;
import java.io.IOException;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** The inputs that the tests of this checkout declare. A declaration that has rotted would hide a fault. */
@Tag("slow")
class DeclaredInputsTest {
    private static SourceTree tree;
    private static List<TestClass> tests;

    @BeforeAll
    static void discover() throws Exception {
        tree = new SourceTree(Checkout.ROOT);
        tests = new TestDiscovery(tree, new Reactor(Checkout.ROOT, Set.of("checked", "long"))).findAll();
    }

    @Test
    void every_test_class_belongs_to_a_module_of_the_build() {
        // The tests of the template java run in the app that ibid new writes.
        FileSet sources = new FileSet("", "(?!examples/java/)[^/]+(/[^/]+)?/src/test/(java|kotlin)/.*Test\\.(java|kt)");
        assertThat(tests).map(TestClass::path).containsExactlyInAnyOrderElementsOf(tree.paths(sources));
    }

    @Test
    void every_declared_path_exists() throws IOException {
        for (String path : tree.paths(new FileSet("", "(.*/src/test|dev/testkit)/.*\\.java"))) {
            assertThat(TestSource.declaredPaths(tree.text(path)))
                    .as(path)
                    .allMatch(declared -> !tree.paths(FileSet.of(declared.replaceFirst("/target.*", "")))
                            .isEmpty());
        }
    }

    @ParameterizedTest
    @CsvSource({
        "cpp, CppTest",
        "csharp, CsharpTest",
        "dart, DartTest",
        "go, GoTest",
        "js, JavaScriptTest",
        "js, NpmPackageTest",
        "node, NodeTest",
        "python, PythonTest",
        "rust, RustTest",
        "swift, SwiftErrorsTest"
    })
    void a_change_to_an_sdk_selects_no_other_sdks_tests(String sdk, String name) {
        NavigableSet<String> changed = new TreeSet<>(Set.of("sdks/" + sdk + "/new"));
        assertThat(tests)
                .filteredOn(test -> FileSet.containAny(test.inputs(), changed))
                .map(test -> test.name().replaceFirst(".*\\.", ""))
                .contains(name)
                .doesNotContain("JavaTest", sdk.equals("go") ? "RustTest" : "GoTest");
    }
}
