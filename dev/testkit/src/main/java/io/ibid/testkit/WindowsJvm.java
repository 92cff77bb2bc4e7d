package io.ibid.testkit;

import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AnnotatedElementContext;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.io.TempDirFactory;

/** Runs the JDK for Windows under {@link Wine}. */
public final class WindowsJvm {
    /** Marks the tests of {@code --long windows}, for {@code @EnabledIfSystemProperty}. */
    public static final String PROPERTY = "ibid.native.windows";

    /** HotSpot would warn of the functions that Wine lacks. */
    public static final List<String> OPTIONS =
            List.of("-XX:-PrintWarnings", "-XX:TieredStopAtLevel=1", "-XX:+UseSerialGC");

    private WindowsJvm() {}

    /** Puts a {@code @TempDir} on the drive {@code C:}. */
    public static final class OnDrive implements TempDirFactory {
        @Override
        public Path createTempDirectory(AnnotatedElementContext element, ExtensionContext context)
                throws IOException, InterruptedException {
            return Files.createTempDirectory(Wine.drive(), "test");
        }
    }

    /** Returns the command that runs {@code java.exe} in a folder of {@link OnDrive}, with its temporary files there. */
    public static Command java(Path folder) throws IOException, InterruptedException {
        return Wine.command(Wine.jdk().resolve("bin/java.exe"))
                .arguments(OPTIONS.toArray())
                .arguments("-Djava.io.tmpdir=C:\\" + folder.getFileName())
                .in(folder);
    }

    /**
     * Runs test classes of the calling module, without their long tests, and fails if one fails. The module needs
     * JUnit's console launcher.
     *
     * @param classes names below the package {@code io.ibid}, separated by white space
     */
    public static void assertTestsPass(Path folder, String classes) throws IOException, InterruptedException {
        String classPath = Stream.of(System.getProperty("java.class.path").split(File.pathSeparator))
                .map(entry -> Wine.nameOf(Path.of(entry)))
                .collect(Collectors.joining(";"));
        String logging = Wine.nameOf(Checkout.ROOT.resolve(".mvn/logback-test.xml"));
        String report = java(folder)
                .arguments("-ea", "-Xmx1g", "-Dlogback.configurationFile=" + logging, "-cp", classPath)
                .arguments("org.junit.platform.console.ConsoleLauncher", "execute", "--exclude-tag=long")
                .arguments("--fail-if-no-tests", "--details=summary", "--disable-banner", "--disable-ansi-colors")
                .arguments("--config=junit.jupiter.execution.timeout.default=10m")
                .arguments(Stream.of(classes.strip().split("\\s+"))
                        .map(name -> "--select-class=io.ibid." + name)
                        .toArray())
                .output();
        System.out.println(report);
    }
}
