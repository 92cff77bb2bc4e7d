package io.ibid.bench.cold;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.ChildProgram;
import io.ibid.bench.Measurement;
import io.ibid.bench.ProcessCounters;
import io.ibid.bench.Resources;
import io.ibid.bench.Samples;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.peer.discovery.InterfaceFilter;
import io.ibid.peer.transport.tls.SharedKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;

/**
 * Measures how often the threads of an idle device wake in the background profile. Six processes run mDNS on loopback,
 * and each keeps five links with TLS. The processes use the stores in rotation. The second row counts the JVM's own
 * threads, which an empty program has too. Needs Linux.
 */
record WakeUpBenchmark(String name) implements Benchmark {
    private static final int DEVICES = 6;
    private static final double GOAL = 1;
    private static final String UNIT = "wake-ups/s";

    /** The last change is followed by an empty unit after 30 s, and by the saving of its token a minute later. */
    private static final Duration SETTLING = Duration.ofMinutes(2);

    /** Linux keeps 15 characters of a thread's name. The carriers of virtual threads count as Ibid's threads. */
    private static final Pattern JVM_THREAD =
            Pattern.compile("(VM|G1|GC|C1|C2) .*|Monitor Deflati|Service Thread|Sweeper thread|Common-Cleaner");

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        ProcessCounters.require();
        Duration window = Duration.ofMillis(SyncThreshold.BACKGROUND_TICK_MS.value() * settings.size(1, 6));
        Samples ours = new Samples(name, UNIT);
        Samples jvm = new Samples(name + "-jvm", UNIT);
        try (Resources resources = new Resources()) {
            List<AppProcess> devices = startMesh(settings, resources);
            Thread.sleep(SETTLING);
            List<Map<ProcessCounters.Task, Long>> before = new ArrayList<>();
            for (AppProcess device : devices) {
                before.add(device.counters().wakeUps());
            }
            Thread.sleep(window);
            for (int i = 0; i < DEVICES; i++) {
                Map<ProcessCounters.Task, Long> after =
                        devices.get(i).counters().wakeUps();
                ours.add(store(settings, i), count(before.get(i), after, false) / (double) window.toSeconds());
                jvm.add(store(settings, i), count(before.get(i), after, true) / (double) window.toSeconds());
            }
            if (devices.stream().anyMatch(device -> device.call("links", 0) != DEVICES - 1)) {
                throw new BenchmarkFailure("an idle device has lost a link");
            }
        }
        List<Measurement> lines = new ArrayList<>(ours.bounded(GOAL));
        lines.addAll(jvm.lines(null));
        return lines;
    }

    private static StoreVariant store(Settings settings, int device) {
        return settings.stores().get(device % settings.stores().size());
    }

    private static List<AppProcess> startMesh(Settings settings, Resources resources) throws IOException {
        Path key = Files.writeString(settings.folder().resolve("shared.pem"), SharedKey.generatePem());
        List<String> options =
                List.of("-D" + App.SHARED_KEY_FILE + "=" + key, "-D" + InterfaceFilter.PROPERTY + "=loopback");
        List<AppProcess> devices = new ArrayList<>();
        for (int i = 0; i < DEVICES; i++) {
            devices.add(resources.add(
                    new AppProcess(settings.folder().resolve("device-" + i), store(settings, i), options)));
        }
        List<Integer> ports = new ArrayList<>();
        for (AppProcess device : devices) {
            device.call("insert", "{\"counter\": 0}");
            device.call("subscribe");
            int port = ChildProgram.freePort();
            device.call("listen", port);
            ports.forEach(earlier -> device.call("connect", earlier)); // discovery alone settles on fewer links
            ports.add(port);
        }
        for (AppProcess device : devices) {
            device.call("links", DEVICES - 1);
            device.call("await", DEVICES);
            device.call("discover");
        }
        devices.forEach(device -> device.call("background"));
        return devices;
    }

    private static long count(
            Map<ProcessCounters.Task, Long> before, Map<ProcessCounters.Task, Long> after, boolean ofJvm) {
        return after.entrySet().stream()
                .filter(thread -> JVM_THREAD.matcher(thread.getKey().name()).matches() == ofJvm)
                .mapToLong(thread -> thread.getValue() - before.getOrDefault(thread.getKey(), 0L))
                .sum();
    }
}
