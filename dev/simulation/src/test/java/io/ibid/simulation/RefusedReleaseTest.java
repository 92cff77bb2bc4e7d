package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;
import io.ibid.simulation.machine.OptionalCapabilities;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** A peer whose HELLO lacks a mandatory capability runs a release before 0.6.0. */
class RefusedReleaseTest {
    private static final String CARS = "SELECT * FROM cars";

    /** The three bits that release 0.5.0 lacks. */
    private static final long ADDED_IN_0_6_0 = (1 << 23) | (1 << 24) | (1 << 26);

    private final Lab lab = new Lab();
    private final SimulatedPeer server = lab.peer(true);
    private final SimulatedPeer device = lab.peer(false);
    private long lacking;

    /** Syncs once, so that the server knows the device, and restarts the device with an unsent change. */
    private void returnWithout(long capabilities) {
        device.interceptor = () -> new Interceptor() {
            @Override
            public Message outbound(SessionContext session, Message message) {
                return OptionalCapabilities.without(lacking, message);
            }
        };
        lab.start(server, List.of());
        lab.start(device, List.of(server), CARS);
        lab.run(1_000);
        lacking = capabilities;
        restartDevice();
        lab.write(device, t -> Lab.insert(t, "cars", "a", "color", "red"));
        lab.run(5_000);
    }

    private void restartDevice() {
        device.die(false);
        lab.start(device, List.of(server), CARS);
    }

    static LongStream mandatoryBits() {
        return LongStream.range(0, Long.SIZE).map(bit -> 1L << bit).filter(bit -> (bit & Message.Hello.MANDATORY) != 0);
    }

    @ParameterizedTest
    @MethodSource("mandatoryBits")
    void nothing_is_accepted_from_a_peer_that_lacks_a_mandatory_capability(long bit) {
        returnWithout(bit);

        assertThat(Lab.knows(server, "cars", "a")).isFalse();
    }

    @Test
    void both_peers_show_the_remedy() {
        returnWithout(ADDED_IN_0_6_0);

        assertThat(List.of(Shops.lastError(server, device), Shops.lastError(device, server)))
                .allMatch(error -> error.contains(device.peerKey() + " runs a release before 0.6.0. Upgrade it."));
    }

    @Test
    void a_refused_peer_delivers_its_evicted_work_after_its_upgrade() {
        returnWithout(ADDED_IN_0_6_0);
        lab.write(device, t -> Lab.evict(t, "cars", "a"));
        lab.run(5_000);

        lacking = 0;
        restartDevice();
        lab.run(5_000);

        assertThat(Lab.field(server, "cars", "a", "color")).isEqualTo("red");
    }
}
