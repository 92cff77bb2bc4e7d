package io.ibid.core.storage.sorted;

import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.storage.Memtable;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.file.Folder;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;

/** The newest {@link View} of a store, and its open snapshots. Thread-safe; no call waits for the disk. */
final class Head {
    /** The nodes of a memtable that a snapshot has to itself, roughly. */
    private static final int SNAPSHOT_BYTES = 8 << 10;

    private final Folder folder;
    private final MemoryAccount memory;
    private final Set<SortedSnapshot> snapshots = new LinkedHashSet<>();
    private volatile View view = new View(0, 0, Memtable.EMPTY, Memtable.EMPTY, new Version(List.of()));
    private volatile boolean isClosed;

    /** The snapshots that kept a flushed memtable at the last count. */
    private final Set<SortedSnapshot> retainers = new LinkedHashSet<>();

    private volatile long retainedBytes;

    Head(Folder folder, MemoryAccount memory) {
        this.folder = folder;
        this.memory = memory;
    }

    /** Returns the newest view. A merge may delete its files at any time, so use {@link #retain} to read them. */
    View view() {
        return view;
    }

    /** Returns the newest view, whose version the caller must release. */
    synchronized View retain() {
        view.version().retain();
        return view;
    }

    synchronized void write(Memtable active) {
        if (active.weight() > view.active().weight()) { // an empty batch changes no content
            set(new View(view.sequence() + 1, view.generation(), active, view.frozen(), view.version()));
        }
    }

    synchronized void freeze() {
        if (view.frozen().weight() > 0) {
            throw new AssertionError("a frozen memtable would be lost");
        }
        set(new View(view.sequence(), view.generation() + 1, Memtable.EMPTY, view.active(), view.version()));
    }

    /** Why the runs change. */
    enum Cause {
        FLUSH,
        MERGE,
        NEW_CONTENT
    }

    /**
     * Installs a version, and takes ownership of it. Snapshots with the same data move to it. A database always holds a
     * snapshot of its last commit, which would otherwise keep merged files on the disk until the next commit.
     */
    synchronized void install(Version version, Cause cause) {
        View old = view;
        long sequence = old.sequence() + (cause == Cause.NEW_CONTENT ? 1 : 0);
        set(new View(
                sequence,
                old.generation(),
                old.active(),
                cause == Cause.FLUSH ? Memtable.EMPTY : old.frozen(),
                version));
        for (SortedSnapshot snapshot : snapshots) {
            snapshot.moveIfEqual(view);
        }
        old.version().release();
        countRetained();
    }

    /** Returns the result of the last {@link #countRetained}. */
    long retainedBytes() {
        return retainedBytes;
    }

    /**
     * Charges the store's account for the flushed memtables that snapshots keep. The states of one memtable share their
     * entries.
     */
    synchronized long countRetained() {
        Map<Long, Long> weights = new TreeMap<>();
        retainers.clear();
        for (SortedSnapshot snapshot : snapshots) {
            forEachFlushed(snapshot.views(), (generation, memtable) -> {
                weights.merge(generation, memtable.weight(), Math::max);
                retainers.add(snapshot);
            });
        }
        long bytes = (long) SNAPSHOT_BYTES * retainers.size();
        for (long weight : weights.values()) {
            bytes += weight;
        }
        memory.reserve(bytes - retainedBytes);
        retainedBytes = bytes;
        return bytes;
    }

    /**
     * Returns the snapshots that keep flushed memtables, grouped by their oldest one. Groups and snapshots are ordered
     * oldest first.
     */
    synchronized Collection<List<SortedSnapshot>> snapshotsByOldestMemtable() {
        Map<Long, List<SortedSnapshot>> groups = new TreeMap<>();
        for (SortedSnapshot snapshot : retainers) {
            TreeSet<Long> generations = new TreeSet<>();
            forEachFlushed(snapshot.views(), (generation, memtable) -> generations.add(generation));
            if (!generations.isEmpty()) {
                groups.computeIfAbsent(generations.first(), oldest -> new ArrayList<>())
                        .add(snapshot);
            }
        }
        return groups.values();
    }

    /** Whether the view has a memtable that the store has flushed. */
    boolean retainsMemtable(View old) {
        return isFlushed(old.generation(), old.active()) || isFlushed(old.generation() - 1, old.frozen());
    }

    private void forEachFlushed(List<View> views, BiConsumer<Long, Memtable> visit) {
        for (View old : views) {
            if (isFlushed(old.generation(), old.active())) {
                visit.accept(old.generation(), old.active());
            }
            if (isFlushed(old.generation() - 1, old.frozen())) {
                visit.accept(old.generation() - 1, old.frozen());
            }
        }
    }

    private boolean isFlushed(long generation, Memtable memtable) {
        View newest = view;
        return memtable.weight() > 0
                && generation < newest.generation() - (newest.frozen().weight() > 0 ? 1 : 0);
    }

    /** Returns the open snapshots, oldest first. */
    synchronized List<SortedSnapshot> snapshots() {
        return new ArrayList<>(snapshots);
    }

    synchronized void dropMemtables() {
        set(new View(view.sequence(), view.generation(), Memtable.EMPTY, Memtable.EMPTY, view.version()));
    }

    private void set(View next) {
        memory.reserve(next.memtableWeight() - view.memtableWeight());
        view = next;
    }

    synchronized Snapshot snapshot() {
        checkOpen();
        SortedSnapshot snapshot = new SortedSnapshot(this, retain());
        snapshots.add(snapshot);
        return snapshot;
    }

    synchronized void close(SortedSnapshot snapshot) {
        snapshots.remove(snapshot);
        snapshot.release();
        if (retainers.contains(snapshot)) {
            countRetained();
        }
    }

    synchronized boolean hasSnapshots() {
        return !snapshots.isEmpty();
    }

    synchronized void closeSnapshots() {
        snapshots().forEach(this::close);
    }

    /** Rejects further snapshots, and returns false if it did so before. */
    synchronized boolean close() {
        if (!snapshots.isEmpty()) {
            throw new IllegalStateException(
                    "the store " + folder + " cannot close: " + snapshots.size() + " of its snapshots are open");
        }
        boolean wasOpen = !isClosed;
        isClosed = true;
        return wasOpen;
    }

    boolean isClosed() {
        return isClosed;
    }

    void checkOpen() {
        if (isClosed) {
            throw Failures.closed("the store " + folder);
        }
    }
}
