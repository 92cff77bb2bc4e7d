package io.ibid.bench.server;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.bench.server.ServerProcess.Gauge;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;

/**
 * All devices of a server dial at the same moment. Each has missed one document. The time ends when the last one has
 * it, and the server has stored the small peer info of all. Three storms are measured once each, whatever the number of
 * rounds: after a restart with a plain port, as behind a proxy; after a restart with TLS; and with TLS after an outage
 * of the network, which the server's process survives.
 */
record ReconnectStormBenchmark(String name, int devices) implements Benchmark {
    private static final double GOAL_SECONDS = 60;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        Fleet.requireFileLimit(devices);
        try (Deployment deployment =
                Deployment.start(settings.folder(), devices, ServerProcess.STORES, false, Filter.CONDITION)) {
            deployment.restartServer(false);
            List<Measurement> lines = new ArrayList<>(storm(name, deployment));
            deployment.restartServer(true);
            lines.addAll(storm(name + "-tls", deployment));
            deployment.disconnectAll();
            lines.addAll(storm(name + "-tls-outage", deployment));
            return lines;
        }
    }

    private List<Measurement> storm(String row, Deployment deployment) throws IOException, InterruptedException {
        try (HttpConnection http = deployment.connect()) {
            for (int store = 0; store < ServerProcess.STORES; store++) {
                deployment.writeToStore(http, store);
            }
        }
        long retriesBefore = deployment.retries();
        Duration processorBefore = deployment.processorTime();
        long startNs = System.nanoTime();
        deployment.reconnectAll();
        double seconds = (System.nanoTime() - startNs) / 1e9;
        double processorMs = deployment.processorTime().minus(processorBefore).toNanos() / 1e6 / devices;
        double retries = (double) deployment.retries() - retriesBefore;
        double megabytes = deployment.read(Gauge.LIVE_BYTES) / 1e6;
        deployment.requireAllConnected();
        return List.of(
                Figure.of(row, "goal", List.of(seconds), GOAL_SECONDS, "s", Better.LOWER, GOAL_SECONDS),
                Figure.of(
                        row + "-heap",
                        "limit",
                        List.of(megabytes),
                        ServerProcess.HEAP_BYTES / 1e6,
                        "MB",
                        Better.LOWER,
                        null),
                Figure.of(row + "-cpu", "none", List.of(processorMs), Double.NaN, "ms/device", Better.LOWER, null),
                Figure.of(row + "-retries", "none", List.of(retries), Double.NaN, "dials", Better.LOWER, null));
    }
}
