package io.ibid.testbed.radio;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.testbed.radio.RadioContract.Device;
import io.ibid.testbed.radio.SimulatedAir.Physics;
import io.ibid.testkit.Wait;
import io.ibid.transports.DittoByteStream;
import io.ibid.transports.DittoRadio;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Test;

class SimulatedAirTest {
    private static final class FirstHandle extends CompletableFuture<String> implements DittoRadio.Listener {
        @Override
        public void onSeen(String handle, byte[] advertisement, int rssi) {
            complete(handle);
        }

        @Override
        public void onAccepted(DittoByteStream stream) {}

        @Override
        public void onCondition(List<DittoRadio.Problem> problems) {}
    }

    @Test
    void it_keeps_the_contract_of_drivers() throws Exception {
        try (SimulatedAir air = new SimulatedAir(Physics.FAST)) {
            SimulatedAdapter one = air.add(0, 0);
            SimulatedAdapter other = air.add(15, 0);
            new RadioContract(Wait.LIMIT).check(new Device(one, one::setPowered), new Device(other, other::setPowered));
        }
    }

    @Test
    void links_obey_the_simulated_physics() throws Exception {
        try (SimulatedAir air = new SimulatedAir(new Physics(15, 0, 2, 20_000, 10));
                var threads = Executors.newVirtualThreadPerTaskExecutor()) {
            SimulatedAdapter walker = air.add(0, 0);
            DittoRadio listener = air.add(0, 0).open(new FirstHandle());
            FirstHandle handle = new FirstHandle();
            DittoRadio dialler = walker.open(handle);
            listener.advertise(new byte[10]);
            dialler.scan(DittoRadio.ScanMode.LOW_POWER);
            Callable<DittoByteStream> dial = () -> dialler.dial(handle.get());
            Callable<Void> send = () -> {
                dial.call().output().write(new byte[2_000]);
                return null;
            };
            assertThat(handle).succeedsWithin(Wait.LIMIT);

            long start = System.nanoTime();
            threads.invokeAll(List.of(send, send));
            assertThat(Duration.ofNanos(System.nanoTime() - start)).isGreaterThan(Duration.ofMillis(199));
            assertThat(walker.sentBytes()).isEqualTo(4_000);
            assertThatThrownBy(dial::call).hasMessageContaining("no room");

            walker.moveTo(15.1, 0);
            assertThat(walker.linkCount()).isZero();
            assertThatThrownBy(dial::call).hasMessageContaining("does not answer");
            walker.moveTo(15, 0);
            dial.call();
            listener.advertise(new byte[10]);
            assertThatThrownBy(dial::call).hasMessageContaining("does not answer");
        }
    }
}
