package io.ibid.bench.cold;

import io.ibid.bench.Benchmark;
import io.ibid.bench.Measurement;
import io.ibid.bench.Samples;
import io.ibid.bench.Settings;
import io.ibid.bench.StoreVariant;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;

/**
 * The first sync between two fresh processes, until the documents are durable and visible at the receiver. Further
 * lines have the receiver's peak resident memory and, from the first round, the bytes that it writes. They are NaN
 * where the system is not Linux. One further sync measures the longest time of a local write.
 */
record FirstSyncBenchmark(String name, int documents, double memoryGoalMib, List<String> receiverOptions)
        implements Benchmark {
    static final String SMALL_HEAP = "-Xmx64m";
    static final double DEFAULT_HEAP_GOAL_MIB = 300;

    private static final double SMALL_HEAP_GOAL_MIB = 150e6 / (1 << 20);
    private static final double WRITTEN_GOAL = 3;

    static FirstSyncBenchmark withDefaultHeap(String name, int documents) {
        return new FirstSyncBenchmark(name, documents, DEFAULT_HEAP_GOAL_MIB, List.of());
    }

    static FirstSyncBenchmark withSmallHeap(String name, int documents) {
        return new FirstSyncBenchmark(name, documents, SMALL_HEAP_GOAL_MIB, List.of(SMALL_HEAP));
    }

    @Override
    public List<Measurement> run(Settings settings) throws IOException, InterruptedException {
        List<LoadedFolder> senders = LoadedFolder.forEachStore(settings, documents);
        Samples wallMs = new Samples(name, "ms");
        Samples cpuMs = new Samples(name + "-cpu", "ms CPU");
        Samples written = new Samples(name + "-written", "times the JSON");
        Samples residentMib = new Samples(name + "-memory", "MiB");
        for (int round = 0; round < settings.rounds(); round++) {
            for (LoadedFolder sender : senders) {
                try (AppPair pair = new AppPair(sender, receiverOptions)) {
                    AppProcess receiver = pair.receiver();
                    receiver.call("count"); // the database is open
                    double writtenBefore = receiver.counters().writtenBytes();
                    AppPair.Cost cost = pair.firstSync(documents);
                    wallMs.add(sender.store(), cost.wallMs());
                    cpuMs.add(sender.store(), cost.cpuMs());
                    residentMib.add(sender.store(), cost.residentMib());
                    if (round == 0) {
                        receiver.closeDatabaseAfterMerges();
                        written.add(
                                sender.store(),
                                (receiver.counters().writtenBytes() - writtenBefore) / sender.jsonBytes());
                    }
                }
            }
        }
        List<Measurement> lines = new ArrayList<>(wallMs.lines(1 / StoreVariant.SPEED_GOAL));
        lines.addAll(cpuMs.lines(null));
        lines.addAll(written.bounded(WRITTEN_GOAL));
        lines.addAll(residentMib.bounded(memoryGoalMib));
        lines.addAll(longestWriteMs(senders).bounded(WriteWaitBenchmark.GOAL_MS));
        return lines;
    }

    private Samples longestWriteMs(List<LoadedFolder> senders) throws IOException {
        Samples writeMs = new Samples(name + "-write-wait", "ms");
        for (LoadedFolder sender : senders) {
            try (AppPair pair = new AppPair(sender, receiverOptions)) {
                writeMs.add(sender.store(), pair.longestWriteMsDuringFirstSync(documents));
            }
        }
        return writeMs;
    }
}
