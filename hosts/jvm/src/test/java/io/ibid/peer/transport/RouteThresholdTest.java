package io.ibid.peer.transport;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.channel.SideChannel;
import io.ibid.core.remote.RemoteResponse;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.threshold.ThresholdCoverage;
import io.ibid.core.threshold.ThresholdGroup;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.MalformedException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Random;
import java.util.function.Consumer;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;

/** Routed remote queries on both sides of every {@link ChannelThreshold}. */
@Tag("slow")
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class RouteThresholdTest {
    private static final ThresholdCoverage COVERAGE = new ThresholdCoverage();

    private final Tuning.Scope scope = Tuning.production().recordingTo(COVERAGE).install();
    private final RelayChain chain = new RelayChain(3, null);
    private final List<Consumer<RemoteResponse>> running = new ArrayList<>();

    @AfterEach
    void restore() {
        scope.close();
    }

    private static byte[] open(int circuit) {
        return new byte[] {5, 0x10, 1, (byte) circuit, 0};
    }

    @Test
    void a_route_has_at_most_sixteen_hops() {
        RelayChain longest = new RelayChain(17, null);
        assertThat(longest.outcome()).isEqualTo("rows");

        longest.extend(null);
        assertThat(longest.outcome()).isEqualTo("the device is 17 hops away, and a route has at most 16");

        byte[] tooLong = Arrays.copyOf(open(2), 5 + 16 * 33);
        tooLong[4] = 16;
        assertThatThrownBy(() -> chain.end(1, 0).handler.received(tooLong)).hasMessageContaining("more than 16 hops");
    }

    @Test
    void a_relay_holds_one_window_while_the_next_link_is_stalled() {
        byte[] body = new byte[2_000_000];
        new Random(1).nextBytes(body);
        chain.responder = running::add;
        chain.send();
        chain.end(1, 0).isStalled = true;
        running.getFirst().accept(new RemoteResponse.Rows(body));
        chain.run();
        assertThat(chain.end(2, 1).sentBytes()).isLessThan(110_000);
        assertThat(chain.end(1, 0).queuedBytes()).isLessThan(33_000);

        chain.end(1, 0).isStalled = false;
        chain.end(1, 0).deliver();
        chain.run();
        assertThat(((RemoteResponse.Rows) chain.responses.getFirst()).body()).isEqualTo(body);
    }

    @Test
    void only_a_large_response_waits_for_the_pacing_of_a_link() {
        RelayChain.End slow = chain.end(1, 0);
        slow.bulkAllowance = 0;
        assertThat(chain.outcome()).isEqualTo("rows");

        slow.sent.clear();
        chain.responder = done -> done.accept(new RemoteResponse.Rows(new byte[100_000]));
        chain.send();
        assertThat(chain.responses).isEmpty();
        assertThat(slow.sentBytes()).isLessThan(4_200);

        slow.sent.clear();
        slow.bulkAllowance = 1_000;
        slow.handler.drained();
        chain.run();
        assertThat(chain.lastOutcome()).isEqualTo("rows");
        assertThat(slow.sent).allMatch(frame -> frame.length < 1_010);
    }

    @Test
    void tiny_frames_carry_the_same_response() {
        try (Tuning.Scope tiny = Tuning.tiny(1).recordingTo(COVERAGE).install()) {
            byte[] body = new byte[200_000];
            new Random(2).nextBytes(body);
            chain.responder = done -> done.accept(new RemoteResponse.Rows(body));
            chain.send();
            assertThat(((RemoteResponse.Rows) chain.responses.getFirst()).body())
                    .isEqualTo(body);
        }
    }

    @Test
    void remote_queries_are_bounded_for_each_link_and_device() {
        Tuning few = Tuning.production().with(ChannelThreshold.LINK_CIRCUITS, 2);
        try (Tuning.Scope limited = few.recordingTo(COVERAGE).install()) {
            chain.responder = running::add;
            for (int i = 0; i < 4; i++) {
                chain.send();
            }
            assertThat(running).hasSize(2);
            while (!running.isEmpty()) {
                running.removeFirst().accept(new RemoteResponse.Rows(new byte[3]));
                chain.run();
            }
            assertThat(chain.responses).hasSize(4).allMatch(RemoteResponse.Rows.class::isInstance);
        }
        for (int i = 0; i < 8; i++) {
            chain.send();
        }
        assertThat(running).hasSize(8);
        assertThat(chain.outcome()).contains("too many remote queries");
    }

    @Test
    void a_neighbour_that_exceeds_its_circuits_or_its_credit_breaks_the_protocol() {
        SideChannel.Handler relay = chain.end(1, 0).handler;
        chain.end(1, 0).isStalled = true;
        for (int circuit = 2; circuit <= 64; circuit += 2) {
            relay.received(open(circuit));
        }
        assertThatThrownBy(() -> relay.received(open(66))).hasMessageContaining("more than 32 open circuits");
        assertThatThrownBy(() -> relay.received(open(2))).hasMessageContaining("not free");
        assertThatThrownBy(() -> relay.received(open(3))).hasMessageContaining("not free");
        assertThatThrownBy(() -> relay.received(Arrays.copyOf(new byte[] {5, 0x10, 2, 2}, 70_000)))
                .hasMessageContaining("more than its credit");
    }

    @Test
    void a_tunnel_that_never_authenticates_is_closed() {
        chain.end(1, 0).handler.received(open(2));
        assertThat(chain.end(1, 0).sent).isEmpty();

        chain.expireTimers();
        assertThat(chain.end(1, 0).sent).singleElement().matches(frame -> frame[2] == 4, "is CLOSE");
    }

    @Test
    void an_oversized_frame_ends_the_tunnel() {
        Tuning small = Tuning.production().with(ChannelThreshold.TUNNEL_FRAME_BYTES, 1_000);
        try (Tuning.Scope limited = small.recordingTo(COVERAGE).install()) {
            chain.responder = done -> done.accept(new RemoteResponse.Rows(new byte[2_000]));
            assertThat(chain.outcome()).contains("sent a frame of 2004 bytes");
        }
    }

    @Test
    void any_bytes_are_a_message_or_malformed() {
        assertThat(chain.outcome()).isEqualTo("rows");
        List<byte[]> frames = List.copyOf(chain.end(0, 1).sent);
        chain.peers.forEach(peer -> peer.ends.forEach(end -> end.isStalled = true));
        Random random = new Random(3);
        int malformed = 0;
        for (int i = 0; i < 5_000; i++) {
            byte[] frame = frames.get(random.nextInt(frames.size())).clone();
            frame[random.nextInt(6)] = (byte) random.nextInt(8);
            try {
                chain.end(1, 0).handler.received(frame);
            } catch (MalformedException e) {
                malformed++;
            }
        }
        assertThat(malformed).isBetween(1_000, 4_999);
    }

    @Test
    @Order(Integer.MAX_VALUE)
    void the_tests_above_reach_both_sides_of_every_threshold() {
        assertThat(COVERAGE.gaps(ThresholdGroup.ROUTE.members())).isEmpty();
    }
}
