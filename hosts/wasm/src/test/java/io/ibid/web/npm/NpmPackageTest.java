package io.ibid.web;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.runtime.version.Release;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.NpmPackage;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;
import org.opentest4j.TestAbortedException;

/** Packs the npm package, and runs its linter, its type check and each file of its JavaScript tests. */
@Tag("slow")
@Reads({
    "cli/src/test/resources/io/ibid/cli/types",
    "engine/calls/src/test/resources",
    "dev/bench/web",
    "dev/bench/native/peers",
    "examples/web",
    "examples/inspections",
    "examples/tasks",
    "docs/reference/javascript.md",
    "docs/guide/attachments.md",
    "docs/guide/logins.md",
    "docs/guide/reading-and-writing.md",
    "docs/guide/subscriptions.md",
    "docs/guide/testing.md",
    "docs/guide/undelivered.md",
    "docs/guide/web.md"
})
class NpmPackageTest {
    private static final boolean IS_LONG = Boolean.getBoolean("ibid.long");
    private static final Path SOURCES = NpmPackage.SOURCES;

    private static Path node;

    @BeforeAll
    static void pack() throws Exception {
        node = Programs.requireNode22();
        NpmPackage.build();
    }

    @Test
    void theSourcesPassBiomeAndTheTypeCheck() throws Exception {
        Command.Result lint = command(Programs.require("npm"), "run", "lint").run();

        assertThat(lint.code()).as(lint.output()).isZero();
    }

    @Test
    void thePackageHasTheVersionOfTheRelease() {
        assertThat(SOURCES.resolve("target/ibid-sdk-" + Release.VERSION + ".tgz"))
                .exists();
    }

    @Test
    void thePackageRunsOnTheOldestNodeThatItClaims() throws Exception {
        Path oldest = Programs.requireOldestNode();
        String version = command(oldest, "-p", "process.versions.node").output().strip();
        assertThat(SOURCES.resolve("package.json")).content().contains("\">=" + version.replace(".0", "") + "\"");

        Command.Result result = command(oldest, "--test", "--test-name-pattern=README", "test/package.test.mjs")
                .run();

        assertThat(result.code()).as(result.output()).isZero();
        assertThat(result.output()).containsPattern("pass 1\\b");
    }

    static List<Path> files() throws IOException {
        try (Stream<Path> all = Files.walk(SOURCES.resolve("test"), IS_LONG ? 2 : 1)) {
            return all.filter(file -> file.toString().endsWith(".test.mjs")
                            && !file.getParent().endsWith("native"))
                    .map(SOURCES::relativize)
                    .sorted()
                    .toList();
        }
    }

    /** Without a browser, the file runs in the other runtimes, and then counts as skipped. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("files")
    void passes(Path file) throws Exception {
        if (file.endsWith("webdriver.test.mjs")) {
            Programs.require("chromedriver");
        }
        List<String> runtimes = new ArrayList<>(List.of("node"));
        TestAbortedException missing = null;
        for (String browser : IS_LONG ? List.of("chromium", "firefox", "webkit") : List.of("chromium")) {
            try {
                requireBrowser(browser);
                runtimes.add(browser);
            } catch (TestAbortedException e) {
                missing = e;
            }
        }

        Command.Result result = command(node, "--test", "--test-reporter=spec", file)
                .with("IBID_RUNTIMES", String.join(",", runtimes))
                .with("IBID_JAVA", Command.JDK.resolve("bin/java"))
                .with("IBID_CLASSPATH", System.getProperty("java.class.path"))
                .run();

        String output = result.output();
        System.out.println(output);
        String failures = output.substring(Math.max(0, output.indexOf("failing tests:")));
        assertThat(result.code()).as("%s: %s", file, failures).isZero();
        if (missing != null) {
            throw missing;
        }
    }

    private static void requireBrowser(String name) throws IOException, InterruptedException {
        if (name.equals("webkit")) {
            Path chroot = Checkout.ROOT.resolve("dev/targets/chroot.sh");
            boolean isInstalled = Command.of(chroot, "check", name).run().code() == 0;
            Programs.require(name, isInstalled ? Optional.of(chroot) : Optional.empty());
        } else {
            Programs.require(name.equals("firefox") ? "firefox-esr" : name);
            Programs.require("certutil");
        }
    }

    private static Command command(Object... words) {
        return NpmPackage.command(node, words);
    }
}
