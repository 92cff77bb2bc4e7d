package io.ibid.server.admission;

import io.ibid.testkit.Command;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs {@link WorstStatements}, which has the assertions, in a process that an {@code OutOfMemoryError} ends. */
class WorstStatementsTest {
    @Test
    @Tag("long")
    void a_restricted_key_stops_neither_the_writes_nor_the_feed_of_another(@TempDir Path directory) throws Exception {
        Command.java(WorstStatements.class, "-Xmx256m", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError")
                .arguments(directory)
                .output();
    }
}
