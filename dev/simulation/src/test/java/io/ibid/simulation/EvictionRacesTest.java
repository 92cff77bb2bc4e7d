package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Permissions;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.Undelivered;
import io.ibid.core.store.read.Published;
import io.ibid.core.sync.SyncEngine;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.OptionalCapabilities;
import io.ibid.simulation.machine.SimulatedAuthority;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

/** Evictions that happen while a unit is in flight. */
class EvictionRacesTest extends SessionFixture {

    private static final String BLUE = "SELECT * FROM cars WHERE color = 'blue'";

    private Withholding startDeviceAndServer(boolean holdsAtServer) {
        server = lab.peer(true);
        device = lab.peer(false);
        Withholding messages = new Withholding(holdsAtServer ? server : device);
        lab.start(server, List.of());
        lab.start(device, List.of(server), CARS);
        lab.run(2_000);
        return messages;
    }

    private void setScope(SyncScope scope) {
        Lab.process(device).database().sync().restrictTo(new SyncScopes(new TreeMap<>(Map.of("cars", scope))));
    }

    /**
     * The server gets the copy of the car "own" in a session that does not name its eviction. Returns the withheld ACK.
     */
    private Withholding sendCopyOfAnEarlierEviction() {
        Withholding acks = startDeviceAndServer(true);
        insertCars(server, 1);
        lab.run(2_000);
        SyncEngine sync = Lab.process(device).database().sync();
        sync.stop();
        lab.write(device, t -> Lab.insert(t, "cars", "own", "color", "red"));
        lab.write(device, t -> Lab.evict(t, "cars", "own"));
        setScope(SyncScope.LOCAL_PEER_ONLY);
        sync.start();
        lab.run(2_000);
        // This unit confirms the eviction.
        lab.write(server, t -> Lab.insert(t, "cars", "other", "color", "blue"));
        lab.run(2_000);
        sync.stop();
        acks.hold(Message.Ack.class::isInstance);
        setScope(SyncScope.ALL_PEERS);
        sync.start();
        lab.run(2_000);
        assertThat(Lab.knows(server, "cars", "own")).isTrue();
        assertThat(Lab.knows(device, "cars", "own")).isFalse();
        return acks;
    }

    @Test
    void a_subscription_brings_back_a_copy_whose_scope_closes_before_the_acknowledgement() {
        Withholding acks = sendCopyOfAnEarlierEviction();
        setScope(SyncScope.LOCAL_PEER_ONLY);
        acks.release();
        lab.run(5_000);
        assertThat(Lab.field(device, "cars", "own", "color")).isEqualTo("red");
    }

    /** The server has only the copy, so it has no merge to send back. */
    @Test
    void a_subscription_brings_back_a_copy_behind_a_refused_version() {
        Withholding acks = sendCopyOfAnEarlierEviction();
        device.jumpClock(86_400_000);
        lab.write(device, t -> Lab.insert(t, "cars", "own", "seats", 4));
        acks.release();
        lab.run(5_000);
        assertThat(Lab.field(server, "cars", "own", "seats")).isEqualTo("nothing");
        assertThat(Lab.field(device, "cars", "own", "color")).isEqualTo("red");
    }

    /** The server signs nothing for this device, which therefore cannot send the stored version. */
    @Test
    void a_refused_copy_stays_listed_when_a_read_only_version_of_its_document_arrives() {
        server = lab.peer(true);
        device = lab.peer(false);
        device.capabilities = OptionalCapabilities.UNSIGNED;
        server.logIn(Grant.SERVER);
        device.logIn(new Grant("ann", Permissions.ALL, Value.Struct.EMPTY, false, 1, Grant.NEVER));
        Withholding answers = new Withholding(server);
        lab.start(server, List.of());
        lab.start(device, List.of(server), CARS);
        lab.write(server, t -> Lab.insert(t, "cars", "a", "color", "blue"));
        lab.run(2_000);
        SyncEngine sync = Lab.process(device).database().sync();
        sync.stop();
        lab.write(device, t -> Lab.set(t, "cars", "a", "seats", 4));
        Permissions readOnly = SimulatedAuthority.permit("cars", "true", "false");
        device.logIn(new Grant("ann", readOnly, Value.Struct.EMPTY, false, 2, Grant.NEVER));
        lab.run(100);
        sync.start();
        lab.run(2_000);
        lab.write(device, t -> Lab.evict(t, "cars", "a"));
        lab.run(2_000);

        // A newer version arrives between the next session's request about the copy and its rejection.
        sync.stop();
        answers.hold(message -> message instanceof Message.Ack
                || (message instanceof Message.Refused refused
                        && !refused.documents().isEmpty()));
        sync.start();
        lab.run(1_000);
        lab.write(server, t -> Lab.set(t, "cars", "a", "color", "red"));
        lab.run(1_000);
        answers.release();
        lab.run(5_000);
        assertThat(Lab.field(device, "cars", "a", "color")).isEqualTo("red");
        try (Published now = Lab.process(device).database().published()) {
            assertThat(sync.status().undelivered().list(now))
                    .extracting(Undelivered::reason)
                    .containsExactly("permissionDenied");
        }
    }

    /** A progressive backfill is applied before the live lane. */
    @Test
    void a_departure_on_a_backfill_lane_is_not_undone_by_an_older_version_on_the_live_lane() {
        lab = Lab.showing(20_000);
        server = lab.peer(true);
        device = lab.peer(false);
        lab.start(server, List.of());
        lab.write(
                server,
                t -> IntStream.range(0, 400)
                        .forEach(i -> Lab.insert(t, "cars", "c" + i, "color", "blue", "text", "x".repeat(400))));
        lab.write(server, t -> Lab.insert(t, "cars", "a", "color", "blue"));
        lab.start(device, List.of(server), BLUE);
        lab.run(1_000);
        // The server repairs this version on the live lane, which waits for the backfill's CUT.
        lab.write(device, t -> Lab.insert(t, "cars", "a", "seats", 4));
        lab.run(1_000);
        lab.write(server, t -> Lab.set(t, "cars", "a", "color", "red"));
        lab.run(1_000);
        lab.write(device, t -> Lab.evict(t, "cars", "a"));
        assertThat(Lab.process(device).stateOf(BLUE)).isEqualTo("syncing");
        lab.run(30_000);
        assertThat(Lab.knows(device, "cars", "c399")).isTrue();
        assertThat(Lab.field(device, "cars", "a", "color")).isIn("red", "nothing");
    }

    @Test
    void a_document_that_is_evicted_on_its_way_comes_back_in_the_same_session() {
        Withholding cuts = startDeviceAndServer(false);
        // Without a retained copy, whose release would report the eviction again.
        set(device, "evict_unsynced_documents_max", Value.of(0));
        cuts.hold(Message.Cut.class::isInstance);
        lab.write(device, t -> Lab.insert(t, "cars", "own", "color", "red"));
        lab.run(100);
        lab.write(device, t -> Lab.evict(t, "cars", "own"));
        lab.run(100);
        cuts.release();
        lab.run(5_000);
        assertThat(Lab.field(device, "cars", "own", "color")).isEqualTo("red");
    }
}
