package io.ibid.acceptance.releases;

import static java.nio.file.StandardOpenOption.CREATE;
import static java.nio.file.StandardOpenOption.WRITE;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.ibid.testkit.Command;
import java.nio.channels.FileChannel;
import java.nio.channels.FileLock;
import java.nio.file.Files;
import java.nio.file.Path;

/** The command line and the simulator of a release. */
public enum ReleasedBuild {
    V0_6_0("1c14604e6");

    private final String commit;

    ReleasedBuild(String commit) {
        this.commit = commit;
    }

    /** Builds the release from the repository's history, once for all tests and runs. */
    public synchronized String classPath() throws Exception {
        Path checkout =
                Files.createDirectories(Path.of("target/releases", commit).toAbsolutePath());
        // The launcher writes this file last. Its second line names the folder of the jars and their class path.
        Path current = checkout.resolve(".ibid/current");
        try (FileChannel file = FileChannel.open(Path.of(checkout + ".lock"), CREATE, WRITE);
                FileLock lock = file.lock()) { // several JVMs share the tests
            if (lock.isValid() && !Files.exists(current)) {
                build(checkout);
            }
        }
        Path jars = checkout.resolve(".ibid/run")
                .resolve(Files.readAllLines(current).get(1));
        return Files.readString(jars.resolve("classpath")).strip();
    }

    private void build(Path checkout) throws Exception {
        Path archive = Path.of(checkout + ".tar");
        Command.Result export = Command.of("git", "-C", "../..", "archive", "--output=" + archive, commit)
                .run();
        assumeTrue(export.code() == 0, "the repository lacks the commit " + commit + ": " + export.output());
        Command.of("tar", "-xf", archive, "-C", checkout).output();
        Command.of(checkout.resolve("ibid"), "help", "simulate") // builds the simulator too
                .with("JAVA_HOME", Command.JDK)
                .output();
    }
}
