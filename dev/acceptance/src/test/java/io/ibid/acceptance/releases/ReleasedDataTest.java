package io.ibid.acceptance.releases;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import com.sun.net.httpserver.HttpExchange;
import com.sun.net.httpserver.HttpServer;
import io.ibid.acceptance.TestKafka;
import io.ibid.acceptance.processes.Child;
import io.ibid.cli.Main;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.StoreKind;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpRequest.BodyPublishers;
import java.net.http.HttpResponse;
import java.net.http.HttpResponse.BodyHandlers;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CopyOnWriteArraySet;
import java.util.zip.ZipEntry;
import java.util.zip.ZipInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.FieldSource;

/**
 * The current commands return the same results as a release did, from all data that the release has stored.
 * {@code record.sh} makes and describes the fixtures.
 */
@Tag("slow")
class ReleasedDataTest {
    /** 0.1.0 has no backups, exports or clusters. Only {@code --long} tries more than the newest release. */
    static final List<String> RELEASES =
            Boolean.getBoolean("ibid.long") ? List.of("0.2.0", "0.3.0", "0.6.0") : List.of("0.6.0");

    /** The stored feed posts to this port. */
    private static final int SINK_PORT = 14038;

    /** Three inserts and a deletion, and then two updates and an insert. */
    private static final int PENDING_EVENTS = 7;

    private final HttpClient http = HttpClient.newHttpClient();
    private final Set<String> events = new CopyOnWriteArraySet<>();
    private final HttpServer sink = HttpServer.create(
            new InetSocketAddress(InetAddress.getLoopbackAddress(), SINK_PORT), 0, "/sales", this::receive);

    @TempDir
    private Path folder;

    private Path fixture;

    ReleasedDataTest() throws IOException {
        sink.start();
    }

    @AfterEach
    void stop() {
        sink.stop(0);
        http.shutdownNow();
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void a_servers_folder_is_served_whole(String release) throws Exception {
        unpack(release, "single");
        assertIntact("data");
        try (Child server = serve("data")) {
            assertWhole(server);
            assertThat(text(server, "/api/v5/audit")).contains("key.create", "feed.create");
            awaitRequeryOfACopy();
        }
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    @Tag("long")
    void a_servers_folder_is_whole_after_a_conversion_a_backup_and_a_restore(String release) throws Exception {
        unpack(release, "single");
        ibid("convert", "--data", fixture.resolve("data"), "--to", "sorted-files");
        assertIntact("data");
        ibid("backup", "--data", fixture.resolve("data"), fixture.resolve("sorted.backup"));
        ibid("restore", fixture.resolve("sorted.backup"), "--data", fixture.resolve("restored"));
        ibid("convert", "--data", fixture.resolve("restored"), "--database", "shop", "--to", "rocksdb");
        assertThat(StoreKind.of(fixture.resolve("data/shop"))).isEqualTo(StoreKind.SORTED_FILES);
        assertThat(StoreKind.of(fixture.resolve("restored/demo"))).isEqualTo(StoreKind.SORTED_FILES);
        assertThat(StoreKind.of(fixture.resolve("restored/shop"))).isEqualTo(StoreKind.ROCKSDB);
        try (Child server = serve("restored")) {
            release(server);
            assertWhole(server);
        }
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    void a_backup_is_restored_whole(String release) throws Exception {
        unpack(release, "single");
        ibid("restore", fixture.resolve("all.backup"), "--data", fixture.resolve("restored"));
        try (Child server = serve("restored")) {
            release(server);
            assertWhole(server);
            awaitRequeryOfACopy();
        }
        assertThat(fixture.resolve("restored/demo/ditto_auth/certificate_authority.pem"))
                .hasSameBinaryContentAs(fixture.resolve("data/demo/ditto_auth/certificate_authority.pem"));
    }

    @Test
    void a_restored_server_continues_a_released_archive() throws Exception {
        unpack("0.6.0", "single");
        Path archive = fixture.resolve("archive");
        ibid("restore", "--archive", archive, "--data", fixture.resolve("restored"));

        try (Child server = serve("restored", "--archive", archive, "--archive-sync")) {
            release(server);
            assertWhole(server);
            items(server, "/api/v5/store/execute", "INSERT INTO notes DOCUMENTS ({'_id': 'later'})");
        }

        ibid("restore", "--archive", archive, "--data", fixture.resolve("again"));
        try (Child server = serve("again")) {
            release(server);
            assertWhole(server);
            assertThat(Json.write(items(server, "/api/v5/store/execute", "SELECT * FROM notes")))
                    .contains("later");
        }
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    @Tag("long")
    void an_export_is_imported_with_its_types_and_attachments(String release) throws Exception {
        unpack(release, "single");
        ibid("import", fixture.resolve("demo.ibid"), "--data", fixture.resolve("imported"));
        try (Child server = serve("imported", "--api-key-file", fixture.resolve("operator.key"))) {
            // An export holds the documents of one database, and no settings or keys.
            assertAnswers(server, "/demo/\\S+\tSELECT .*(cars|photos).*\t.*");
            assertAttachments(server);
        }
    }

    @ParameterizedTest
    @FieldSource("RELEASES")
    @Tag("long")
    void a_server_catches_up_from_a_released_cluster(String release) throws Exception {
        unpack(release, "cluster");
        TopicFiles.load(fixture.resolve("topics"), TestKafka.bootstrap());
        Object[] cluster = {
            "--kafka", TestKafka.bootstrap(),
            "--cluster-key", fixture.resolve("cluster.key"),
            "--object-store", fixture.resolve("objects")
        };
        for (String data : List.of("empty", "data")) {
            try (Child server = serve(data, cluster)) {
                assertWhole(server);
                assertPendingEventsArrive();
            }
            assertIntact(data);
        }
        ibid("convert", "--data", fixture.resolve("data"), "--to", "sorted-files");
        try (Child server = serve("data", cluster)) {
            assertWhole(server);
        }
        assertIntact("data");
    }

    private void assertIntact(String data) {
        ibid("check", "--data", fixture.resolve(data), "--database", "demo");
        ibid("check", "--data", fixture.resolve(data), "--database", "shop");
    }

    private void release(Child server) throws IOException {
        String key = Files.readString(fixture.resolve("operator.key")).strip();
        ibid("hold", "release", "--url", server.url(), "--api-key", key);
    }

    private void assertWhole(Child server) throws Exception {
        assertAnswers(server, ".*");
        assertAttachments(server);
        assertThat(new String(send(request(server, "/api/v5/whoami", "reader.key")), UTF_8))
                .contains("reader");
    }

    /** Repeats the recorded requests whose line matches, and compares the responses. Commit ids may differ. */
    private void assertAnswers(Child server, String linePattern) throws Exception {
        List<String> lines = Files.readAllLines(fixture.resolve("answers.tsv")).stream()
                .filter(line -> line.matches(linePattern))
                .toList();
        assertThat(lines).hasSizeGreaterThan(3);
        for (String line : lines) {
            String[] columns = line.split("\t", -1);
            Value.Struct recorded = (Value.Struct) Json.parse(columns[2]);
            if (columns[1].equals("-")) {
                assertHasRecordedFields(Json.parse(text(server, columns[0])), recorded);
            } else {
                assertThat(items(server, columns[0], columns[1])).as(columns[1]).isEqualTo(recorded.get("items"));
            }
        }
    }

    /** A response may have gained fields since the release. Each field that the release sent keeps its value. */
    private static void assertHasRecordedFields(Value actual, Value recorded) {
        if (recorded instanceof Value.Struct expected && actual instanceof Value.Struct found) {
            for (int i = 0; i < expected.size(); i++) {
                assertHasRecordedFields(found.get(expected.name(i)), expected.value(i));
            }
        } else if (recorded instanceof Value.Array expected && actual instanceof Value.Array found) {
            assertThat(found.elements()).hasSameSizeAs(expected.elements());
            for (int i = 0; i < expected.elements().size(); i++) {
                assertHasRecordedFields(
                        found.elements().get(i), expected.elements().get(i));
            }
        } else {
            assertThat(actual).isEqualTo(recorded);
        }
    }

    private void assertAttachments(Child server) throws Exception {
        for (String name : List.of("small", "large")) {
            String query = "SELECT * FROM COLLECTION photos (photo ATTACHMENT) WHERE _id = '" + name + "'";
            String id = Json.write(items(server, "/api/v5/store/execute", query))
                    .replaceFirst(".*\"id\":\"([^\"]+).*", "$1");
            assertThat(fixture.resolve(name + ".bin"))
                    .hasBinaryContent(send(request(server, "/api/v5/attachments/" + id, "operator.key")));
        }
    }

    /**
     * Waits for the requery event, which the feed of a copied or restored folder sends in place of its pending events.
     */
    private void awaitRequeryOfACopy() {
        Wait.until(events::toString, received -> received.contains("requeryRequired"));
    }

    private void assertPendingEventsArrive() {
        Wait.until(events::toString, received -> received.contains("\"last\""));
        assertThat(events).hasSize(PENDING_EVENTS).allMatch(event -> event.contains("documentChanged"));
    }

    private void receive(HttpExchange exchange) throws IOException {
        try (exchange) {
            events.add(new String(exchange.getRequestBody().readAllBytes(), UTF_8));
            exchange.sendResponseHeaders(204, -1);
        }
    }

    private Value items(Child server, String path, String statement) throws IOException {
        String body = Json.write(Value.Struct.of(Map.of("statement", Value.of(statement))));
        byte[] response = send(request(server, path, "operator.key")
                .header("Content-Type", "application/json")
                .POST(BodyPublishers.ofString(body)));
        return ((Value.Struct) Json.parse(new String(response, UTF_8))).get("items");
    }

    private String text(Child server, String path) throws IOException {
        return new String(send(request(server, path, "operator.key")), UTF_8);
    }

    private HttpRequest.Builder request(Child server, String path, String keyFile) throws IOException {
        String key = Files.readString(fixture.resolve(keyFile)).strip();
        return HttpRequest.newBuilder(server.url().resolve(path)).header("Authorization", "Bearer " + key);
    }

    /** Repeats the request while a cluster's database has no leader. */
    private byte[] send(HttpRequest.Builder request) {
        HttpResponse<byte[]> response = Wait.until(
                () -> http.send(request.build(), BodyHandlers.ofByteArray()), last -> last.statusCode() != 503);
        assertThat(response.statusCode())
                .as(() -> new String(response.body(), UTF_8))
                .isEqualTo(200);
        return response.body();
    }

    private Child serve(String data, Object... options) throws IOException {
        List<Object> words = new ArrayList<>(
                List.of("serve", "--data", fixture.resolve(data), "--http=127.0.0.1:0", "--peer=127.0.0.1:0"));
        words.addAll(List.of(options));
        return Child.start(data, folder, strings(words));
    }

    private static void ibid(Object... words) {
        StringWriter output = new StringWriter();
        int code = Main.run(new PrintWriter(output), new PrintWriter(output), strings(List.of(words)));
        assertThat(code).as(output.toString()).isZero();
    }

    private static String[] strings(List<Object> words) {
        return words.stream().map(Object::toString).toArray(String[]::new);
    }

    private void unpack(String release, String part) throws IOException {
        fixture = folder.resolve(part);
        try (var zip = new ZipInputStream(Objects.requireNonNull(getClass().getResourceAsStream(release + ".zip")))) {
            for (ZipEntry entry = zip.getNextEntry(); entry != null; entry = zip.getNextEntry()) {
                if (entry.isDirectory()) {
                    Files.createDirectories(folder.resolve(entry.getName()));
                } else {
                    Files.copy(zip, folder.resolve(entry.getName()));
                }
            }
        }
    }
}
