package io.ibid.acceptance.processes;

import io.ibid.acceptance.Launched;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileTime;
import java.time.Duration;
import javax.tools.ToolProvider;

/**
 * A clock that is ahead by as much as a test says, at any time. No test may set the clock of the machine it runs on; so
 * the one class by which a process reads it is exchanged for this one there, and everything else is as users have it.
 */
final class WrongClock {
    /**
     * How far it is ahead stands where the process can read it whole at any moment: in the time of a file, counted from
     * 1970.
     */
    private static final String SOURCE = """
            package io.ibid.peer.runtime.thread;

            public final class SystemClock implements io.ibid.core.env.Clock {
                private static final java.io.File AHEAD = new java.io.File("FILE");

                @Override
                public long wallMs() {
                    return System.currentTimeMillis() + AHEAD.lastModified();
                }

                @Override
                public long monotonicMs() {
                    return System.nanoTime() / 1_000_000;
                }
            }
            """;

    private final Path classes;
    private final Path ahead;

    /** A clock that is right until it is set. */
    WrongClock(Path folder) throws IOException {
        classes = Files.createTempDirectory(folder, "clock-");
        ahead = Files.createFile(classes.resolve("ahead"));
        jumpTo(Duration.ZERO);
        Path source = Files.writeString(classes.resolve("SystemClock.java"), SOURCE.replace("FILE", ahead.toString()));
        String[] arguments = {"-proc:none", "-cp", Launched.CLASS_PATH, "-d", classes.toString(), source.toString()};
        int errors = ToolProvider.getSystemJavaCompiler().run(null, null, null, arguments);
        if (errors != 0) {
            throw new AssertionError("the clock cannot be compiled");
        }
    }

    /** From now on it is so much ahead. */
    void jumpTo(Duration error) throws IOException {
        Files.setLastModifiedTime(ahead, FileTime.fromMillis(error.toMillis()));
    }

    /** The class path of a process that has this clock. */
    String classPath() {
        return classes + File.pathSeparator + Launched.CLASS_PATH;
    }
}
