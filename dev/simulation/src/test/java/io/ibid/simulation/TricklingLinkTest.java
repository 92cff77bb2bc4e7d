package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.env.LinkProfile;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.Route;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A link on which bytes arrive is not dead, and no time limit ends it. */
class TricklingLinkTest extends SessionFixture {
    private Route route;

    private void prepare(LinkProfile profile, long bytesPerSecond) {
        prepare(profile, bytesPerSecond, 50);
    }

    private void prepare(LinkProfile profile, long bytesPerSecond, long delayMs) {
        server = lab.peer(true);
        device = lab.peer(false);
        route = lab.network.add(new Route("route", server.address(), profile, bytesPerSecond, delayMs));
    }

    private void start(String... queries) {
        lab.start(server, List.of());
        device.start(List.of(route.address()), List.of(queries));
    }

    private void insertFortyKilobytes(SimulatedPeer peer, String prefix) {
        lab.write(peer, t -> {
            for (int i = 0; i < 20; i++) {
                Lab.insert(
                        t,
                        "cars",
                        prefix + i,
                        "text",
                        (prefix + i + " ").repeat(2_000).substring(0, 2_000));
            }
        });
    }

    private void assertOneSession() {
        assertThat(lab.labels()).filteredOn("HELLO"::equals).hasSize(2);
    }

    private boolean isConnected() {
        return Lab.row(device, "sync_peers", server.peerKey().toString())
                .get("status")
                .equals(Value.of("Connected"));
    }

    @ParameterizedTest
    @CsvSource({"LAN, 2500", "LAN, 1000", "LAN, 100", "WEBSOCKET, 1000", "WEBSOCKET, 100", "BLUETOOTH_LE, 100"})
    void forty_kilobytes_cross_in_each_direction_at_the_speed_of_the_link(LinkProfile profile, long bytesPerSecond) {
        prepare(profile, bytesPerSecond);
        start(CARS);
        lab.run(30_000);
        long msAtFullSpeed = 40_000_000 / bytesPerSecond;

        insertFortyKilobytes(device, "up");
        lab.run(msAtFullSpeed * 5 / 4);
        assertThat(Lab.knows(server, "cars", "up19")).isTrue();
        insertFortyKilobytes(server, "down");
        lab.run(msAtFullSpeed * 5 / 4);
        assertThat(Lab.knows(device, "cars", "down19")).isTrue();
        assertOneSession();
    }

    @ParameterizedTest
    @CsvSource({"50000, 20", "50000, 5", "20000, 50", "200000, 20"})
    void one_large_document_fills_the_link(long bytesPerSecond, long delayMs) {
        prepare(LinkProfile.WEBSOCKET, bytesPerSecond, delayMs);
        lab.start(server, List.of());
        lab.write(server, t -> Lab.insert(t, "cars", "large", "text", "x".repeat((int) (5 * bytesPerSecond))));
        device.start(List.of(route.address()), List.of(CARS));
        lab.run(6_200);

        assertThat(Lab.knows(device, "cars", "large")).isTrue();
    }

    /** Each change is sent only after the ACK of the one before, which travels behind the upload. */
    @Test
    void a_large_upload_does_not_hold_back_the_other_direction() {
        prepare(LinkProfile.WEBSOCKET, 2_500);
        lab.start(server, List.of());
        lab.write(server, t -> Lab.insert(t, "cars", "first", "x", 0));
        device.start(List.of(route.address()), List.of(CARS));
        lab.run(5_000);
        lab.write(device, t -> Lab.insert(t, "cars", "own", "x", 0));
        lab.run(5_000);
        lab.sent.clear();

        lab.write(device, t -> Lab.insert(t, "cars", "large", "text", "x".repeat(500_000)));
        lab.run(20_000);
        for (String id : List.of("a", "b", "c")) {
            lab.write(server, t -> Lab.insert(t, "cars", id, "x", 0));
            lab.run(5_000);
            assertThat(Lab.knows(device, "cars", id)).as(id).isTrue();
        }
        assertThat(Lab.knows(server, "cars", "large")).isFalse();
        assertThat(lab.sent).as("what a released peer can receive").allMatch(frame -> frame.bytes() < 8_500);
    }

    @Test
    void a_small_catch_up_on_a_fast_link_needs_no_probe() {
        syncThenDisconnect(10_000_000);
        insertFortyKilobytes(server, "down");
        lab.sent.clear();
        device.start(List.of(route.address()), List.of(CARS));
        lab.run(1_000);

        assertThat(Lab.knows(device, "cars", "down19")).isTrue();
        assertThat(lab.labels()).doesNotContain("PING");
    }

    @Test
    void a_catch_up_arrives_although_no_session_lasts_for_one_large_frame() {
        syncThenDisconnect(1_000);
        insertFortyKilobytes(server, "down");
        device.start(List.of(route.address()), List.of(CARS));
        for (int i = 0; i < 12; i++) {
            lab.run(10_000);
            lab.network.resetOne();
        }

        assertThat(Lab.knows(device, "cars", "down19")).isTrue();
    }

    private void syncThenDisconnect(long bytesPerSecond) {
        prepare(LinkProfile.LAN, bytesPerSecond);
        start(CARS);
        lab.write(server, t -> Lab.insert(t, "cars", "first", "x", 0));
        lab.run(5_000);
        device.die(false);
        lab.run(1_000);
    }

    @Test
    void a_large_change_overtakes_a_backfill() {
        prepare(LinkProfile.WEBSOCKET, 20_000);
        start(CARS);
        lab.write(server, t -> Lab.insert(t, "cars", "first", "x", 0));
        lab.write(server, t -> Lab.insert(t, "books", "long", "text", "x".repeat(400_000)));
        lab.run(2_000);
        lab.subscribe(device, "SELECT * FROM books");
        lab.run(2_000);

        insertFortyKilobytes(server, "down");
        lab.run(3_000);
        assertThat(Lab.knows(device, "cars", "down19")).isTrue();
        assertThat(Lab.knows(device, "books", "long")).isFalse();
    }

    @Test
    void a_link_that_dies_inside_a_frame_is_noticed_within_the_keepalive_timeout() {
        prepare(LinkProfile.LAN, 1_000);
        start(CARS);
        lab.run(5_000);
        insertFortyKilobytes(server, "down");
        lab.run(14_000);
        assertThat(isConnected()).isTrue();

        route.setUp(false);
        lab.run(12_100);
        assertThat(isConnected()).isFalse();
    }

    @Test
    void a_subscription_may_take_minutes_to_cross_before_resume() {
        prepare(LinkProfile.LAN, 500);
        start(CARS + " WHERE color != '" + "x".repeat(60_000) + "'");
        lab.write(server, t -> Lab.insert(t, "cars", "c", "color", "red"));
        lab.run(130_000);

        assertThat(Lab.knows(device, "cars", "c")).isTrue();
        assertOneSession();
    }

    /** The response to RECON waits behind a subscription that takes two minutes. */
    @Test
    void the_time_on_the_link_does_not_count_for_a_request() {
        prepareComparison();
        device.start(List.of(route.address()), List.of(CARS));
        while (!lab.labels().contains("RECON")) {
            lab.run(1);
        }
        lab.subscribe(device, "SELECT * FROM bikes WHERE color != '" + "x".repeat(60_000) + "'");
        lab.run(150_000);

        assertThat(Lab.knows(device, "cars", "theirs")).isTrue();
        assertOneSession();
    }

    @Test
    void a_request_that_is_never_answered_ends_the_session_after_a_minute() {
        prepareComparison();
        device.interceptor = () -> dropping(Message.Recon.class);
        device.start(List.of(route.address()), List.of(CARS));

        lab.run(59_000);
        assertOneSession();
        lab.run(6_000);
        assertThat(lab.sent.stream().flatMap(frame -> frame.messages().stream()))
                .anyMatch(message ->
                        message instanceof Message.Fault fault && fault.text().startsWith("RECON was not answered"));
    }

    /** Sets up two peers that both have cars and have never met. The device is stopped. */
    private void prepareComparison() {
        prepare(LinkProfile.LAN, 500);
        lab.start(server, List.of());
        lab.start(device, List.of());
        lab.write(server, t -> Lab.insert(t, "cars", "theirs", "color", "red"));
        lab.write(device, t -> Lab.insert(t, "cars", "own", "color", "red"));
        device.die(false);
    }

    /** Returns an interceptor that drops all messages of this type. */
    static Interceptor dropping(Class<? extends Message> type) {
        return new Interceptor() {
            @Override
            public @Nullable Message inbound(SessionContext session, Message message) {
                return type.isInstance(message) ? null : message;
            }
        };
    }
}
