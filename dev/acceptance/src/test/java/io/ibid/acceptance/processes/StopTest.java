package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** SIGTERM, as service managers, terminals and containers send it. */
@Tag("slow")
@Tag("alone") // with --long, a process has five seconds to stop
class StopTest {
    private static final int WRITERS = 3;
    private static final int ACKNOWLEDGED_MIN = 10;
    private static final Duration LIMIT = Boolean.getBoolean("ibid.long") ? Duration.ofSeconds(5) : Wait.LIMIT;

    @TempDir
    private Path folder;

    @Test
    void sigterm_under_load_stops_each_role_cleanly() throws Exception {
        try (Pair pair = new Pair(folder)) {
            stop(pair, pair.peer(), pair.peerData());
            stop(pair, pair.server(), pair.serverData());
        }
    }

    private static void stop(Pair pair, Child child, Path data) throws Exception {
        pair.cable().delay(5);
        List<Writer> writers = IntStream.range(0, WRITERS)
                .mapToObj(i -> new Writer(child.name() + i, child.http(), "things", i))
                .toList();
        List<Thread> threads = writers.stream()
                .map(writer -> Thread.ofPlatform().start(writer))
                .toList();
        Wait.until(() -> writers.stream().allMatch(writer -> writer.acknowledged() > ACKNOWLEDGED_MIN));
        // SIGKILL would give 137, and a process that does not handle SIGTERM 143.
        assertThat(child.terminate(LIMIT)).as(child.log()).isZero();
        for (Thread thread : threads) {
            thread.join();
        }
        // A client that connects at the last moment is rejected, and the web server logs that in its own way.
        assertThat(child.log().lines().filter(line -> line.contains("ERROR")))
                .allMatch(line -> line.contains("Executor rejected handler for new connection"));
        assertThat(StoreFiles.logBytes(data)).as("bytes of the log to replay").isZero();
        assertThat(StoreFiles.tables(data)).isNotEmpty();
        Contents contents = contents(data);
        for (Writer writer : writers) {
            assertThat(writer.acknowledged()).isGreaterThan(ACKNOWLEDGED_MIN);
            assertThat(writer.losses(contents)).isEmpty();
        }
        assertThat(contents.halves()).isEmpty();
    }

    /** Opens the data folder in this process, and returns its documents. */
    private static Contents contents(Path data) throws IOException {
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.peer(data.resolve("demo"), "demo"));
                Execution all = database.execute("SELECT * FROM things", Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return new Contents(all.rest().stream().map(row -> row.value()).toList());
        }
    }
}
