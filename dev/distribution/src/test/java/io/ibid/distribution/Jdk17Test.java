package io.ibid.distribution;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.testkit.Programs;
import java.io.File;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.io.TempDir;

/** The SDK's jars from the archive, with the compiler and the runtime of JDK 17. */
@Tag("slow")
class Jdk17Test {
    private static final String QUICK_START = "-XX:TieredStopAtLevel=1";

    @TempDir
    private static Path folder;

    private static Path jdk;
    private static Archive archive;
    private static String lite;

    @BeforeAll
    static void compile() throws Exception {
        jdk = Programs.requireJdk(17);
        archive = Archive.unpack(Path.of(System.getProperty("ibid.archives")), folder, Command.JDK);
        lite = archive.ibid(folder, "classpath", "--lite").output().strip();
        String encrypted = Files.readString(Project.TWO_PEERS)
                .replace("TwoPeers", "Encrypted")
                .replace(
                        ".build()",
                        ".encryptionKey(io.ibid.DittoEncryptionKey.raw(\"k\".repeat(32).getBytes())).build()");
        assertThat(encrypted).contains("encryptionKey");
        Path sources = Path.of("src/test/resources/jdk17/app").toAbsolutePath();
        assertThat(new Command(
                                folder,
                                jdk.resolve("bin/javac"),
                                "-J" + QUICK_START,
                                "-cp",
                                lite,
                                "-d",
                                folder,
                                Project.writeTwoPeers(folder.resolve("sources")).getFirst(),
                                Files.writeString(folder.resolve("Encrypted.java"), encrypted),
                                sources.resolve("Devices.java"),
                                sources.resolve("LikeAndroid.java"))
                        .output())
                .isEmpty();
    }

    @Test
    void a_program_runs_on_both_libraries_with_the_jdks_intrinsics() throws Exception {
        Path loaded = folder.resolve("loaded.txt");
        for (String store : List.of("sorted-files", "rocksdb")) {
            String jars = store.equals("rocksdb")
                    ? archive.ibid(folder, "classpath").output().strip()
                    : lite;
            Project.assertTwoPeersRuns(
                    folder,
                    jdk,
                    "-Xlog:class+load:file=" + loaded,
                    "-Dibid.store=" + store,
                    "-cp",
                    withPrograms(jars),
                    "app.TwoPeers");
            assertThat(loaded).content().contains("JdkIntrinsics");
        }
    }

    @Test
    @Tag("long")
    void a_program_runs_with_a_key() throws Exception {
        Project.assertTwoPeersRuns(folder, jdk, "-cp", withPrograms(lite), "app.Encrypted");
    }

    @Test
    @Tag("long")
    void devices_sync_over_wss_without_the_classes_that_android_lacks() throws Exception {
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
            String ready = server.inputReader().readLine();
            assertThat(ready).startsWith("ready http=https://");
            String url = "wss://localhost:" + URI.create(ready.split("[ =]")[2]).getPort();
            for (String main : OS.LINUX.isCurrentOs() ? List.of("Devices", "LikeAndroid") : List.of("Devices")) {
                assertThat(new Command(
                                        folder,
                                        jdk.resolve("bin/java"),
                                        QUICK_START,
                                        "-cp",
                                        withPrograms(lite),
                                        "app." + main,
                                        url,
                                        "server/ca.pem",
                                        main)
                                .output())
                        .contains("synced {\"length\":100000}")
                        .doesNotContain("NoClassDefFoundError");
            }
        } finally {
            server.destroyForcibly().waitFor();
        }
    }

    private static String withPrograms(String jars) {
        return jars + File.pathSeparator + folder;
    }
}
