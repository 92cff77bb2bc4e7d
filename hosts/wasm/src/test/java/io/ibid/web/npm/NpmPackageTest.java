package io.ibid.web.npm;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.runtime.version.Release;
import io.ibid.testkit.Command;
import io.ibid.testkit.NpmPackage;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Packs the npm package, and runs its linter, its type check and the JavaScript tests that read no page. */
@Tag("slow")
@Reads({
    "cli/src/test/resources/io/ibid/cli/types",
    "engine/calls/src/test/resources",
    "dev/bench/web",
    "dev/site",
    "package.json",
    "dev/bench/native/peers"
})
class NpmPackageTest {
    private static final Path SOURCES = NpmPackage.SOURCES;

    private static Path node;

    @BeforeAll
    static void pack() throws Exception {
        node = Programs.requireNode();
        NpmPackage.build();
    }

    @Test
    void theSourcesPassBiomeAndTheTypeCheck() throws Exception {
        Command.Result lint = command(Programs.require("npm"), "run", "lint").run();

        assertThat(lint.code()).as(lint.output()).isZero();
    }

    @Test
    void thePackageHasTheVersionOfTheRelease() {
        assertThat(SOURCES.resolve("../../package.json")).content().contains('"' + Release.VERSION + '"');
        assertThat(SOURCES.resolve("target/ibid-sdk-" + Release.VERSION + ".tgz"))
                .exists();
    }

    static List<Path> files() throws IOException {
        return NpmTestFiles.others();
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("files")
    void passes(Path file) throws Exception {
        NpmTestFiles.assertPasses(file);
    }

    private static Command command(Object... words) {
        return NpmPackage.command(node, words);
    }
}
