package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.SyncEngine;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.progress.PeerProgress;
import io.ibid.core.sync.session.Interceptor;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.PowerCutStorage;
import io.ibid.simulation.machine.SimulatedAuthority;
import io.ibid.simulation.machine.SimulatedPeer;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A receiver counts and names the changes that it rejects, so that no write is lost silently. */
class RefusalTest extends SessionFixture {
    private static final long HOUR_MS = 3_600_000;

    private static Value refused(SimulatedPeer here, SimulatedPeer remote, String reason) {
        return ((Value.Struct)
                        Lab.row(here, "sync_peers", remote.peerKey().toString()).get("refused"))
                .get(reason);
    }

    private static String lastError(SimulatedPeer here, SimulatedPeer remote) {
        return Lab.row(here, "sync_peers", remote.peerKey().toString())
                .get("last_error")
                .toString();
    }

    /** The device writes one document in time and two when its clock is two hours ahead. */
    private void writeAhead() {
        connect();
        lab.write(device, t -> Lab.insert(t, "cars", "now", "x", 1));
        device.jumpClock(2 * HOUR_MS);
        lab.write(device, t -> Lab.insert(t, "cars", "far", "x", 1));
        lab.write(device, t -> Lab.insert(t, "cars", "farther", "x", 1));
        lab.run(2_000);
    }

    @Test
    void a_server_refuses_writes_dated_two_hours_ahead() {
        writeAhead();
        assertThat(Lab.knows(server, "cars", "now")).isTrue();
        assertThat(Lab.knows(server, "cars", "far")).isFalse();
        assertThat(refused(server, device, "clock")).isEqualTo(Value.of(2));
        assertThat(refused(server, device, "permission")).isEqualTo(Value.of(0));
        assertThat(Lab.process(server).database().sync().status().causalGaps()).containsEntry("cars", 2L);
        assertThat(lastError(server, device)).contains("document far in cars", "ahead of the local clock");
    }

    @Test
    void refused_documents_are_not_requested_again_in_a_session() {
        writeAhead();
        lab.sent.clear();
        lab.write(server, t -> Lab.insert(t, "cars", "answer", "x", 1));
        lab.run(60_000);
        assertThat(Lab.knows(device, "cars", "answer")).isTrue();
        assertThat(lab.labels()).doesNotContain("NEED", "RECON", "ERROR");
        assertThat(refused(server, device, "clock")).isEqualTo(Value.of(2));
    }

    @Test
    void it_gets_them_once_their_time_has_come() {
        writeAhead();
        server.die(false);
        lab.run(26 * HOUR_MS);
        lab.start(server, List.of());
        lab.run(60_000);
        assertThat(Lab.knows(server, "cars", "far")).isTrue();
        assertThat(Lab.knows(server, "cars", "farther")).isTrue();
    }

    @Test
    void it_gets_them_when_the_device_has_corrected_its_clock() {
        writeAhead();
        device.jumpClock(-2 * HOUR_MS);
        lab.write(device, t -> Lab.set(t, "cars", "far", "x", 2));
        lab.run(3_000);
        assertThat(Lab.field(server, "cars", "far", "x")).isEqualTo("2");
        assertThat(Lab.knows(server, "cars", "farther")).isTrue();
    }

    @Test
    void another_device_takes_them() {
        writeAhead();
        SimulatedPeer other = lab.peer(false);
        lab.start(other, List.of(device), CARS);
        lab.run(2_000);
        assertThat(Lab.knows(other, "cars", "far")).isTrue();
        assertThat(refused(other, device, "clock")).isEqualTo(Value.of(0));
    }

    @Test
    void a_forbidden_write_is_reported_in_the_peers_status() {
        server = lab.peer(true);
        device = lab.peer(false);
        DocumentKey key = new DocumentKey("cars", DocumentId.of(Value.of("secret")));
        server.guard(SimulatedAuthority.allBut(key));
        lab.start(server, List.of());
        lab.start(device, List.of(server), CARS);
        lab.write(device, t -> {
            Lab.insert(t, "cars", "secret", "x", 1);
            Lab.insert(t, "cars", "open", "x", 1);
        });
        lab.run(2_000);
        assertThat(Lab.knows(server, "cars", "open")).isTrue();
        assertThat(Lab.knows(server, "cars", "secret")).isFalse();
        assertThat(refused(server, device, "permission")).isEqualTo(Value.of(1));
        assertThat(lastError(server, device)).contains("document secret in cars", "may not write");
    }

    /** The server sends no REFUSED for the failed unit, but stores its token when the disk recovers. */
    @Test
    void a_refusal_is_reported_although_its_unit_was_stored_only_after_the_session() {
        server = lab.peer(true);
        device = lab.peer(false);
        server.guard(SimulatedAuthority.allBut(new DocumentKey("cars", DocumentId.of(Value.of("secret")))));
        lab.start(server, List.of());
        lab.start(device, List.of());
        lab.write(device, t -> {
            Lab.insert(t, "cars", "secret", "x", 1);
            Lab.insert(t, "cars", "open", "x", 1);
        });
        Lab.process(server).database().sync().intercept(new Interceptor() {
            @Override
            public Message inbound(SessionContext session, Message message) {
                if (message instanceof Message.Cut && Lab.head(server) == 0) {
                    server.disk().inject(PowerCutStorage.Fault.SYNC_ERROR);
                }
                return message;
            }
        });
        SyncEngine sync = Lab.process(device).database().sync();
        sync.connect(server.address());
        lab.run(500);
        sync.disconnect(server.address());
        lab.run(100);
        server.disk().repair();
        lab.run(10_000);
        assertThat(Lab.knows(server, "cars", "open")).isTrue();
        assertThat(lab.labels()).doesNotContain("REFUSED");

        sync.connect(server.address());
        lab.run(5_000);

        assertThat(sync.peers().setAside().outgoing(server.peerKey()).documents())
                .hasSize(1);
        assertThat(sync.peers().all()).map(PeerProgress::syncedUpTo).containsExactly(0L);
    }

    private void connectWithClockAhead(long ms) {
        server = lab.peer(true);
        device = lab.peer(false);
        device.jumpClock(ms);
        lab.start(server, List.of());
        lab.start(device, List.of(server), CARS);
        lab.run(1_000);
    }

    @Test
    void peers_whose_clocks_are_more_than_five_minutes_apart_are_warned_at_the_handshake() {
        connectWithClockAhead(2 * HOUR_MS);
        assertThat(lastError(server, device)).contains("clock is 120 minutes ahead of the local clock");
        assertThat(lastError(device, server)).contains("clock is 120 minutes behind the local clock");
    }

    @Test
    void less_than_five_minutes_are_no_reason_to_worry() {
        connectWithClockAhead(4 * 60_000);
        assertThat(Lab.row(server, "sync_peers", device.peerKey().toString()).get("last_error"))
                .isEqualTo(Value.NULL);
    }
}
