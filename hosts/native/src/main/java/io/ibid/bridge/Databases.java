package io.ibid.bridge;

import io.ibid.bridge.calls.CallHost;
import io.ibid.bridge.calls.Folders;
import io.ibid.peer.platform.Descriptors;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.OpenOptions;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/** The databases that have not finished closing. Thread-safe. */
final class Databases {
    /** The number of lock stripes that serialize the openings of a folder. Two folders seldom share a lock. */
    private static final int OPENING_LOCKS = 64;

    private record Opened(SharedDatabase database, OpenOptions options) {}

    private final LongSupplier handles;
    private final Calls.Outbox outbox;
    private final Collection<CallQueue> queues;
    private final Map<Long, Opened> byHandle = new ConcurrentHashMap<>();
    private final Map<Integer, Object> openingLocks = new ConcurrentHashMap<>();

    Databases(LongSupplier handles, Calls.Outbox outbox, Collection<CallQueue> queues) {
        this.queues = queues;
        this.handles = handles;
        this.outbox = outbox;
    }

    /**
     * Opens a database for a queue, or attaches the queue to the open one if the options allow that. It first waits for
     * an earlier use of the folder whose client has left.
     */
    SharedDatabase open(OpenOptions options, CallQueue queue) {
        Descriptors.requireSpare("open the database " + options.databaseId());
        Path folder = Folders.of(options);
        synchronized (
                openingLocks.computeIfAbsent(Math.floorMod(folder.hashCode(), OPENING_LOCKS), key -> new Object())) {
            SharedDatabase joined = options.isShared() ? join(folder, options, queue) : null;
            if (joined != null) {
                return joined;
            }
            awaitClosed(folder);
            long handle = handles.getAsLong();
            SharedDatabase database = new SharedDatabase(
                    handle, CallHost.open(options, outbox), queue, queues, () -> byHandle.remove(handle));
            byHandle.put(handle, new Opened(database, options));
            return database;
        }
    }

    /** Returns null if the folder has no database that stays open. */
    private @Nullable SharedDatabase join(Path folder, OpenOptions options, CallQueue queue) {
        for (Opened opened : byHandle.values()) {
            SharedDatabase database = opened.database();
            if (!database.isLeaving() && isSame(database.directory(), folder)) {
                SharedOptions.requireSame(opened.options(), options);
                return database.attach(queue) ? database : null;
            }
        }
        return null;
    }

    SharedDatabase attach(long handle, CallQueue queue) {
        Opened opened = byHandle.get(handle);
        if (opened == null || !opened.database().attach(queue)) {
            throw Errors.closed("The database " + handle + " is not open");
        }
        return opened.database();
    }

    /** Blocks while a database in this folder is closing, or is about to. */
    void awaitClosed(Path folder) {
        for (Opened opened : List.copyOf(byHandle.values())) {
            SharedDatabase database = opened.database();
            if (database.isLeaving() && isSame(database.directory(), folder)) {
                database.awaitClosed();
            }
        }
    }

    private static boolean isSame(Path one, Path other) {
        try {
            return Files.isSameFile(one, other);
        } catch (IOException missing) {
            return false;
        }
    }
}
