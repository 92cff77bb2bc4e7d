package io.ibid;

import io.ibid.peer.app.DiskItem;
import io.ibid.peer.app.DiskWatch;
import io.ibid.peer.platform.MainThread;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.sdk.Watches;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Flow;

/** Reports the disk space that a database uses. Thread-safe. */
public final class DittoDiskUsage {
    private final OpenDatabase database;
    private final Watches watches;
    private final Watches.Source<DiskItem> states;

    DittoDiskUsage(OpenDatabase database, Watches watches) {
        this.database = database;
        this.watches = watches;
        this.states = listener -> new DiskWatch(database, listener);
    }

    /** Returns the current tree of the persistence directory. */
    public DittoDiskUsageItem getCurrent() {
        Closed.require(database);
        return MainThread.callOff(() -> item(DiskItem.scan(database.directory())));
    }

    /** The same as {@link #getCurrent()}. */
    public DittoDiskUsageItem exec() {
        return getCurrent();
    }

    /**
     * Calls the callback with the directory tree soon after registration, and then at most once a second when the tree
     * changes. Calls are made one at a time.
     */
    public DittoAsyncCancellable observe(DittoDiskUsageCallback callback) {
        Objects.requireNonNull(callback, "callback");
        Closed.require(database);
        return watches.watch(states, DittoDiskUsage::item, callback::onDiskUsageChanged)::cancel;
    }

    /**
     * Publishes the directory tree as a reactive stream. A subscriber receives the latest tree when it has requested
     * one and the tree has changed.
     */
    public Flow.Publisher<DittoDiskUsageItem> observe() {
        return watches.publisher(states, DittoDiskUsage::item);
    }

    private static DittoDiskUsageItem item(DiskItem item) {
        List<DiskItem> children = item.children();
        return new DittoDiskUsageItem(
                DittoFileSystemType.valueOf(item.type().name()),
                item.path(),
                item.bytes(),
                children == null
                        ? null
                        : children.stream().map(DittoDiskUsage::item).toList());
    }
}
