package io.ibid.server.feed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.image.FeedDefinition;
import io.ibid.core.store.image.FeedEvent;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.http.Fields;
import io.ibid.server.routing.Role;
import io.ibid.testkit.Wait;
import io.micrometer.core.instrument.simple.SimpleMeterRegistry;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Feeds of a real database to a scripted sink. */
@Tag("slow")
class DeliveryTest {

    private interface Script {
        void beforeConfirming() throws InterruptedException;
    }

    @TempDir
    Path folder;

    private final BlockingQueue<String> confirmed = new LinkedBlockingQueue<>();
    private final AtomicInteger openings = new AtomicInteger();
    private volatile FeedHosts allowed = FeedHosts.UNLISTED;
    private volatile Script script = () -> {};

    private final class ScriptedSink implements SinkType, Sink {
        @Override
        public String name() {
            return "scripted";
        }

        @Override
        public Value.Struct configure(Fields requested, Role role) {
            throw new UnsupportedOperationException();
        }

        @Override
        public Value.Struct describe(Fields configuration) {
            throw new UnsupportedOperationException();
        }

        @Override
        public List<String> hosts(Fields configuration) {
            return List.of("sink.test:1");
        }

        @Override
        public List<String> referredHosts() {
            return List.of("other.test:2");
        }

        @Override
        public Sink open(Fields configuration, FeedSource source) {
            openings.incrementAndGet();
            return this;
        }

        @Override
        public int send(List<FeedEvent> events) throws InterruptedException {
            script.beforeConfirming();
            confirmed.add(new String(events.getFirst().json(), UTF_8));
            return 1;
        }

        @Override
        public void close() {}
    }

    private OpenDatabase open(String name) {
        return OpenDatabase.open(DatabaseOptions.server(folder.resolve(name), "demo"));
    }

    private Feeds deliver(OpenDatabase database) {
        return new Feeds(
                database,
                new SinkTypes(List.of(new ScriptedSink())),
                () -> allowed,
                key -> false,
                new SimpleMeterRegistry());
    }

    private static void define(OpenDatabase database, String name) throws InterruptedException {
        Value.Struct sink =
                Value.Struct.builder().put("type", Value.of("scripted")).build();
        database.feeds()
                .create(
                        new FeedDefinition(name, new FeedDefinition.Source("cars", null, false), 1 << 20, 0, sink),
                        false);
    }

    private static void insert(OpenDatabase database) {
        database.execute("INSERT INTO cars DOCUMENTS ({'_id': 1})", Value.Struct.EMPTY, ExecuteOptions.STANDARD)
                .close();
    }

    private void copy(String from, String to) throws IOException {
        Path source = folder.resolve(from);
        try (Stream<Path> files = Files.walk(source)) {
            for (Path file : files.toList()) {
                Files.copy(file, folder.resolve(to).resolve(source.relativize(file)));
            }
        }
    }

    @Test
    void an_error_in_the_sink_is_retried_like_any_failure() throws Exception {
        AtomicBoolean hasFailed = new AtomicBoolean();
        script = () -> {
            if (!hasFailed.getAndSet(true)) {
                throw new OutOfMemoryError("a large event");
            }
        };
        try (OpenDatabase database = open("data")) {
            define(database, "f");
            insert(database);
            try (Feeds feeds = deliver(database)) {
                assertThat(confirmed.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).contains("upsert");
            }
        }
    }

    @Test
    void a_sink_that_keeps_failing_is_replaced() throws Exception {
        script = () -> {
            if (openings.get() == 1) {
                throw new IllegalStateException("the client's thread has ended");
            }
        };
        try (OpenDatabase database = open("data")) {
            define(database, "f");
            insert(database);
            try (Feeds feeds = deliver(database)) {
                assertThat(confirmed.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).contains("upsert");
            }
        }
    }

    @Test
    void no_event_goes_to_a_host_to_which_an_allowed_one_refers_until_that_is_allowed_too() throws Exception {
        allowed = new FeedHosts(List.of("sink.test"));
        try (OpenDatabase database = open("data")) {
            define(database, "f");
            insert(database);
            try (Feeds feeds = deliver(database)) {
                Wait.until(() -> String.valueOf(feeds.get("f").problem()).contains("send to other.test:2"));
                assertThat(confirmed).isEmpty();

                allowed = new FeedHosts(List.of("*.test"));
                assertThat(confirmed.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).contains("upsert");
            }
        }
    }

    @Test
    void a_copy_sends_requery_required_although_its_first_write_makes_no_commit() throws Exception {
        try (OpenDatabase original = open("original")) {
            insert(original);
            define(original, "f");
        }
        copy("original", "copy");
        try (OpenDatabase database = open("copy")) {
            database.attachments().add(new ByteArrayInputStream(new byte[] {1})).close();
            try (Feeds feeds = deliver(database)) {
                assertThat(confirmed.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).contains("requeryRequired");
            }
        }
    }

    /** Waiting for the feeds one after another would take two minutes. */
    @Test
    void many_feeds_stop_together_while_a_transaction_keeps_them_from_storing_their_positions() throws Exception {
        int count = 64;
        CountDownLatch locked = new CountDownLatch(1);
        CompletableFuture<Boolean> stopped = new CompletableFuture<>();
        script = locked::await;
        try (OpenDatabase database = open("data")) {
            for (int i = 0; i < count; i++) {
                define(database, "f" + i);
            }
            insert(database);
            try (Feeds feeds = deliver(database)) {
                Thread.ofPlatform()
                        .start(() -> database.transaction(scope -> {
                            locked.countDown();
                            return stopped.join();
                        }));
                try {
                    for (int i = 0; i < count; i++) {
                        confirmed.take();
                    }
                    CompletableFuture.runAsync(feeds::close).get(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
                } finally {
                    stopped.complete(true);
                }
            }
        }
    }
}
