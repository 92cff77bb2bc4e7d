package io.ibid.acceptance.releases;

import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ibid.testkit.Command;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** The command line of a release. */
public enum ReleasedBuild {
    V0_6_0("0.6.0", "1c14604e6");

    private final String version;
    private final String commit;

    ReleasedBuild(String version, String commit) {
        this.version = version;
        this.commit = commit;
    }

    /**
     * Builds the release from the repository's history, once for each folder, unless {@code -Dibid.release.VERSION=DIR}
     * names a checkout of it.
     */
    public String classPath(Path folder) throws Exception {
        Path checkout = Path.of(System.getProperty(
                "ibid.release." + version, folder.resolve(version).toString()));
        if (!Files.exists(checkout)) {
            Path archive = folder.resolve(version + ".tar");
            Command.Result export = Command.of("git", "-C", "../..", "archive", "--output=" + archive, commit)
                    .run();
            assumeTrue(export.code() == 0, "the repository lacks the commit " + commit + ": " + export.output());
            Command.of("tar", "-xf", archive, "-C", Files.createDirectory(checkout))
                    .output();
        }
        if (!Files.exists(checkout.resolve(".ibid/run"))) {
            Command.of(checkout.resolve("ibid"), "classpath")
                    .with("JAVA_HOME", Command.JDK)
                    .output();
        }
        // That command prints the SDK's class path. The launcher stores the command line's class path beside the jars.
        try (Stream<Path> builds = Files.list(checkout.resolve(".ibid/run"))) {
            return Files.readString(
                            builds.max(Comparator.naturalOrder()).orElseThrow().resolve("classpath"))
                    .strip();
        }
    }
}
