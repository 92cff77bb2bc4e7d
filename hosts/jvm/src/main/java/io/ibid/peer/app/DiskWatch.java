package io.ibid.peer.app;

import io.ibid.core.env.Logs;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.calls.Offloaded;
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
    private @Nullable DiskItem reported;
    private boolean isCancelled;

    /** Passes the directory to the listener soon, and then each change. */
    public DiskWatch(OpenDatabase database, Consumer<DiskItem> listener) {
        this.database = database;
        this.listener = listener;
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
        if (!isCancelled && !item.equals(reported)) {
            reported = item;
            listener.accept(item);
        }
        database.engine().env().timers().after(POLL_MS, this::scan);
    }

    private void onFailed(Throwable cause) {
        LOG.warn("Cannot measure the disk usage of {}: {}", database.directory(), cause.toString());
        database.engine().env().timers().after(POLL_MS, this::scan);
    }

    @Override
    public void cancel() {
        isCancelled = true;
    }
}
