package io.ibid.server.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.RealServer;
import io.ibid.server.TestServer;
import io.ibid.testkit.Wait;
import java.net.http.HttpResponse;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A server sends remote queries to two devices over real sockets. */
final class RemoteExecuteTest {
    @TempDir
    Path directory;

    private RealServer server;
    private OpenDatabase first;
    private OpenDatabase second;

    @BeforeEach
    void open() throws Exception {
        server = new RealServer(directory.resolve("server"));
        first = device("first");
        second = device("second");
        Wait.until(this::haveMet);
    }

    /** Whether the server shows both devices, and each of them the server. */
    private boolean haveMet() throws Exception {
        return server.execute("SELECT COUNT(*) AS n FROM system:peers").body().contains("{\"n\":2}")
                && showsServer(first)
                && showsServer(second);
    }

    private static boolean showsServer(OpenDatabase device) {
        try (Execution rows =
                device.execute("SELECT _id FROM system:data_sync_info", Value.Struct.EMPTY, ExecuteOptions.STANDARD)) {
            return rows.next() != null;
        }
    }

    @AfterEach
    void close() {
        first.close();
        second.close();
        server.close();
    }

    private OpenDatabase device(String name) {
        OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(directory.resolve(name), "demo"));
        run(device, "ALTER SYSTEM SET user_collection_sync_scopes = {notes: 'LocalPeerOnly'}");
        run(device, "INSERT INTO notes DOCUMENTS ({'_id':'" + name + "','n':1,'o':{'a':1}})");
        device.sync().start(List.of(), server.database.sync().listening());
        return device;
    }

    private static void run(OpenDatabase database, String statement) {
        database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD).close();
    }

    private Value.Struct ask(String statement, String arguments) throws Exception {
        HttpResponse<String> response = server.ask("v5", statement, arguments);
        assertThat(response.statusCode()).as(response.body()).isEqualTo(200);
        return TestServer.envelope(response);
    }

    private static List<Value.Struct> result(Value.Struct envelope) {
        assertThat(envelope.get("error")).isEqualTo(Value.Struct.EMPTY);
        return ((Value.Array) envelope.get("result"))
                .elements().stream().map(Value.Struct.class::cast).toList();
    }

    @Test
    void peer_access_has_the_subscriptions_and_permissions_of_a_connected_device() throws Exception {
        first.subscribe("SELECT * FROM cars WHERE color = 'red'", Value.Struct.EMPTY);
        String query = "SELECT * FROM system:peer_access WHERE _id = '" + first.peerKey() + "'";
        Wait.until(() -> server.execute(query).body().contains("cars"));

        assertThat(server.execute(query).body())
                .contains("\"is_local\":false", "\"read\":{\"everything\":true", "SELECT * FROM `cars` WHERE")
                .doesNotContain("__small_peer_info");
    }

    @Test
    void a_device_answers_from_what_it_keeps_for_itself() throws Exception {
        Value.Struct envelope = ask(
                "SYNC CONTEXT (PEERS WHERE peerKeyString = :peer) SELECT * FROM notes WHERE n = :n",
                "{\"peer\":\"" + first.peerKey() + "\",\"n\":1}");
        List<Value.Struct> result = result(envelope);
        assertThat(result).hasSize(1);
        Value.Struct answer = result.getFirst();
        assertThat(answer.get("peer")).isEqualTo(Value.of(first.peerKey()));
        assertThat(Json.write(answer.get("items"))).isEqualTo("[{\"_id\":\"first\",\"n\":1,\"o\":{\"a\":1}}]");
        assertThat(answer.get("error")).isEqualTo(Value.Struct.EMPTY);
        assertThat(answer.get("warnings")).isEqualTo(Value.Array.EMPTY);
        assertThat(answer.get("totalWarningsCount")).isEqualTo(Value.of(0));
        assertThat(answer.get("elapsedMilliseconds")).isInstanceOf(Value.Int.class);
        assertThat(server.execute("SELECT * FROM notes").body()).contains("\"items\":[]");
    }

    @Test
    void each_matching_peer_responds_for_itself() throws Exception {
        run(second, "ALTER SYSTEM SET enable_remote_query = false");
        List<Value.Struct> result =
                result(ask("SYNC CONTEXT (PEERS WHERE isDittoServer = false) SELECT _id FROM notes", "{}"));
        assertThat(result).hasSize(2);
        for (Value.Struct answer : result) {
            boolean isFirst = answer.get("peer").equals(Value.of(first.peerKey()));
            assertThat(Json.write(answer.get("items"))).isEqualTo(isFirst ? "[{\"_id\":\"first\"}]" : "[]");
            assertThat(Json.write(answer.get("error")))
                    .isEqualTo(
                            isFirst
                                    ? "{}"
                                    : "{\"code\":\"query/unsupported\",\"description\":\"this device does not run remote queries:"
                                            + " enable_remote_query is false there\"}");
        }
        assertThat(result(ask("SYNC CONTEXT (PEERS WHERE peerKeyString = 'pkNobody') SELECT * FROM notes", "{}")))
                .isEmpty();
    }

    @Test
    void system_collections_and_plans_can_be_asked_for() throws Exception {
        String who = "SYNC CONTEXT (PEERS WHERE peerKeyString = '" + first.peerKey() + "') ";
        assertThat(Json.write(result(ask(who + "SELECT is_ditto_server FROM system:data_sync_info", "{}"))
                        .getFirst()
                        .get("items")))
                .isEqualTo("[{\"is_ditto_server\":true}]");
        assertThat(Json.write(result(ask(who + "EXPLAIN SELECT * FROM notes", "{}"))
                        .getFirst()
                        .get("items")))
                .contains("scan");
    }

    @Test
    void an_answer_above_the_limit_of_the_device_is_an_error_with_a_remedy() throws Exception {
        run(first, "ALTER SYSTEM SET remote_query_response_size_limit_bytes = 1024");
        run(first, "INSERT INTO notes DOCUMENTS ({'_id':'long','t':'" + "x".repeat(2_000) + "'})");
        Value.Struct answer = result(ask(
                        "SYNC CONTEXT (PEERS WHERE peerKeyString = '" + first.peerKey() + "') SELECT * FROM notes",
                        "{}"))
                .getFirst();
        assertThat(Json.write(answer.get("error"))).contains("more than 1024 bytes", "LIMIT its rows");
    }

    @Test
    void what_is_wrong_with_the_request_is_said_in_the_same_envelope() throws Exception {
        HttpResponse<String> broken = server.ask("v5", "SELECT * FROM notes", "{}");
        assertThat(broken.statusCode()).isEqualTo(400);
        assertThat(broken.body()).startsWith("{\"result\":[],\"error\":{\"code\":\"query/unsupported\"");
        assertThat(server.ask("v5", "SYNC CONTEXT (PEERS WHERE os = :os) SELECT * FROM notes", "{}")
                        .body())
                .contains("\"code\":\"query/parameter\"");
        HttpResponse<String> elsewhere = server.execute("SYNC CONTEXT (PEERS WHERE true) SELECT * FROM notes");
        assertThat(elsewhere.statusCode()).isEqualTo(400);
        assertThat(TestServer.error(elsewhere, "description")).contains("POST /api/v5/sync/remote_execute");
    }
}
