package io.ibid.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.Ditto;
import io.ibid.DittoConnectionRequest;
import io.ibid.DittoConnectionRequestAuthorization;
import io.ibid.DittoConnectionType;
import io.ibid.DittoException;
import io.ibid.DittoPeer;
import io.ibid.DittoPresenceGraph;
import io.ibid.DittoPresenceObserver;
import io.ibid.Markers;
import io.ibid.serialization.DittoJsonSerializable;
import io.ibid.testkit.Wait;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.Flow;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicInteger;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.DisplayName;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

@DisplayName("Presence: JSON golden file; metadata limit; handler allow/deny/throw/timeout 10 s/both "
        + "directions; direct filter.")
class PresenceAcceptanceTest {
    @TempDir
    Path directory;

    private Peers peers;
    private Ditto till;
    private Ditto kitchen;

    @BeforeEach
    void open() throws Exception {
        peers = new Peers(directory);
        till = peers.open("till");
        kitchen = peers.open("kitchen");
        Peers.connect(till, kitchen);
    }

    @AfterEach
    void close() {
        peers.close();
    }

    private static List<DittoPeer> remotes(Ditto ditto) {
        return ditto.getPresence().getGraph().getRemotePeers();
    }

    /** Returns the remote peer, once it has announced its name. */
    private static DittoPeer known(Ditto ditto, String deviceName) throws Exception {
        Wait.until(() ->
                remotes(ditto).stream().anyMatch(peer -> peer.getDeviceName().equals(deviceName)));
        return remotes(ditto).stream()
                .filter(peer -> peer.getDeviceName().equals(deviceName))
                .findFirst()
                .orElseThrow();
    }

    @Test
    void the_longest_device_name_reaches_a_remote_peer() throws Exception {
        till.setDeviceName("x".repeat(300));
        till.sync.start();
        kitchen.sync.start();

        assertThat(known(kitchen, till.getDeviceName()).getDeviceName()).hasSize(254);
    }

    @Test
    @Tag("slow")
    void peers_announce_themselves_and_the_peers_behind_them() throws Exception {
        Ditto bar = peers.open("bar");
        Peers.connect(kitchen, bar);
        till.setDeviceName("till-1");
        kitchen.setDeviceName("kitchen");
        bar.setDeviceName("bar");
        till.presence.setPeerMetadata(Map.of("role", "till"));
        for (Ditto ditto : List.of(till, kitchen, bar)) {
            ditto.sync.start();
        }
        DittoPeer seen = known(bar, "till-1");
        assertThat(seen.getPeerMetadataJsonString()).isEqualTo("{\"role\":\"till\"}");
        assertThat(seen.getOs())
                .isEqualTo(bar.presence.getGraph().getLocalPeer().getOs());
        assertThat(seen.getDittoSdkVersion()).isEqualTo(Ditto.VERSION);
        assertThat(seen.isCompatible()).isTrue();
        assertThat(seen.isConnectedToDittoServer()).isFalse();
        assertThat(seen.getConnections())
                .hasSize(1)
                .isEqualTo(remotes(kitchen).stream()
                        .filter(peer -> peer.getDeviceName().equals("till-1"))
                        .findFirst()
                        .orElseThrow()
                        .getConnections());
        till.presence.setPeerMetadata(Map.of("role", "closed"));
        Wait.until(() -> known(bar, "till-1").getPeerMetadataObject().toMap().equals(Map.of("role", "closed")));
        till.close();
        Wait.until(() -> remotes(bar).size() == 1);
    }

    @Test
    void the_json_has_both_ends_of_a_connection() throws Exception {
        till.setDeviceName("till-1");
        till.sync.start();
        kitchen.sync.start();
        known(kitchen, "till-1");
        String json = kitchen.presence.getGraph().toJson();
        String link = remotes(kitchen).getFirst().getConnections().getFirst().getId();
        assertThat(json).startsWith("{\"localPeer\":{\"peerKey\":\"pk").containsPattern("(?s)" + link + ".*" + link);
        assertThat(kitchen.presence.getGraph().serializeToJson()).isEqualTo(json);
    }

    @Test
    void a_direct_peer_is_listed_until_sync_stops() throws Exception {
        till.sync.start();
        kitchen.sync.start();
        Wait.until(() -> remotes(kitchen).size() == 1 && remotes(till).size() == 1);
        DittoPeer peer = remotes(kitchen).getFirst();
        String own = kitchen.presence.getGraph().getLocalPeer().getPeerKey();
        assertThat(peer.getConnections())
                .hasSize(1)
                .allMatch(link -> link.getPeer1().equals(own) || link.getPeer2().equals(own));
        assertThat(peer.getConnections().getFirst().getConnectionType()).isEqualTo(DittoConnectionType.ACCESS_POINT);
        assertThat(peer.getConnections().getFirst())
                .isEqualTo(remotes(till).getFirst().getConnections().getFirst());
        kitchen.sync.stop();
        Wait.until(() -> remotes(kitchen).isEmpty() && remotes(till).isEmpty());
    }

    @Test
    @Tag("slow")
    void an_observer_gets_each_new_graph_once() throws Exception {
        List<DittoPresenceGraph> graphs = new CopyOnWriteArrayList<>();
        DittoPresenceObserver observer = till.getPresence().observe(graphs::add);
        Wait.until(() -> graphs.size() == 1);

        till.sync.start();
        kitchen.sync.start();
        Wait.until(() -> graphs.getLast().getRemotePeers().size() == 1);
        observer.close();
        int before = graphs.size();
        List<DittoPresenceGraph> later = new CopyOnWriteArrayList<>();
        till.getPresence().observe(later::add);
        Wait.until(() -> !later.isEmpty());
        kitchen.sync.stop();
        Wait.until(() -> later.getLast().getRemotePeers().isEmpty());

        assertThat(graphs).hasSize(before);
        for (int i = 1; i < before; i++) {
            assertThat(graphs.get(i)).isNotEqualTo(graphs.get(i - 1));
        }
    }

    @Test
    void graphs_can_be_had_as_a_stream() throws Exception {
        List<DittoPresenceGraph> graphs = new CopyOnWriteArrayList<>();
        CountDownLatch completed = new CountDownLatch(1);
        till.getPresence().observe().subscribe(new Flow.Subscriber<>() {
            @Override
            public void onSubscribe(Flow.Subscription subscription) {
                subscription.request(Long.MAX_VALUE);
            }

            @Override
            public void onNext(DittoPresenceGraph graph) {
                graphs.add(graph);
            }

            @Override
            public void onError(Throwable failure) {
                throw new AssertionError(failure);
            }

            @Override
            public void onComplete() {
                completed.countDown();
            }
        });
        Wait.until(() -> graphs.size() == 1);
        till.close();
        assertThat(completed.await(Wait.LIMIT_SECONDS, TimeUnit.SECONDS)).isTrue();
    }

    @Test
    void metadata_is_json_of_at_most_4096_bytes() throws Exception {
        till.presence.setPeerMetadataJsonString("{\"a\": [1, null]}");
        assertThat(till.presence.getPeerMetadataJsonString()).isEqualTo("{\"a\":[1,null]}");
        assertThat(till.presence.getPeerMetadata().toMap()).containsKey("a");
        till.presence.setPeerMetadata(DittoJsonSerializable.of(Map.of("k", "x".repeat(4_096 - 8))));
        assertThatThrownBy(() -> till.presence.setPeerMetadata(Map.of("k", "x".repeat(4_096 - 7))))
                .isInstanceOfSatisfying(
                        DittoException.PresenceException.class,
                        e -> assertThat(e.getCode()).isEqualTo("presence/metadata-too-large"));
        for (String bad : List.of("", "[1]", "{", "1")) {
            assertThatThrownBy(() -> till.presence.setPeerMetadataJsonString(bad))
                    .isInstanceOf(DittoException.PresenceException.class);
        }
        assertThatThrownBy(() -> till.presence.setPeerMetadata(Map.of("k", new byte[1])))
                .isInstanceOf(DittoException.PresenceException.class);
    }

    @Test
    @Tag("slow")
    void a_request_handler_decides_who_connects_on_either_side() throws Exception {
        List<DittoConnectionRequest> requests = new CopyOnWriteArrayList<>();
        till.presence.setConnectionRequestHandler(request -> {
            requests.add(request);
            return DittoConnectionRequestAuthorization.DENY;
        });
        kitchen.presence.setPeerMetadata(Map.of("role", "kitchen"));
        till.sync.start();
        kitchen.sync.start();
        Wait.until(() -> !requests.isEmpty());
        String kitchenKey = kitchen.presence.getGraph().getLocalPeer().getPeerKey();
        assertThat(requests.getFirst().getPeerKey()).isEqualTo(kitchenKey);
        assertThat(requests.getFirst().getConnectionType()).isEqualTo(DittoConnectionType.ACCESS_POINT);
        assertThat(requests.getFirst().getPeerMetadataJsonString()).isEqualTo("{\"role\":\"kitchen\"}");
        assertThat(requests.getFirst().getIdentityServiceMetadataJsonString()).isEqualTo("{}");
        assertThat(remotes(till)).isEmpty();
        till.presence.setConnectionRequestHandler(request -> DittoConnectionRequestAuthorization.ALLOW);
        Wait.until(() -> remotes(till).size() == 1);
        till.presence.setConnectionRequestHandler(request -> DittoConnectionRequestAuthorization.DENY);
        Markers.awaitRoundTrip(till, kitchen);
        assertThat(remotes(till))
                .as("who is connected is not asked about again")
                .hasSize(1);
        till.presence.setConnectionRequestHandler(request -> DittoConnectionRequestAuthorization.ALLOW);
        kitchen.sync.stop();
        AtomicInteger denials = new AtomicInteger();
        kitchen.presence.setConnectionRequestHandler(request -> {
            denials.incrementAndGet();
            return DittoConnectionRequestAuthorization.DENY;
        });
        kitchen.sync.start();
        Wait.until(() -> denials.get() >= 2); // only a peer that was denied dials again
        assertThat(remotes(kitchen)).isEmpty();
        kitchen.presence.setConnectionRequestHandler(null);
        assertThat(kitchen.presence.getConnectionRequestHandler()).isNull();
        Wait.until(() -> remotes(kitchen).size() == 1);
    }

    @Test
    void a_connection_without_a_greeting_harms_no_peer() throws Exception {
        till.presence.setConnectionRequestHandler(request -> DittoConnectionRequestAuthorization.ALLOW);
        till.sync.start();
        int port = till.getTransportConfig().getListen().getTcp().getPort();
        for (byte[] frame : List.of(new byte[] {0, 0x10, 99}, new byte[] {0, 0x10, 1, 1}, new byte[] {7, 0x10, 1})) {
            try (Socket stranger = new Socket(InetAddress.getLoopbackAddress(), port)) {
                stranger.getOutputStream()
                        .write(ByteBuffer.allocate(4 + frame.length)
                                .putInt(frame.length)
                                .put(frame)
                                .array());
                stranger.setSoTimeout(Wait.LIMIT_MS);
                stranger.getInputStream().readAllBytes(); // until it is cut
            }
        }
        Peers.insert(till, "orders", Map.of("_id", "1"));
        kitchen.sync.start();
        Wait.until(() -> remotes(till).size() == 1);
    }

    @Test
    @Tag("long")
    void a_handler_that_throws_or_does_not_answer_for_10_seconds_denies() throws Exception {
        AtomicInteger failures = new AtomicInteger();
        till.presence.setConnectionRequestHandler(request -> {
            failures.incrementAndGet();
            throw new IllegalStateException("the handler's own");
        });
        till.sync.start();
        kitchen.sync.start();
        Wait.until(() -> failures.get() >= 2); // only a peer that was denied dials again
        assertThat(remotes(till)).isEmpty();
        BlockingQueue<Long> asked = new LinkedBlockingQueue<>();
        CountDownLatch never = new CountDownLatch(1);
        till.presence.setConnectionRequestHandler(request -> {
            asked.add(System.nanoTime());
            never.await();
            return DittoConnectionRequestAuthorization.ALLOW;
        });
        long first = asked.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS);
        long again = asked.poll(Wait.LIMIT_SECONDS, TimeUnit.SECONDS); // who was denied comes back
        assertThat(again - first).isGreaterThan(TimeUnit.SECONDS.toNanos(9));
        assertThat(remotes(till)).isEmpty();
        never.countDown();
    }

    @Test
    void small_peer_info_is_kept_across_launches() throws Exception {
        till.smallPeerInfo.setMetadata(Map.of("shop", 7));
        assertThat(till.smallPeerInfo.isEnabled()).isTrue();
        till.close();
        Ditto again = peers.open("till");
        assertThat(again.getSmallPeerInfo().getMetadata()).isEqualTo(Map.of("shop", 7L));
        assertThat(again.getSmallPeerInfo().getMetadataJsonString()).isEqualTo("{\"shop\":7}");
    }

    @Test
    @Tag("slow")
    void disk_usage_is_the_tree_of_the_directory() throws Exception {
        var usage = till.diskUsage.getCurrent();
        assertThat(usage.getChildren().stream().map(item -> item.getPath()).toList())
                .contains("ditto_store", "ditto_auth", "ditto_logs");
        assertThat(usage.getSizeInBytes())
                .isEqualTo(usage.getChildren().stream()
                        .mapToLong(item -> item.getSizeInBytes())
                        .sum())
                .isPositive();
        List<Long> sizes = new CopyOnWriteArrayList<>();
        try (AutoCloseable observing = till.getDiskUsage().observe(item -> sizes.add(item.getSizeInBytes()))) {
            Wait.until(() -> !sizes.isEmpty());
            Peers.insert(till, "orders", Map.of("_id", "1", "text", "x".repeat(100_000)));
            Wait.until(() -> sizes.size() > 1);
            assertThat(observing).isNotNull();
        }
    }
}
