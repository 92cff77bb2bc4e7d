package io.ibid.core.database;

import io.ibid.core.env.Backoff;
import io.ibid.core.env.Env;
import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.salvage.SalvagingStorage;
import io.ibid.core.storage.HeapFullException;
import io.ibid.core.storage.file.Damage;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicReference;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Notices damage of the store's files. A server only reports it. A device salvages its store while it runs: it ends its
 * sessions, waits for the writes in flight, and repairs the files in one task of the loop, so that no other task meets
 * a closed storage. Loop only, unless a method says otherwise.
 */
public final class DamageWatch {
    private static final Logger LOG = Logs.of(DamageWatch.class);

    private static final long FIRST_PAUSE_MS = 1_000;
    private static final long PAUSE_MS_MAX = 10 * 60_000;

    private final Database database;
    private final Env env;
    private final AtomicReference<@Nullable IbidException> damage = new AtomicReference<>();
    private final List<Runnable> waiting = new ArrayList<>();
    private volatile @Nullable SalvagingStorage storage;
    private volatile @Nullable IbidException lastFailure;

    /** Doubles with each salvage, so that a disk that keeps failing does not occupy the device. */
    private final Backoff backoff = new Backoff(FIRST_PAUSE_MS, PAUSE_MS_MAX);

    private long notBeforeMs = Long.MIN_VALUE;
    private boolean isSalvaging;

    DamageWatch(Database database, Env env) {
        this.database = database;
        this.env = env;
    }

    /** Starts watching. Called before the loop runs. */
    void start() {
        env.durable().watchDamage(found -> {
            if (damage.compareAndSet(null, found)) {
                post(found);
            }
        });
    }

    @RetriedOnFullHeap
    private void post(IbidException found) {
        env.timers().after(0, () -> onDamage(found));
    }

    /** Enables salvaging. Thread-safe. */
    void salvageWith(SalvagingStorage salvaging) {
        storage = salvaging;
        env.timers().after(0, this::schedule);
    }

    /** Returns the first damage found since the database was opened or salvaged, or null. Thread-safe. */
    public @Nullable IbidException damage() {
        return damage.get();
    }

    /** Whether this database salvages itself. Thread-safe. */
    public boolean salvages() {
        return storage != null;
    }

    /** Returns why the last salvage has failed, or null if it has not. Thread-safe. */
    public @Nullable IbidException lastFailure() {
        return lastFailure;
    }

    /** Calls back once the salvage in flight has ended; at once if there is none. A full heap may repeat the call. */
    public void afterSalvage(Runnable next) {
        schedule();
        if (isSalvaging) {
            waiting.add(next);
        } else {
            next.run();
        }
    }

    @RetriedOnFullHeap
    private void onDamage(IbidException found) {
        if (storage == null) {
            LOG.error("The store of database {} is damaged: {}", database.databaseId(), found.getMessage());
        } else {
            LOG.warn(
                    "The store of database {} is damaged, and will be salvaged: {}",
                    database.databaseId(),
                    Damage.withoutRemedy(found));
            schedule();
        }
    }

    private void schedule() {
        SalvagingStorage salvaging = storage;
        if (salvaging == null
                || isSalvaging
                || damage.get() == null
                || env.clock().monotonicMs() < notBeforeMs) {
            return;
        }
        isSalvaging = true;
        enqueue(salvaging);
    }

    @RetriedOnFullHeap
    private void enqueue(SalvagingStorage salvaging) {
        // The writes of the ended sessions are ahead in the queue, so none of their resume tokens outlives the salvage.
        database.sync().pauseForSalvage();
        database.writer().runAlone("The salvage of the store", () -> salvage(salvaging));
    }

    private void salvage(SalvagingStorage salvaging) {
        IbidException found = damage.get();
        lastFailure = null;
        try {
            try {
                // The salvaged store continues at the next commit number, which no cache has seen yet.
                salvaging.salvage(database.store().head().commitId() + 1);
                damage.set(null);
            } catch (OutOfMemoryError full) {
                throw HeapFullException.of(full);
            } finally {
                if (salvaging.isOpen()) {
                    reload(salvaging);
                }
            }
        } catch (IbidException failure) {
            damage.compareAndSet(null, found);
            lastFailure = failure;
        }
        end(salvaging);
    }

    /** If this fails, the database has only closed snapshots, so sync and observers must wait for the next salvage. */
    private void reload(SalvagingStorage salvaging) {
        try {
            database.writer().restartAfterSalvage();
        } catch (IbidException unreadable) {
            salvaging.closeUntilSalvaged();
            throw unreadable;
        }
    }

    @RetriedOnFullHeap
    private void end(SalvagingStorage salvaging) {
        IbidException failure = lastFailure;
        if (failure != null) {
            LOG.error(
                    "Salvaging the store of database {} failed, and will be retried: {}",
                    database.databaseId(),
                    failure.getMessage());
        }
        isSalvaging = false;
        pause();
        List<Runnable> released = List.copyOf(waiting);
        released.forEach(Runnable::run);
        waiting.removeAll(released);
        if (salvaging.isOpen()) {
            database.onSalvaged();
        }
    }

    private void pause() {
        long nowMs = env.clock().monotonicMs();
        boolean wasQuiet = notBeforeMs == Long.MIN_VALUE || nowMs - notBeforeMs > PAUSE_MS_MAX;
        if (wasQuiet) {
            backoff.reset();
        }
        long pauseMs = backoff.nextDelayMs();
        notBeforeMs = nowMs + pauseMs;
        env.timers().after(pauseMs + 1, this::schedule);
    }
}
