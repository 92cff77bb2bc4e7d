package io.ibid.bench.radio;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Resources;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.bench.custody.OrderTablet;
import io.ibid.bench.links.LoginWebhook;
import io.ibid.bench.server.BenchServer;
import io.ibid.testbed.radio.SimulatedAir;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/** Compares the time in which an order crosses two tablets that may only read it with that across two writers. */
record ReaderChainBenchmark(String name, int ordersPerRound) implements Benchmark {
    private static final double RATIO_MAX = 1.5;
    private static final int TABLETS = 4;

    /** The radio reaches only the next tablet. */
    private static final double METRES_APART = 10;

    /** Lets the acknowledgements of an order end before the next. */
    private static final long PAUSE_MS = 200;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        try (Resources resources = new Resources()) {
            List<Rounds.Side> sides = List.of(
                    chain(resources, settings.folder().resolve("readers"), /* relaysMayWrite= */ false),
                    chain(resources, settings.folder().resolve("writers"), /* relaysMayWrite= */ true));
            return List.of(Rounds.take(settings, ordersPerRound, Better.LOWER, sides)
                    .compare(name, "writers", 1, "ms", Better.LOWER, RATIO_MAX));
        }
    }

    /** The tablets log in at a server, which is gone before they start to sync. The warm-up covers their first dials. */
    private static Rounds.Side chain(Resources resources, Path folder, boolean relaysMayWrite) throws IOException {
        SimulatedAir air = resources.add(new SimulatedAir(SimulatedAir.Physics.BLUETOOTH_LE));
        List<OrderTablet> tablets = new ArrayList<>();
        try (LoginWebhook webhook = new LoginWebhook(Duration.ofDays(1));
                BenchServer server = BenchServer.forDevices(folder.resolve("server"), webhook.provider())) {
            for (int i = 0; i < TABLETS; i++) {
                boolean mayWrite = relaysMayWrite || i == 0 || i == TABLETS - 1;
                tablets.add(resources.add(
                        new OrderTablet(folder.resolve("tablet" + i), server.port(), "user" + i, mayWrite)));
            }
        }
        for (int i = 0; i < TABLETS; i++) {
            OrderTablet tablet = tablets.get(i);
            tablet.ditto.updateTransportConfig(
                    config -> config.peerToPeer().bluetoothLe().isEnabled(true));
            tablet.ditto.sync.setRadio(air.add(i * METRES_APART, 0));
            tablet.subscribe();
            tablet.ditto.sync.start();
        }
        return order -> {
            long startNs = System.nanoTime();
            tablets.getFirst().take(order);
            tablets.getLast().awaitOpen(order);
            double millis = (System.nanoTime() - startNs) / 1e6;
            Thread.sleep(PAUSE_MS);
            return millis;
        };
    }
}
