package io.ibid.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Programs;
import io.ibid.testkit.Reads;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnJre;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.JRE;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** An app on {@code ibid-lite} that needs no installed Java, because jlink or GraalVM has built it. */
@Tag("slow")
@Reads("hosts/native")
class StandaloneAppTest {
    private static final Path RESOURCES = Path.of("src/test/resources").toAbsolutePath();
    private static final Path NATIVE_HOST = Project.ROOT.resolve("hosts/native");
    private static final String SYNCED = "equal: true, photo: 100000";
    private static final String QUICK_START = "-XX:TieredStopAtLevel=1";

    private static Archive archive;
    private static String appPath;

    @TempDir
    private Path folder;

    @BeforeAll
    static void compile(@TempDir Path shared) throws Exception {
        archive = Archive.unpack(Path.of(System.getProperty("ibid.archives")), shared, Command.JDK);
        String lite = archive.ibid(shared, "classpath", "--lite").output().strip();
        Path classes = shared.resolve("classes");
        new Command(
                        shared,
                        Command.JDK.resolve("bin/javac"),
                        "-J" + QUICK_START,
                        "--release=17",
                        "-p",
                        lite,
                        "-d",
                        classes,
                        Files.writeString(shared.resolve("module-info.java"), Project.documented("module app")),
                        RESOURCES.resolve("standalone/app/Standalone.java"),
                        Project.TWO_PEERS,
                        RESOURCES.resolve("jdk17/app/Devices.java"))
                .output();
        appPath = lite + ":" + classes;
    }

    @BeforeEach
    void writeSharedKey() throws Exception {
        archive.ibid(folder, "keygen", "key.pem").output();
    }

    @Test
    void an_app_that_jdk_17_has_linked_syncs() throws Exception {
        assertThat(run(link(Programs.requireJdk(17), "app,jdk.crypto.ec"), "Standalone")
                        .output())
                .contains(SYNCED);
    }

    @Test
    @Tag("long")
    void a_runtime_without_elliptic_curves_names_the_missing_module() throws Exception {
        Path complete = link(Command.JDK, "app,jdk.crypto.ec");
        Path incomplete = link(Programs.requireJdk(17), "app");
        for (int opening = 0; opening < 2; opening++) {
            assertThat(run(incomplete, "Standalone").run().output()).contains("--add-modules jdk.crypto.ec");
            assertThat(run(incomplete, "TwoPeers").run().output())
                    .contains("--add-modules jdk.crypto.ec")
                    .doesNotContain("damaged");
            assertThat(run(complete, "Standalone").output()).contains(SYNCED);
            assertThat(run(complete, "TwoPeers").output()).contains("The phone has");
        }
    }

    private Path link(Path jdk, String modules) throws Exception {
        Path runtime = Files.createTempDirectory(folder, "linked").resolve("runtime");
        new Command(
                        folder,
                        jdk.resolve("bin/jlink"),
                        "-J" + QUICK_START,
                        "-p",
                        appPath,
                        "--add-modules",
                        modules,
                        "--output",
                        runtime)
                .output();
        return runtime;
    }

    private Command run(Path runtime, String main) throws Exception {
        int port = Project.freePort();
        return new Command(
                folder, runtime.resolve("bin/java"), QUICK_START, "-Dport=" + port, "-m", "app/app." + main, port);
    }

    @Test
    @Tag("long")
    @EnabledOnOs(value = OS.LINUX, architectures = "amd64")
    @EnabledOnJre(JRE.JAVA_25)
    void a_native_image_syncs_with_the_metadata_of_the_jars() throws Exception {
        Path program = buildImage();
        for (int opening = 0; opening < 2; opening++) {
            assertThat(new Command(folder, program, Project.freePort()).output())
                    .contains(SYNCED)
                    .doesNotContain("Exception", "Error");
        }
        Command.Result unregistered = new Command(folder, program, "unregistered").run();
        assertThat(unregistered.code()).isNotZero();
        assertThat(unregistered.output()).contains("Standalone$Unregistered", "reflection");

        Process server = archive.ibid(
                        folder,
                        "serve",
                        "--data=server",
                        "--dev-token=token",
                        "--tls-name=localhost",
                        "--http=127.0.0.1:0",
                        "--peer=127.0.0.1:0")
                .start();
        try {
            int port =
                    URI.create(server.inputReader().readLine().split("[ =]")[2]).getPort();
            assertThat(new Command(folder, program, "wss://localhost:" + port, "server/ca.pem", "c2").output())
                    .contains("synced {\"length\":100000}");
        } finally {
            Command.end(server);
        }
    }

    /** The app registers only its record. The pinned builder makes no executables, so a launcher in C calls main. */
    private Path buildImage() throws Exception {
        Programs.require("gcc");
        Path metadata = folder.resolve("metadata");
        Files.writeString(
                Files.createDirectories(metadata.resolve("records")).resolve("reachability-metadata.json"),
                Project.documented("\"reflection\"").replace("app.Car", "app.Standalone$Car"));
        String classPath = appPath + ":" + metadata + ":" + RESOURCES.resolve("standalone");
        String image = new Command(
                        folder,
                        NATIVE_HOST.resolve("image/compile.sh"),
                        classPath,
                        "-H:Optimize=b",
                        "-H:ConfigurationResourceRoots=records,launcher")
                .with("IBID_IMAGE_PLAIN", 1)
                .output()
                .lines()
                .toList()
                .getLast();
        Path program = folder.resolve("app");
        new Command(
                        folder,
                        NATIVE_HOST.resolve("image/link.sh"),
                        image,
                        program,
                        "-DMAIN_CLASS=\"app/Standalone\"",
                        NATIVE_HOST.resolve("src/test/c/image/probe.c"),
                        NATIVE_HOST.resolve("src/main/c/guest.c"))
                .output();
        return program;
    }
}
