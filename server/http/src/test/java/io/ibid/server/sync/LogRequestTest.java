package io.ibid.server.sync;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.Ditto;
import io.ibid.DittoAuthenticationProvider;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.DittoLog;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.HttpListener;
import io.ibid.peer.runtime.HttpOptions;
import io.ibid.peer.runtime.HttpServer;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.attachment.HeldBlob;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.remote.RemoteQueryCall;
import io.ibid.runtime.attachment.AttachmentFetch;
import io.ibid.runtime.attachment.PinnedBlob;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.Wait;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.zip.GZIPInputStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A server requests a device's log, and a client reads the log at the server. */
@Tag("slow")
class LogRequestTest {
    private static final String KEY = "a key for these tests";
    private static final String ASK =
            "UPDATE __small_peer_info SET log_requests.device_logs.requested_at = :t WHERE _id = :peerKey";

    private static final AttachmentFetch.Observer IGNORED = new AttachmentFetch.Observer() {
        @Override
        public void progress(long bytes, long length) {}

        @Override
        public void completed(PinnedBlob content) {
            content.close();
        }

        @Override
        public void deleted() {}

        @Override
        public void failed(Throwable cause) {}
    };

    @TempDir
    Path directory;

    private OpenDatabase server;
    private HttpServer http;

    @BeforeEach
    void serve() {
        server = OpenDatabase.open(DatabaseOptions.server(directory.resolve("server"), "tasks"));
        http = HttpListener.find().start(server, new HttpOptions("127.0.0.1", 0, KEY, "token"));
        server.sync().demandToken(null); // the apps on the peer port do not log in
        server.sync().start(List.of("127.0.0.1:0"), List.of());
    }

    @AfterEach
    void close() {
        http.close();
        server.close();
    }

    /** Logs in and syncs over a WebSocket. */
    private Ditto appOfServer() throws Exception {
        Ditto ditto = DittoFactory.create(new DittoConfig.Builder("tasks")
                .serverConnect("http://127.0.0.1:" + http.port())
                .persistenceDirectory(directory.resolve("app"))
                .build());
        ditto.getAuth()
                .setExpirationHandler((instance, left) -> instance.getAuth()
                        .login("token", DittoAuthenticationProvider.development())
                        .thenRun(() -> {}));
        return started(ditto);
    }

    /** Syncs over TCP. */
    private Ditto appBesideServer(String name) throws Exception {
        Ditto ditto = DittoFactory.create(new DittoConfig.Builder("tasks")
                .persistenceDirectory(directory.resolve(name))
                .build());
        ditto.updateTransportConfig(config ->
                config.connect().addTcpServers(server.sync().listening().getFirst()));
        return started(ditto);
    }

    private static Ditto started(Ditto ditto) throws Exception {
        ditto.store
                .execute("ALTER SYSTEM SET small_peer_info_publish_interval_secs = 1")
                .close();
        ditto.getSync().start();
        return ditto;
    }

    private static String key(Ditto ditto) {
        return ditto.getPresence().getGraph().getLocalPeer().getPeerKey();
    }

    private void ask(String peer, String time) throws Exception {
        Value.Struct arguments = Value.Struct.builder()
                .put("t", Value.of(time))
                .put("peerKey", Value.of(peer))
                .build();
        Wait.until(() -> {
            try (Execution asked = server.execute(ASK, arguments, ExecuteOptions.FLEXIBLE)) {
                return !asked.mutatedIds().isEmpty();
            }
        });
    }

    /** Returns the server's record of the request, as soon as the device has responded. */
    private Value.Struct answer(String peer, String time) throws Exception {
        Value.Struct[] found = new Value.Struct[1];
        Wait.until(() -> {
            found[0] = logs(peer);
            return found[0].get("answered").equals(Value.of(time));
        });
        return found[0];
    }

    private Value.Struct logs(String peer) {
        Value.Struct arguments =
                Value.Struct.builder().put("peerKey", Value.of(peer)).build();
        try (Execution result = server.execute(
                "SELECT log_requests.device_logs AS logs FROM __small_peer_info WHERE _id = :peerKey",
                arguments,
                ExecuteOptions.FLEXIBLE)) {
            return (Value.Struct) result.rest().getFirst().value().get("logs");
        }
    }

    private HttpResponse<byte[]> get(String id) throws IOException, InterruptedException {
        try (HttpClient client = HttpClient.newHttpClient()) {
            URI uri = URI.create("http://127.0.0.1:" + http.port() + "/api/v4/attachments/" + id);
            HttpRequest request = HttpRequest.newBuilder(uri)
                    .header("Authorization", "Bearer " + KEY)
                    .build();
            return client.send(request, HttpResponse.BodyHandlers.ofByteArray());
        }
    }

    /** Downloads the attachment from the server, and returns its lines. */
    private List<String> read(Value.Struct answer) throws Exception {
        Value.Struct token = (Value.Struct) answer.get("logs");
        String id = ((Value.Text) token.get("id")).value();
        Wait.until(() -> get(id).statusCode() == 200);
        byte[] archive = get(id).body();
        assertThat(Value.of(archive.length)).isEqualTo(token.get("len"));
        try (GZIPInputStream in = new GZIPInputStream(new ByteArrayInputStream(archive))) {
            return new String(in.readAllBytes(), StandardCharsets.UTF_8).lines().toList();
        }
    }

    @Test
    void a_device_that_has_logged_in_gives_its_log() throws Exception {
        try (Ditto ditto = appOfServer()) {
            DittoLog.d("app", "the paper is low");
            ask(key(ditto), "2026-12-23T10:00:00+01:00");
            List<String> lines = read(answer(key(ditto), "2026-12-23T10:00:00+01:00"));
            assertThat(lines).anyMatch(line -> line.contains("the paper is low"));
            assertThat(lines).allSatisfy(line -> assertThat(Json.parse(line)).isInstanceOf(Value.Struct.class));
        }
    }

    @Test
    void a_support_bundle_that_the_server_requests_is_uploaded_to_it() throws Exception {
        try (Ditto ditto = appBesideServer("app")) {
            Wait.until(() -> !ditto.store
                    .execute("SELECT _id FROM __small_peer_info")
                    .getItems()
                    .isEmpty());
            String request = "SYNC CONTEXT (PEERS WHERE true) EXECUTE FUNCTION system_request_support_bundle()";
            try (RemoteQueryCall call =
                    server.remoteQueries().send(request, Value.Struct.EMPTY, false, bytes -> false)) {
                assertThat(call.await(Wait.LIMIT_MS)).isTrue();
            }
            String id = ditto.store
                    .execute("SELECT file FROM system:support_bundles")
                    .getItems()
                    .getFirst()
                    .getValue()
                    .get("file")
                    .asAttachmentToken()
                    .getId();
            Wait.until(() -> get(id).statusCode() == 200);
            assertThat(new String(get(id).body(), StandardCharsets.ISO_8859_1)).startsWith("config_snapshot.json");
        }
    }

    @Test
    void a_device_that_was_away_answers_a_request_once() throws Exception {
        String peer;
        try (Ditto ditto = appBesideServer("app")) {
            peer = key(ditto);
            ask(peer, "first");
            answer(peer, "first");
        }
        ask(peer, "second");
        try (Ditto ditto = appBesideServer("app")) {
            DittoLog.d("app", "back again");
            assertThat(key(ditto)).isEqualTo(peer);
            Value.Struct answered = answer(peer, "second");
            assertThat(answered.get("requested_at")).isEqualTo(Value.of("second"));
            assertThat(read(answered)).anyMatch(line -> line.contains("back again"));
        }
        Value.Struct answered = logs(peer);
        try (Ditto ditto = appBesideServer("app")) {
            assertThat(key(ditto)).isEqualTo(peer);
            for (int report = 1; report <= 2; report++) {
                ditto.smallPeerInfo.setMetadata(Map.of("report", report));
                String query = "SELECT * FROM __small_peer_info WHERE metadata.report = " + report;
                Wait.until(() -> {
                    try (Execution found = server.execute(query, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
                        return found.next() != null;
                    }
                });
            }
            assertThat(logs(peer)).isEqualTo(answered);
        }
        assertThat(directory.resolve("app/ditto_logs")).isDirectoryNotContaining("glob:**archive*");
    }

    @Test
    void a_device_gets_back_only_its_own_peer_info() throws Exception {
        try (Ditto one = appBesideServer("one");
                Ditto other = appBesideServer("other")) {
            one.getSync().registerSubscription("SELECT * FROM __small_peer_info");
            one.getSync().registerSubscription("SELECT * FROM tasks");
            ask(key(other), "now");
            answer(key(other), "now");
            ask(key(one), "now");
            answer(key(one), "now");
            server.execute("INSERT INTO tasks DOCUMENTS ({'_id': 'last'})", Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)
                    .close();
            Wait.until(() -> one.store.execute("SELECT * FROM tasks").getItems().size() == 1);
            assertThat(one.store.execute("SELECT _id FROM __small_peer_info").getItems())
                    .singleElement()
                    .satisfies(row ->
                            assertThat(row.getValue().get("_id").asString()).isEqualTo(key(one)));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void a_device_that_reads_everything_cannot_fetch_the_log_of_another(boolean copiesToken) throws Exception {
        try (Ditto one = appBesideServer("one");
                OpenDatabase other = OpenDatabase.open(DatabaseOptions.peer(directory.resolve("other"), "tasks"));
                HeldBlob photo = server.attachments().add(new ByteArrayInputStream(new byte[] {1, 2, 3}))) {
            ask(key(one), "now");
            Value.Struct answer = answer(key(one), "now");
            read(answer);
            AttachmentId log = AttachmentToken.idOf(answer.get("logs"));
            long length = ((Value.Int) ((Value.Struct) answer.get("logs")).get("len")).value();
            Value.Struct token = Value.Struct.builder()
                    .put("token", AttachmentToken.of(photo.id(), photo.length(), Value.Struct.EMPTY))
                    .build();
            server.execute("INSERT INTO tasks DOCUMENTS ({'photo': :token})", token, ExecuteOptions.FLEXIBLE)
                    .close();
            // A report that names a shared photo does not hide it.
            server.execute(
                            "INSERT INTO __small_peer_info DOCUMENTS ({'_id': 'pk1', 'photo': :token})",
                            token,
                            ExecuteOptions.FLEXIBLE)
                    .close();
            if (copiesToken) {
                Value.Struct copy = token.with("token", AttachmentToken.of(log, length, Value.Struct.EMPTY));
                server.execute("INSERT INTO tasks DOCUMENTS ({'log': :token})", copy, ExecuteOptions.FLEXIBLE)
                        .close();
            }

            other.sync().start(List.of(), server.sync().listening());
            other.attachments().fetch(log, length, IGNORED);
            other.attachments().fetch(photo.id(), photo.length(), IGNORED);

            Wait.until(() -> other.attachments().find(photo.id()).isPresent());
            assertThat(other.attachments().find(log)).isEmpty();
        }
    }

    @Test
    void an_attachment_that_is_not_here_is_not_found() throws Exception {
        HttpResponse<byte[]> answer = get("RUGMUxzHDRH1x94uH_QcrkzUhV5-j6oFd1c9eAFMxNZDmQ");
        assertThat(answer.statusCode()).isEqualTo(404);
        assertThat(new String(answer.body(), StandardCharsets.UTF_8)).contains("store/attachment-not-found");
        assertThat(get("none").statusCode()).isEqualTo(404);
    }
}
