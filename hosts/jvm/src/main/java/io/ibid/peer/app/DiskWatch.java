package io.ibid.peer.app;

import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Logs;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.Offloaded;
import io.ibid.runtime.watch.Watched;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** Scans a database's directory every second, since nothing reports the changes of its files. Loop only. */
public final class DiskWatch implements Watched.Registration {
    private static final Logger LOG = Logs.of(DiskWatch.class);
    private static final long POLL_MS = 1_000;

    private final OpenDatabase database;
    private final Consumer<DiskItem> listener;
    private final CoalescingTimer nextScan;
    private @Nullable DiskItem reported;
    private boolean isCancelled;

    /** Passes the directory to the listener soon, and then each change. */
    public DiskWatch(OpenDatabase database, Consumer<DiskItem> listener) {
        this.database = database;
        this.listener = listener;
        this.nextScan = new CoalescingTimer(database.engine().env().timers(), this::scan);
        scan();
    }

    private void scan() {
        if (!isCancelled) {
            Offloaded.run(
                    database.engine().host().readers(),
                    () -> DiskItem.scan(database.directory()),
                    this::onScanned,
                    this::onFailed);
        }
    }

    private void onScanned(DiskItem item) {
        nextScan.schedule(POLL_MS);
        if (!isCancelled && !item.equals(reported)) {
            reported = item;
            listener.accept(item);
        }
    }

    private void onFailed(Throwable cause) {
        nextScan.schedule(POLL_MS);
        LOG.warn("Cannot measure the disk usage of {}: {}", database.directory(), cause.toString());
    }

    @Override
    public void cancel() {
        isCancelled = true;
    }
}
