package io.ibid.core.storage.sorted;

import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.storage.Memtable;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.file.Folder;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/** The newest {@link View} of a store, and its open snapshots. Thread-safe; no call waits for the disk. */
final class Head {
    private final Folder folder;
    private final MemoryAccount memory;
    private final Set<SortedSnapshot> snapshots = new LinkedHashSet<>();
    private volatile View view = new View(0, Memtable.EMPTY, Memtable.EMPTY, new Version(List.of()));
    private volatile boolean isClosed;

    Head(Folder folder, MemoryAccount memory) {
        this.folder = folder;
        this.memory = memory;
    }

    /** A merge may delete its files at any time. To read them, use {@link #retain}. */
    View view() {
        return view;
    }

    /** The caller releases the view's version. */
    synchronized View retain() {
        view.version().retain();
        return view;
    }

    synchronized void write(Memtable active) {
        if (active.weight() > view.active().weight()) { // an empty batch changes no content
            set(new View(view.sequence() + 1, active, view.frozen(), view.version()));
        }
    }

    synchronized void freeze() {
        if (view.frozen().weight() > 0) {
            throw new AssertionError("a frozen memtable would be lost");
        }
        set(new View(view.sequence(), Memtable.EMPTY, view.active(), view.version()));
    }

    /** Why the runs change. */
    enum Cause {
        FLUSH,
        MERGE,
        NEW_CONTENT
    }

    /**
     * Takes over a version. Snapshots with the same content move to it: a database always holds a snapshot of its last commit, which would
     * otherwise keep merged files on the disk until the next commit.
     */
    synchronized void install(Version version, Cause cause) {
        View old = view;
        long sequence = old.sequence() + (cause == Cause.NEW_CONTENT ? 1 : 0);
        set(new View(sequence, old.active(), cause == Cause.FLUSH ? Memtable.EMPTY : old.frozen(), version));
        for (SortedSnapshot snapshot : snapshots) {
            snapshot.moveIfEqual(view);
        }
        old.version().release();
    }

    synchronized void dropMemtables() {
        set(new View(view.sequence(), Memtable.EMPTY, Memtable.EMPTY, view.version()));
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
    }

    synchronized boolean hasSnapshots() {
        return !snapshots.isEmpty();
    }

    synchronized void closeSnapshots() {
        new ArrayList<>(snapshots).forEach(this::close);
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
