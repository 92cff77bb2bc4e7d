package io.ibid.testbed.radio;

import io.ibid.peer.platform.Threads;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;

/**
 * A plane on which {@link SimulatedAdapter}s move, hear each other and connect. Thread-safe; its monitor guards all
 * adapters.
 */
public final class SimulatedAir implements AutoCloseable {
    /**
     * @param loss the share of advertisements that are missed, of dials that fail, and of packets that are sent again
     * @param linksMax the maximum number of links of each adapter
     * @param bytesPerSecond the rate at which an adapter sends and receives on all its links together
     */
    public record Physics(
            double rangeMetres, double loss, int linksMax, int bytesPerSecond, int advertisingIntervalMs) {
        public static final Physics BLUETOOTH_LE = new Physics(15, 0.05, 7, 20_000, 250);

        /** For tests that are not about speed or loss. */
        public static final Physics FAST = new Physics(15, 0, 7, 10_000_000, 10);
    }

    final Physics physics;
    final List<SimulatedAdapter> adapters = new CopyOnWriteArrayList<>();
    volatile Consumer<byte[]> eavesdropper = bytes -> {};

    private final Random random = new Random();
    private final Thread advertiser = Threads.daemon("ibid-simulated-air", this::advertiseRepeatedly);

    public SimulatedAir(Physics physics) {
        this.physics = physics;
        advertiser.start();
    }

    /** Places an adapter, in metres. */
    public SimulatedAdapter add(double x, double y) {
        SimulatedAdapter adapter = new SimulatedAdapter(this, x, y);
        adapters.add(adapter);
        return adapter;
    }

    /** The listener gets every new advertisement and every packet, on any thread. */
    public void eavesdrop(Consumer<byte[]> listener) {
        eavesdropper = listener;
    }

    boolean loses() {
        return random.nextDouble() < physics.loss();
    }

    String newAddress() {
        return "%012X".formatted(random.nextLong(1L << 48));
    }

    private void advertiseRepeatedly() {
        for (long round = 0; !advertiser.isInterrupted(); round++) {
            for (SimulatedAdapter scanner : adapters) {
                for (SimulatedAdapter sender : adapters) {
                    scanner.listenTo(sender, round);
                }
            }
            LockSupport.parkNanos(physics.advertisingIntervalMs() * 1_000_000L);
        }
    }

    @Override
    public void close() {
        advertiser.interrupt();
        adapters.forEach(SimulatedAdapter::cutLinks);
    }
}
