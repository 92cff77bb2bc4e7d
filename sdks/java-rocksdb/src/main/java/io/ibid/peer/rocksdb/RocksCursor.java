package io.ibid.peer.rocksdb;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Cursor;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.Slice;

/**
 * A scan of a key range, for one thread. The methods are synchronized nevertheless, because another thread may close
 * the snapshot, and a native iterator must not be freed during a call. Uncontended, that costs a tenth of the native
 * call.
 */
final class RocksCursor implements Cursor {

    /** The position of the native iterator. */
    private enum Position {
        /** Not positioned yet; {@link #next} begins at the first entry in scan order. */
        START,
        /** On an entry that {@link #next} has not returned yet. */
        AHEAD,
        /** On the entry that {@link #next} returned. */
        ON,
        /** Beyond the last entry, where a native step would be undefined. */
        END
    }

    /** A length that most keys do not exceed. */
    private static final int SHORT_KEY = 128;

    private final RocksSnapshot snapshot;
    private final byte[] from;
    private final byte[] to;
    private final boolean reverse;
    private final Slice lowerBound;
    private final Slice upperBound;
    private final ReadOptions options;
    private final RocksIterator iterator;
    private final byte[] shortKey = new byte[SHORT_KEY];
    private Position position = Position.START;
    private boolean closed;

    RocksCursor(RocksSnapshot snapshot, byte[] from, byte @Nullable [] to, boolean reverse) {
        this.snapshot = snapshot;
        this.from = from.clone();
        this.to = Reserved.bound(to);
        this.reverse = reverse;
        lowerBound = new Slice(from);
        upperBound = new Slice(this.to);
        options = new ReadOptions()
                .setSnapshot(snapshot.nativeSnapshot())
                .setIterateLowerBound(lowerBound)
                .setIterateUpperBound(upperBound);
        iterator = snapshot.database().newIterator(options);
    }

    @Override
    public synchronized boolean next() {
        return move();
    }

    @Override
    public synchronized byte @Nullable [] nextKey() {
        return move() ? keyOfEntry() : null;
    }

    @Override
    public synchronized int nextValue(byte[] target) {
        return move() ? iterator.value(target) : -1;
    }

    private boolean move() {
        checkOpen();
        switch (position) {
            case START -> rewind();
            case AHEAD -> {}
            case ON -> step();
            case END -> {
                return false;
            }
        }
        if (iterator.isValid()) {
            position = Position.ON;
            return true;
        }
        position = Position.END;
        // An invalid iterator means the end or an error, and a damaged block must not look like the end.
        try {
            iterator.status();
        } catch (RocksDBException cause) {
            throw snapshot.storage().failure("read", cause);
        }
        return false;
    }

    private void step() {
        if (reverse) {
            iterator.prev();
        } else {
            iterator.next();
        }
    }

    private void rewind() {
        if (isEmptyRange()) {
            position = Position.END;
        } else if (reverse) {
            iterator.seekToLast();
        } else {
            iterator.seekToFirst();
        }
    }

    /** Returns whether the range is empty. RocksDB's behaviour is undefined for an upper bound below the lower one. */
    private boolean isEmptyRange() {
        return Arrays.compareUnsigned(from, to) >= 0;
    }

    @Override
    public synchronized void seek(byte[] key) {
        checkOpen();
        position = Position.AHEAD;
        if (isEmptyRange()) {
            position = Position.END;
        } else if (reverse) {
            if (Arrays.compareUnsigned(key, to) >= 0) {
                iterator.seekToLast();
            } else {
                iterator.seekForPrev(key);
            }
        } else if (Arrays.compareUnsigned(key, from) < 0) {
            iterator.seekToFirst();
        } else {
            iterator.seek(key);
        }
    }

    @Override
    public synchronized byte[] key() {
        checkOnEntry();
        return keyOfEntry();
    }

    /**
     * Returns the current key. It is read into a Java buffer, because an array that native code allocates costs more.
     */
    private byte[] keyOfEntry() {
        int length = iterator.key(shortKey);
        return length <= shortKey.length ? Arrays.copyOf(shortKey, length) : iterator.key();
    }

    @Override
    public synchronized byte[] value() {
        checkOnEntry();
        return iterator.value();
    }

    @Override
    public synchronized int value(byte[] target) {
        checkOnEntry();
        return iterator.value(target);
    }

    private void checkOnEntry() {
        checkOpen();
        if (position != Position.ON) {
            throw new IllegalStateException("the cursor stands on no entry: call next() first");
        }
    }

    private void checkOpen() {
        if (closed) {
            throw new IbidException(ErrorCode.STORE_CLOSED, "the cursor is closed");
        }
    }

    @Override
    public synchronized void close() {
        if (closed) {
            return;
        }
        closed = true;
        iterator.close();
        options.close();
        lowerBound.close();
        upperBound.close();
        snapshot.closed(this);
    }
}
