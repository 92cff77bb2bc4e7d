package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.env.LinkProfile;
import io.ibid.core.sync.SyncEngine;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.Route;
import java.util.List;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Two peers with several links between them. */
class BetterLinkTest extends SessionFixture {
    private static final int CAR_COUNT = 400;
    private static final String LAST_CAR = "id-100399";

    private int routes;
    private int edits;

    @BeforeEach
    void start() {
        server = lab.peer(false);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.start(device, List.of(), CARS);
        insertCars(server, CAR_COUNT);
    }

    private static SyncEngine sync(SimulatedPeer peer) {
        return Lab.process(peer).database().sync();
    }

    private Route dial(boolean isFromDevice, LinkProfile profile) {
        SimulatedPeer target = isFromDevice ? server : device;
        long bytesPerSecond = profile == LinkProfile.LAN ? 1_000_000 : 20_000;
        Route route = lab.network.add(new Route("route-" + routes++, target.address(), profile, bytesPerSecond, 5));
        sync(isFromDevice ? device : server).connect(route.address());
        return route;
    }

    private void assertThatThePeersStayOn(Route route) {
        lab.run(5_000);
        lab.sent.clear();
        lab.run(60_000);
        long before = route.bytes();
        int value = ++edits;
        lab.write(server, t -> Lab.set(t, "cars", LAST_CAR, "x", value));
        lab.run(200);
        assertThat(Lab.field(device, "cars", LAST_CAR, "x")).isEqualTo(Integer.toString(value));
        assertThat(route.bytes()).isGreaterThan(before);
        assertThat(lab.labels()).doesNotContain("HELLO");
    }

    private long chunkBytes() {
        return lab.sent.stream()
                .filter(frame -> frame.labels().contains("CHUNK"))
                .mapToLong(Lab.Sent::bytes)
                .sum();
    }

    @ParameterizedTest
    @CsvSource({"true,true", "true,false", "false,true", "false,false"})
    void a_pair_uses_the_best_link_that_is_up(boolean deviceDialsWorse, boolean deviceDialsBetter) {
        Route worse = dial(deviceDialsWorse, LinkProfile.WEBSOCKET);
        lab.run(4_000);
        assertThat(Lab.knows(device, "cars", LAST_CAR)).isFalse();
        assertThat(chunkBytes()).isGreaterThan(70_000);

        lab.sent.clear();
        Route better = dial(deviceDialsBetter, LinkProfile.LAN);
        lab.run(1_000);
        assertThat(Lab.knows(device, "cars", LAST_CAR)).isTrue();
        assertThat(chunkBytes()).as("the rest of 100 kB").isLessThan(40_000);
        assertThatThePeersStayOn(better);

        lab.sent.clear();
        better.setUp(false);
        lab.run(15_000);
        assertThat(chunkBytes()).isZero();
        assertThatThePeersStayOn(worse);

        better.setUp(true);
        lab.run(6_000);
        assertThat(chunkBytes()).isLessThan(200);
        assertThatThePeersStayOn(better);
    }

    @Test
    void of_six_links_that_come_up_together_one_of_the_best_stays() {
        for (LinkProfile profile : List.of(LinkProfile.BLUETOOTH_LE, LinkProfile.WEBSOCKET)) {
            dial(true, profile);
            dial(false, profile);
        }
        Route fromDevice = dial(true, LinkProfile.LAN);
        Route fromServer = dial(false, LinkProfile.LAN);
        assertThatThePeersStayOn(device.peerKey().compareTo(server.peerKey()) < 0 ? fromDevice : fromServer);
    }

    @Test
    void a_better_link_that_the_remote_peer_denies_does_not_disturb_the_working_one() {
        dial(true, LinkProfile.WEBSOCKET);
        lab.run(10_000);
        onHello(server, (session, hello) -> {
            session.fail(FaultCode.DENIED, "not over TCP");
            return null;
        });
        lab.sent.clear();
        dial(true, LinkProfile.LAN);
        lab.run(20_000);
        lab.write(server, t -> Lab.set(t, "cars", LAST_CAR, "x", 1));
        lab.run(100);
        assertThat(Lab.field(device, "cars", LAST_CAR, "x")).isEqualTo("1");
        assertThat(lab.labels()).contains("ERROR").doesNotContain("RESUME");
    }

    private static void onHello(
            SimulatedPeer peer, BiFunction<SessionContext, Message.Hello, @Nullable Message> replacement) {
        sync(peer).intercept(new Interceptor() {
            @Override
            public @Nullable Message inbound(SessionContext session, Message message) {
                return message instanceof Message.Hello hello ? replacement.apply(session, hello) : message;
            }
        });
    }
}
