package io.ibid.acceptance.commands;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.UnpackedArchive;
import io.ibid.testkit.Checkout;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The archive's launcher with a real Java. {@link LauncherTest} checks which cache it chooses. */
@Tag("long")
class ClassCacheTest {
    private static final String SCRIPT = "libexec/cache-classes.sh";
    private static final String FROM_CACHE = "io.ibid.cli.Main source: shared objects file";

    @TempDir
    private Path home;

    private Path libexec;

    @BeforeEach
    void unpack() throws IOException {
        libexec = UnpackedArchive.layOut(home).resolveSibling("libexec");
        Files.copy(Checkout.ROOT.resolve("dev/distribution/src/archive").resolve(SCRIPT), home.resolve(SCRIPT));
    }

    @Test
    void only_an_intact_current_cache_is_used() throws Exception {
        int java = Runtime.version().feature();
        Files.createFile(libexec.resolve("classes-1-" + java + (java >= 25 ? ".aot" : ".jsa")));
        Files.setLastModifiedTime(Files.createDirectory(libexec.resolve("training-1")), FileTime.fromMillis(0));

        Path cache = Path.of(
                script(SCRIPT).with("IBID_CONFIG", "missing.yaml").output().strip());

        assertThat(writtenFiles()).containsExactly(cache.getFileName().toString());
        assertThat(loadedClasses()).contains(FROM_CACHE);
        try (RandomAccessFile file = new RandomAccessFile(cache.toFile(), "rw")) {
            file.seek(file.length() / 4);
            file.write(new byte[1 << 20]);
            assertThat(loadedClasses()).doesNotContain(FROM_CACHE);
            file.setLength(file.length() / 4);
            assertThat(loadedClasses()).doesNotContain(FROM_CACHE);
        }
    }

    @Test
    void a_command_in_a_terminal_writes_the_missing_cache() throws Exception {
        Process peer = script("bin/ibid")
                .arguments("peer", "--data=data")
                .with("IBID_JAVA_OPTIONS", "-Dibid.interactive=true -Xmx1g")
                .start();
        try {
            Wait.until(() -> writtenFiles().stream().anyMatch(name -> name.startsWith("classes-")));
            Wait.until(() -> peer.descendants().findAny().isEmpty());
            assertThat(loadedClasses()).contains(FROM_CACHE);
        } finally {
            peer.destroyForcibly().waitFor();
        }
    }

    @Test
    void a_killed_launcher_leaves_no_process_and_no_file() throws Exception {
        Process launcher = script(SCRIPT).start();
        Wait.until(() -> !writtenFiles().isEmpty() && launcher.descendants().count() == 2);
        List<ProcessHandle> jvms = launcher.descendants().toList();

        launcher.destroyForcibly().waitFor();

        // An orphan that nobody has reaped counts as alive, but has no command.
        Wait.until(() -> jvms.stream().allMatch(jvm -> jvm.info().command().isEmpty()));
        assertThat(writtenFiles()).isEmpty();
    }

    private List<String> writtenFiles() {
        return List.of(libexec.toFile().list((folder, name) -> !name.endsWith(".sh")));
    }

    /** Runs a command, which must print nothing but its result, and returns the JVM's log of loaded classes. */
    private String loadedClasses() throws IOException, InterruptedException {
        Command version =
                script("bin/ibid").arguments("--version").with("IBID_JAVA_OPTIONS", "-Xlog:class+load:loaded");
        assertThat(version.output()).startsWith("ibid ").hasLineCount(3);
        return Files.readString(home.resolve("loaded"));
    }

    private Command script(String name) {
        return Command.of("sh", name)
                .in(home)
                .with("JAVA_HOME", Command.JDK.toString())
                .without("JAVA_TOOL_OPTIONS");
    }
}
