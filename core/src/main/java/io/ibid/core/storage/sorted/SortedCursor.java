package io.ibid.core.storage.sorted;

import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.EntrySource;
import io.ibid.core.storage.SortedArrays;
import java.util.Arrays;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** Scans the live entries in a range of a {@link View}. After a failed read, the next call repeats it, so no entry is ever skipped. */
final class SortedCursor implements Cursor {
    private enum Phase {
        SEEKING,
        ON_ENTRY,
        ENDED,
        CLOSED
    }

    final Version version;

    private final SortedSnapshot snapshot;
    private final MergedSources<EntrySource> sources;
    private final byte[] from;
    private final byte @Nullable [] to;
    private final boolean reverse;
    private Phase phase = Phase.SEEKING;

    /** While seeking, the bound for {@link EntrySource#seek}; on an entry, its key. */
    private byte @Nullable [] position;

    SortedCursor(SortedSnapshot snapshot, View view, byte[] from, byte @Nullable [] to, boolean reverse) {
        this.snapshot = snapshot;
        this.from = from;
        this.to = to;
        this.reverse = reverse;
        version = view.version();
        sources = view.sources(from, to, reverse);
        position = reverse ? to : from;
    }

    @Override
    public boolean next() {
        checkOpen();
        try {
            return phase != Phase.ENDED && advance();
        } catch (IbidException failure) {
            if (phase == Phase.ON_ENTRY && !reverse) {
                position = SortedArrays.behind(Objects.requireNonNull(position));
            }
            phase = Phase.SEEKING;
            checkOpen(); // the store may have closed its files under this read
            throw failure;
        }
    }

    private boolean advance() {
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
            position = isAboveRange(key) ? to : SortedArrays.behind(key);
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
        return sources.source().copyValue();
    }

    @Override
    public int value(byte[] target) {
        checkOnEntry();
        EntrySource source = sources.source();
        int length = source.valueLength();
        System.arraycopy(source.valueArray(), source.valueOffset(), target, 0, Math.min(length, target.length));
        return length;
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
