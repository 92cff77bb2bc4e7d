package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.data.Offset.offset;

import io.ibid.core.value.Value;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The status that a peer reports for its remote peers, while they connect, fall behind and vanish. */
@Tag("slow")
class StatusTest {
    private static final String INFO = "SELECT * FROM system:data_sync_info";
    private static final String PEERS = "SELECT * FROM system:sync_peers";

    @TempDir
    private Path folder;

    @Test
    @Tag("alone")
    void an_app_sees_within_a_second_that_the_server_has_its_change() throws Exception {
        try (Team team = new Team(folder)) {
            Child server = team.server("server");
            Child peer = team.peer("peer", "--connect", server.peerAddress());
            assertThat(team.await(peer, INFO, isStatus("Connected")).getFirst().get("is_ditto_server"))
                    .isEqualTo(Value.TRUE);
            // The device's report about itself is a commit too, and is written a second after the connection.
            team.await(peer, "SELECT _id FROM __small_peer_info", rows -> !rows.isEmpty());

            for (int i = 0; i < 3; i++) {
                long commit = commit(peer, "INSERT INTO cars DOCUMENTS ({'_id': 'c" + i + "'})");
                team.await(peer, INFO, rows -> synced(rows) >= commit, 1_000);
                assertThat(server.http()
                                .require("SELECT * FROM cars WHERE _id = 'c" + i + "'")
                                .items())
                        .as("what is told to be there is there")
                        .hasSize(1);
            }
            long nothing = commit(peer, "UPDATE cars SET colour = 'red' WHERE _id = 'nobody'");
            assertThat(synced(peer.http().require(INFO).items()))
                    .as("a statement that changed nothing is confirmed already")
                    .isGreaterThanOrEqualTo(nothing);
        }
    }

    @Test
    @Tag("alone") // a broken link shows within five seconds
    @Tag("long")
    void an_app_sees_when_the_server_is_gone_and_what_waits_for_it() throws Exception {
        try (Team team = new Team(folder)) {
            Child server = team.server("server");
            SlowCable cable = team.cableTo(server);
            Child peer = team.peer("peer", "--connect", cable.address());
            // The device's report about itself must not be among the pending changes.
            team.await(peer, "SELECT _id FROM __small_peer_info", rows -> !rows.isEmpty());
            long first = commit(peer, "INSERT INTO cars DOCUMENTS ({'_id': 'c1'})");
            team.await(peer, INFO, rows -> synced(rows) >= first);

            // A broken link.
            cable.cut();
            team.await(peer, INFO, isStatus("Not Connected"), 5_000);
            long last = synced(peer.http().require(INFO).items());
            peer.http().require("INSERT INTO cars DOCUMENTS ({'_id': 'd1', 'n': 1}), ({'_id': 'd2', 'n': 2})");
            long waiting = commit(peer, "UPDATE cars SET n = 3 WHERE _id = 'd1'");
            List<Value.Struct> behind =
                    team.await(peer, PEERS, rows -> Team.number(rows.getFirst(), "lag.commits") == 2);
            assertThat(Team.number(behind.getFirst(), "lag.documents")).isEqualTo(2);
            assertThat(Team.number(behind.getFirst(), "lag.bytes")).isBetween(60L, 1_000L);
            assertThat(synced(peer.http().require(INFO).items())).isEqualTo(last);
            cable.reconnect();
            team.await(peer, INFO, rows -> synced(rows) >= waiting);
            team.await(peer, PEERS, rows -> Team.number(rows.getFirst(), "lag.documents") == 0);

            // A server that is silent, and one that is dead.
            server.freeze();
            team.await(peer, INFO, isStatus("Not Connected"), 15_000);
            assertThat(peer.http().require(PEERS).items().getFirst().get("last_error"))
                    .asString()
                    .contains("silent");
            server.thaw();
            team.await(peer, INFO, isStatus("Connected"));
            server.kill();
            team.await(peer, INFO, isStatus("Not Connected"), 5_000);
        }
    }

    @Test
    @Tag("long")
    void rows_of_sync_have_the_fields_that_tools_expect() throws Exception {
        try (Team team = new Team(folder)) {
            Child server = team.server("server");
            Child peer = team.peer("peer", "--connect", server.peerAddress(), "--subscribe", "SELECT * FROM cars");
            server.http().require("INSERT INTO cars DOCUMENTS ({'_id': 1})");
            Value.Struct info = team.await(
                            peer,
                            INFO,
                            rows -> rows.size() == 1
                                    && field(rows.getFirst(), "documents", "last_update_received_time")
                                            instanceof Value.Int)
                    .getFirst();
            assertThat(names(info)).containsExactly("_id", "documents", "is_ditto_server");
            assertThat(names((Value.Struct) info.get("documents")))
                    .containsExactly(
                            "last_update_received_time", "sync_session_status", "synced_up_to_local_commit_id");
            assertThat(Team.number(info, "documents.last_update_received_time"))
                    .as("seconds")
                    .isCloseTo(System.currentTimeMillis() / 1_000, offset(60L));

            assertThat(names(peer.http().require(PEERS).items().getFirst()))
                    .containsExactly(
                            "_id",
                            "address",
                            "causal_gaps",
                            "lag",
                            "last_commit_acked",
                            "last_error",
                            "received",
                            "refused",
                            "role",
                            "sent",
                            "status",
                            "store_id",
                            "transport",
                            "withheld");
            assertThat(server.http().execute(INFO, Value.Struct.EMPTY).status()).isEqualTo(400);
            assertThat(team.command(server, "status")).contains("1 peer", "Connected");
        }
    }

    @Test
    @Tag("long")
    void status_says_why_something_does_not_sync() throws Exception {
        try (Team team = new Team(folder)) {
            Child server = team.server("server", "--dev-token", "right");
            String url = server.http().uri("/").toString();
            Child neighbour = team.peer("neighbour", "--subscribe", "SELECT * FROM cars");
            Child peer =
                    team.peer("peer", "--connect", neighbour.peerAddress(), "--connect", url, "--dev-token", "wrong");
            // The wire repeats the key for each field, so that this small document does not fit into a message.
            String fields = IntStream.range(0, 20_000)
                    .mapToObj(i -> "'f" + i + "': true")
                    .collect(Collectors.joining(","));
            peer.http()
                    .require("INSERT INTO cars DOCUMENTS ({'_id': 'wide', '" + "k".repeat(900) + "': {" + fields
                            + "}})");
            team.awaitCount(peer, "SELECT * FROM system:sync_degradations", 1);
            team.awaitCount(peer, PEERS + " WHERE last_error LIKE '%token%'", 1);

            String refusal = "the server rejected the login: the token does not match the server's --dev-token";
            assertThat(team.command(peer, "status"))
                    .contains("1 peer\n", "1 sync degradation ")
                    .containsPattern("ws://127.0.0.1:\\d+/_ditto +Not Connected +" + refusal)
                    .containsPattern("cars +wide +outgoing +pk\\S+ +documentTooBig")
                    .containsPattern("cars +change +visible +\\w+ +1 ");
            assertThat(peer.log()).containsOnlyOnce(refusal).contains("no --subscribe");
            assertThat(server.log()).containsOnlyOnce("the token does not match the server's --dev-token");
        }
    }

    private static Predicate<List<Value.Struct>> isStatus(String status) {
        return rows -> rows.size() == 1
                && field(rows.getFirst(), "documents", "sync_session_status").equals(Value.of(status));
    }

    private static Value field(Value.Struct row, String name, String inner) {
        return row.get(name) instanceof Value.Struct fields ? fields.get(inner) : Value.MISSING;
    }

    private static List<String> names(Value.Struct row) {
        return IntStream.range(0, row.size()).mapToObj(row::name).toList();
    }

    private static long synced(List<Value.Struct> rows) {
        return Team.number(rows.getFirst(), "documents.synced_up_to_local_commit_id");
    }

    private static long commit(Child member, String statement) throws IOException {
        return Team.number(member.http().require(statement).json(), "commitId");
    }
}
