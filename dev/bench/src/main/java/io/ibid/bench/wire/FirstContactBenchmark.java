package io.ibid.bench.wire;

import io.ibid.Ditto;
import io.ibid.DittoConfig;
import io.ibid.DittoFactory;
import io.ibid.DittoQueryResult;
import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.peer.discovery.InterfaceFilter;
import io.ibid.peer.transport.tls.SharedKey;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * From {@code sync.start()} until a device has a document of a neighbor that is already running, through the SDK, with
 * mDNS on loopback and TLS. The first row starts with an empty folder. The second opens that folder again, so the
 * device knows where it last met the neighbor.
 */
record FirstContactBenchmark(String name) implements Benchmark {
    private static final double NEW_MS_MAX = 2_000;
    private static final double KNOWN_MS_MAX = 500;

    /**
     * An mDNS responder repeats a record at most once a second, and a device needs a moment to remember its neighbor.
     */
    private static final long PAUSE_MS = 1_500;

    @Override
    public List<Measurement> run(Settings settings) throws InterruptedException {
        List<Double> newMs = new ArrayList<>();
        List<Double> knownMs = new ArrayList<>();
        String key = SharedKey.generatePem();
        String interfaces = System.setProperty(InterfaceFilter.PROPERTY, "loopback");
        try (Ditto neighbor = open(settings.folder().resolve("neighbor"), key)) {
            neighbor.sync.start();
            for (int round = 0; round < settings.rounds(); round++) {
                Path folder = settings.folder().resolve("device-" + round);
                newMs.add(contactMs(neighbor, folder, key, "new-" + round));
                knownMs.add(contactMs(neighbor, folder, key, "known-" + round));
            }
        } finally {
            if (interfaces == null) {
                System.clearProperty(InterfaceFilter.PROPERTY);
            } else {
                System.setProperty(InterfaceFilter.PROPERTY, interfaces);
            }
        }
        return List.of(
                Figure.of(name, "goal", newMs, NEW_MS_MAX, "ms", Better.LOWER, NEW_MS_MAX),
                Figure.of(name + "-known", "goal", knownMs, KNOWN_MS_MAX, "ms", Better.LOWER, KNOWN_MS_MAX));
    }

    private static Ditto open(Path folder, String key) {
        Ditto ditto = DittoFactory.create(new DittoConfig.Builder("mesh")
                .smallPeersOnlyConnect(key)
                .persistenceDirectory(folder)
                .build());
        ditto.sync.registerSubscription("SELECT * FROM c");
        return ditto;
    }

    private static double contactMs(Ditto neighbor, Path folder, String key, String id) throws InterruptedException {
        Map<String, Object> arguments = Map.of("id", id);
        neighbor.store
                .execute("INSERT INTO c DOCUMENTS ({'_id': :id})", arguments)
                .close();
        try (Ditto device = open(folder, key)) {
            long start = System.nanoTime();
            device.sync.start();
            Peers.await("the first document", () -> {
                try (DittoQueryResult result = device.store.execute("SELECT _id FROM c WHERE _id = :id", arguments)) {
                    return !result.getItems().isEmpty();
                }
            });
            double ms = (System.nanoTime() - start) / 1e6;
            Thread.sleep(PAUSE_MS);
            return ms;
        }
    }
}
