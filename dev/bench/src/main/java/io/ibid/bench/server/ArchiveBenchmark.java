package io.ibid.bench.server;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Better;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import io.ibid.cluster.archive.ArchiveSettings;
import io.ibid.cluster.archive.ContinuousArchive;
import io.ibid.cluster.objects.store.FolderStore;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.server.database.DatabaseArchive;
import io.ibid.server.tls.TlsChoice;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.LongFunction;

/** Single inserts over HTTP into a server that archives to a folder. The reference is a server without an archive. */
record ArchiveBenchmark(String name, Duration turn) implements Benchmark {
    private static final double GOAL = 0.9;
    private static final long FLUSH_TIMEOUT_MINUTES = 2;

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        Path destination = settings.folder().resolve("archive");
        ArchiveSettings archiving =
                new ArchiveSettings(() -> new FolderStore(destination), ArchiveSettings.STANDARD_RETENTION);
        DatabaseOptions options = DatabaseOptions.server(settings.folder().resolve("archived"), BenchServer.DATABASE);
        try (ContinuousArchive archive = ContinuousArchive.open(archiving, options);
                BenchServer archived = new BenchServer(options.recordedBy(archive), server -> server.archive(archive));
                BenchServer plain = new BenchServer(settings.folder().resolve("plain"), new TlsChoice.LoopbackOnly())) {
            LongFunction<String> body = WritesBenchmark.insertBodies();
            Load ours = Load.overHttp(turn, archived.port(), body, WritesBenchmark.ONE_ID);
            Load reference = Load.overHttp(turn, plain.port(), body, WritesBenchmark.ONE_ID);
            Rounds rounds = Rounds.take(
                    settings,
                    1,
                    Better.HIGHER,
                    List.of(untilArchived(ours, archive.of(BenchServer.DATABASE)), reference));
            return List.of(rounds.compare(name, "no-archive", 1, "requests/s", Better.HIGHER, GOAL));
        }
    }

    /** Counts the time until the load's writes are archived, so that no work is left for the reference's turn. */
    private static Rounds.Side untilArchived(Load load, DatabaseArchive archive) {
        return slice -> {
            long requestsBefore = load.requests();
            long startNs = System.nanoTime();
            load.measure(slice);
            archive.flush()
                    .copy()
                    .orTimeout(FLUSH_TIMEOUT_MINUTES, TimeUnit.MINUTES)
                    .join();
            return (load.requests() - requestsBefore) * 1e9 / (System.nanoTime() - startNs);
        };
    }
}
