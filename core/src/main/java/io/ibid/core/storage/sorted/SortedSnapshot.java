package io.ibid.core.storage.sorted;

import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import java.util.LinkedHashSet;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** A snapshot of a {@link SortedStorage}. It may move to other files at any time, so each read retains the version that it uses. */
final class SortedSnapshot implements Snapshot {
    private final Head head;
    private final Set<SortedCursor> cursors = new LinkedHashSet<>();

    /** Null once closed. Changes under the head's monitor. */
    private volatile @Nullable View view;

    /** Takes over one use of the view's version. */
    SortedSnapshot(Head head, View view) {
        this.head = head;
        this.view = view;
    }

    void moveIfEqual(View next) {
        View old = checkOpen();
        if (old.sequence() == next.sequence()) {
            next.version().retain();
            view = next;
            old.version().release();
        }
    }

    View checkOpen() {
        View current = view;
        if (current == null) {
            throw Failures.closed("the snapshot");
        }
        return current;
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
    public synchronized Cursor scan(byte[] from, byte @Nullable [] to, boolean reverse) {
        SortedCursor cursor = new SortedCursor(this, retain(), from.clone(), to == null ? null : to.clone(), reverse);
        cursors.add(cursor);
        return cursor;
    }

    synchronized void onClosed(SortedCursor cursor) {
        if (cursors.remove(cursor)) {
            cursor.version.release();
        }
    }

    @Override
    public void close() {
        head.close(this);
    }

    synchronized void release() {
        View old = view;
        if (old != null) {
            view = null;
            old.version().release();
            cursors.forEach(cursor -> cursor.version.release());
            cursors.clear();
        }
    }
}
