package io.ibid.bench.server;

import com.sun.management.UnixOperatingSystemMXBean;
import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.Figure;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import io.ibid.bench.server.ServerProcess.Gauge;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.time.Duration;
import java.util.List;

/**
 * What logged-in, synced and idle devices cost a server, over WebSockets with TLS: its memory for each, its processor time for their
 * keepalives, and the rate at which they connected. Measured once, whatever the number of rounds.
 */
record IdleDevicesBenchmark(String name, int devices, Duration idle) implements Benchmark {
    private static final double GOAL_KB = 40;

    /** These connect before the baseline is taken, so that what the server allocates once does not count. */
    private static final int BASELINE_DEVICES = 20;

    /** For jars, the store and the baseline's devices. */
    private static final int OTHER_FILES = 500;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        requireFileLimit();
        try (ServerProcess server = new ServerProcess(settings.folder());
                Fleet fleet = new Fleet(server.sockets(), server.port())) {
            fleet.connect(fleet.logIn(BASELINE_DEVICES));
            long baselineBytes = server.read(Gauge.LIVE_BYTES);

            List<DeviceLogin> logins = fleet.logIn(devices);
            long startNs = System.nanoTime();
            fleet.connect(logins);
            double connectsPerSecond = devices * 1e9 / (System.nanoTime() - startNs);

            Thread.sleep(idle);
            double busyPercent = busyPercent(server);
            double kilobytes = (server.read(Gauge.LIVE_BYTES) - baselineBytes) / 1e3 / devices;
            fleet.requireAllConnected(server.read(Gauge.CONNECTED_DEVICES));
            return List.of(
                    Figure.of(name, "goal", List.of(kilobytes), GOAL_KB, "KB/device", Better.LOWER, GOAL_KB),
                    Figure.of(name + "-cpu", "one-core", List.of(busyPercent), 100, "%", Better.LOWER, null),
                    Figure.of(
                            name + "-connect",
                            "none",
                            List.of(connectsPerSecond),
                            Double.NaN,
                            "devices/s",
                            Better.HIGHER,
                            null));
        }
    }

    /** The share of one core that the server uses during one more idle period. */
    private double busyPercent(ServerProcess server) throws InterruptedException {
        Duration before = server.processorTime();
        long startNs = System.nanoTime();
        Thread.sleep(idle);
        return 100.0 * server.processorTime().minus(before).toNanos() / (System.nanoTime() - startNs);
    }

    /** The server's process inherits the limit, and needs as many files. */
    private void requireFileLimit() {
        int needed = devices + OTHER_FILES;
        if (ManagementFactory.getOperatingSystemMXBean() instanceof UnixOperatingSystemMXBean system
                && system.getMaxFileDescriptorCount() < needed) {
            throw new BenchmarkFailure(devices + " devices need " + needed + " open files, but the limit is "
                    + system.getMaxFileDescriptorCount() + "; raise it with ulimit -n");
        }
    }
}
