package io.ibid.postgres.pull;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.FeedStep;
import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Outbox;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.postgres.change.RowChange;
import io.ibid.postgres.store.ConnectorFeed;
import io.ibid.postgres.table.Catalog;
import io.ibid.postgres.table.ConnectorSettings;
import io.ibid.postgres.table.Table;
import io.ibid.postgres.table.TestDatabase;
import io.ibid.server.http.Fields;
import java.lang.management.ManagementFactory;
import java.lang.reflect.Proxy;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Replays the events of a real feed, without a running connector. */
@Tag("long")
class UnconfirmedTest {
    private static final int PUSH_EVENTS = 2_000;

    @RegisterExtension
    final TestDatabase postgres = new TestDatabase();

    @TempDir
    private Path folder;

    private OpenDatabase database;
    private Table table;
    private int number;
    private ConnectorFeed feed;

    /** The lookups and the cursor steps of all replays. */
    private long reads;

    @BeforeEach
    void open() throws Exception {
        postgres.execute("CREATE TABLE t (id int PRIMARY KEY, n int, doc jsonb)");
        postgres.setUp("t");
        table = readTable();
        database = OpenDatabase.open(DatabaseOptions.server(folder, "demo"));
        FeedDefinition.Source source = new FeedDefinition.Source(List.of("t"));
        number = database.feeds().create(new FeedDefinition("shop", source, 1 << 30, 0, Value.Struct.EMPTY), false);
        feed = new ConnectorFeed(database, number);
    }

    @AfterEach
    void close() {
        if (database != null) {
            database.close();
        }
    }

    @Test
    void the_work_of_a_drain_is_proportional_to_the_backlog() throws Exception {
        DrainWork small = drain(10_000);
        DrainWork large = drain(80_000);

        // An event is read to index it and to combine it, and each replay reads less than two runs again.
        assertThat(small.reads()).isBetween(10_000L, 3 * 10_000L);
        assertThat(large.reads()).isBetween(80_000L, 3 * 80_000L);
        assertThat((double) large.allocatedBytes() / small.allocatedBytes()).isLessThan(10);
    }

    /** The reads are exact. The allocations vary with the JIT compiler, but also show the work that reads nothing. */
    private record DrainWork(long reads, long allocatedBytes) {}

    /** @param backlog the events after the first push, whose own events are confirmed before any replay reads them */
    private DrainWork drain(int backlog) throws InterruptedException {
        int events = PUSH_EVENTS + backlog;
        Outbox.Position at = database.feeds().feeds().outbox(number).next();
        append(IntStream.range(0, events)
                .mapToObj(i -> new ConnectorEvent(i + 1, key(i % 10), counting(i), counting(i + 1), false))
                .toList());
        ThreadMXBean threads = (ThreadMXBean) ManagementFactory.getThreadMXBean();
        long startBytes = threads.getCurrentThreadAllocatedBytes();
        long startReads = reads;
        Unconfirmed unconfirmed = new Unconfirmed(feed, at);
        for (int pushed = PUSH_EVENTS; pushed <= events; pushed += PUSH_EVENTS) {
            at = feed.readUpTo(at, at.sequence() + PUSH_EVENTS, event -> {});
            unconfirmed.confirm(at);
            for (int id = 0; id < 10; id++) {
                assertThat(replay(unconfirmed, id, counting(pushed / 10))).isEqualTo(counting(events / 10));
            }
        }
        DrainWork work = new DrainWork(reads - startReads, threads.getCurrentThreadAllocatedBytes() - startBytes);
        System.out.println("Drained " + backlog + " events with " + work);
        return work;
    }

    @Test
    void a_backlog_has_the_effect_of_its_single_events() throws Exception {
        Random random = new Random(1);
        List<ConnectorEvent> events = new ArrayList<>();
        Outbox.Position at = Outbox.Position.START;
        Unconfirmed unconfirmed = new Unconfirmed(feed, at);
        for (int round = 0; round < 200; round++) {
            List<ConnectorEvent> added = IntStream.range(0, random.nextInt(200))
                    .mapToObj(i -> randomEvent(random))
                    .toList();
            append(added);
            events.addAll(added);
            at = feed.readUpTo(
                    at, Math.min(events.size(), at.sequence() + random.nextInt(40 + 2 * round)), event -> {});
            unconfirmed.confirm(at);
            if (random.nextBoolean()) {
                unconfirmed.catchUp(Map.of("t", table));
            }
            if (round == 50) {
                postgres.execute("ALTER TABLE t ADD added jsonb");
                table = readTable();
            }

            int id = random.nextInt(3);
            Value.Struct row = random.nextInt(5) == 0 ? null : randomDocument(random);
            Value expected = row == null ? Value.MISSING : row;
            for (ConnectorEvent event : events.subList((int) at.sequence(), events.size())) {
                expected = event.key().equals(key(id))
                        ? new RowChange(table, event).patch().applyTo(expected)
                        : expected;
            }
            assertThat(replay(unconfirmed, id, row)).as("round %d", round).isEqualTo(expected);
        }
    }

    /** Most events change little, since an assignment hides the effect of all earlier events. */
    private static ConnectorEvent randomEvent(Random random) {
        DocumentKey key = key(random.nextInt(3));
        Value.Struct before = randomDocument(random);
        if (random.nextInt(100) == 0) {
            return switch (random.nextInt(5)) {
                case 0 -> new ConnectorEvent(1, key, before, null, false);
                case 1 -> new ConnectorEvent(1, key, null, before, true);
                case 2 -> new ConnectorEvent(1, key, null, before.with("n", Value.MISSING), false);
                case 3 -> new ConnectorEvent(1, key, null, before, false);
                default -> new ConnectorEvent(1, key, before, before.with("n", randomJson(random, 1)), false);
            };
        }
        String field = random.nextBoolean() ? "doc" : "added";
        Value.Struct after = before.with("n", Value.of(random.nextInt(9)));
        if (before.get(field) instanceof Value.Struct members) {
            after = after.with(field, members.with("m" + random.nextInt(200), randomJson(random, 1)));
        }
        return new ConnectorEvent(1, key, before, after, false);
    }

    private static Value.Struct randomDocument(Random random) {
        return counting(random.nextInt(9)).with("doc", randomJson(random, 2)).with("added", randomJson(random, 2));
    }

    private static Value randomJson(Random random, int depth) {
        if (depth == 0 || random.nextInt(3) == 0) {
            return List.of(Value.MISSING, Value.NULL, Value.of(1), Value.of("x"))
                    .get(random.nextInt(4));
        }
        Value.Struct.Builder members = Value.Struct.builder();
        for (int i = 0; i < 20 * depth - 18; i++) {
            members.put("m" + random.nextInt(depth == 1 ? 3 : 200), randomJson(random, depth - 1));
        }
        return members.build();
    }

    private Table readTable() throws SQLException {
        Value.Struct request = postgres.request("t").with("counters", new Value.Array(List.of(Value.of("t.n"))));
        return Catalog.read(postgres.connect(), ConnectorSettings.parse(new Fields(request)))
                .getFirst();
    }

    private void append(List<ConnectorEvent> events) throws InterruptedException {
        List<FeedEvent> encoded = events.stream().map(event -> event.encode(1)).toList();
        database.feeds()
                .write(head -> new Change.Feeds(HybridClock.at(1), new FeedStep.Backfill(number, encoded, null)));
    }

    private Value replay(Unconfirmed unconfirmed, int id, Value.@Nullable Struct row) {
        return feed.read(stored -> {
            Image image = countingReads(stored);
            unconfirmed.catchUp(image);
            return Objects.<Value>requireNonNullElse(unconfirmed.replay(image, table, key(id), row), Value.MISSING);
        });
    }

    private Image countingReads(Image image) {
        return new Image(
                countingReads(Snapshot.class, image.snapshot()),
                image.names(),
                image.head(),
                image.identity(),
                image.version(),
                image.collections(),
                image.evictions(),
                image.recent(),
                image.indexes(),
                image.feeds());
    }

    private <T> T countingReads(Class<T> type, T real) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(), new Class<?>[] {type}, (proxy, method, arguments) -> {
                    reads += switch (method.getName()) {
                        case "get", "getShared", "next" -> 1;
                        case "getAll" -> ((List<?>) arguments[0]).size();
                        default -> 0;
                    };
                    Object result = method.invoke(real, arguments);
                    return result instanceof Cursor cursor ? countingReads(Cursor.class, cursor) : result;
                }));
    }

    private static DocumentKey key(int id) {
        return new DocumentKey("t", DocumentId.of(Value.of(id)));
    }

    private static Value.Struct counting(int n) {
        return Value.Struct.EMPTY.with("n", Value.of(n));
    }
}
