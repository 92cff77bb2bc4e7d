package io.ibid.cli.selftest;

import static io.ibid.cli.selftest.Check.require;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.concurrent.TimeUnit.MILLISECONDS;

import io.ibid.core.storage.file.OpenFile;
import io.ibid.peer.disk.DiskFolder;
import io.ibid.peer.disk.DurableFile;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;

/** The checks of a disk, through the calls that the stores use. Each returns what it has seen, or throws. */
record DiskChecks(Path scratch) {
    private static final int FSYNCS = 25;
    private static final int PAGE_BYTES = 4096;
    private static final int REPLACEMENTS = 10;
    private static final long HOLD_MS = 100;

    /** Below this time, a write has probably reached only memory or a cache. */
    private static final double CACHED_FSYNC_MS = 0.05;

    private static final double SLOW_FSYNC_MS = 50;

    String fsync() throws IOException {
        double[] timesMs = new double[FSYNCS];
        try (OpenFile file = new DiskFolder(scratch).open("fsync")) {
            for (int i = 0; i < FSYNCS; i++) {
                file.write((long) i * PAGE_BYTES, new byte[PAGE_BYTES], PAGE_BYTES);
                long start = System.nanoTime();
                file.force();
                timesMs[i] = (System.nanoTime() - start) / 1e6;
            }
        }
        Arrays.sort(timesMs);
        double medianMs = timesMs[FSYNCS / 2];
        return String.format(
                        Locale.ROOT, "median %.2f ms, slowest of %d %.2f ms", medianMs, FSYNCS, timesMs[FSYNCS - 1])
                + advice(medianMs);
    }

    private static String advice(double medianMs) {
        if (medianMs < CACHED_FSYNC_MS) {
            return "; that is the speed of memory, so make sure that this disk keeps its data in a power cut";
        }
        return medianMs > SLOW_FSYNC_MS ? "; each commit waits that long, so group writes in transactions" : "";
    }

    String renames() throws IOException, InterruptedException, ExecutionException {
        Path folder = Files.createDirectory(scratch.resolve("before"));
        Path file = folder.resolve("file");
        for (int i = 0; i < REPLACEMENTS; i++) {
            replace(file, "version " + i);
        }
        try (InputStream scanner = new FileInputStream(file.toFile())) {
            FutureTask<Boolean> release = new FutureTask<>(() -> {
                scanner.close();
                return true;
            });
            CompletableFuture.delayedExecutor(HOLD_MS, MILLISECONDS).execute(release);
            replace(file, "last version");
            release.get();
        }
        Path renamed = scratch.resolve("after");
        DurableFile.move(folder, renamed);
        require(Files.exists(renamed.resolve("file")) && Files.notExists(folder), "a renamed folder has not moved");
        return "replaced a file, also under a reader, and renamed its folder";
    }

    private static void replace(Path file, String content) throws IOException {
        DurableFile.write(file, content.getBytes(UTF_8), /* secret= */ true);
        require(Files.readString(file).equals(content), "a replaced file does not have its new content");
    }
}
