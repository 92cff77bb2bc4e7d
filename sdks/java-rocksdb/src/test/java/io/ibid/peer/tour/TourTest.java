package io.ibid.peer.tour;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.Wait;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Makes the write that docs/internals/tour.md describes, and checks each stop of the tour against the code. */
@Tag("slow")
class TourTest {
    private static final Path TOUR = Path.of("../..", "docs", "internals", "tour.md");
    private static final Pattern STOP = Pattern.compile("\\[`(\\w+)\\.(\\w+)`\\]\\((\\S+?\\.java)\\)");

    /** One link of the tour. */
    private record Stop(String type, String method, String file) {
        /** {@code ../engine/core/src/main/java/io/ibid/core/X.java} is the class {@code io.ibid.core.X}. */
        String className() {
            String path = file.substring(file.indexOf("/java/") + "/java/".length());
            return path.substring(0, path.length() - ".java".length()).replace('/', '.');
        }
    }

    @TempDir
    Path directory;

    @BeforeAll
    static void a_footprint_is_left_at_each_stop() throws Exception {
        for (Stop stop : stops()) {
            Footprints.watch(stop.className(), stop.method());
        }
        Footprints.install();
    }

    @Test
    void every_stop_links_to_the_file_that_declares_its_class() throws Exception {
        for (Stop stop : stops()) {
            Path file = TOUR.resolveSibling(stop.file()).normalize();
            assertThat(file).exists();
            assertThat(file.getFileName()).hasToString(stop.type() + ".java");
        }
    }

    @Test
    void an_insert_passes_every_stop_in_the_order_of_the_tour() throws Exception {
        CountDownLatch first = new CountDownLatch(1);
        CountDownLatch arrived = new CountDownLatch(2);
        try (OpenDatabase here = OpenDatabase.open(
                        StoreKind.ROCKSDB.chosenIn(DatabaseOptions.peer(directory.resolve("here"), "tour")));
                OpenDatabase there = OpenDatabase.open(
                        StoreKind.ROCKSDB.chosenIn(DatabaseOptions.peer(directory.resolve("there"), "tour")))) {
            there.subscribe("SELECT * FROM cars", Value.Struct.EMPTY, StatementOptions.FLEXIBLE);
            there.observe("SELECT * FROM cars", Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE, execution -> {
                first.countDown();
                execution.rest().forEach(row -> arrived.countDown());
            });
            here.sync().start(List.of("127.0.0.1:0"), List.of());
            there.sync().start(List.of(), here.sync().listening());
            // Waits for the handshake: a delivered unit proves that the session is established.
            long before = insert(here, "before");
            assertThat(first.await(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
            Wait.until(() -> arrived.getCount() < 2);
            Wait.until(() -> isAcknowledged(here, before)); // the last stop
            Footprints.clear();
            insert(here, "blue");
            assertThat(arrived.await(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
            Wait.untilAsserted(this::assertEveryStopWasPassed);
        }
    }

    private void assertEveryStopWasPassed() throws Exception {
        List<String> walked = Footprints.all();
        int at = 0;
        for (Stop stop : stops()) {
            String step = stop.className() + "." + stop.method();
            int found = walked.subList(at, walked.size()).indexOf(step);
            assertThat(found)
                    .as("the tour stops at %s after %s, but the walk was %s", step, walked.subList(0, at), walked)
                    .isNotNegative();
            // A listener has a thread of its own, which the other stops do not wait for.
            at += stop.method().equals("deliver") ? 0 : found + 1;
        }
    }

    /** Returns the commit. */
    private static long insert(OpenDatabase database, String id) {
        String statement = "INSERT INTO cars DOCUMENTS ({'_id': '" + id + "'})";
        try (Execution done = database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return done.commitId();
        }
    }

    private static boolean isAcknowledged(OpenDatabase database, long commit) {
        String query = "SELECT _id FROM system:sync_peers WHERE last_commit_acked >= " + commit;
        try (Execution peers = database.execute(query, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return !peers.rest().isEmpty();
        }
    }

    private static List<Stop> stops() throws Exception {
        List<Stop> stops = new ArrayList<>();
        Matcher matcher = STOP.matcher(Files.readString(TOUR));
        while (matcher.find()) {
            stops.add(new Stop(matcher.group(1), matcher.group(2), matcher.group(3)));
        }
        assertThat(stops).hasSizeGreaterThan(20);
        return stops;
    }
}
