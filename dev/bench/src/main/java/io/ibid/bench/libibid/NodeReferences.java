package io.ibid.bench.libibid;

import io.ibid.bench.Documents;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** The other products as references for other packages. They need a checkout and Node, but no native library. */
public final class NodeReferences {
    private final Apps apps;

    /** The wall time of a first sync, its processor time on both sides, and the median of the updates after it. */
    public record SyncTimes(double syncMs, double syncCpuMs, double updateMs) {}

    public NodeReferences(Path folder) {
        apps = new Apps(new Programs(), folder);
    }

    /** Measures two fresh processes. */
    public SyncTimes measure(Product product, int documents, int updates) throws IOException, InterruptedException {
        try (App sender = apps.startSender(product, apps.folder(), documents);
                App receiver = apps.start(product, apps.newDatabase())) {
            App.Sync sync = receiver.syncFrom(sender, documents);
            receiver.call("observe");
            List<Double> latenciesMs = new ArrayList<>();
            for (String id : Documents.loadedIds(updates)) {
                latenciesMs.add(UpdateBenchmark.updateMs(sender, receiver, id));
            }
            latenciesMs.sort(null);
            return new SyncTimes(sync.wallMs(), sync.cpuMs(), latenciesMs.get(updates / 2));
        }
    }
}
