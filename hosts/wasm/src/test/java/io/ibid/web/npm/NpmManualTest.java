package io.ibid.web.npm;

import io.ibid.testkit.NpmPackage;
import io.ibid.testkit.Reads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Runs the JavaScript tests that read pages of the manual, so that an edited page repeats only those. */
@Tag("slow")
@Reads({"docs/reference/javascript.md", "docs/reference/testing.md", "docs/guide"})
class NpmManualTest {
    @BeforeAll
    static void pack() throws Exception {
        NpmPackage.build();
    }

    static List<Path> files() throws IOException {
        return NpmTestFiles.ofManual();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("files")
    void passes(Path file) throws Exception {
        NpmTestFiles.assertPasses(file);
    }
}
