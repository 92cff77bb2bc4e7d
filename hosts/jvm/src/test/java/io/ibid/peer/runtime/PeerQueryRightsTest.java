package io.ibid.peer.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.mesh.PeerDescription;
import io.ibid.core.remote.RemoteResponse;
import io.ibid.core.remote.ResponseRows;
import io.ibid.core.value.Json;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.peer.runtime.remote.PeerResponse;
import io.ibid.peer.runtime.remote.RemoteQueryCall;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.runtime.statement.Caller;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.testkit.Wait;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A holder of the shared key sends remote queries through a relay, and reads no more than sync would give it. */
@Tag("slow")
final class PeerQueryRightsTest {
    private static final String KEY = SharedKey.generatePem();
    private static final String DENIED = "query/permission-denied";

    @TempDir
    Path folder;

    private final List<OpenDatabase> peers = new ArrayList<>();
    private OpenDatabase office;
    private OpenDatabase till;

    @BeforeEach
    void start() throws InterruptedException {
        office = peer("office", List.of());
        till = peer("till", peer("relay", office.sync().listening()).sync().listening());
        run(
                "ALTER SYSTEM SET user_collection_sync_scopes = {drafts: 'LocalPeerOnly', audit: 'BigPeerOnly', chat: 'SmallPeersOnly'}");
        for (String collection : List.of("orders", "drafts", "audit", "chat")) {
            run("INSERT INTO " + collection + " DOCUMENTS ({'_id': 1, 'text': 'in " + collection + "'})");
        }
        Wait.until(() -> ask("SELECT text FROM orders").contains("in orders"));
    }

    @AfterEach
    void stop() {
        peers.forEach(OpenDatabase::close);
    }

    private OpenDatabase peer(String name, List<String> dials) {
        OpenDatabase peer = OpenDatabase.open(
                DatabaseOptions.peer(folder.resolve(name), "shop").sharing(SharedKey.parse(KEY)));
        peers.add(peer);
        peer.mesh().introduce(new PeerDescription(name, "Linux", "1", "{}"));
        peer.sync().start(List.of("127.0.0.1:0"), dials);
        return peer;
    }

    private void run(String statement) {
        till.execute(statement, Value.Struct.EMPTY, ExecuteOptions.STANDARD).close();
    }

    /** The till's rows as JSON, or its error. */
    private String ask(String statement) throws InterruptedException {
        String text = "SYNC CONTEXT (PEERS WHERE deviceName = 'till') " + statement;
        try (RemoteQueryCall call = office.remoteQueries().send(text, Value.Struct.EMPTY, false, bytes -> false)) {
            assertThat(call.await(Wait.LIMIT_MS)).isTrue();
            return call.responses().stream()
                    .map(PeerQueryRightsTest::describe)
                    .findFirst()
                    .orElse("");
        }
    }

    private static String describe(PeerResponse response) {
        return switch (response.response()) {
            case RemoteResponse.Failed(String code, String description) -> code + ": " + description;
            case RemoteResponse.Rows(byte[] body) -> {
                List<Value> rows = new ArrayList<>();
                ResponseRows reader = new ResponseRows(body, ParseBudget.unlimited());
                for (Value row = reader.next(); row != null; row = reader.next()) {
                    rows.add(row);
                }
                yield Json.write(new Value.Array(rows));
            }
        };
    }

    @Test
    void a_peer_reads_what_syncs_to_peers_until_the_device_trusts_it_with_more() throws InterruptedException {
        assertThat(ask("SELECT text FROM chat")).isEqualTo("[{\"text\":\"in chat\"}]");
        for (String statement : List.of(
                "SELECT * FROM drafts",
                "SELECT COUNT(*) FROM audit",
                "PROFILE SELECT * FROM drafts",
                "EXPLAIN SELECT * FROM drafts WHERE text = 'x'",
                "SELECT d.text FROM orders AS o JOIN drafts AS d ON d._id = o._id",
                "SELECT * FROM __small_peer_info",
                "SELECT * FROM __support_bundles",
                "SELECT * FROM system:support_bundles",
                "SELECT * FROM system:logs",
                "SELECT * FROM system:shared_statements",
                "SELECT * FROM system:completed_requests",
                "SELECT * FROM system:actives",
                "EXECUTE FUNCTION system_request_support_bundle()")) {
            assertThat(ask(statement)).as(statement).contains(DENIED, "remote_query_trust_peers");
        }
        assertThat(ask("SELECT name FROM system:all_collections"))
                .contains("orders", "sync_diagnosis", "peer_access")
                .doesNotContain("drafts", "logs");
        assertThat(ask("SELECT * FROM system:collection_sizes"))
                .contains("{\"_id\":\"chat\",\"documents\":1}")
                .doesNotContain("drafts");
        assertThat(ask("SELECT key FROM system:system_info"))
                .contains("fs_usage_total")
                .doesNotContain("recent_errors");
        assertThat(ask("SELECT is_local FROM system:peer_access")).isEqualTo("[{\"is_local\":true}]");
        assertThat(ask("SELECT cause FROM system:sync_diagnosis")).contains("subscription");
        assertThat(ask("SELECT * FROM system:sync_degradations")).isEqualTo("[]");

        run("ALTER SYSTEM SET remote_query_trust_peers = true");

        assertThat(ask("SELECT text FROM drafts")).contains("in drafts");
        assertThat(ask("SELECT key FROM system:system_info")).contains("recent_errors");
    }

    /** The requester's own check of the statement is bypassed, as a modified peer would do. */
    @Test
    void no_remote_query_changes_the_device() {
        for (Caller caller : List.of(Caller.SMALL_PEER, Caller.SERVER)) {
            for (String statement : List.of(
                    "INSERT INTO drafts DOCUMENTS ({'_id': 2})",
                    "PROFILE UPDATE orders SET text = ''",
                    "EVICT FROM orders WHERE true",
                    "ALTER SYSTEM SET remote_query_trust_peers = true",
                    "CREATE INDEX byText ON orders (text)",
                    "ADVISE AND PROVISION SELECT * FROM orders WHERE text = 'x'",
                    "DELETE FROM system:sync_subscriptions WHERE true")) {
                assertThatThrownBy(() -> till.execute(
                                statement, Value.Struct.EMPTY, new ExecuteOptions(false, 0, () -> false, caller)))
                        .as(statement)
                        .hasMessageContaining("a remote query must be SELECT");
            }
        }
    }
}
