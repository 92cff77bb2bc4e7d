package io.ibid.bench.libibid;

import io.ibid.bench.Documents;
import io.ibid.bench.Measurement;
import io.ibid.bench.Rounds;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * From an update of one field to the remote observer, in two processes that have done nothing but their first sync.
 * Each of Ibid's updates is followed by a bare fsync, because other load changes a disk's speed within milliseconds.
 */
record UpdateBenchmark(Programs programs, int documents, int updates) implements NativeBenchmark {
    private static final int PAUSE_MS = 10;
    private static final int PAGE_BYTES = 4 << 10;

    /** The goal is the fsyncs of both sides and this much. */
    private static final double OVERHEAD_GOAL_MS = 0.7;

    @Override
    public String name() {
        return "native/update";
    }

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        Apps apps = new Apps(programs, settings.folder());
        Path loaded = apps.loadedDatabase(documents);
        Comparison p50Ms = new Comparison(name(), "ms");
        Comparison p99Ms = new Comparison(name() + "-p99", "ms");
        List<Double> fsyncMs = new ArrayList<>();
        List<Double> ownP50Ms = new ArrayList<>();
        try (FileChannel disk = preallocated(settings.folder().resolve("fsync"))) {
            for (int round = 0; round < Math.min(NativeBenchmarks.FEW_ROUNDS, settings.rounds()); round++) {
                for (Product product : Product.values()) {
                    List<Double> latenciesMs = new ArrayList<>();
                    try (App sender = apps.startSender(product, loaded, documents);
                            App receiver = apps.start(product, apps.newDatabase())) {
                        receiver.syncFrom(sender, documents);
                        receiver.call("observe");
                        for (String id : Documents.loadedIds(updates)) {
                            latenciesMs.add(updateMs(sender, receiver, id));
                            if (product == Product.IBID) {
                                fsyncMs.add(fsyncMs(disk, latenciesMs.size() - 1));
                            }
                        }
                    }
                    latenciesMs.sort(null);
                    if (product == Product.IBID) {
                        ownP50Ms.add(latenciesMs.get(updates / 2));
                    }
                    p50Ms.add(product, latenciesMs.get(updates / 2));
                    p99Ms.add(product, latenciesMs.get(updates * 99 / 100));
                }
            }
        }
        double medianFsyncMs =
                Rounds.median(fsyncMs.stream().mapToDouble(ms -> ms).toArray());
        List<Measurement> lines = new ArrayList<>(p50Ms.bounded(2 * medianFsyncMs + OVERHEAD_GOAL_MS));
        lines.addAll(p99Ms.lines(null));
        lines.add(NativeBenchmarks.alone("native/fsync", fsyncMs, "ms", null));
        List<Double> overheadMs =
                ownP50Ms.stream().map(ms -> ms - 2 * medianFsyncMs).toList();
        lines.add(NativeBenchmarks.alone(name() + "-overhead", overheadMs, "ms", OVERHEAD_GOAL_MS));
        return lines;
    }

    static double updateMs(App sender, App receiver, String id) throws InterruptedException {
        Thread.sleep(PAUSE_MS);
        long startedMicros = sender.call("update", id);
        return (receiver.awaitObserverMicros() - startedMicros) / 1e3;
    }

    private FileChannel preallocated(Path file) throws IOException {
        FileChannel channel = FileChannel.open(file, StandardOpenOption.CREATE_NEW, StandardOpenOption.WRITE);
        for (int page = 0; page < updates; page++) {
            channel.write(ByteBuffer.allocate(PAGE_BYTES));
        }
        channel.force(true);
        return channel;
    }

    /** Measures a write of one page with its fdatasync, after the same pause as an update. */
    private static double fsyncMs(FileChannel disk, int page) throws IOException, InterruptedException {
        ByteBuffer content = ByteBuffer.allocate(PAGE_BYTES);
        Thread.sleep(PAUSE_MS);
        long startedNs = System.nanoTime();
        disk.write(content, (long) page * PAGE_BYTES);
        disk.force(false);
        return (System.nanoTime() - startedNs) / 1e6;
    }
}
