package io.ibid.bench.custody;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.ChildJvm;
import io.ibid.bench.Measurement;
import io.ibid.bench.Resources;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.bench.links.LoginWebhook;
import io.ibid.bench.server.BenchServer;
import java.io.File;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/**
 * Compares the devices' processor time for one order with that of another release. Each side has its own JVM, and its own
 * server of this build, whose time does not count.
 *
 * @param releaseClassPath has the other release's Java SDK and store
 */
public record CustodyCostBenchmark(
        OrderWork work, int orders, @Nullable String releaseClassPath) implements Benchmark {
    private static final String VARIABLE = "IBID_BENCH_RELEASE";
    private static final double RATIO_MAX = 1.05;

    /** Another release's class path may have a logger that writes everything to the responses. */
    private static final String NO_LOG = "-Dslf4j.provider=org.slf4j.helpers.NOP_FallbackServiceProvider";

    /** Both sides get equally many, because their compilers are not those of this JVM. */
    private static final int WARM_UP_ROUNDS = 12;

    /** Returns the rows {@code custody/*}. */
    public static List<Benchmark> all() {
        String release = System.getenv(VARIABLE);
        return List.of(
                new CustodyCostBenchmark(OrderWork.TILL, 500, release),
                new CustodyCostBenchmark(OrderWork.MESH, 500, release));
    }

    @Override
    public String name() {
        return "custody/" + work.name().toLowerCase(Locale.ROOT);
    }

    @Override
    public boolean runsByDefault() {
        return false;
    }

    @Override
    public List<Measurement> run(Settings settings) throws IOException {
        if (releaseClassPath == null) {
            throw new BenchmarkFailure("set " + VARIABLE + " to the output of another release's ./ibid classpath");
        }
        try (Resources resources = new Resources()) {
            String own = System.getProperty("java.class.path");
            List<ChildJvm> sides = List.of(
                    start(resources, settings.folder().resolve("own"), own),
                    start(
                            resources,
                            settings.folder().resolve("release"),
                            releaseClassPath + File.pathSeparator + benchClasses()));
            List<List<Double>> millis = List.of(new ArrayList<>(), new ArrayList<>());
            for (int round = settings.warms() ? -WARM_UP_ROUNDS : 0; round < settings.rounds(); round++) {
                for (int turn = 0; turn < sides.size(); turn++) {
                    int side = Math.floorMod(round + turn, sides.size());
                    double value = millisPerOrder(sides.get(side));
                    if (round >= 0) {
                        millis.get(side).add(value);
                    }
                }
            }
            return List.of(Rounds.of(millis).compare(name(), "release", 1, "ms", Better.LOWER, RATIO_MAX));
        }
    }

    private static Path benchClasses() {
        return Path.of(URI.create(OrderWork.class
                .getProtectionDomain()
                .getCodeSource()
                .getLocation()
                .toString()));
    }

    private ChildJvm start(Resources resources, Path folder, String classPath) throws IOException {
        LoginWebhook webhook = resources.add(new LoginWebhook(Duration.ofDays(1)));
        BenchServer server = resources.add(BenchServer.forDevices(folder.resolve("server"), webhook.provider()));
        ChildJvm devices = resources.add(
                new ChildJvm(classPath, OrderWork.class, List.of(NO_LOG), work.name(), folder, server.port()));
        requireReady(devices.readLine());
        server.setSyncing(work == OrderWork.TILL);
        return devices;
    }

    private static void requireReady(String response) {
        if (!response.equals(OrderWork.READY)) {
            throw new BenchmarkFailure("the devices have responded: " + response);
        }
    }

    private double millisPerOrder(ChildJvm devices) {
        Duration before = devices.processorTime();
        requireReady(devices.call(Integer.toString(orders)));
        return devices.processorTime().minus(before).toNanos() / 1e6 / orders;
    }
}
