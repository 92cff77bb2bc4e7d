package io.ibid.acceptance.processes;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpServer;
import io.ibid.acceptance.TestKafka;
import io.ibid.cluster.KafkaSettings;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.testbed.KafkaJars;
import io.ibid.testkit.Command;
import io.ibid.testkit.Wait;
import java.io.BufferedReader;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.UUID;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * A server with a feed to a webhook and one to Kafka is killed under load. Kafka's console consumer reads the topic.
 */
class FeedKillTest {
    private static final String SECRET = "c2VjcmV0LW9mLXRoZS1mZWVk";
    private static final int COUNTERS = 4;

    @TempDir
    Path folder;

    @Test
    @Tag("long")
    void both_feeds_have_every_value_of_every_document_in_order() throws Exception {
        run(1);
    }

    @Test
    @Tag("long")
    @Timeout(1_200)
    void likewise_across_many_kills() throws Exception {
        run(20);
    }

    private void run(int kills) throws Exception {
        String topic = "feed-" + UUID.randomUUID();
        Queue<String> posted = new ConcurrentLinkedQueue<>();
        HttpServer webhook = HttpServer.create(new InetSocketAddress(InetAddress.getLoopbackAddress(), 0), 0);
        webhook.createContext("/", exchange -> {
            try (exchange) {
                posted.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
                exchange.sendResponseHeaders(204, -1);
            }
        });
        webhook.start();
        Child server = serve();
        try {
            for (int id = 0; id < COUNTERS; id++) {
                server.http().require("INSERT INTO counters DOCUMENTS ({'_id':" + id + ",'n':0})");
            }
            String url = "http://127.0.0.1:" + webhook.getAddress().getPort();
            create(server, "hook", "--webhook", url, "--webhook-secret", SECRET);
            create(server, "log", "--topic", topic, "--kafka", TestKafka.bootstrap(), "--partitions", "3");
            for (int kill = 0; kill < kills; kill++) {
                killUnderLoad(server);
                assertThat(server.log()).doesNotContain(SECRET);
                server = serve();
            }
            server.http().require("UPDATE counters SET n = n + 1");
            Map<Value, Value> stored = new HashMap<>();
            server.http()
                    .require("SELECT * FROM counters")
                    .items()
                    .forEach(document -> stored.put(document.get("_id"), document));
            Child last = server;
            Wait.until(() -> feeds(last).split("\"lagEvents\":0,").length >= 3);

            Replay ofWebhook = new Replay();
            posted.forEach(ofWebhook::apply);
            assertThat(ofWebhook.documents).isEqualTo(stored);
            consumeUntil(topic, stored);
        } finally {
            server.close();
            webhook.stop(0);
        }
        Child.Ended check = Child.run(folder, "check", "--data", data());
        assertThat(check.code()).as(check.out() + check.err()).isZero();
        try (Admin admin = Admin.create(KafkaSettings.of(TestKafka.bootstrap()).admin("test"))) {
            admin.deleteTopics(List.of(topic)).all().get();
        }
    }

    private String data() {
        return folder.resolve("data").toString();
    }

    private Child serve() throws IOException {
        return Child.start(
                "server",
                folder,
                "serve",
                "--data",
                data(),
                "--http",
                "127.0.0.1:0",
                "--peer",
                "127.0.0.1:0",
                "--api-key",
                Child.API_KEY);
    }

    private void create(Child server, String name, String... sink) throws Exception {
        Stream<String> command = Stream.of(
                "feeds",
                "create",
                name,
                "--collection",
                "counters",
                "--backfill",
                "--url",
                server.url().toString(),
                "--api-key",
                Child.API_KEY);
        Child.Ended created =
                Child.run(folder, Stream.concat(command, Stream.of(sink)).toArray(String[]::new));
        assertThat(created.out()).as(created.err()).contains("created the feed");
    }

    private static String feeds(Child server) throws Exception {
        HttpRequest request = HttpRequest.newBuilder(server.http().uri("/api/v5/feeds"))
                .header("Authorization", "Bearer " + Child.API_KEY)
                .build();
        return Endpoint.client()
                .send(request, HttpResponse.BodyHandlers.ofString())
                .body();
    }

    private static void killUnderLoad(Child server) throws InterruptedException {
        CountDownLatch writes = new CountDownLatch(100);
        List<Thread> writers = new ArrayList<>();
        for (int id = 0; id < COUNTERS; id++) {
            String increment = "UPDATE counters SET n = n + 1 WHERE _id = " + id;
            writers.add(Thread.ofVirtual().start(() -> {
                try {
                    while (true) {
                        server.http().require(increment);
                        writes.countDown();
                    }
                } catch (IOException killed) {
                    // The writer ends with the server.
                }
            }));
        }
        writes.await();
        server.kill();
        for (Thread writer : writers) {
            writer.join();
        }
    }

    private void consumeUntil(String topic, Map<Value, Value> stored) throws Exception {
        List<String> arguments = List.of(
                "--bootstrap-server",
                TestKafka.bootstrap(),
                "--topic",
                topic,
                "--from-beginning",
                "--timeout-ms",
                "90000");
        Process consumer = Command.of(KafkaJars.find().command(KafkaJars.Tool.CONSOLE_CONSUMER, arguments))
                .errorsTo(folder.resolve("consumer.log"))
                .start();
        try (BufferedReader lines = consumer.inputReader(UTF_8)) {
            Replay replay = new Replay();
            while (!replay.documents.equals(stored)) {
                String line = lines.readLine();
                assertThat(line).as("the next event after %s", replay.documents).isNotNull();
                if (line.startsWith("{")) {
                    replay.apply(line);
                }
            }
        } finally {
            consumer.destroyForcibly().waitFor();
        }
    }

    /**
     * A consumer that skips repeated events. Every other event must begin with the value that the one before has left.
     */
    private static final class Replay {
        final Map<Value, Value> documents = new HashMap<>();
        private final Map<Value, Long> lastTxn = new HashMap<>();

        void apply(String json) {
            Value.Struct event = (Value.Struct) Json.parse(json);
            Value.Struct change = (Value.Struct) event.get("change");
            Value.Struct document = (Value.Struct) change.get("newValue");
            Value id = document.get("_id");
            long txn = ((Value.Int) event.get("txnId")).value();
            if (txn > lastTxn.getOrDefault(id, 0L)) {
                assertThat(change.get("oldValue")).isEqualTo(documents.getOrDefault(id, Value.NULL));
                documents.put(id, document);
                lastTxn.put(id, txn);
            }
        }
    }
}
