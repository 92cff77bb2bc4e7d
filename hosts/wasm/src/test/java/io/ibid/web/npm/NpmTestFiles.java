package io.ibid.web.npm;

import static org.assertj.core.api.Assertions.assertThat;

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
import org.opentest4j.TestAbortedException;

/** Finds and runs the files of the npm package's JavaScript tests. */
@Reads({
    "examples/web",
    "examples/vue",
    "examples/svelte",
    "examples/inspections",
    "examples/node",
    "examples/shared",
    "examples/tasks"
})
final class NpmTestFiles {
    private static final boolean IS_LONG = Boolean.getBoolean("ibid.long");
    private static final Path SOURCES = NpmPackage.SOURCES;

    private NpmTestFiles() {}

    static List<Path> ofManual() throws IOException {
        return all().stream().filter(NpmTestFiles::readsManual).toList();
    }

    static List<Path> others() throws IOException {
        return all().stream().filter(file -> !readsManual(file)).toList();
    }

    private static boolean readsManual(Path file) {
        return file.getFileName().toString().matches("(concepts|guide|package|runners)\\.test\\.mjs");
    }

    private static List<Path> all() throws IOException {
        try (Stream<Path> all = Files.walk(SOURCES.resolve("test"), IS_LONG ? 2 : 1)) {
            return all.filter(file -> file.toString().endsWith(".test.mjs")
                            && !file.getParent().endsWith("native"))
                    .map(SOURCES::relativize)
                    .sorted()
                    .toList();
        }
    }

    /** Without a browser, the file runs in the other runtimes, and then counts as skipped. */
    static void assertPasses(Path file) throws Exception {
        Path node = Programs.requireNode();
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

        Command.Result result = NpmPackage.command(node, node, "--test", "--test-reporter=spec", file)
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
}
