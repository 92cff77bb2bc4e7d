package io.ibid.cluster.node;

import static io.ibid.cluster.node.TestCluster.OPERATOR_KEY;
import static io.ibid.cluster.node.TestCluster.rows;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.cluster.KafkaSettings;
import io.ibid.cluster.node.TestCluster.Node;
import io.ibid.cluster.objects.ObjectStoreSettings;
import io.ibid.core.replication.LogPosition;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseDirectory;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.folder.Inspection;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testbed.LocalKafka;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.net.http.HttpResponse;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Function;
import java.util.stream.Stream;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.NewPartitions;
import org.apache.kafka.clients.admin.NewTopic;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Whole servers on a broker that loses records or topics. */
@Tag("long")
class LostRecordsTest {
    private static final Map<String, String> PATIENT =
            Map.of("session.timeout.ms", "20000", "default.api.timeout.ms", "60000");
    private static final String SELECT = "{\"statement\": \"SELECT * FROM things\"}";
    private static final String PHOTO = "x".repeat(300_000);

    @TempDir
    static Path brokerFolder;

    private static LocalKafka kafka;

    @TempDir
    Path root;

    private TestCluster cluster;
    private Duration checkpointInterval = Duration.ofHours(1);

    @BeforeAll
    static void startKafka() {
        kafka = LocalKafka.start(brokerFolder, 1);
    }

    @AfterAll
    static void stopKafka() {
        kafka.kill();
        kafka.close();
    }

    @BeforeEach
    void connect() {
        cluster = new TestCluster(root, KafkaSettings.of(kafka.bootstrap(), PATIENT));
    }

    @AfterEach
    void stop() {
        cluster.close();
    }

    @Test
    void the_last_copy_of_a_diverged_main_database_can_be_kept() throws Exception {
        Node a = start("a");
        a.create("shop");
        Node b = start("b");
        a.put("demo", "shared");
        b.stop();
        Wait.until(a::loads, List.of(2)::equals);
        long before = Files.size(segment("demo"));
        a.put("demo", "lost");
        String photo = upload(a);
        a.stop();
        String storeId = stored("a", store -> Metadata.identity(store).storeId().toString());
        long lostEnd = stored("a", store -> LogPosition.of(store).offset());
        truncateLog("demo", before);

        checkpointInterval = Duration.ofMillis(200);
        Node behind = start("b");
        AtomicInteger others = new AtomicInteger();
        Wait.until(() -> {
            behind.put("demo", "other " + others.getAndIncrement());
            return logStart("demo") > lostEnd;
        });
        b = behind;
        a = start("a");
        assertHalted(b, "demo", "has writes that the checkpoint");
        b.put("shop", "unaffected");

        a.stop();
        b.stop();
        b = start("b");
        assertHalted(b, "demo", "has writes that the checkpoint");
        assertThat(recover(b, "demo", "replica").body()).contains("no running server has the lost history");
        a = start("a");
        awaitRole(b, "diverged");
        assertThat(recover(b, "demo", "replica").body()).contains(":" + a.server.port(), "send the request there");
        assertThat(recover(a, "demo", "replica").statusCode()).isEqualTo(200);

        assertThat(b.ids("demo")).containsExactlyInAnyOrder("shared", "lost");

        assertThat(recover(a, "demo", "log").body()).contains("it is not halted");
        a.stop();
        assertThat(b.call("GET", "/api/v5/attachments/" + photo, "").body()).isEqualTo(PHOTO);
        b.put("demo", "later");
        b.stop();
        assertThat(setAsideIds("b", "demo")).contains("shared", "other 0").doesNotContain("lost");
        String renewed = stored("b", store -> Metadata.identity(store).storeId().toString());
        assertThat(renewed).as("devices may have seen both histories").isNotEqualTo(storeId);
        assertThat(Inspection.run(options("b").main())).isEmpty();
    }

    @Test
    void a_log_that_all_replicas_are_ahead_of_can_be_accepted() throws Exception {
        Node a = start("a");
        a.create("shop");
        Node b = start("b");
        a.put("shop", "shared");
        long before = Files.size(segment("shop"));
        a.put("shop", "lost");
        Wait.until(() -> a.json("GET", "/api/v5/cluster?hashes=true", ""), ClusterNodeTest::hasEqualHashes);
        b.stop();
        truncateLog("shop", before);

        assertHalted(a, "shop", "the log has lost records");
        assertThat(a.call("GET", "/api/v5/databases", "").body()).contains("an operator must choose");
        assertThat(recover(a, "shop", "log").body()).contains("\"keep\":\"log\"");
        assertThat(a.ids("shop")).containsExactly("shared");

        Node returned = start("b");
        Wait.until(() -> returned.json("GET", "/api/v5/cluster?hashes=true", ""), ClusterNodeTest::hasEqualHashes);
        assertThat(returned.ids("shop")).containsExactly("shared");
        returned.stop();
        assertThat(setAsideIds("b", "shop")).containsExactlyInAnyOrder("shared", "lost");
        assertThat(a.call("DELETE", "/api/v5/databases/shop", "").statusCode()).isEqualTo(200);
        Wait.until(() -> !Files.exists(root.resolve("a/shop")));
    }

    @Test
    void a_fault_of_one_topic_fails_its_database_alone() throws Exception {
        Node a = start("a");
        List.of("again", "gone", "unsafe").forEach(a::create);
        a.put("again", "kept");
        a.put("gone", "kept");
        a.stop();
        try (Admin admin = Admin.create(cluster.kafka.admin("test"))) {
            String again = topic("again");
            admin.deleteTopics(List.of(again, topic("gone"))).all().get();
            admin.createTopics(List.of(new NewTopic(again, 1, (short) 1))).all().get();
            admin.createPartitions(Map.of(topic("demo"), NewPartitions.increaseTo(2)))
                    .all()
                    .get();
        }
        cluster.setRetention(topic("unsafe"));

        Node restarted = start("a");
        restarted.put("demo", "served");
        assertHalted(restarted, "again", "was deleted and created again");
        assertHalted(restarted, "gone", "is missing");
        Wait.until(() -> status(restarted), status -> status.contains("\"failed\""));
        assertThat(status(restarted)).contains("retention.ms=86400000");
        for (String database : List.of("again", "gone")) {
            assertThat(recover(restarted, database, "log").body()).contains("keep a replica's history");
            assertThat(recover(restarted, database, "replica").statusCode()).isEqualTo(200);
            assertThat(restarted.ids(database)).containsExactly("kept");
        }
        assertThat(recover(restarted, "absent", "log").statusCode()).isEqualTo(404);
        assertThat(recover(restarted, "demo", "both").statusCode()).isEqualTo(400);
    }

    private NodeOptions options(String name) {
        NodeOptions plain = cluster.options(name, "demo");
        ObjectStoreSettings objects = ObjectStoreSettings.folder(root.resolve("objects"), checkpointInterval);
        return new NodeOptions(plain.kafka(), plain.key(), plain.main(), name, objects, plain.upstream());
    }

    private Node start(String name) throws IOException {
        Files.createDirectories(root.resolve("objects"));
        return cluster.start(options(name), OPERATOR_KEY);
    }

    private static String status(Node node) {
        return node.call("GET", "/api/v5/cluster", "").body();
    }

    private static void awaitRole(Node node, String role) {
        Wait.until(() -> status(node), status -> status.contains("\"" + role + "\""));
    }

    private static void assertHalted(Node node, String database, String reason) {
        Wait.until(() -> node.node.isHalted(database));
        assertThat(status(node)).contains("The database " + database + " is halted", reason);
        HttpResponse<String> read = node.send("POST", "/" + database + "/api/v5/store/execute", SELECT, OPERATOR_KEY);
        assertThat(read.statusCode()).isEqualTo(503);
        assertThat(read.body()).contains("is halted");
    }

    /** Repeats the request while replicas are opening or resigning. */
    private static HttpResponse<String> recover(Node node, String database, String keep) {
        return Wait.until(
                () -> node.call("POST", "/api/v5/databases/" + database + "/recover", "{\"keep\": \"" + keep + "\"}"),
                response -> !response.body().matches(".*(is not ready|still leads it).*"));
    }

    private static String upload(Node node) throws Exception {
        String form = "--b\r\nContent-Disposition: form-data; name=\"file\"; filename=\"photo\"\r\n\r\n" + PHOTO
                + "\r\n--b--\r\n";
        HttpResponse<String> response =
                node.send("POST", "/api/v5/attachments/upload", "multipart/form-data; boundary=b", form, OPERATOR_KEY);
        return ((Value.Text) ((Value.Struct) Json.parse(response.body())).get("id")).value();
    }

    private <T> T stored(String server, Function<Snapshot, T> query) {
        try (DatabaseDirectory directory = new DatabaseDirectory(options(server).main());
                Snapshot store = directory.durable().snapshot()) {
            return query.apply(store);
        }
    }

    private List<String> setAsideIds(String server, String database) throws IOException {
        try (Stream<Path> entries = Files.list(root.resolve(server).resolve(database))) {
            Path data = entries.filter(entry -> entry.getFileName().toString().startsWith("ibid_set_aside-"))
                    .findFirst()
                    .orElseThrow();
            try (OpenDatabase kept = OpenDatabase.open(DatabaseOptions.server(data.resolve(database), database));
                    Execution rows =
                            kept.execute("SELECT _id FROM things", Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
                return rows.rest().stream()
                        .map(row -> ((Value.Text) row.value().get("_id")).value())
                        .toList();
            }
        }
    }

    private String topic(String database) {
        return cluster.topics().stream()
                .filter(name -> name.contains("-" + database + "-"))
                .findFirst()
                .orElseThrow();
    }

    private long logStart(String database) throws Exception {
        TopicPartition partition = new TopicPartition(topic(database), 0);
        try (Admin admin = Admin.create(cluster.kafka.admin("test"))) {
            return admin.listOffsets(Map.of(partition, OffsetSpec.earliest()))
                    .partitionResult(partition)
                    .get()
                    .offset();
        }
    }

    /** Truncates the log, as a power cut before the broker's fsync does. */
    private void truncateLog(String database, long bytes) throws IOException {
        Path segment = segment(database);
        kafka.kill();
        try (FileChannel file = FileChannel.open(segment, StandardOpenOption.WRITE)) {
            file.truncate(bytes);
        }
        kafka.start();
    }

    private Path segment(String database) {
        return kafka.brokers().getFirst().folder().resolve("data/" + topic(database) + "-0/" + "0".repeat(20) + ".log");
    }
}
