package io.ibid.acceptance.processes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.value.Value;
import io.ibid.testkit.Wait;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * The subscriptions of a running peer are changed from outside, and it receives only the documents that they select.
 */
@Tag("slow")
class SubscriptionsTest {
    private static final int ORDERS = 400;
    private static final int ORDER_BYTES = 300;
    private static final String CURRENT = "SELECT * FROM orders WHERE day = 2";

    @TempDir
    private Path folder;

    @Test
    @Tag("long")
    void a_new_subscription_does_not_download_stored_documents_again() throws Exception {
        try (Team team = new Team(folder)) {
            Child server = team.server("server");
            order(server, ORDERS);
            Child peer = team.peer("peer", "--connect", server.peerAddress());

            assertThat(team.command(peer, "subscriptions", "add", "SELECT * FROM orders"))
                    .isEqualTo("subscribed\n");
            assertThat(team.command(peer, "subscriptions", "add", "select * from `orders`"))
                    .isEqualTo("already subscribed\n");
            team.awaitCount(peer, "SELECT _id FROM orders", ORDERS);
            team.await(
                    peer,
                    "SELECT * FROM system:sync_subscriptions",
                    rows -> rows.size() == 1 && rows.getFirst().get("state").equals(Value.of("complete")));
            assertThat(team.command(peer, "subscriptions", "list", "--format", "json"))
                    .contains("\"query\":\"SELECT * FROM `orders`\"", "\"state\":\"complete\"");

            assertThat(team.command(peer, "subscriptions", "remove", "SELECT * FROM orders"))
                    .isEqualTo("unsubscribed\n");
            team.awaitCount(peer, "SELECT * FROM system:sync_subscriptions", 0);
            server.http().require("UPDATE orders SET late = true WHERE n = 7");
            server.http().require("INSERT INTO other DOCUMENTS ({'_id': 'a'})");
            team.command(peer, "subscriptions", "add", "--priority", "high", "SELECT * FROM other");
            team.awaitCount(peer, "SELECT * FROM system:sync_subscriptions WHERE priority = 'high'", 1);
            team.awaitCount(peer, "SELECT _id FROM other", 1);
            assertThat(peer.http().require("SELECT _id FROM orders WHERE late").items())
                    .as("nobody asked for it")
                    .isEmpty();

            assertThat(peer.terminate(Wait.LIMIT)).isZero();
            peer = team.peer("peer", "--connect", server.peerAddress());
            team.awaitCount(peer, "SELECT _id FROM orders", ORDERS);
            team.command(peer, "subscriptions", "add", "SELECT * FROM orders");
            team.awaitCount(peer, "SELECT _id FROM orders WHERE late", 1);
            assertThat(received(peer))
                    .as("bytes received since the restart, of %s bytes of orders", ORDERS * ORDER_BYTES)
                    .isLessThan(ORDERS * ORDER_BYTES / 10);
        }
    }

    @Test
    @Tag("long")
    void a_priority_that_would_have_no_effect_is_an_error() throws Exception {
        String query = "SELECT * FROM orders";
        try (Team team = new Team(folder)) {
            Child peer = team.peer("peer", "--subscribe", query);
            assertThatThrownBy(() -> team.command(peer, "subscriptions", "add", "--priority", "high", query))
                    .hasMessageContaining("keeps its priority");
            assertThatThrownBy(() -> team.command(peer, "subscriptions", "remove", "--priority", "high", query))
                    .hasMessageContaining("--priority goes only with add");
            team.awaitCount(peer, "SELECT * FROM system:sync_subscriptions WHERE priority = 'normal'", 1);
        }
    }

    @Test
    @Tag("long")
    void an_evicted_document_returns_only_under_a_subscription() throws Exception {
        try (Team team = new Team(folder)) {
            Child server = team.server("server");
            order(server, 40);
            Child peer = team.peer("peer", "--connect", server.peerAddress(), "--subscribe", "SELECT * FROM orders");
            team.awaitCount(peer, "SELECT _id FROM orders", 40);

            peer.http().require("EVICT FROM orders WHERE day = 1");
            team.awaitCount(peer, "SELECT _id FROM orders", 40);

            // A day has passed: cancel the subscription to everything, evict old orders, and subscribe to current ones.
            peer.http().require("DELETE FROM system:sync_subscriptions WHERE query = 'SELECT * FROM `orders`'");
            peer.http().require("EVICT FROM orders WHERE day = 1");
            peer.http().require("INSERT INTO system:sync_subscriptions DOCUMENTS ({'query': '" + CURRENT + "'})");
            server.http()
                    .require("INSERT INTO orders DOCUMENTS ({'_id': 'new', 'day': 2}), ({'_id': 'old', 'day': 1})");
            team.awaitCount(peer, "SELECT _id FROM orders WHERE _id = 'new'", 1);
            assertThat(peer.http()
                            .require("SELECT _id FROM orders WHERE day = 1")
                            .items())
                    .isEmpty();

            // Filled orders leave a subscription on their state, and the device drops them.
            server.http().require("UPDATE orders SET day = 1 WHERE _id = 'new'");
            team.awaitCount(peer, "SELECT _id FROM orders WHERE _id = 'new' AND day = 1", 1);
            peer.http().require("EVICT FROM orders WHERE day = 1");
            server.http().require("INSERT INTO orders DOCUMENTS ({'_id': 'newer', 'day': 2})");
            team.awaitCount(peer, "SELECT _id FROM orders WHERE _id = 'newer'", 1);
            assertThat(peer.http()
                            .require("SELECT _id FROM orders WHERE day = 1")
                            .items())
                    .isEmpty();
            assertThat(server.http().require("SELECT _id FROM orders").items())
                    .as("EVICT is local")
                    .hasSize(43);
        }
    }

    @Test
    @Tag("long")
    void a_subscription_that_cannot_be_is_refused_with_its_reason() throws Exception {
        try (Team team = new Team(folder)) {
            Child peer = team.peer("peer");
            assertThat(refusal(peer, "{'query': 'SELECT a FROM orders'}")).contains("projection");
            assertThat(refusal(peer, "{'query': 'SELECT * FROM system:indexes'}"))
                    .contains("not synced");
            assertThat(refusal(peer, "{'text': 'SELECT * FROM orders'}")).contains("unknown field text");
            assertThat(refusal(peer, "{'args': {}}")).contains("query must be a string");
            assertThat(peer.http()
                            .execute("UPDATE system:sync_subscriptions SET query = 'x'", Value.Struct.EMPTY)
                            .error())
                    .contains("read-only");
            peer.http().require("INSERT INTO system:sync_subscriptions DOCUMENTS ({'query': '" + CURRENT + "'})");
            assertThat(refusal(peer, "{'query': '" + CURRENT + "'}")).contains("conflict");
            team.awaitCount(peer, "SELECT * FROM system:sync_subscriptions WHERE state = 'waiting'", 1);
        }
    }

    private static String refusal(Child peer, String row) throws IOException {
        Endpoint.Reply reply = peer.http()
                .execute("INSERT INTO system:sync_subscriptions DOCUMENTS (" + row + ")", Value.Struct.EMPTY);
        assertThat(reply.status()).as(row).isEqualTo(400);
        return reply.error();
    }

    private static void order(Child server, int count) throws IOException {
        StringBuilder documents = new StringBuilder();
        for (int i = 0; i < count; i++) {
            documents
                    .append(i == 0 ? "" : ", ")
                    .append("({'_id': 'o")
                    .append(i)
                    .append("', 'n': ")
                    .append(i)
                    .append(", 'day': ")
                    .append(1 + i % 2)
                    .append(", 'text': '")
                    .append(Integer.toString(i % 10).repeat(ORDER_BYTES))
                    .append("'})");
        }
        server.http().require("INSERT INTO orders DOCUMENTS " + documents);
    }

    private static long received(Child peer) throws IOException {
        List<Value.Struct> rows =
                peer.http().require("SELECT * FROM system:sync_peers").items();
        return Team.number(rows.getFirst(), "received");
    }
}
