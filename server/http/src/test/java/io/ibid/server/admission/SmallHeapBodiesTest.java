package io.ibid.server.admission;

import io.ibid.testkit.Command;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Bodies of many small values, on a server that an {@code OutOfMemoryError} ends. {@link SmallHeapBodies} has the
 * assertions.
 */
class SmallHeapBodiesTest {
    @TempDir
    Path directory;

    @Test
    @Tag("long")
    void values_are_accepted_up_to_the_limit_in_both_formats() throws Exception {
        run("limit");
    }

    @Test
    @Tag("long")
    void all_kinds_of_values_count_on_all_routes_and_in_functions() throws Exception {
        run("shapes");
    }

    @Test
    @Tag("long")
    void many_large_bodies_at_once_take_turns() throws Exception {
        run("concurrent");
    }

    private void run(String scenario) throws Exception {
        Command.java(SmallHeapBodies.class, "-Xmx128m", "-XX:+UseG1GC", "-XX:+ExitOnOutOfMemoryError")
                .arguments(scenario, directory)
                .output();
    }
}
