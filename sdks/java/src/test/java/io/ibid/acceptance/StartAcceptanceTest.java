package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoAsyncCancellable;
import io.ibid.DittoConditionSource;
import io.ibid.DittoException;
import io.ibid.DittoFactory;
import io.ibid.DittoTransportCondition;
import io.ibid.DittoTransportConditionEvent;
import io.ibid.Markers;
import io.ibid.testkit.Wait;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@DisplayName("start(): fails without handler (server), succeeds without token (small peers); idempotent; stop "
        + "pauses, resubscribes on restart; nothing moves before start; un-awaited ALTER SYSTEM before "
        + "start is in force.")
class StartAcceptanceTest extends OneInstance {
    @Test
    void start_is_idempotent_across_threads() throws Exception {
        ditto.getSync().start();
        ditto.getSync().start();
        List<Thread> threads = IntStream.range(0, 8)
                .mapToObj(i -> Peers.startThread(() -> {
                    for (int n = 0; n < 10; n++) {
                        if ((i & 1) == 0) {
                            ditto.sync.stop();
                        } else {
                            try {
                                ditto.sync.start();
                            } catch (DittoException e) {
                                throw new AssertionError(e);
                            }
                        }
                    }
                }))
                .toList();
        for (Thread thread : threads) {
            thread.join();
        }
        ditto.getSync().start();
        assertThat(ditto.getSync().isActive()).isTrue();
        ditto.getSync().stop();
        ditto.getSync().stop();
        assertThat(ditto.getSync().isActive()).isFalse();
    }

    @Test
    void an_unawaited_alter_system_before_start_is_in_force() throws Exception {
        Ditto other = peers.open("b");
        Peers.connect(ditto, other);
        other.sync.registerSubscription("SELECT * FROM secrets");
        other.sync.registerSubscription("SELECT * FROM orders");
        other.sync.start();
        Peers.insert(ditto, "secrets", Map.of("_id", "1"));
        ditto.getStore()
                .execute(
                        "ALTER SYSTEM SET USER_COLLECTION_SYNC_SCOPES = :syncScopes",
                        Map.of("syncScopes", Map.of("secrets", "LocalPeerOnly")));
        ditto.getStore().execute("INSERT INTO orders DOCUMENTS ({'_id': 'before start'})");
        ditto.getSync().start();
        Wait.until(() -> Peers.count(other, "orders") == 1);
        assertThat(Peers.count(other, "secrets")).isZero();
    }

    @Test
    void alter_system_and_show_are_done_when_the_call_returns() {
        assertThat(ditto.getStore()
                        .execute("ALTER SYSTEM SET DQL_STRICT_MODE = true")
                        .toCompletableFuture())
                .succeedsWithin(Wait.LIMIT);
        var strict = ditto.getStore()
                .execute(
                        "show dql_strict_mode",
                        result -> result.getItems()
                                .getFirst()
                                .getValue()
                                .get("dql_strict_mode")
                                .asBoolean());
        assertThat(strict.toCompletableFuture().join()).isTrue();
    }

    @Test
    void transport_settings_apply_while_sync_runs() throws Exception {
        Ditto other = peers.open("b");
        other.sync.registerSubscription("SELECT * FROM orders");
        ditto.sync.start();
        other.sync.start();
        Peers.insert(ditto, "orders", Map.of("_id", "1"));
        Peers.connect(ditto, other);
        Wait.until(() -> Peers.count(other, "orders") == 1);
        List<DittoTransportConditionEvent> events = new CopyOnWriteArrayList<>();
        try (ServerSocket taken = new ServerSocket(0, 1, InetAddress.getLoopbackAddress());
                DittoAsyncCancellable observing = ditto.observeTransportConditions(events::add)) {
            Wait.until(() -> events.contains(
                    new DittoTransportConditionEvent(DittoConditionSource.Tcp, DittoTransportCondition.Ok)));
            ditto.updateTransportConfig(config -> config.listen().tcp().port(taken.getLocalPort()));
            Wait.until(() -> events.contains(new DittoTransportConditionEvent(
                    DittoConditionSource.Tcp, DittoTransportCondition.TcpListenFailure)));
            assertThat(events)
                    .contains(new DittoTransportConditionEvent(
                            DittoConditionSource.Bluetooth, DittoTransportCondition.NoBleHardware));
            assertThat(observing).isNotNull();
        }
        assertThat(ditto.sync.isActive()).isTrue();
    }

    @Test
    @Tag("slow")
    void an_address_that_cannot_be_reached_shows_as_a_condition_until_it_can() throws Exception {
        Ditto other = peers.open("b");
        ditto.sync.start();
        other.sync.start();
        Peers.connect(ditto, other);
        Map<DittoConditionSource, DittoTransportCondition> conditions = new ConcurrentHashMap<>();
        other.observeTransportConditions(event -> conditions.put(event.source(), event.condition()));

        ditto.sync.stop();
        Wait.until(() -> conditions.get(DittoConditionSource.Tcp) == DittoTransportCondition.CannotEstablishConnection);
        ditto.sync.start();
        Wait.until(() -> conditions.get(DittoConditionSource.Tcp) == DittoTransportCondition.Ok);
    }

    @Test
    void nothing_but_what_a_change_takes_away_is_disconnected() throws Exception {
        Ditto other = peers.open("b");
        Peers.connect(ditto, other);
        ditto.sync.start();
        other.sync.start();
        Wait.until(() -> other.presence.getGraph().getRemotePeers().size() == 1);
        other.updateTransportConfig(config -> config.connect().tcpServers().clear());
        Wait.until(() -> other.presence.getGraph().getRemotePeers().isEmpty());
    }

    @Test
    void start_for_a_server_fails_without_a_handler() {
        try (Ditto app = DittoFactory.create(Peers.config("shop")
                .serverConnect("http://127.0.0.1:1")
                .persistenceDirectory(directory.resolve("app"))
                .build())) {
            assertThatThrownBy(() -> app.getSync().start())
                    .isInstanceOfSatisfying(
                            DittoException.AuthenticationException.class,
                            e -> assertThat(e.getCode()).isEqualTo("authentication/expiration-handler-missing"));
            assertThat(app.getSync().isActive()).isFalse();
        }
    }

    @Test
    @Tag("slow")
    void documents_arrive_only_between_start_and_stop() throws Exception {
        Ditto other = peers.open("b");
        Peers.connect(ditto, other);
        other.sync.registerSubscription("SELECT * FROM orders");
        Peers.insert(ditto, "orders", Map.of("_id", "1"));
        ditto.sync.start();
        Markers.awaitNewPeer(ditto, "shop", directory.resolve("later"));
        assertThat(Peers.count(other, "orders")).isZero();
        other.sync.start();
        Wait.until(() -> Peers.count(other, "orders") == 1);
        other.sync.stop();
        Peers.insert(ditto, "orders", Map.of("_id", "2"));
        Markers.awaitNewPeer(ditto, "shop", directory.resolve("later"));
        assertThat(Peers.count(other, "orders")).isEqualTo(1);
        assertThat(other.getSync().getSubscriptions()).hasSize(1);
        other.sync.start();
        Wait.until(() -> Peers.count(other, "orders") == 2);
    }

    @Test
    void listening_for_http_takes_the_servers_library() {
        ditto.updateTransportConfig(config ->
                config.listen().http().isEnabled(true).interfaceIp("127.0.0.1").port(0));
        assertThatThrownBy(() -> ditto.getSync().start())
                .isInstanceOfSatisfying(
                        DittoException.UnsupportedException.class,
                        e -> assertThat(e.getCode()).isEqualTo("sdk/unsupported"))
                .hasMessageContaining("ibid-server");
        assertThat(ditto.getSync().isActive()).isFalse();
    }
}
