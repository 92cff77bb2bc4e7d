package io.ibid.bench.libibid;

import io.ibid.bench.Folders;
import io.ibid.bench.Measurement;
import io.ibid.bench.Settings;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * The first sync between two fresh processes, with the receiver's memory. For Ibid also the longest pause of the
 * receiver's collector, the start of another process on the receiver's database, and, in a sync of its own, the longest
 * time of a local write.
 *
 * @param size the suffix of the rows' names
 * @param goal for the ratio of the time to RxDB's
 */
record FirstSyncBenchmark(Programs programs, String size, int documents, int roundsMax, double goal)
        implements NativeBenchmark {
    private static final double RESIDENT_GOAL_MB = 80;
    private static final double PAUSE_GOAL_MS = 20;
    private static final double WRITE_GOAL_MS = 50;
    private static final double FIRST_ROW_GOAL_MS = 30;

    @Override
    public String name() {
        return row("first");
    }

    private String row(String figure) {
        return "native/" + figure + "-" + size;
    }

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        Apps apps = new Apps(programs, settings.folder());
        Path loaded = apps.loadedDatabase(documents);
        Comparison wallMs = new Comparison(name(), "ms");
        Comparison cpuMs = new Comparison(row("cpu"), "ms CPU");
        Comparison residentMb = new Comparison(row("memory"), "MB");
        Comparison peakMb = new Comparison(row("peak"), "MB");
        List<Double> pauseMs = new ArrayList<>();
        List<Double> writeMs = new ArrayList<>();
        List<Double> firstRowMs = new ArrayList<>();
        for (int round = 0; round < Math.min(roundsMax, settings.rounds()); round++) {
            for (Product product : Product.values()) {
                Path received = apps.newDatabase();
                try (App sender = apps.startSender(product, loaded, documents);
                        App receiver = apps.start(product, received)) {
                    App.Sync sync = receiver.syncFrom(sender, documents);
                    wallMs.add(product, sync.wallMs());
                    cpuMs.add(product, sync.cpuMs());
                    residentMb.add(product, receiver.residentMb());
                    peakMb.add(product, receiver.peakResidentMb());
                    if (product == Product.IBID) {
                        pauseMs.add(receiver.longestPauseMs());
                    }
                }
                if (product == Product.IBID) {
                    firstRowMs.add(apps.firstRowMs(received));
                }
                Folders.delete(received);
            }
            writeMs.add(longestWriteMs(apps, loaded));
        }
        List<Measurement> lines = new ArrayList<>(wallMs.lines(goal));
        lines.addAll(cpuMs.lines(null));
        lines.addAll(residentMb.bounded(RESIDENT_GOAL_MB));
        lines.addAll(peakMb.lines(null));
        lines.add(NativeBenchmarks.alone(row("pause"), pauseMs, "ms", PAUSE_GOAL_MS));
        lines.add(NativeBenchmarks.alone(row("start"), firstRowMs, "ms", FIRST_ROW_GOAL_MS));
        lines.add(NativeBenchmarks.alone(row("write-wait"), writeMs, "ms", WRITE_GOAL_MS));
        return lines;
    }

    private double longestWriteMs(Apps apps, Path loaded) throws IOException, InterruptedException {
        Path received = apps.newDatabase();
        try (App sender = apps.startSender(Product.IBID, loaded, documents);
                App receiver = apps.start(Product.IBID, received)) {
            return receiver.longestWriteMsDuringSyncFrom(sender, documents);
        } finally {
            Folders.delete(received);
        }
    }
}
