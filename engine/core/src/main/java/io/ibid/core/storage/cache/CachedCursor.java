package io.ibid.core.storage.cache;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Cursor;
import io.ibid.core.threshold.QueryThreshold;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/** Scans forwards from page to page, and reads the pages that are not cached yet. Confined to one thread. */
final class CachedCursor implements Cursor {
    /**
     * The size of the first page that a scan reads. It is small, so that a short scan does not wait for a whole page.
     */
    private static final int FIRST_ENTRIES = 8;

    private final CachedSnapshot snapshot;
    private final byte[] from;
    private final byte[] to;
    private int entriesMax = FIRST_ENTRIES;
    private @Nullable PageReader reader;

    /** Where the next page begins. */
    private byte[] position;

    private @Nullable Page page;
    private int at;
    private int end;
    private boolean closed;

    CachedCursor(CachedSnapshot snapshot, byte[] from, byte[] to) {
        this.snapshot = snapshot;
        this.from = from.clone();
        this.to = to.clone();
        this.position = this.from;
    }

    @Override
    public boolean next() {
        checkOpen();
        at++;
        while (at >= end) {
            if (Arrays.compareUnsigned(position, to) >= 0) {
                return false;
            }
            enter();
        }
        return true;
    }

    private void enter() {
        Page next = snapshot.pages().covering(position);
        if (next == null) {
            next = read();
        } else {
            next.use();
        }
        at = next.ceiling(position);
        end = Arrays.compareUnsigned(to, next.to()) < 0 ? next.ceiling(to) : next.size();
        position = next.to();
        page = next;
    }

    private Page read() {
        PageReader pages = reader;
        if (pages == null) {
            pages = snapshot.reader(from);
            reader = pages;
        }
        int entries = QueryThreshold.PAGE_ENTRIES.cap(entriesMax);
        Page read = pages.read(position, entries);
        entriesMax = 2 * entries;
        snapshot.offer(read);
        return read;
    }

    @Override
    public byte[] key() {
        return current().key(at).clone();
    }

    @Override
    public byte[] value() {
        return sharedValue().clone();
    }

    @Override
    public byte[] sharedValue() {
        return current().value(at);
    }

    @Override
    public int value(byte[] target) {
        byte[] value = current().value(at);
        System.arraycopy(value, 0, target, 0, Math.min(value.length, target.length));
        return value.length;
    }

    private Page current() {
        checkOpen();
        Page current = page;
        if (current == null || at >= end) {
            throw new IllegalStateException("the cursor stands on no entry: call next() first");
        }
        return current;
    }

    @Override
    public void seek(byte[] key) {
        checkOpen();
        position = Arrays.compareUnsigned(key, from) < 0 ? from : key.clone();
        entriesMax = FIRST_ENTRIES;
        end = 0; // on no entry, so that the next one is looked for
    }

    private void checkOpen() {
        if (closed) {
            throw new IbidException(ErrorCode.STORE_CLOSED, "the cursor is closed");
        }
        snapshot.checkOpen();
    }

    @Override
    public void close() {
        closed = true;
        page = null;
        if (reader != null) {
            reader.close();
        }
    }
}
