package io.ibid.core.storage.sorted;

import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.SnapshotExpiredException;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of a {@link SortedStorage}. It may move to other files at any time, so each read retains the version that
 * it uses.
 */
final class SortedSnapshot implements Snapshot {
    private final Head head;
    private final Set<SortedCursor> cursors = new LinkedHashSet<>();

    /** Null once closed or expired. Changes under this monitor, which is taken after the head's. */
    private volatile @Nullable View view;

    private volatile boolean mayExpire;

    /** The resource that was short when the snapshot expired. Null unless it has expired and is not closed yet. */
    private volatile @Nullable String expiredFor;

    /** Takes ownership of one reference to the view's version. */
    SortedSnapshot(Head head, View view) {
        this.head = head;
        this.view = view;
    }

    synchronized void moveIfEqual(View next) {
        View old = view;
        if (old != null && old.sequence() == next.sequence()) {
            next.version().retain();
            view = next;
            old.version().release();
        }
    }

    /**
     * Releases the old view, and detaches the cursors from theirs.
     *
     * @param next replaces {@code old} if that is still the view; null keeps the view. The snapshot takes ownership of
     *     its version in any case
     */
    synchronized void relocate(View old, @Nullable View next) {
        if (next != null) {
            boolean isCurrent = old.equals(view);
            view = isCurrent ? next : view;
            (isCurrent ? old : next).version().release();
        }
        cursors.forEach(SortedCursor::detach);
    }

    /** Returns the snapshot's view and those of its cursors, which may be older views of the same data. */
    synchronized List<View> views() {
        List<View> views = new ArrayList<>(1);
        if (view != null) {
            views.add(view);
        }
        for (SortedCursor cursor : cursors) {
            View read = cursor.view();
            if (read != null) {
                views.add(read);
            }
        }
        return views;
    }

    @Override
    public void allowExpiry() {
        mayExpire = true;
    }

    boolean mayExpire() {
        return mayExpire;
    }

    /** Expires the snapshot, and returns false if that is not allowed. */
    synchronized boolean expire(String resource) {
        if (mayExpire && view != null) {
            expiredFor = resource;
            dropViews();
        }
        return view == null;
    }

    View checkOpen() {
        View current = view;
        if (current == null) {
            String resource = expiredFor;
            throw resource == null ? Failures.closed("the snapshot") : new SnapshotExpiredException(resource);
        }
        return current;
    }

    /** Returns the view, whose version the caller must release, or null if the snapshot is closed or expired. */
    synchronized @Nullable View retainIfOpen() {
        return view == null ? null : retain();
    }

    private View retain() {
        View current = checkOpen();
        while (!current.version().tryRetain()) {
            current = checkOpen();
        }
        return current;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        View current = retain();
        try {
            return current.get(key);
        } catch (IbidException failure) {
            checkOpen(); // the store may have closed its files under this read
            throw failure;
        } finally {
            current.version().release();
        }
    }

    @Override
    public long weight(byte[] from, byte[] to) {
        View current = retain();
        try {
            return current.weight(from, to);
        } catch (IbidException failure) {
            checkOpen();
            throw failure;
        } finally {
            current.version().release();
        }
    }

    @Override
    public Cursor scan(byte[] from, byte @Nullable [] to, boolean reverse) {
        return open(from, to, reverse, /* fillsCache= */ true);
    }

    @Override
    public Cursor scanOnce(byte[] from, byte[] to) {
        return open(from, to, /* reverse= */ false, /* fillsCache= */ false);
    }

    private synchronized Cursor open(byte[] from, byte @Nullable [] to, boolean reverse, boolean fillsCache) {
        SortedCursor cursor = new SortedCursor(this, from.clone(), to == null ? null : to.clone(), reverse, fillsCache);
        attach(cursor);
        cursors.add(cursor);
        return cursor;
    }

    synchronized SortedCursor.Layers attach(SortedCursor cursor) {
        return cursor.attach(retain());
    }

    synchronized void onClosed(SortedCursor cursor) {
        cursors.remove(cursor);
        cursor.detach();
    }

    @Override
    public void close() {
        head.close(this);
    }

    synchronized void release() {
        expiredFor = null;
        dropViews();
    }

    private void dropViews() {
        View old = view;
        if (old != null) {
            view = null;
            old.version().release();
            cursors.forEach(SortedCursor::detach);
            cursors.clear();
        }
    }
}
