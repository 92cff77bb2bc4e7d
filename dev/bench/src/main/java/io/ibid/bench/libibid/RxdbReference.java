package io.ibid.bench.libibid;

import java.io.IOException;
import java.nio.file.Path;

/** RxDB as a reference for other packages. It needs a checkout and Node, but no native library. */
public final class RxdbReference {
    public static final String NAME = Product.RXDB.toString();

    private final Apps apps;

    /** The cost of a first sync. The processor time is that of both sides. */
    public record FirstSync(double wallMs, double cpuMs) {}

    public RxdbReference(Path folder) {
        apps = new Apps(new Programs(), folder);
    }

    /** Measures a first sync between two fresh processes. */
    public FirstSync firstSync(int documents) throws IOException, InterruptedException {
        try (App sender = apps.startSender(Product.RXDB, apps.folder(), documents);
                App receiver = apps.start(Product.RXDB, apps.folder())) {
            App.Sync sync = receiver.syncFrom(sender, documents);
            return new FirstSync(sync.wallMs(), sync.cpuMs());
        }
    }
}
