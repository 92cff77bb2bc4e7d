package io.ibid.web.sync;

import static io.ibid.core.threshold.TransportThreshold.CONNECT_TIMEOUT_MS;
import static io.ibid.core.threshold.TransportThreshold.LINK_FRAME_BYTES;
import static io.ibid.core.threshold.TransportThreshold.LINK_SEND_QUEUE_BYTES;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Link;
import io.ibid.core.env.Links;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.web.engine.TestLoop;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class SocketLinkTest {
    private static final byte[] LARGEST = new byte[LINK_FRAME_BYTES.intValue()];
    private static final int QUEUE_FRAMES = LINK_SEND_QUEUE_BYTES.intValue() / LARGEST.length;

    private final TestLoop host = new TestLoop();
    private final FakeNetwork network = new FakeNetwork();
    private final List<String> events = new ArrayList<>();

    private final class Recorder implements Links.Dialler, Link.Handler, SocketLink.Owner {
        @Override
        public Link.Handler connected(Link link) {
            return this;
        }

        @Override
        public void failed(ConnectionFailure failure) {
            events.add(failure.text());
        }

        @Override
        public void received(byte[] frame) {
            events.add(frame.length + " bytes");
        }

        @Override
        public void drained() {
            events.add("drained");
        }

        @Override
        public void closed(String reason) {
            events.add(reason);
        }

        @Override
        public String token() {
            return "jwt";
        }

        @Override
        public void onRejected(String token) {
            events.add("refused");
        }

        @Override
        public boolean identifiesDevice() {
            return true;
        }

        @Override
        public void refreshCredential() {
            events.add("refresh");
        }

        @Override
        public void onOutdated(String token) {
            events.add("outdated");
        }
    }

    private SocketLink dial(long allowanceMs) {
        Recorder recorder = new Recorder();
        return new SocketLink(
                host.loop(),
                new ServerClient(network),
                ServerAddress.parse("http://localhost"),
                recorder,
                allowanceMs,
                recorder);
    }

    private SocketLink open(long allowanceMs) {
        SocketLink link = dial(allowanceMs);
        link.onOpen();
        host.settle();
        return link;
    }

    @Test
    void a_dial_ends_once_when_its_time_is_over() {
        SocketLink link = dial(0);
        host.advance(CONNECT_TIMEOUT_MS.value() - 1);
        assertThat(events).isEmpty();
        host.advance(1);
        link.onOpen();
        link.close("late");
        host.settle();
        assertThat(events).containsExactly("the connection timed out");
        assertThat(network.sockets.getLast().isClosed).isTrue();
    }

    @Test
    void frames_are_compressed_and_an_empty_queue_is_reported() {
        SocketLink link = open(0);
        link.send(new byte[5_000], true);
        FakeNetwork.FakeSocket socket = network.sockets.getLast();
        assertThat(socket.sent.getFirst()).hasSizeLessThan(100);
        link.onMessage(socket.sent.getFirst());
        host.advance(5_000);
        assertThat(events).containsExactly("5000 bytes");
        socket.bufferedBytes = 0;
        host.advance(5_000);
        assertThat(events).containsExactly("5000 bytes", "drained");
    }

    @Test
    void both_queues_are_bounded() {
        SocketLink sender = open(0);
        SocketLink receiver = open(0);
        for (int i = 0; i < QUEUE_FRAMES; i++) {
            sender.send(LARGEST, false);
            receiver.onMessage(LARGEST);
        }
        assertThat(network.sockets).noneMatch(socket -> socket.isClosed);
        sender.send(new byte[2], false);
        receiver.onMessage(new byte[2]);
        host.settle();
        assertThat(events)
                .satisfiesExactly(
                        first -> assertThat(first).startsWith("the send queue exceeds"),
                        second -> assertThat(second).startsWith("the receive queue exceeds"));
    }

    @Test
    void what_arrives_while_reading_is_paused_is_bounded() {
        SocketLink paused = open(0);
        SocketLink resumed = open(0);
        for (SocketLink link : List.of(paused, resumed)) {
            link.pauseReading();
            for (int i = 0; i < QUEUE_FRAMES; i++) {
                link.onMessage(LARGEST);
                host.settle();
            }
        }
        resumed.resumeReading();
        resumed.onMessage(new byte[2]);
        assertThat(network.sockets).noneMatch(socket -> socket.isClosed);
        paused.onMessage(new byte[2]);
        assertThat(network.sockets.getFirst().isClosed).isTrue();
    }

    @Test
    void what_is_no_frame_ends_the_link() {
        for (byte[] message : List.of(LARGEST, new byte[LARGEST.length + 1], new byte[1], new byte[] {0, 1, 9, -1})) {
            open(0).onMessage(message);
            host.settle();
        }
        assertThat(events)
                .containsExactly(
                        "1048576 bytes",
                        "a WebSocket message of 1048577 bytes is too long for a frame",
                        "a WebSocket message of 1 bytes is too short for a frame",
                        "a compressed frame is malformed");
    }

    @Test
    void each_link_that_ends_in_silence_gives_the_next_more_time() {
        List<Long> allowances = new ArrayList<>(List.of(0L));
        for (long silentMs : List.of(12_000L, 24_000L, 48_000L, 96_000L, 4_000L)) {
            SocketLink link = open(allowances.getLast());
            link.send(new byte[2], false);
            host.advance(silentMs);
            assertThat(link.inflow().silentMs()).isEqualTo(silentMs == 4_000 ? 0 : 12_000);
            link.close("silent");
            allowances.add(link.nextAllowanceMs());
        }
        assertThat(allowances).containsExactly(0L, 12_000L, 36_000L, 84_000L, 120_000L, 0L);
    }
}
