package io.ibid.cluster.archive;

import static io.ibid.cluster.archive.ArchivedServer.MAIN;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.cluster.objects.store.ObjectStore;
import io.ibid.server.backup.Restore;
import io.ibid.server.database.RestorePoint;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The requests that an archive makes, for which a provider charges, and which each take time. */
@Tag("slow")
final class ArchiveRequestsTest {
    private static final boolean IS_LONG = Boolean.getBoolean("ibid.long");

    @TempDir
    private Path root;

    private final Queue<String> requests = new ConcurrentLinkedQueue<>();
    private final AtomicInteger inFlight = new AtomicInteger();
    private final AtomicInteger mostInFlight = new AtomicInteger();
    private volatile long latencyMs;

    /** A folder that looks like a bucket: it lists a whole prefix at once, and has a latency. */
    private final class Bucket implements ObjectStore {
        private final FolderStore folder = new FolderStore(root.resolve("archive"));

        private <T> T request(String line, Supplier<T> action) {
            requests.add(line);
            mostInFlight.accumulateAndGet(inFlight.incrementAndGet(), Math::max);
            try {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(latencyMs));
                return action.get();
            } finally {
                inFlight.decrementAndGet();
            }
        }

        @Override
        public void put(String key, byte[] content) {
            request("PUT " + key, () -> {
                folder.put(key, content);
                return null;
            });
        }

        @Override
        public byte[] get(String key) {
            return request("GET " + key, () -> folder.get(key));
        }

        @Override
        public Page list(String prefix, String after, String position) {
            return request("LIST " + prefix, () -> {
                List<Entry> entries = new ArrayList<>();
                folder.forEach(prefix, after, entries::add);
                return new Page(entries, List.of(), "");
            });
        }

        @Override
        public void delete(String key) {
            requests.add("DELETE " + key);
            folder.delete(key);
        }

        @Override
        public String location() {
            return "s3://bucket";
        }
    }

    private ArchiveSettings settings() {
        return new ArchiveSettings(Bucket::new, ArchiveSettings.STANDARD_RETENTION);
    }

    @Test
    void a_restore_fetches_each_segment_once_in_parallel() throws IOException {
        int segments = IS_LONG ? 10_000 : 100;
        try (ArchivedServer server =
                new ArchivedServer(root.resolve("data"), settings().synchronous(Wait.LIMIT), null)) {
            for (int number = 1; number <= segments; number++) {
                server.order(MAIN, number);
            }
        }
        requests.clear();
        mostInFlight.set(0);
        latencyMs = 25;
        AtomicInteger replayed = new AtomicInteger();
        long startNs = System.nanoTime();
        ArchiveRestore.Result result = ArchiveRestore.run(
                new Bucket(),
                root.resolve("restored"),
                new ArchiveRestore.Request(
                        RestorePoint.NEWEST, null, null, null, Restore.OnDamage.REFUSE, Restore.Amendment.NONE, false),
                (database, step, done, total) -> replayed.addAndGet(step == RestoreListener.Step.REPLAY ? 1 : 0));
        System.out.println(segments + " segments took " + Duration.ofNanos(System.nanoTime() - startNs));

        assertThat(result.databases().getFirst().commit()).isEqualTo(segments);
        assertThat(requests.stream().filter(line -> line.startsWith("GET segments/")))
                .hasSizeGreaterThanOrEqualTo(segments)
                .doesNotHaveDuplicates();
        assertThat(requests).hasSizeLessThan(segments + 20).allMatch(line -> line.matches("(GET|LIST) .*"));
        assertThat(mostInFlight.get()).isGreaterThan(8);
        assertThat(replayed.get()).isGreaterThanOrEqualTo(segments);
    }

    @Test
    @Tag("long")
    void a_hundred_idle_databases_make_fewer_than_ten_requests_a_minute() throws Exception {
        try (ArchivedServer server = new ArchivedServer(root.resolve("data"), settings(), null)) {
            for (int number = 1; number < 100; number++) {
                server.server.databases().create("shop" + number);
                server.order("shop" + number, number);
            }
            server.flush();
            Thread.sleep(Duration.ofSeconds(15)); // the descriptors follow the last writes
            requests.clear();
            Thread.sleep(Duration.ofMinutes(2));
            System.out.println("The requests of two idle minutes: " + requests);
            assertThat(requests).hasSizeLessThan(20);
        }
    }
}
