package io.ibid.core.storage.cache;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.threshold.QueryThreshold;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** A snapshot that reads the cached pages first. Thread-safe. */
final class CachedSnapshot implements Snapshot {
    private final Snapshot storage;
    private final long version;
    private final PageCache cache;
    private volatile Pages pages = Pages.none();
    private volatile boolean closed;

    CachedSnapshot(Snapshot storage, long version, PageCache cache) {
        this.storage = storage;
        this.version = version;
        this.cache = cache;
        pages();
    }

    /**
     * Returns the cached pages of this version. They grow until the next write, and then stay as they were last seen.
     */
    Pages pages() {
        PageCache.State newest = cache.state();
        if (newest.version() == version && newest.pages() != pages) {
            pages = newest.pages();
        }
        return pages;
    }

    @Override
    public byte @Nullable [] get(byte[] key) {
        return get(key, /* copies= */ true);
    }

    @Override
    public byte @Nullable [] getShared(byte[] key) {
        return get(key, /* copies= */ false);
    }

    private byte @Nullable [] get(byte[] key, boolean copies) {
        checkOpen();
        if (!cache.tables().holds(key)) {
            return storage.get(key);
        }
        Page page = pages().covering(key);
        if (page != null) {
            return value(page, key, copies);
        }
        byte[] value = storage.get(key);
        if (value != null && isNewest() && cache.admitsLookup()) {
            readAround(key);
        }
        return value;
    }

    /** Whether this is the newest version, so that a page which is read now will be cached. */
    private boolean isNewest() {
        return cache.state().version() == version;
    }

    /** Caches the page that begins at the key. Earlier keys get a page when they are looked up. */
    private void readAround(byte[] key) {
        try (PageReader reader = reader(key)) {
            cache.add(version, reader.read(key, QueryThreshold.PAGE_ENTRIES.intValue()));
        }
    }

    /** Passes the uncached keys to the storage together, which may be faster. */
    @Override
    public List<byte @Nullable []> getAll(List<byte[]> keys) {
        checkOpen();
        Pages known = pages();
        List<byte @Nullable []> values = new ArrayList<>(keys.size());
        List<byte[]> unknown = new ArrayList<>();
        List<Integer> places = new ArrayList<>();
        for (byte[] key : keys) {
            Page page = cache.tables().holds(key) ? known.covering(key) : null;
            if (page == null) {
                places.add(values.size());
                unknown.add(key);
            }
            values.add(page == null ? null : value(page, key, /* copies= */ true));
        }
        List<byte @Nullable []> read = unknown.isEmpty() ? List.of() : storage.getAll(unknown);
        for (int i = 0; i < read.size(); i++) {
            values.set(places.get(i), read.get(i));
        }
        return values;
    }

    private static byte @Nullable [] value(Page page, byte[] key, boolean copies) {
        page.use();
        int at = page.find(key);
        if (at < 0) {
            return null;
        }
        return copies ? page.value(at).clone() : page.value(at);
    }

    /**
     * Returns a reader up to the end of the table, however narrow the scan. Otherwise a million point scans would make
     * a million nearly empty pages.
     */
    PageReader reader(byte[] from) {
        byte[] end = Tables.end(from);
        return new PageReader(this, storage.scan(from, end, false), end);
    }

    /** Caches a page that a scan has read, if there is space. */
    void offer(Page page) {
        if (cache.admitsPage()) {
            cache.add(version, page);
        }
    }

    /** Reverse scans bypass the cache. So do scans whose start is not cached, if the cache is full. */
    @Override
    public Cursor scan(byte[] from, byte @Nullable [] to, boolean reverse) {
        checkOpen();
        return !reverse
                        && to != null
                        && cache.tables().holds(from, to)
                        && (pages().covering(from) != null || cache.admitsPage())
                ? new CachedCursor(this, from, to)
                : storage.scan(from, to, reverse);
    }

    @Override
    public Cursor scanOnce(byte[] from, byte[] to) {
        checkOpen();
        return storage.scanOnce(from, to);
    }

    @Override
    public long weight(byte[] from, byte[] to) {
        return storage.weight(from, to);
    }

    @Override
    public void allowExpiry() {
        cache.onOutdated(this);
        storage.allowExpiry();
    }

    /** Drops the snapshot's pages, so that further reads go to the storage. */
    void dropPages() {
        pages = Pages.none();
    }

    @Override
    public void close() {
        closed = true;
        dropPages();
        storage.close();
    }

    void checkOpen() {
        if (closed) {
            throw new IbidException(ErrorCode.STORE_CLOSED, "the snapshot is closed");
        }
    }
}
