package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Value;
import io.ibid.simulation.machine.SimulatedPeer;
import org.junit.jupiter.api.Test;

/** The links of a device whose {@code power_profile} is {@code BACKGROUND}. */
class BackgroundProfileTest extends SessionFixture {

    private void rest() {
        connect();
        set(device, "power_profile", Value.of("BACKGROUND"));
        lab.run(70_000);
        lab.sent.clear();
    }

    private static boolean isConnected(SimulatedPeer peer, SimulatedPeer remote) {
        return Lab.row(peer, "sync_peers", remote.peerKey().toString())
                .get("status")
                .equals(Value.of("Connected"));
    }

    @Test
    void an_idle_link_carries_one_probe_and_its_response_per_tick() {
        rest();
        lab.run(500_000);
        assertThat(lab.labels()).containsOnly("PING").hasSize(20);
    }

    @Test
    void of_two_peers_in_the_background_only_one_probes() {
        rest();
        set(server, "power_profile", Value.of("BACKGROUND"));
        lab.run(70_000);
        lab.sent.clear();
        lab.run(500_000);
        assertThat(lab.labels()).containsOnly("PING").hasSize(20);
    }

    @Test
    void changes_cross_an_idle_link_at_once() {
        rest();
        lab.write(device, t -> Lab.insert(t, "cars", "c", "x", 1));
        lab.run(100);
        assertThat(Lab.field(server, "cars", "c", "x")).isEqualTo("1");
        lab.run(70_000);
        lab.write(server, t -> Lab.set(t, "cars", "c", "x", 2));
        lab.run(100);
        assertThat(Lab.field(device, "cars", "c", "x")).isEqualTo("2");
    }

    @Test
    void both_ends_notice_a_dead_idle_link_within_two_minutes() {
        rest();
        lab.network.cut("peer-0", "peer-1");
        lab.run(120_000);
        assertThat(isConnected(device, server)).isFalse();
        assertThat(isConnected(server, device)).isFalse();
    }

    @Test
    void a_change_or_the_foreground_brings_back_the_short_timeout() {
        rest();
        lab.network.cut("peer-0", "peer-1");
        lab.write(device, t -> Lab.insert(t, "cars", "c", "x", 1));
        lab.run(13_500);
        assertThat(isConnected(device, server)).isFalse();

        lab = new Lab();
        rest();
        set(device, "power_profile", Value.of("FOREGROUND"));
        lab.run(20_000);
        lab.network.cut("peer-0", "peer-1");
        lab.run(13_500);
        assertThat(isConnected(device, server)).isFalse();
        assertThat(isConnected(server, device)).isFalse();
    }
}
