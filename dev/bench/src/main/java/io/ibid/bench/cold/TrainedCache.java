package io.ibid.bench.cold;

import io.ibid.bench.BenchmarkFailure;
import io.ibid.bench.ChildProgram;
import io.ibid.bench.Documents;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/** The JDK's class cache for an {@link App}, from a run of the same size as that of the templates' {@code SyncTraining}. */
final class TrainedCache {
    private static final boolean HAS_AOT_CACHE = Runtime.version().feature() >= 25;
    private static final int DOCUMENTS = 5_000;
    private static final int UPDATES = 200;

    private TrainedCache() {}

    /** Returns the options with which a JVM starts from the cache, and fails if it cannot. */
    static List<String> options(Settings settings) throws IOException {
        Path cache = settings.folder().resolve("classes");
        String output = (HAS_AOT_CACHE ? "-XX:AOTCacheOutput=" : "-XX:ArchiveClassesAtExit=") + cache;
        LoadedFolder loaded = LoadedFolder.create(settings, StoreVariant.SORTED, DOCUMENTS);
        // Nobody reads the JVM's warnings about classes that it skips, so they could fill its stdout.
        try (AppPair pair = new AppPair(loaded, List.of(output, "-Xlog:disable"));
                AppProcess next = new AppProcess(settings.folder().resolve("next"), loaded.store(), List.of())) {
            pair.firstSync(DOCUMENTS);
            for (String id : Documents.loadedIds(UPDATES)) {
                pair.receiver().call("update", id);
            }
            int port = ChildProgram.freePort();
            pair.receiver().call("listen", port);
            next.call("subscribe");
            next.call("connect", port);
            next.call("await", DOCUMENTS);
        }
        if (Files.notExists(cache)) {
            throw new BenchmarkFailure("this Java has written no class cache; the class path must consist of jars");
        }
        return HAS_AOT_CACHE
                ? List.of("-XX:AOTCache=" + cache, "-XX:AOTMode=on")
                : List.of("-XX:SharedArchiveFile=" + cache, "-Xshare:on");
    }
}
