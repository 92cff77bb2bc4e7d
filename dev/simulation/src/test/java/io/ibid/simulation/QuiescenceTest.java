package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.attachment.fetch.BlobCodec;
import io.ibid.core.channel.ChannelId;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.simulation.network.VirtualTime;
import io.ibid.simulation.oracle.MeshOracle;
import io.ibid.simulation.scenario.RunPlan;
import org.junit.jupiter.api.Test;

/** A run ends when its peers are idle, and no earlier. */
class QuiescenceTest extends SessionFixture {
    private static final long SECOND_US = 1_000_000;

    private final VirtualTime time = new VirtualTime();
    private long stagedUntilUs;
    private long buildsUntilUs;
    private final Quiescence quiescence =
            new Quiescence(time, () -> time.nowUs() < stagedUntilUs, () -> Math.min(time.nowUs(), buildsUntilUs));

    @Test
    void a_device_that_is_building_tables_is_not_quiet() {
        buildsUntilUs = 12 * SECOND_US;

        quiescence.await(60 * SECOND_US, 0);

        assertThat(time.nowUs()).isBetween(buildsUntilUs + Quiescence.QUIET_US, 30 * SECOND_US);
    }

    @Test
    void a_build_doubles_the_overtime_at_most() {
        buildsUntilUs = Long.MAX_VALUE;

        quiescence.await(15 * SECOND_US, 0);

        assertThat(time.nowUs()).isEqualTo(30 * SECOND_US);
    }

    @Test
    void a_device_that_sends_an_attachment_is_not_quiet() {
        byte[] piece = ChannelId.ATTACHMENTS.newFrame(3).u8(BlobCodec.DATA).toByteArray();
        for (int second = 4; second <= 12; second += 4) {
            time.after(second * SECOND_US, () -> quiescence.onFrame(piece));
        }

        quiescence.await(60 * SECOND_US, 0);

        assertThat(time.nowUs()).isBetween(12 * SECOND_US + Quiescence.QUIET_US, 30 * SECOND_US);
    }

    @Test
    void a_unit_that_is_staged_at_the_deadline_may_finish() {
        stagedUntilUs = 16 * SECOND_US;

        quiescence.await(15 * SECOND_US, 0);

        assertThat(time.nowUs()).isEqualTo(stagedUntilUs);
    }

    @Test
    void bytes_that_stay_staged_do_not_keep_a_run_from_ending() {
        stagedUntilUs = Long.MAX_VALUE;

        quiescence.await(15 * SECOND_US, 0);

        assertThat(time.nowUs()).isEqualTo(15 * SECOND_US + Quiescence.QUIET_US);
    }

    /** A radio's keepalive takes longer than the time after which a run counts as quiet. */
    @Test
    void a_run_awaits_the_heartbeat_after_a_late_peer_info() {
        long heartbeatUs = RunPlan.ofRadios(1, 0).heartbeatMs() * 1_000;
        time.after(SECOND_US, quiescence::onPeerInfo);

        quiescence.await(15 * SECOND_US, heartbeatUs);

        assertThat(heartbeatUs).isGreaterThan(10 * SECOND_US);
        assertThat(time.nowUs()).isGreaterThanOrEqualTo(SECOND_US + heartbeatUs);
    }

    @Test
    void a_run_awaits_the_heartbeat_of_a_peer_info_that_comes_during_that_wait() {
        time.after(10 * SECOND_US, quiescence::onPeerInfo);
        time.after(28 * SECOND_US, quiescence::onPeerInfo);
        time.runUntil(10 * SECOND_US);

        quiescence.await(5 * SECOND_US, 20 * SECOND_US);

        assertThat(time.nowUs()).isGreaterThanOrEqualTo(48 * SECOND_US);
    }

    @Test
    void a_run_awaits_the_heartbeat_of_a_peer_info_that_comes_while_the_last_unit_finishes() {
        stagedUntilUs = Long.MAX_VALUE;
        time.after(16 * SECOND_US, quiescence::onPeerInfo);

        quiescence.await(15 * SECOND_US, 20 * SECOND_US);

        assertThat(time.nowUs()).isGreaterThanOrEqualTo(36 * SECOND_US);
    }

    @Test
    void a_crowded_peer_gets_a_foreign_commit_acknowledged_with_its_next_keepalive() {
        try (Tuning.Scope crowded =
                Tuning.production().with(SyncThreshold.CROWD_SESSIONS, 0).install()) {
            connect();
            lab.write(server, t -> Lab.insert(t, "cars", "c", "n", 1));
            lab.run(100);
            lab.write(server, t -> Lab.insert(t, "notes", "n", "n", 1));

            lab.run(2 * SyncThreshold.EMPTY_UNIT_MS.value());
            assertThat(MeshOracle.acknowledged(Lab.process(server), device)).isLessThan(Lab.head(server));

            lab.run(2 * SyncThreshold.KEEPALIVE_INTERVAL_MS.value());
            assertThat(MeshOracle.acknowledged(Lab.process(server), device)).isEqualTo(Lab.head(server));
        }
    }
}
