package io.ibid.peer.runtime;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.LogLines;
import io.ibid.testkit.Wait;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * The four sync scopes on a device between a server, a small peer, and a relay that has no scopes of its own, over
 * sockets:
 *
 * <pre>
 *   server ── device ── neighbour
 *                └───── relay ── far server
 * </pre>
 */
@Tag("slow")
class ScopesOverTcpTest {
    private static final List<String> COLLECTIONS = List.of("for_all", "for_servers", "for_peers", "for_nobody");
    private static final String SCOPES = "ALTER SYSTEM SET USER_COLLECTION_SYNC_SCOPES = {for_all: 'AllPeers',"
            + " for_servers: 'BigPeerOnly', for_peers: 'SmallPeersOnly', for_nobody: 'LocalPeerOnly'}";

    private final List<OpenDatabase> opened = new ArrayList<>();
    private final LogLines log = new LogLines("io.ibid.core.sync");
    private OpenDatabase server;
    private OpenDatabase device;
    private OpenDatabase neighbour;
    private OpenDatabase farServer;

    @BeforeEach
    void connect() {
        server = open(true);
        device = open(false);
        neighbour = open(false);
        OpenDatabase relay = open(false);
        farServer = open(true);
        execute(device, SCOPES);
        for (OpenDatabase database : List.of(server, farServer, device)) {
            database.sync()
                    .start(
                            List.of("127.0.0.1:0"),
                            database == device ? server.sync().listening() : List.of());
        }
        neighbour.sync().start(List.of(), device.sync().listening());
        relay.sync()
                .start(
                        List.of(),
                        List.of(
                                device.sync().listening().getFirst(),
                                farServer.sync().listening().getFirst()));
        Wait.until(() -> rows(device, "SELECT * FROM system:sync_peers WHERE status = 'Connected'")
                                .size()
                        == 3
                && rows(farServer, "SELECT * FROM system:sync_peers WHERE status = 'Connected'")
                                .size()
                        == 1);
    }

    @AfterEach
    void close() {
        opened.forEach(OpenDatabase::close);
        log.close();
    }

    @Test
    void each_remote_peer_gets_what_its_kind_may_have() {
        write("old");
        for (OpenDatabase database : List.of(server, neighbour, farServer)) {
            Wait.until(() -> has(database, "for_all", "old"));
        }
        Wait.until(() -> has(server, "for_servers", "old"));
        Wait.until(() -> has(neighbour, "for_peers", "old"));
        Wait.until(() -> has(farServer, "for_peers", "old"));
        // Every remote peer has confirmed all that it may receive, so nothing is still in flight.
        Wait.until(this::isConfirmed);
        assertThat(collections(server)).containsExactly("for_all", "for_servers");
        assertThat(collections(neighbour)).containsExactly("for_all", "for_peers");
        assertThat(collections(farServer)).as("uploaded by the relay").containsExactly("for_all", "for_peers");

        write("more");
        Wait.until(this::isConfirmed);
        Wait.until(() -> has(server, "for_servers", "more") && has(neighbour, "for_peers", "more"));
        assertThat(log.lines().stream().filter(line -> line.startsWith("WARN") && line.contains("sync scope")))
                .as("once for each of the two small peers, and only for the collection that no server could give them")
                .hasSize(2)
                .allMatch(line -> line.contains("for_nobody"));
        assertThat(rows(device, "SELECT withheld.scope AS n FROM system:sync_peers WHERE role = 'server'"))
                .containsExactly("{\"n\":4}");
        assertThat(rows(device, "SELECT value FROM system:system_info WHERE key = 'causal_gaps[for_nobody]'"))
                .as("two documents for three partners")
                .containsExactly("{\"value\":6}");
    }

    @Test
    void a_change_of_scope_affects_only_what_is_not_sent_yet() {
        write("old");
        Wait.until(this::isConfirmed);
        execute(device, "ALTER SYSTEM SET USER_COLLECTION_SYNC_SCOPES = {for_all: 'LocalPeerOnly'}");
        for (String collection : List.of("for_servers", "for_peers", "for_nobody")) {
            Wait.until(() -> has(server, collection, "old"));
            Wait.until(() -> has(neighbour, collection, "old"));
        }
        write("new");
        Wait.until(this::isConfirmed);
        assertThat(has(server, "for_all", "old")).isTrue();
        assertThat(has(server, "for_all", "new")).isFalse();
        execute(device, "ALTER SYSTEM RESET USER_COLLECTION_SYNC_SCOPES");
        Wait.until(() -> has(server, "for_all", "new") && has(neighbour, "for_all", "new"));
    }

    private void write(String id) {
        COLLECTIONS.forEach(
                collection -> execute(device, "INSERT INTO " + collection + " DOCUMENTS ({'_id': '" + id + "'})"));
    }

    private boolean isConfirmed() {
        long head = device.publishedCommit();
        return rows(device, "SELECT * FROM system:sync_peers WHERE last_commit_acked >= " + head)
                        .size()
                == 3;
    }

    private static List<String> collections(OpenDatabase database) {
        return COLLECTIONS.stream()
                .filter(collection -> has(database, collection, "old"))
                .sorted()
                .toList();
    }

    private static boolean has(OpenDatabase database, String collection, String id) {
        return !rows(database, "SELECT * FROM " + collection + " WHERE _id = '" + id + "'")
                .isEmpty();
    }

    private OpenDatabase open(boolean isServer) {
        OpenDatabase database = OpenDatabase.open(new DatabaseOptions(
                null, "scopes", isServer ? Profile.SERVER : Profile.SMALL, isServer, 2, new TreeMap<>()));
        opened.add(database);
        if (!isServer) {
            COLLECTIONS.forEach(collection ->
                    database.subscribe("SELECT * FROM " + collection, Value.Struct.EMPTY, StatementOptions.FLEXIBLE));
        }
        return database;
    }

    private static void execute(OpenDatabase database, String statement) {
        database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE).close();
    }

    private static List<String> rows(OpenDatabase database, String statement) {
        try (Execution execution = database.execute(statement, Value.Struct.EMPTY, ExecuteOptions.FLEXIBLE)) {
            return execution.rest().stream().map(row -> Json.write(row.value())).toList();
        }
    }
}
