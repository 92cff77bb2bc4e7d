package io.ibid;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.AcceptanceRun;
import io.ibid.backport.Backport;
import io.ibid.core.platform.CollectionBackports;
import io.ibid.peer.platform.ConcurrentBackports;
import io.ibid.testkit.Command;
import io.ibid.testkit.Programs;
import io.ibid.testkit.Wait;
import java.io.File;
import java.net.URISyntaxException;
import java.nio.file.DirectoryStream;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Runs the SDK's acceptance tests under JDK 17, on a class path without ibid-peer and native libraries. */
@Tag("long")
class LiteOnJdk17Test {
    @TempDir
    private Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void the_acceptance_tests_pass(boolean isEncrypted) throws Exception {
        Path java = Programs.requireJdk(17).resolve("bin/java");
        Path tests = folder.resolve("tests");
        Path backports = folder.resolve("backports");
        copyClasses(AcceptanceRun.class, "*", tests);
        copyClasses(Markers.class, "Markers*", tests);
        copyClasses(Wait.class, "{Wait,Command,FreePort,LogLines,Programs}*", tests);
        copyClasses(CollectionBackports.class, "*", backports);
        copyClasses(ConcurrentBackports.class, "*", backports);
        Backport.main(new String[] {"jdk-only", tests.toString(), backports.toString()});

        String output = Command.of(
                        java,
                        "-ea",
                        "-Xmx1g",
                        "-XX:TieredStopAtLevel=1",
                        "-XX:+UseSerialGC",
                        "-Dlogback.configurationFile=" + System.getProperty("logback.configurationFile"))
                .arguments("-cp", tests + File.pathSeparator + libraries(), AcceptanceRun.class.getName())
                .without("IBID_STORE")
                .with("IBID_TEST_ENCRYPTED", isEncrypted)
                .output();
        assertThat(output).containsPattern("[0-9]{2,} passed on Java 17");
        System.out.println(output.lines().toList().getLast());
    }

    private static String libraries() throws URISyntaxException {
        Path tests = origin(Markers.class);
        return Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(Path::of)
                .filter(entry ->
                        !entry.equals(tests) && !entry.getFileName().toString().matches("(ibid-peer|rocksdbjni).*"))
                .map(Path::toString)
                .collect(Collectors.joining(File.pathSeparator));
    }

    private static void copyClasses(Class<?> neighbour, String glob, Path root) throws Exception {
        Path origin = origin(neighbour);
        String name = neighbour.getPackageName().replace('.', '/');
        Path target = Files.createDirectories(root.resolve(name));
        try (FileSystem jar = Files.isDirectory(origin) ? null : FileSystems.newFileSystem(origin);
                DirectoryStream<Path> files =
                        Files.newDirectoryStream(jar == null ? origin.resolve(name) : jar.getPath(name), glob)) {
            for (Path file : files) {
                Files.copy(file, target.resolve(file.getFileName().toString()));
            }
        }
    }

    private static Path origin(Class<?> type) throws URISyntaxException {
        return Path.of(type.getProtectionDomain().getCodeSource().getLocation().toURI());
    }
}
