package io.ibid.bench.server;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The time from an HTTP write until a device has the document and its CUT, when all devices subscribe to that document.
 *
 * @param writesPerRound at least 100 for a true p99: a pause delays most deliveries of one write together
 */
record BroadcastBenchmark(String name, int devices, int writesPerRound) implements Benchmark {
    private static final double GOAL_MS = 100;
    private static final int WARM_UP_ROUNDS = 2;

    /** Lets the server process the acknowledgements of the previous write. */
    private static final long PAUSE_MS = 100;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        Fleet.requireFileLimit(devices);
        try (Deployment deployment = Deployment.start(settings.folder(), devices, 1, true, Filter.CONDITION);
                HttpConnection http = deployment.connect()) {
            for (int round = 0; settings.warms() && round < WARM_UP_ROUNDS; round++) {
                sortedDelaysNs(deployment, http);
            }
            long retries = deployment.retries();
            List<Double> medians = new ArrayList<>();
            List<Double> tails = new ArrayList<>();
            List<Double> maxima = new ArrayList<>();
            for (int round = 0; round < settings.rounds(); round++) {
                // Tenures the devices, so that pauses of their process do not count as the server's.
                System.gc();
                List<Long> delays = sortedDelaysNs(deployment, http);
                medians.add(delays.get(delays.size() / 2) / 1e6);
                tails.add(delays.get(delays.size() * 99 / 100) / 1e6);
                maxima.add(delays.getLast() / 1e6);
            }
            deployment.requireNoRetriesSince(retries);
            deployment.requireAllConnected();
            return List.of(
                    Figure.of(name, "goal", tails, GOAL_MS, "ms", Better.LOWER, GOAL_MS),
                    Figure.of(name + "-p50", "none", medians, Double.NaN, "ms", Better.LOWER, null),
                    Figure.of(name + "-max", "none", maxima, Double.NaN, "ms", Better.LOWER, null));
        }
    }

    private List<Long> sortedDelaysNs(Deployment deployment, HttpConnection http)
            throws IOException, InterruptedException {
        List<Long> delays = new ArrayList<>();
        for (int i = 0; i < writesPerRound; i++) {
            Thread.sleep(PAUSE_MS);
            long startNs = System.nanoTime();
            deployment.writeToStore(http, 0);
            deployment.awaitAllDevices().forEach(arrivalNs -> delays.add(arrivalNs - startNs));
        }
        delays.sort(null);
        return delays;
    }
}
