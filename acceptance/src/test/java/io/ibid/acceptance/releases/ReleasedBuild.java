package io.ibid.acceptance.releases;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ibid.testkit.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** The command line of release 0.2.0. */
public final class ReleasedBuild {
    private static final String RELEASE = "8ffc6b6b";

    private ReleasedBuild() {}

    /** Builds the release from the repository's history, unless {@code -Dibid.release=DIR} names a checkout of it. */
    public static String classPath(Path folder) throws Exception {
        Path checkout = Path.of(
                System.getProperty("ibid.release", folder.resolve("release").toString()));
        if (!Files.exists(checkout)) {
            Path archive = folder.resolve("release.tar");
            Command.Result export = Command.of("git", "-C", "..", "archive", "--output=" + archive, RELEASE)
                    .run();
            assumeTrue(export.code() == 0, "the repository lacks the commit " + RELEASE + ": " + export.output());
            Command.of("tar", "-xf", archive, "-C", Files.createDirectory(checkout))
                    .output();
        }
        if (!Files.exists(checkout.resolve(".ibid/run"))) {
            Command.of(checkout.resolve("ibid"), "classpath")
                    .with("JAVA_HOME", Command.JDK)
                    .output();
        }
        // That prints the SDK's class path. The launcher keeps the command line's beside the jars.
        try (Stream<Path> builds = Files.list(checkout.resolve(".ibid/run"))) {
            return Files.readString(
                            builds.max(Comparator.naturalOrder()).orElseThrow().resolve("classpath"))
                    .strip();
        }
    }
}
