package io.ibid.acceptance.radio;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.DittoConfig;
import io.ibid.acceptance.radio.Cabin.Tablet;
import io.ibid.core.env.PeerKey;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.peer.threshold.RadioThreshold;
import io.ibid.peer.transport.tls.SharedKey;
import io.ibid.testbed.radio.SimulatedAir;
import io.ibid.testkit.Wait;
import io.ibid.transports.DittoByteStream;
import io.ibid.transports.DittoRadio;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.LinkedBlockingQueue;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The data that a device without the key receives from simulated radios. Its neighbours must sync despite it. */
@Tag("slow")
final class RadioStrangerTest {
    private Cabin cabin;

    /** A bare radio. */
    private final class Stranger implements DittoRadio.Listener {
        final Map<String, byte[]> heard = new ConcurrentHashMap<>();
        final BlockingQueue<DittoByteStream> accepted = new LinkedBlockingQueue<>();
        final DittoRadio radio = cabin.air.add(0, 0).open(this);

        Map.Entry<String, byte[]> awaitAdvertisement() {
            radio.scan(DittoRadio.ScanMode.CONTINUOUS);
            Wait.until(() -> !heard.isEmpty());
            return heard.entrySet().iterator().next();
        }

        @Override
        public void onSeen(String handle, byte[] advertisement, int rssi) {
            heard.put(handle, advertisement);
        }

        @Override
        public void onAccepted(DittoByteStream stream) {
            accepted.add(stream);
        }

        @Override
        public void onCondition(List<DittoRadio.Problem> problems) {}
    }

    @BeforeEach
    void open(@TempDir Path folder) {
        cabin = new Cabin(folder, SimulatedAir.Physics.FAST);
    }

    @AfterEach
    void close() {
        cabin.close();
    }

    @Test
    void an_eavesdropper_reads_no_key_name_or_document() {
        ByteArrayOutputStream recording = new ByteArrayOutputStream();
        cabin.air.eavesdrop(recording::writeBytes);
        Tablet one = cabin.tablet("one", 0);
        one.ditto().setDeviceName("the purser");
        Tablet two = cabin.tablet("two", 5).start();
        one.start().send("tomato juice", two);
        one.adapter().cutLinks();
        two.send("sparkling water", one);

        String heard = recording.toString(StandardCharsets.ISO_8859_1);
        assertThat(heard)
                .hasSizeGreaterThan(2_000)
                .doesNotContain("purser", "tomato", "sparkling", "orders", Cabin.DATABASE);
        for (Tablet tablet : List.of(one, two)) {
            assertThat(heard)
                    .doesNotContain(
                            tablet.key().substring(0, 8),
                            new String(PeerKey.parse(tablet.key()).bytes(), 1, 8, StandardCharsets.ISO_8859_1));
        }
    }

    @Test
    void a_tls_client_without_the_secret_is_shown_no_certificate() throws Exception {
        Tablet one = cabin.tablet("one", 0).start();
        Stranger stranger = new Stranger();
        DittoByteStream stream =
                stranger.radio.dial(stranger.awaitAdvertisement().getKey());
        SSLEngine client = SSLContext.getDefault().createSSLEngine();
        client.setUseClientMode(true);
        ByteBuffer hello = ByteBuffer.allocate(client.getSession().getPacketBufferSize());
        client.wrap(ByteBuffer.allocate(0), hello);
        stream.output().write(hello.array(), 0, hello.position());
        int alert = 21;
        int challenge = 23;
        assertThat(stream.input().read()).as("the type of the first record").isIn(alert, challenge);
        assertThat(one.adapter().sentBytes()).isLessThanOrEqualTo(64);
    }

    @Test
    @Tag("long")
    void another_key_or_sync_group_is_never_dialled_until_the_group_changes() {
        Tablet otherKey = cabin.tablet(
                        "key",
                        0,
                        new DittoConfig.Builder(Cabin.DATABASE).smallPeersOnlyConnect(SharedKey.generatePem()))
                .start();
        Tablet otherGroup = cabin.tablet("group", 0);
        otherGroup.ditto().updateTransportConfig(config -> config.global().syncGroup(7));
        otherGroup.start();
        Tablet one = cabin.tablet("one", 0).start();
        one.send("tea", cabin.tablet("two", 5).start());
        assertThat(otherGroup.adapter().sentBytes()).isZero();

        otherGroup.ditto().updateTransportConfig(config -> config.global().syncGroup(0));
        otherGroup.await(Cabin.ORDERS, 1);
        assertThat(otherKey.adapter().sentBytes()).isZero();
    }

    @Test
    void silent_connections_do_not_fill_the_adapter() throws IOException {
        Tablet one = cabin.tablet("one", 0).start();
        Stranger stranger = new Stranger();
        String handle = stranger.awaitAdvertisement().getKey();
        try (Tuning.Scope scope = Tuning.production()
                .with(TransportThreshold.TLS_HANDSHAKE_MS, 2L * Wait.LIMIT_MS)
                .install()) {
            for (int i = 0; i < 2 * SimulatedAir.Physics.FAST.linksMax(); i++) {
                stranger.radio.dial(handle);
                Wait.until(() -> one.adapter().linkCount() <= RadioThreshold.RADIO_UNPROVEN_STREAMS.value());
            }
            one.send("tea", cabin.tablet("two", 5).start());
        }
    }

    @Test
    @Tag("long")
    void a_replayed_advertisement_attracts_a_dial_but_does_not_hide_the_neighbour() throws Exception {
        Tablet one = cabin.tablet("one", 0).start();
        Stranger stranger = new Stranger();
        byte[] token = stranger.awaitAdvertisement().getValue();
        one.adapter().moveTo(100, 0);
        stranger.radio.advertise(token);
        Tablet two = cabin.tablet("two", 5);
        two.adapter()
                .setProblems(List.of(new DittoRadio.Problem(
                        DittoRadio.Problem.Kind.NO_ADVERTISE_PERMISSION, "So it must dial.", "None.")));
        two.start();
        Wait.until(() -> !stranger.accepted.isEmpty());

        one.adapter().moveTo(0, 0);
        one.send("tea", two);
    }
}
