package io.ibid.peer.runtime;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.runtime.statement.ExecuteOptions;
import io.ibid.runtime.statement.Execution;
import io.ibid.testkit.LogLines;
import io.ibid.testkit.Wait;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SyncOverTcpTest {
    private static final String LOOPBACK = "127.0.0.1:0";

    @Test
    void an_insert_of_one_database_arrives_in_another() {
        try (OpenDatabase one = open("t");
                OpenDatabase other = open("t")) {
            other.subscribe("SELECT * FROM c", Value.Struct.EMPTY, StatementOptions.FLEXIBLE);
            one.sync().start(List.of(LOOPBACK), List.of());
            other.sync().start(List.of(), one.sync().listening());
            execute(one, "INSERT INTO c DOCUMENTS ({'_id': 1, 'a': {'b': 2}})");
            Wait.until(() -> rows(other, "SELECT * FROM c").equals(List.of("{\"_id\":1,\"a\":{\"b\":2}}")));
            execute(one, "UPDATE c SET a.b = 3 WHERE _id = 1");
            Wait.until(() -> rows(other, "SELECT a FROM c").equals(List.of("{\"a\":{\"b\":3}}")));
            execute(one, "DELETE FROM c");
            Wait.until(() -> rows(other, "SELECT * FROM c").isEmpty());
        }
    }

    @Test
    void a_document_reaches_a_server_over_two_hops() {
        try (OpenDatabase first = open("t");
                OpenDatabase middle = open("t");
                OpenDatabase server =
                        OpenDatabase.open(new DatabaseOptions(null, "t", Profile.SERVER, true, 4, System.getenv()))) {
            middle.subscribe("SELECT * FROM c", Value.Struct.EMPTY, StatementOptions.FLEXIBLE);
            server.sync().start(List.of(LOOPBACK), List.of());
            middle.sync().start(List.of(LOOPBACK), server.sync().listening());
            first.sync().start(List.of(), middle.sync().listening());
            execute(first, "INSERT INTO c DOCUMENTS ({'_id': 1})");
            Wait.until(() -> rows(server, "SELECT * FROM c").size() == 1);
        }
    }

    @Test
    void an_oversized_download_does_not_block_live_sync() {
        try (LogLines log = new LogLines("io.ibid.core.sync.receive");
                OpenDatabase one = open("t");
                OpenDatabase other = OpenDatabase.open(
                        DatabaseOptions.peer(null, "t").under(Map.of("DITTO_STAGING_BYTES_MAX", "1048576")))) {
            other.subscribe("SELECT * FROM live", Value.Struct.EMPTY, StatementOptions.FLEXIBLE);
            one.sync().start(List.of(LOOPBACK), List.of());
            other.sync().start(List.of(), one.sync().listening());
            execute(one, "INSERT INTO live DOCUMENTS ({'_id': 1})");
            Wait.until(() -> rows(other, "SELECT * FROM live").size() == 1);
            for (int i = 0; i < 40; i++) {
                execute(one, "INSERT INTO large DOCUMENTS ({'_id': " + i + ", 'text': '" + "x".repeat(100_000) + "'})");
            }
            other.subscribe("SELECT * FROM large", Value.Struct.EMPTY, StatementOptions.FLEXIBLE);
            log.await("staging_bytes_max", 1);
            execute(one, "INSERT INTO live DOCUMENTS ({'_id': 2})");
            Wait.until(() -> rows(other, "SELECT * FROM live").size() == 2);
            assertThat(rows(other, "SELECT * FROM large")).isEmpty();
            assertThat(log.lines()).hasSize(1).allMatch(line -> line.startsWith("WARN "));
        }
    }

    @Test
    @Tag("slow")
    void whoever_dials_the_port_of_another_program_is_told_so_once() throws Exception {
        try (LogLines log = new LogLines("io.ibid.core.sync.connection.Dialer");
                ServerSocket program = new ServerSocket(0, 50, InetAddress.getLoopbackAddress());
                OpenDatabase lost = open("t")) {
            lost.sync().start(List.of(), List.of("127.0.0.1:" + program.getLocalPort()));
            for (int i = 0; i < 6; i++) {
                program.accept().close();
            }
            assertThat(log.lines())
                    .singleElement()
                    .asString()
                    .startsWith("WARN cannot connect to 127.0.0.1:" + program.getLocalPort()
                            + ": the connection ended during the handshake");
        }
    }

    @Test
    void a_peer_without_subscription_receives_nothing() throws Exception {
        try (OpenDatabase one = open("t");
                OpenDatabase other = open("t")) {
            one.sync().start(List.of(LOOPBACK), List.of());
            other.sync().start(List.of(), one.sync().listening());
            execute(one, "INSERT INTO c DOCUMENTS ({'_id': 1})");
            other.subscribe("SELECT * FROM markers", Value.Struct.EMPTY);
            execute(one, "INSERT INTO markers DOCUMENTS ({'_id': 1})");
            Wait.until(() -> !rows(other, "SELECT * FROM markers").isEmpty());
            assertThat(rows(other, "SELECT * FROM c")).isEmpty();
        }
    }

    @Test
    void what_a_remote_peer_has_acknowledged_is_known_when_the_database_is_opened_again(@TempDir Path folder) {
        DatabaseOptions options = DatabaseOptions.peer(folder, "t");
        String remote;
        try (OpenDatabase one = OpenDatabase.open(options);
                OpenDatabase other = open("t")) {
            remote = other.peerKey();
            other.subscribe("SELECT * FROM c", Value.Struct.EMPTY, StatementOptions.FLEXIBLE);
            one.sync().start(List.of(LOOPBACK), List.of());
            other.sync().start(List.of(), one.sync().listening());
            execute(one, "INSERT INTO c DOCUMENTS ({'_id': 1})");
            Wait.until(() -> rows(one, "SELECT last_commit_acked AS a FROM system:sync_peers")
                    .equals(List.of("{\"a\":1}")));
        }
        try (OpenDatabase again = OpenDatabase.open(options)) {
            assertThat(rows(again, "SELECT _id, last_commit_acked AS a FROM system:sync_peers"))
                    .containsExactly("{\"_id\":\"" + remote + "\",\"a\":1}");
        }
    }

    @Test
    void peers_refuse_to_listen_beyond_this_machine() {
        try (OpenDatabase database = open("t")) {
            assertThatThrownBy(() -> database.sync().start(List.of("0.0.0.0:0"), List.of()))
                    .hasMessageContaining("0.0.0.0:0");
            assertThat(database.sync().listening()).isEmpty();
        }
    }

    private static OpenDatabase open(String id) {
        return OpenDatabase.open(DatabaseOptions.peer(null, id));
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
