package io.ibid.bench.cold;

import io.ibid.bench.Benchmark;
import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.Better;
import io.ibid.bench.ChildProgram;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import io.ibid.bench.libibid.RxdbReference;
import io.ibid.peer.transport.tls.SharedKey;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The first sync between two fresh JVMs that start from a class cache, as the guide describes it, beside RxDB. Ibid
 * encrypts its stores and its link.
 */
record CachedSyncBenchmark(String name, int documents) implements Benchmark {
    private static final int ROUNDS_MAX = 3;
    private static final double GOAL = 1;
    private static final boolean HAS_AOT_CACHE = Runtime.version().feature() >= 25;

    /** The reference needs Node. */
    @Override
    public boolean runsByDefault() {
        return false;
    }

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        LoadedFolder loaded = LoadedFolder.create(settings, StoreVariant.ENCRYPTED, documents);
        Path keyFile = Files.writeString(settings.folder().resolve("shared.pem"), SharedKey.generatePem());
        String key = "-D" + App.SHARED_KEY_FILE + "=" + keyFile;
        Path cache = train(settings.folder(), loaded, key);
        // With the last option, a JVM fails if it cannot use the cache.
        List<String> options = HAS_AOT_CACHE
                ? List.of(key, "-XX:AOTCache=" + cache, "-XX:AOTMode=on")
                : List.of(key, "-XX:SharedArchiveFile=" + cache, "-Xshare:on");
        RxdbReference rxdb = new RxdbReference(settings.folder());
        List<List<Double>> wallMs = List.of(new ArrayList<>(), new ArrayList<>());
        List<List<Double>> cpuMs = List.of(new ArrayList<>(), new ArrayList<>());
        for (int round = 0; round < Math.min(ROUNDS_MAX, settings.rounds()); round++) {
            try (AppPair pair = new AppPair(loaded, options, options)) {
                AppPair.Cost cost = pair.firstSync(documents);
                wallMs.getFirst().add(cost.wallMs());
                cpuMs.getFirst().add(cost.cpuMs());
            }
            RxdbReference.FirstSync reference = rxdb.firstSync(documents);
            wallMs.getLast().add(reference.wallMs());
            cpuMs.getLast().add(reference.cpuMs());
        }
        return List.of(line(name, wallMs, "ms", GOAL), line(name + "-cpu", cpuMs, "ms CPU", null));
    }

    private static Measurement line(String row, List<List<Double>> sides, String unit, @Nullable Double goal) {
        return Rounds.of(sides).compare(row, RxdbReference.NAME, 1, unit, Better.LOWER, goal);
    }

    /** Returns the cache of one run, in which the app receives the documents and passes them on. */
    private Path train(Path folder, LoadedFolder loaded, String key) throws IOException {
        Path cache = folder.resolve("classes");
        String output = (HAS_AOT_CACHE ? "-XX:AOTCacheOutput=" : "-XX:ArchiveClassesAtExit=") + cache;
        // Nobody reads the JVM's warnings about classes that it skips, so they could fill its stdout.
        try (AppPair pair = new AppPair(loaded, List.of(key), List.of(key, output, "-Xlog:disable"));
                AppProcess next = new AppProcess(folder.resolve("next"), loaded.store(), List.of(key))) {
            var unused = pair.firstSync(documents);
            int port = ChildProgram.freePort();
            pair.receiver().call("listen", port);
            next.call("subscribe");
            next.call("connect", port);
            next.call("await", documents);
        }
        if (Files.notExists(cache)) {
            throw new BenchmarkFailure("this Java has written no class cache; the class path must consist of jars");
        }
        return cache;
    }
}
