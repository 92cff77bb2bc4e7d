package io.ibid.scenarios.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Command;
import io.ibid.testkit.NpmPackage;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Runs the JavaScript tests with {@code @ibid/native}. The files that it leaves out test browsers, the Wasm's own
 * calls, files and network errors, or no engine at all.
 */
@Tag("slow")
@Reads({"docs/reference/javascript.md", "docs/reference/testing.md", "docs/guide"})
final class NodePackageTest {
    private static Path nativePackage;

    @BeforeAll
    static void pack(@TempDir Path folder) throws Exception {
        NpmPackage.build();
        nativePackage = NodeSdk.packNative(folder);
    }

    @ParameterizedTest(name = "{0}")
    @ValueSource(strings = {"native/native", "native/process", "api", "attachments", "device", "environments", "store"})
    void passes(String name) throws Exception {
        run(Programs.requireNode(), name);
    }

    @Tag("long")
    @ParameterizedTest(name = "{0}")
    @ValueSource(
            strings = {
                "native/migration",
                "package",
                "parity",
                "storage",
                "sync",
                "long/concepts",
                "long/copies",
                "long/device",
                "long/links",
                "long/runners",
                "long/shop",
                "long/storage",
                "long/store",
                "long/sync"
            })
    void passes_at_length(String name) throws Exception {
        passes(name);
    }

    private static void run(Path node, String name) throws Exception {
        Command.Result result = NpmPackage.command(
                        node, node, "--test", "--test-reporter=spec", "test/" + name + ".test.mjs")
                .with("IBID_NATIVE_PACKAGE", nativePackage)
                .with("IBID_RUNTIMES", "node")
                .with("IBID_JAVA", Command.JDK.resolve("bin/java"))
                .with("IBID_CLASSPATH", System.getProperty("java.class.path"))
                .run();

        assertThat(result.code()).as(result.output()).isZero();
    }
}
