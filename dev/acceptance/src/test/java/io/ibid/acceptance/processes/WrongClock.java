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
 * A clock that a test can set ahead at any time. No test may set the machine's clock, so this class replaces the one
 * class through which a process reads the time. The rest of the process is unchanged.
 */
final class WrongClock {
    /**
     * The offset is stored as a file's modification time, counted from 1970, because the process can read that
     * atomically.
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

    /** Sets the clock ahead by this much from now on. */
    void jumpTo(Duration error) throws IOException {
        Files.setLastModifiedTime(ahead, FileTime.fromMillis(error.toMillis()));
    }

    /** The class path of a process that has this clock. */
    String classPath() {
        return classes + File.pathSeparator + Launched.CLASS_PATH;
    }
}
