package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.acceptance.TestKafka;
import io.ibid.acceptance.objects.SeaweedFs;
import io.ibid.cluster.ClusterKey;
import io.ibid.cluster.KafkaSettings;
import io.ibid.cluster.control.Topics;
import io.ibid.cluster.objects.store.S3Store;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicInteger;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.OffsetSpec;
import org.apache.kafka.common.TopicPartition;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Joining, checkpoints, attachments and backups, with servers as processes. */
@Tag("slow")
class ObjectStoreTest {
    private static final String NOTES = "SELECT * FROM notes";
    private static final String NOTE = "INSERT INTO notes DOCUMENTS ({'text': 'hello'})";

    private final List<ClusterKey> keys = new ArrayList<>();

    @TempDir
    private Path folder;

    @AfterEach
    void deleteTopics() {
        for (ClusterKey key : keys) {
            try (Topics topics = new Topics(KafkaSettings.of(TestKafka.bootstrap()), key)) {
                topics.delete(topics.names().stream()
                        .filter(topic -> topic.contains(key.clusterId()))
                        .toList());
            }
        }
    }

    @Test
    @Tag("long")
    void the_attachment_of_a_joining_server_reaches_another_through_s3() throws Exception {
        try (SeaweedFs s3 = SeaweedFs.start(folder);
                Team team = new Team(folder)) {
            String attachment;
            try (OpenDatabase single = OpenDatabase.open(
                            DatabaseOptions.server(team.data("first").resolve("demo"), "demo"));
                    HeldBlob content = single.attachments().add(new ByteArrayInputStream(content(1)))) {
                single.execute(NOTE, Value.Struct.EMPTY, ExecuteOptions.STANDARD)
                        .close();
                attachment = content.id().toString();
            }

            String[] cluster = with(newCluster(), s3.serveOptions());
            team.server("first", cluster).terminate(Wait.LIMIT);
            Child second = team.server("second", cluster);

            assertDownload(second, attachment, 1);
            team.awaitCount(second, NOTES, 1);
        }
    }

    @Test
    @Tag("long")
    void a_new_server_takes_over_from_a_checkpoint_in_s3() throws Exception {
        try (SeaweedFs s3 = SeaweedFs.start(folder);
                Team team = new Team(folder)) {
            Child single = team.server("first");
            note(single);
            String joined = upload(single, 1);
            single.kill();

            String[] cluster = with(newCluster("--checkpoint-interval=1"), s3.serveOptions());
            Child first = team.server("first", cluster);
            String uploaded = upload(first, 2);
            int notes = 1 + writeUntilTrimmed(first);
            Child second = team.server("second", cluster);
            first.kill();

            assertDownload(second, joined, 1);
            assertDownload(second, uploaded, 2);
            team.awaitCount(second, NOTES, notes);
        }
    }

    @Test
    @Tag("long")
    void an_attachment_survives_the_loss_of_its_servers() throws Exception {
        try (Team team = new Team(folder)) {
            String[] cluster = newCluster("--object-store=" + folder.resolve("objects"));
            Child first = team.server("first", cluster);
            team.command(first, "databases", "create", "shop");
            Child device = team.peer("device", "--connect", first.peerAddress(), "--subscribe", NOTES);
            String attachment = upload(device, 1);
            device.http()
                    .require("INSERT INTO COLLECTION notes (photo ATTACHMENT) DOCUMENTS ({'photo': {'id': '"
                            + attachment + "', 'len': 300000, 'metadata': {}}})");
            assertDownload(first, attachment, 1);
            device.kill();
            Child second = team.server("second", cluster);
            first.kill();
            assertDownload(second, attachment, 1);

            String online = folder.resolve("online.backup").toString();
            String offline = folder.resolve("offline.backup").toString();
            assertThat(team.command(second, "backup", online)).contains("demo at commit", "shop at commit");
            second.kill();
            run("check", "--data", team.data("second").toString());
            run("backup", offline, "--data", team.data("second").toString());
            run("restore", online, "--data", team.data("alone").toString());
            run("restore", offline, "--data", team.data("anew").toString());

            String[] anotherCluster = newCluster("--object-store=" + folder.resolve("objects"));
            for (Child restored : List.of(team.server("alone"), team.server("anew", anotherCluster))) {
                team.awaitCount(restored, NOTES, 1);
                assertDownload(restored, attachment, 1);
                assertThat(team.command(restored, "databases", "list")).contains("shop");
            }
        }
    }

    @Test
    @Tag("long")
    void a_server_with_a_taken_id_or_the_wrong_store_is_refused() throws Exception {
        try (Team team = new Team(folder)) {
            String[] storeless = newCluster();
            String[] cluster = with(storeless, List.of("--object-store=" + folder.resolve("objects")));
            team.server("first", cluster);
            Child single = team.server("single");
            note(single);
            single.kill();

            assertThat(refusal(team.data("single"), cluster)).contains("the cluster already has a database demo");
            assertThat(refusal(team.data("empty"), with(storeless, List.of("--object-store=" + folder.resolve("own")))))
                    .contains("is not this cluster's");
            team.awaitCount(team.server("single"), NOTES, 1);
        }
    }

    @Test
    @Tag("long")
    void an_erasure_removes_an_attachment_from_the_cluster() throws Exception {
        try (SeaweedFs s3 = SeaweedFs.start(folder);
                Team team = new Team(folder)) {
            String[] storeless = newCluster();
            Path keys = Files.writeString(
                    folder.resolve("credentials"),
                    "[default]\naws_access_key_id=" + SeaweedFs.ACCESS_KEY + "\naws_secret_access_key="
                            + SeaweedFs.SECRET_KEY);
            List<String> store = new ArrayList<>(s3.serveOptions());
            store.removeIf(option -> option.contains("-key="));
            store.add("--s3-credentials-file=" + keys);
            Child leader = team.server("first", with(storeless, store));
            Child device = team.peer("device", "--connect", leader.peerAddress(), "--subscribe", NOTES);
            String attachment = upload(device, 1);
            device.http()
                    .require("INSERT INTO COLLECTION notes (photo ATTACHMENT) DOCUMENTS ({'photo': {'id': '"
                            + attachment + "', 'len': 300000, 'metadata': {}}})");
            assertDownload(leader, attachment, 1);

            Child follower = team.server("second", with(storeless, store));
            Path copy = team.data("second").resolve("demo/ditto_attachments/" + attachment);
            Wait.until("the follower's copy", () -> Files.exists(copy));
            follower.http().require("DELETE FROM notes WHERE true");
            assertThat(team.command(follower, "attachments", "list")).contains(attachment.substring(0, 20));
            assertThat(team.command(follower, "attachments", "erase", attachment))
                    .contains("erased the attachment");
            Wait.until("the deletion of the follower's copy", () -> !Files.exists(copy));
            try (S3Store bucket = s3.open("cluster", SeaweedFs.SECRET_KEY)) {
                Wait.until("the deletion of the objects", () -> {
                    List<String> objects = new ArrayList<>();
                    bucket.list("", objects::add);
                    return !objects.isEmpty() && objects.stream().noneMatch(key -> key.contains(attachment));
                });
            }
            assertThat(team.command(leader, "attachments", "erase", "--unreferenced"))
                    .contains("erased 0 attachments");
        }
    }

    private String[] newCluster(String... options) throws IOException {
        Path file = Files.writeString(
                folder.resolve("key-" + keys.size()), UUID.randomUUID().toString());
        keys.add(ClusterKey.of(Files.readAllBytes(file)));
        // A busy machine must not look like a wrong address.
        Path patient = Files.writeString(folder.resolve("kafka.properties"), "default.api.timeout.ms=120000");
        return with(
                options,
                List.of(
                        "--kafka=" + TestKafka.bootstrap(),
                        "--cluster-key=" + file,
                        "--new-cluster",
                        "--kafka-config=" + patient));
    }

    private static String[] with(String[] options, List<String> more) {
        List<String> all = new ArrayList<>(List.of(options));
        all.addAll(more);
        return all.toArray(String[]::new);
    }

    private void run(String... arguments) throws Exception {
        Child.Ended ended = Child.run(folder, arguments);
        assertThat(ended.code()).as(ended.err()).isZero();
    }

    private String refusal(Path data, String[] options) throws Exception {
        String[] serve = {"serve", "--data=" + data, "--http=127.0.0.1:0", "--peer=127.0.0.1:0"};
        Child.Ended ended = Child.run(folder, with(serve, List.of(options)));
        assertThat(ended.code()).as(ended.err()).isEqualTo(1);
        return ended.err();
    }

    private static void note(Child server) throws IOException {
        server.http().require(NOTE);
    }

    /** Returns the number of notes that it wrote. */
    private int writeUntilTrimmed(Child server) throws Exception {
        TopicPartition log = new TopicPartition(
                Files.readAllLines(folder.resolve("first-data/demo/ibid_cluster"))
                        .get(1),
                0);
        try (Admin admin = Admin.create(KafkaSettings.of(TestKafka.bootstrap()).admin("test"))) {
            AtomicInteger notes = new AtomicInteger();
            Wait.explained(server::log).everyMs(200).untilTrue(() -> {
                note(server);
                notes.incrementAndGet();
                var start = admin.listOffsets(Map.of(log, OffsetSpec.earliest()));
                return start.partitionResult(log).get().offset() > 0;
            });
            return notes.get();
        }
    }

    private static byte[] content(int number) {
        byte[] content = new byte[300_000];
        new Random(number).nextBytes(content);
        return content;
    }

    private static String upload(Child to, int number) throws Exception {
        HttpRequest upload = request(to, "upload")
                .header("Content-Type", "application/octet-stream")
                .POST(HttpRequest.BodyPublishers.ofByteArray(content(number)))
                .build();
        HttpResponse<String> response = Endpoint.client().send(upload, HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return ((Value.Text) ((Value.Struct) Json.parse(response.body())).get("id")).value();
    }

    /** Waits long enough for a failover, and for a server to fetch the blob from a device. */
    private static void assertDownload(Child from, String id, int number) {
        HttpResponse<byte[]> download = Wait.explained(from::log)
                .everyMs(100)
                .untilValue(
                        () -> Endpoint.client()
                                .send(request(from, id).build(), HttpResponse.BodyHandlers.ofByteArray()),
                        response -> response.statusCode() == 200);
        assertThat(download.body()).isEqualTo(content(number));
    }

    private static HttpRequest.Builder request(Child at, String attachment) {
        return HttpRequest.newBuilder(at.http().uri("/api/v5/attachments/" + attachment))
                .header("Authorization", "Bearer " + Child.API_KEY);
    }
}
