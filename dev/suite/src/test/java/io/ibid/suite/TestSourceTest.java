package io.ibid.suite;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Reads;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

@Reads({}) // the paths here are samples
class TestSourceTest {
    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
        Path.of("../../pages/a.md")                                | pages/a.md
        Path.of("../..", "pages", "a.md")                          | pages/a.md
        Path.of("src/test/a.txt")                                 | sdks/java/src/test/a.txt
        Path.of("../../a/page-" + name)                           | a/page-*
        Path.of("../../a", name)                                  | a*
        File("../../a/$page.md")                                  | a*
        Checkout.ROOT.resolve("a").resolve("b.md")                | a/b.md
        Checkout.ROOT.resolve("a").resolve(name)                  | a*
        Path.of("../..")                                          | *
        command.in(Checkout.ROOT)                                 | *
        new GeneratedFile("a/b.md", getClass())                   | a/b.md*
        Checkout.modules()                                        | *
        import static io.ibid.testkit.Checkout.ROOT;              | *
        @Reads("a") Checkout.ROOT.resolve(b); Path.of("../c")     | a sdks/c
        // Checkout.ROOT                                          | ''
        """)
    void a_source_reads_all_that_its_paths_can_reach(String code, String paths) {
        assertThat(String.join(
                        " ", TestSource.parse("sdks/java", "A.java", code).paths()))
                .isEqualTo(paths);
    }
}
