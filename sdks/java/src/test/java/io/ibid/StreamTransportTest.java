package io.ibid;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.testkit.FreePort;
import io.ibid.testkit.Wait;
import io.ibid.transports.DittoLinkProfile;
import io.ibid.transports.DittoStreamTransport;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Applications that sync over a byte stream of their own. */
@Tag("slow")
class StreamTransportTest {
    private static final String KEY = SharedKey.generatePem();

    @TempDir
    private Path folder;

    private final Cable cable = new Cable();
    private final List<Ditto> opened = new ArrayList<>();

    @AfterEach
    void close() {
        opened.forEach(Ditto::close);
    }

    private Ditto open(String name, @Nullable String key) {
        Ditto ditto = DittoFactory.create(new DittoConfig.Builder("log")
                .smallPeersOnlyConnect(key)
                .persistenceDirectory(folder.resolve(name))
                .build());
        opened.add(ditto);
        ditto.updateTransportConfig(config -> config.setAllPeerToPeerEnabled(false));
        ditto.sync.registerSubscription("SELECT * FROM notes");
        return ditto;
    }

    private Ditto start(String name, String key, DittoStreamTransport transport) {
        Ditto ditto = open(name, key);
        ditto.sync.addTransport("serial", DittoLinkProfile.BLUETOOTH_LE, transport);
        ditto.sync.start();
        return ditto;
    }

    private static void send(Ditto from, Ditto to, String id) throws InterruptedException {
        from.store.execute("INSERT INTO notes DOCUMENTS ({'_id': :id})", Map.of("id", id));
        Wait.until(() -> has(to, "SELECT * FROM notes WHERE _id = '" + id + "'"));
    }

    private static boolean has(Ditto ditto, String query) {
        return !ditto.store.execute(query).getItems().isEmpty();
    }

    @Test
    void peers_sync_over_a_noisy_line_that_never_closes() throws Exception {
        byte[] noise = new byte[50_000];
        new Random(1).nextBytes(noise);
        cable.rightward.add(noise);
        cable.leftward.add(new byte[40_000]);
        List<String> seen = new CopyOnWriteArrayList<>();
        cable.rightward.tap = bytes -> seen.add(new String(bytes, StandardCharsets.ISO_8859_1));
        Ditto left = start("left", KEY, cable::left);
        Ditto right = start("right", KEY, cable::right);
        send(left, right, "top secret");
        send(right, left, "reply");
        assertThat(String.join("", seen)).isNotEmpty().doesNotContain("top secret", "notes");
        Wait.until(() ->
                !left.getPresence().getGraph().getLocalPeer().getConnections().isEmpty());
        assertThat(left.getPresence().getGraph().getLocalPeer().getConnections())
                .extracting(DittoConnection::getConnectionType)
                .containsExactly(DittoConnectionType.BLUETOOTH);

        AtomicBoolean isDamaged = new AtomicBoolean();
        cable.rightward.tap = bytes -> {
            if (!isDamaged.getAndSet(true)) {
                bytes[bytes.length / 2] ^= 1;
            }
        };
        send(left, right, "after damage");

        cable.leftward.tap = bytes -> Arrays.fill(bytes, (byte) 0); // the process dies without a goodbye
        right.close();
        left.store.execute("INSERT INTO notes DOCUMENTS ({'_id': 'meanwhile'})");
        cable.leftward.tap = bytes -> {};
        Ditto restarted = start("right", KEY, cable::right);
        Wait.until(() -> has(restarted, "SELECT * FROM notes WHERE _id = 'meanwhile'"));
        send(restarted, left, "back");
    }

    @Test
    void a_pair_uses_the_line_only_when_tcp_is_unavailable() throws Exception {
        int port = FreePort.choose();
        Ditto left = start("left", KEY, cable::left);
        Ditto right = start("right", KEY, cable::right);
        send(left, right, "by line");
        left.updateTransportConfig(config ->
                config.listen().tcp().isEnabled(true).interfaceIp("127.0.0.1").port(port));
        right.updateTransportConfig(config -> config.connect().addTcpServers("127.0.0.1:" + port));
        Wait.until(() -> has(left, "SELECT * FROM system:sync_peers WHERE transport = 'tls'"));
        send(left, right, "by TCP");
        right.updateTransportConfig(config -> config.connect().setTcpServers(List.of()));
        Wait.until(() -> has(left, "SELECT * FROM system:sync_peers WHERE transport = 'bluetooth'"));
        send(left, right, "by line again");
    }

    @Test
    void a_peer_with_another_key_is_rejected() throws Exception {
        Ditto left = start("left", KEY, cable::left);
        left.store.execute("INSERT INTO notes DOCUMENTS ({'_id': 'secret'})");
        Ditto stranger = start("stranger", SharedKey.generatePem(), cable::right);
        Wait.until(() -> has(stranger, "SELECT * FROM system:sync_peers WHERE last_error LIKE '%shared key%'"));
        assertThat(has(stranger, "SELECT * FROM notes")).isFalse();
    }

    @Test
    void a_transport_can_be_added_while_sync_runs() throws Exception {
        Ditto left = start("left", KEY, cable::left);
        Ditto right = open("right", KEY);
        right.sync.start();
        AtomicInteger attempts = new AtomicInteger();
        DittoAsyncCancellable transport = right.sync.addTransport("usb", DittoLinkProfile.BLUETOOTH_LE, () -> {
            if (attempts.incrementAndGet() < 3) {
                throw new IOException("not plugged in");
            }
            return cable.right();
        });
        send(left, right, "plugged in");
        assertThatThrownBy(() -> right.sync.addTransport("usb", DittoLinkProfile.LAN, cable::right))
                .isInstanceOf(DittoException.class)
                .hasMessageContaining("another transport has that name");

        right.sync.stop();
        right.sync.start();
        send(left, right, "started again");
        transport.cancel();
        Wait.until(() -> !has(right, "SELECT * FROM system:sync_peers WHERE status = 'Connected'"));
    }

    @Test
    void a_transport_needs_a_credential_and_a_proper_name() {
        assertThatThrownBy(() -> open("keyless", null).sync.addTransport("serial", DittoLinkProfile.LAN, cable::left))
                .isInstanceOf(DittoException.class)
                .hasMessageContaining("keygen");
        assertThatThrownBy(() -> open("left", KEY).sync.addTransport("ws://x", DittoLinkProfile.LAN, cable::left))
                .isInstanceOf(DittoException.class)
                .hasMessageContaining("letters");
    }
}
