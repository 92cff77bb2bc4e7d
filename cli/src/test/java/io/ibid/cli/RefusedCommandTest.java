package io.ibid.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.Known;
import io.ibid.core.store.image.RefusedTable;
import io.ibid.core.store.image.RefusedVersion;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.server.Server;
import io.ibid.server.ServerOptions;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The commands that show stuck work and review refused work, against a server in this process. */
@Tag("slow")
final class RefusedCommandTest {
    private static final String API_KEY = "0123456789abcdef";

    @TempDir
    private Path root;

    @Test
    void an_operator_decides_which_refused_work_is_applied() {
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.server(root.resolve("server/demo"), "demo"));
                OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(root.resolve("device/demo"), "demo"));
                Server server = Server.start(database, new ServerOptions("127.0.0.1", 0).operatorKey(API_KEY))) {
            String id = refuse(database, device, "ann", "tea");
            refuse(database, device, "bob b", "gin");
            refuse(database, device, "bob b", "rum");
            assertThat(ibid(server, "refused", "list", "--user", "ann"))
                    .contains("tea")
                    .doesNotContain("gin");

            assertThat(ibid(server, "refused", "accept", id)).contains("Accepted " + id);
            assertThat(ibid(server, "refused", "dismiss", "--user", "bob b").lines())
                    .hasSize(2);

            assertThat(ibid(server, "dql", "SELECT * FROM orders"))
                    .contains("tea")
                    .doesNotContain("gin", "rum");
            assertThat(ibid(server, "refused", "list")).doesNotContain("tea", "gin", "rum");
        }
    }

    @Test
    void the_table_omits_the_keys_of_devices() {
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.server(root.resolve("server/demo"), "demo"));
                OpenDatabase device = OpenDatabase.open(DatabaseOptions.peer(root.resolve("device/demo"), "demo"));
                Server server = Server.start(database, new ServerOptions("127.0.0.1", 0).operatorKey(API_KEY))) {
            refuse(database, device, "ann", "tea");

            assertThat(ibid(server, "refused", "list", "--format", "table"))
                    .contains("tea")
                    .doesNotContain("delivered_by");
            assertThat(ibid(server, "refused", "list", "--format", "json")).contains("delivered_by");
        }
    }

    @Test
    void status_shows_the_work_that_a_device_has_reported() {
        try (OpenDatabase database = OpenDatabase.open(DatabaseOptions.server(root.resolve("server/demo"), "demo"));
                Server server = Server.start(database, new ServerOptions("127.0.0.1", 0).operatorKey(API_KEY))) {
            long sinceMs = database.clock().wallMs() - 5 * 3_600_000;
            execute(
                    database,
                    ("INSERT INTO __small_peer_info DOCUMENTS ({'_id': '%s', 'device_name': 'galley',"
                                    + " 'undelivered': [{'reason': 'otherUser', 'user_id': 'ann', 'count': 3, 'since': %d}]})")
                            .formatted(database.peerKey(), sinceMs));
            assertThat(ibid(server, "status")).containsPattern("galley +ann +otherUser +3 +5 hours");
        }
    }

    /** Lists an order of the device at the server, and returns the id of its row. */
    private static String refuse(OpenDatabase server, OpenDatabase device, String user, String order) {
        execute(device, "INSERT INTO orders DOCUMENTS ({'_id': '" + order + "'})");
        DocumentKey key = new DocumentKey("orders", DocumentId.of(Value.of(order)));
        Delta delta = device.read(now -> now.record(key).document().extract(Known.NOTHING));
        long nowMs = server.clock().wallMs();
        String id = RefusedTable.newId(key, 1, delta.vv(), nowMs);
        RefusedVersion version = new RefusedVersion(
                id, 1, delta.vv(), nowMs, new RefusedVersion.Details(key, user, device.peerKey(), device.peerKey(), 1));
        List<SidePut> puts =
                new ArrayList<>(RefusedTable.replacement(RefusedTable.hashOf(key), List.of(), List.of(version)));
        puts.add(RefusedTable.putDelta(id, DeltaCodec.encode(delta)));
        server.write("the test", head -> head.localState(puts));
        return id;
    }

    private static void execute(OpenDatabase database, String statement) {
        database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE).close();
    }

    private static String ibid(Server server, String... words) {
        List<String> all = new ArrayList<>(List.of(words));
        all.addAll(List.of("--url", "http://127.0.0.1:" + server.port(), "--api-key", API_KEY));
        StringWriter out = new StringWriter();
        StringWriter errors = new StringWriter();
        assertThat(Main.run(new PrintWriter(out), new PrintWriter(errors), all.toArray(String[]::new)))
                .as(errors::toString)
                .isZero();
        return out.toString();
    }
}
