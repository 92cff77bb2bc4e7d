package io.ibid.core.storage.sorted;

import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.EntrySource;
import io.ibid.core.storage.SortedArrays;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Scans the live entries in a range of a {@link View}. After a failed read, the next call repeats it, so no entry is
 * ever skipped.
 *
 * <p>Another thread may {@link #detach} it from its view at any time, and delete the files under a read. It then seeks
 * its position again.
 */
final class SortedCursor implements Cursor {
    private enum Phase {
        SEEKING,
        ON_ENTRY,
        ENDED,
        CLOSED
    }

    /** A view whose version the cursor has retained, and its place in the layers. */
    record Layers(View view, MergedSources<EntrySource> sources) {}

    private final SortedSnapshot snapshot;
    private final byte[] from;
    private final byte @Nullable [] to;
    private final boolean reverse;
    private final boolean fillsCache;
    private Phase phase = Phase.SEEKING;

    /** While seeking, the bound for {@link EntrySource#seek}; on an entry, its key. */
    private byte @Nullable [] position;

    /** Null while detached. Changes under the snapshot's monitor. */
    private volatile @Nullable Layers layers;

    SortedCursor(SortedSnapshot snapshot, byte[] from, byte @Nullable [] to, boolean reverse, boolean fillsCache) {
        this.snapshot = snapshot;
        this.from = from;
        this.to = to;
        this.reverse = reverse;
        this.fillsCache = fillsCache;
        position = reverse ? to : from;
    }

    /** Attaches the cursor to a view, and takes ownership of one reference to its version. */
    Layers attach(View view) {
        Layers attached = new Layers(view, view.sources(from, to, reverse, fillsCache));
        layers = attached;
        return attached;
    }

    void detach() {
        View old = view();
        layers = null;
        if (old != null) {
            old.version().release();
        }
    }

    @Nullable
    View view() {
        Layers current = layers;
        return current == null ? null : current.view;
    }

    @Override
    public boolean next() {
        checkOpen();
        while (phase != Phase.ENDED) {
            Layers current = layers;
            if (current == null) {
                leaveEntry();
                current = snapshot.attach(this);
            }
            try {
                return advance(current.sources);
            } catch (IbidException failure) {
                leaveEntry();
                throwIfAttached(failure);
            }
        }
        return false;
    }

    private void leaveEntry() {
        if (phase == Phase.ON_ENTRY && !reverse) {
            position = SortedArrays.successor(Objects.requireNonNull(position));
        }
        phase = Phase.SEEKING;
    }

    private void throwIfAttached(IbidException failure) {
        checkOpen(); // the store may have closed its files under this read
        if (layers != null) {
            throw failure;
        }
    }

    private boolean advance(MergedSources<EntrySource> sources) {
        byte[] key = phase == Phase.SEEKING ? sources.seek(position) : sources.next();
        for (; key != null && (reverse ? !isBelowRange(key) : !isAboveRange(key)); key = sources.next()) {
            if (!sources.source().isTombstone()) {
                position = key;
                phase = Phase.ON_ENTRY;
                return true;
            }
        }
        phase = Phase.ENDED;
        return false;
    }

    private boolean isBelowRange(byte[] key) {
        return Arrays.compareUnsigned(key, from) < 0;
    }

    private boolean isAboveRange(byte[] key) {
        return to != null && Arrays.compareUnsigned(key, to) >= 0;
    }

    @Override
    public void seek(byte[] key) {
        checkOpen();
        if (reverse) {
            position = isAboveRange(key) ? to : SortedArrays.successor(key);
        } else {
            position = isBelowRange(key) ? from : key.clone();
        }
        phase = Phase.SEEKING;
    }

    @Override
    public byte[] key() {
        checkOnEntry();
        return Objects.requireNonNull(position).clone();
    }

    @Override
    public byte[] value() {
        checkOnEntry();
        Layers current = layers;
        if (current != null) {
            try {
                return current.sources.source().copyValue();
            } catch (IbidException failure) {
                throwIfAttached(failure);
            }
        }
        return Objects.requireNonNull(snapshot.get(key()));
    }

    @Override
    public int value(byte[] target) {
        checkOnEntry();
        Layers current = layers;
        if (current != null) {
            try {
                EntrySource source = current.sources.source();
                int length = source.valueLength();
                System.arraycopy(source.valueArray(), source.valueOffset(), target, 0, Math.min(length, target.length));
                return length;
            } catch (IbidException failure) {
                throwIfAttached(failure);
            }
        }
        byte[] value = value();
        System.arraycopy(value, 0, target, 0, Math.min(value.length, target.length));
        return value.length;
    }

    private void checkOnEntry() {
        checkOpen();
        if (phase != Phase.ON_ENTRY) {
            throw new IllegalStateException("the cursor stands on no entry: call next() first");
        }
    }

    private void checkOpen() {
        if (phase == Phase.CLOSED) {
            throw Failures.closed("the cursor");
        }
        snapshot.checkOpen();
    }

    @Override
    public void close() {
        phase = Phase.CLOSED;
        snapshot.onClosed(this);
    }
}
