package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Link;
import io.ibid.core.env.LinkProfile;
import io.ibid.core.env.Links;
import io.ibid.core.mesh.CandidateStatus;
import io.ibid.core.mesh.RadioScheduler;
import io.ibid.core.mesh.RadioScheduler.Scan;
import io.ibid.core.mesh.RadioScheduler.Sighting;
import io.ibid.core.threshold.ThresholdGroup;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.network.Route;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Crosses every threshold of the radio scheduler. */
class ScanThresholdTest {

    @Test
    void both_sides_of_every_threshold_give_the_right_result() {
        Tuning tiny = Tuning.production()
                .with(TransportThreshold.HEARD_DEVICES, 2)
                .with(TransportThreshold.FAILED_HANDLES, 2);
        try (Tuning.Scope scope = tiny.install()) {
            theSmallerPrefixDialsFirst();
            theLargerPrefixDialsAfterFiveSeconds();
            aDeviceThatHasLeftIsNotDialed();
            aSettledMeshScansATenthOfTheTime();
            devicesAreBoundedAndExpire();
            aFlickeringDeviceDoesNotKeepTheScanOn();
            aFailedHandleGivesWay();
            aRelayedDialDoesNotNameTheCandidate();
        }
        assertThat(tiny.coverage().gaps(ThresholdGroup.SCAN.members())).isEmpty();
    }

    private static void theSmallerPrefixDialsFirst() {
        RadioLab radios = new RadioLab();
        SimulatedPeer smaller = radios.device(0);
        SimulatedPeer larger = radios.device(5);
        assertThat(radios.msUntil(() -> MeshLab.areLinked(smaller, larger))).isLessThan(2_000);
        radios.lab.run(400_000);
        assertThat(smaller.antenna().dials())
                .as("although the addresses have changed")
                .isOne();
        assertThat(larger.antenna().dials()).isZero();
        assertThat(MeshLab.status(larger).state()).isEqualTo(CandidateStatus.State.CONNECTED);
    }

    private static void theLargerPrefixDialsAfterFiveSeconds() {
        RadioLab radios = new RadioLab();
        radios.device(0).antenna().scheduler().stop("it only advertises");
        SimulatedPeer larger = radios.device(5);
        assertThat(radios.msUntil(() -> larger.antenna().dials() == 1)).isBetween(5_000L, 5_600L);
    }

    private static void aDeviceThatHasLeftIsNotDialed() {
        RadioLab radios = new RadioLab();
        SimulatedPeer device = radios.device(0);
        device.antenna().scheduler().onSeen(0, "passer-by", -50);
        radios.lab.run(20_000);
        assertThat(device.antenna().dials()).isZero();
    }

    private static void aSettledMeshScansATenthOfTheTime() {
        Recorder radio = new Recorder();
        radio.mesh.lab.run(310_000);
        assertThat(radio.advertisements).isEqualTo(2);
        SimulatedPeer neighbor = radio.mesh.peer();
        MeshLab.database(neighbor).sync().connect(radio.device.address());
        radio.assertScanAfter(29_000, Scan.CONTINUOUS);
        radio.assertScanAfter(2_000, Scan.LOW_POWER);
        neighbor.die(false);
        radio.assertScanAfter(60_000, Scan.CONTINUOUS);
        radio.scheduler.setBackground(true);
        radio.assertScanAfter(0, Scan.LOW_POWER);
        radio.scheduler.stop("switched off");
        radio.assertScanAfter(600_000, Scan.OFF);
        assertThat(radio.advertisements).isEqualTo(2);
    }

    private static void devicesAreBoundedAndExpire() {
        Recorder radio = new Recorder();
        List.of(1, 2, 3).forEach(prefix -> radio.scheduler.onSeen(prefix, "handle", -50));
        radio.mesh.lab.run(9_000);
        assertThat(radio.scheduler.sightings()).hasSize(2).allMatch(Sighting::isInRange);
        radio.mesh.lab.run(2_000);
        assertThat(radio.scheduler.sightings()).hasSize(2).noneMatch(Sighting::isInRange);
        assertThat(MeshLab.database(radio.device).chooser().statuses()).isEmpty();
        radio.scheduler.onSeen(3, "handle", -50);
        assertThat(radio.scheduler.sightings())
                .extracting(Sighting::address)
                .containsExactly("bluetooth:000002", "bluetooth:000003");
        radio.mesh.lab.run(601_000);
        assertThat(radio.scheduler.sightings()).isEmpty();
    }

    private static void aFlickeringDeviceDoesNotKeepTheScanOn() {
        Recorder radio = new Recorder();
        radio.scheduler.setBackground(true);
        radio.scheduler.onSeen(1, "handle", -50);
        radio.assertScanAfter(40_000, Scan.LOW_POWER);
        radio.scheduler.onSeen(1, "handle", -50);
        radio.assertScanAfter(4_000, Scan.LOW_POWER);
        radio.assertScanAfter(2_000, Scan.CONTINUOUS); // its dial is due, and needs a fresh address
        radio.assertScanAfter(10_000, Scan.LOW_POWER);
        radio.mesh.lab.run(60_000);
        radio.scheduler.onSeen(1, "handle", -50);
        radio.assertScanAfter(20_000, Scan.CONTINUOUS);
    }

    private static void aFailedHandleGivesWay() {
        Recorder radio = new Recorder();
        for (int dial = 0; dial < 3; dial++) {
            List.of("genuine", "replay 1", "replay 2").forEach(handle -> radio.scheduler.onSeen(1, handle, -50));
            radio.scheduler.dial("bluetooth:000001", new Links.Dialler() {
                @Override
                public Link.Handler connected(Link link) {
                    throw new AssertionError("the recorder never connects");
                }

                @Override
                public void failed(ConnectionFailure failure) {
                    assertThat(radio.scan).isEqualTo(Scan.CONTINUOUS);
                }
            });
            assertThat(radio.scan).isEqualTo(Scan.OFF);
            radio.mesh.lab.run(100);
        }
        assertThat(radio.dialed).containsExactly("replay 2", "replay 1", "genuine");
    }

    private static void aRelayedDialDoesNotNameTheCandidate() {
        Recorder radio = new Recorder();
        SimulatedPeer other = radio.mesh.peer();
        Route relay = new Route("bluetooth:ffffff", other.address(), LinkProfile.BLUETOOTH_LE, 20_000, 10);
        radio.mesh.lab.network.add(relay);
        radio.scheduler.onSeen(0xff_ffff, "relay", -50);
        radio.mesh.lab.run(5_000);
        assertThat(relay.bytes()).isPositive();
        assertThat(MeshLab.status(radio.device).peer()).isNull();
    }

    /** A radio on which every dial fails. */
    private static final class Recorder implements RadioScheduler.Radio {
        final MeshLab mesh = new MeshLab();
        final SimulatedPeer device = mesh.peer();
        final RadioScheduler scheduler =
                new RadioScheduler(MeshLab.database(device).chooser(), this);
        final List<String> dialed = new ArrayList<>();
        Scan scan = Scan.OFF;
        int advertisements;

        Recorder() {
            scheduler.start();
        }

        void assertScanAfter(long ms, Scan expected) {
            mesh.lab.run(ms);
            assertThat(scan).isEqualTo(expected);
        }

        @Override
        public void advertise() {
            advertisements++;
        }

        @Override
        public void scan(Scan mode) {
            scan = mode;
        }

        @Override
        public void dial(String address, String handle, Links.Dialler dialler) {
            dialed.add(handle);
            mesh.lab.time.after(1_000, () -> dialler.failed("no answer"));
        }
    }
}
