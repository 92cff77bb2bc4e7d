package io.ibid.bench.server;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.bench.server.ServerProcess.Gauge;
import java.io.IOException;
import java.time.Duration;
import java.util.List;

/**
 * Measures the cost of logged-in, synced and idle devices to a server, over WebSockets with TLS: its memory per device,
 * its processor time for their keepalives, and the rate at which they connected. Their handshakes share the cores with
 * the server, so its processor time for a connection is reported too. Measured once, regardless of the number of
 * rounds.
 *
 * @param earlierFleets how many other fleets of this size connect and leave first, so that the server's code is compiled
 */
record IdleDevicesBenchmark(String name, int devices, int earlierFleets, Duration idle) implements Benchmark {
    private static final double GOAL_KB = 40;

    /** These connect before the baseline is taken, so that what the server allocates once does not count. */
    private static final int BASELINE_DEVICES = 20;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        Fleet.requireFileLimit(devices);
        try (ServerProcess server = new ServerProcess(settings.folder(), true, Filter.CONDITION);
                Fleet fleet = new Fleet()) {
            warmUp(server);
            fleet.connect(server, Fleet.logIn(server, BASELINE_DEVICES), ServerProcess.STORES);
            long baselineBytes = server.read(Gauge.LIVE_BYTES);

            List<DeviceLogin> logins = Fleet.logIn(server, devices);
            Duration processorBefore = server.processorTime();
            long startNs = System.nanoTime();
            fleet.connect(server, logins, ServerProcess.STORES);
            double connectsPerSecond = devices * 1e9 / (System.nanoTime() - startNs);

            double connectMs = server.processorTime().minus(processorBefore).toNanos() / 1e6 / devices;
            Thread.sleep(idle);
            double busyPercent = busyPercent(server);
            double kilobytes = (server.read(Gauge.LIVE_BYTES) - baselineBytes) / 1e3 / devices;
            fleet.requireAllConnected(server);
            List<Measurement> lines = List.of(
                    Figure.of(name, "goal", List.of(kilobytes), GOAL_KB, "KB/device", Better.LOWER, GOAL_KB),
                    Figure.of(name + "-cpu", "one-core", List.of(busyPercent), 100, "%", Better.LOWER, null),
                    Figure.of(
                            name + "-connect",
                            "none",
                            List.of(connectsPerSecond),
                            Double.NaN,
                            "devices/s",
                            Better.HIGHER,
                            null),
                    Figure.of(
                            name + "-connect-cpu",
                            "none",
                            List.of(connectMs),
                            Double.NaN,
                            "ms/device",
                            Better.LOWER,
                            null));
            // The server frees memory of the earlier fleets after the baseline, which spoils the first figure.
            return earlierFleets == 0 ? lines : lines.subList(1, lines.size());
        }
    }

    private void warmUp(ServerProcess server) throws IOException, InterruptedException {
        for (int i = 0; i < earlierFleets; i++) {
            try (Fleet earlier = new Fleet()) {
                earlier.connect(server, Fleet.logIn(server, devices), ServerProcess.STORES);
                earlier.disconnectFrom(server);
            }
        }
    }

    /** Returns the share of one core that the server uses during one more idle period. */
    private double busyPercent(ServerProcess server) throws InterruptedException {
        Duration before = server.processorTime();
        long startNs = System.nanoTime();
        Thread.sleep(idle);
        return 100.0 * server.processorTime().minus(before).toNanos() / (System.nanoTime() - startNs);
    }
}
