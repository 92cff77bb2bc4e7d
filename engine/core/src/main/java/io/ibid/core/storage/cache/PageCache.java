package io.ibid.core.storage.cache;

import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.storage.Batch;
import io.ibid.core.threshold.QueryThreshold;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;

/**
 * Holds the pages of the newest state, and updates them with each write. Thread-safe.
 *
 * <p>Each write makes a new version. A page that a reader has read in an older version is still valid if no key in its
 * range was written since, and the last few written keys are kept to check that. While a write is in flight it is
 * unknown which state a new snapshot shows, so there is no version then.
 *
 * <p>The cache takes no locks. The writer removes the state, changes the fields that only it may change, and installs
 * the next state. A reader adds a page by compare-and-set. If the state has changed meanwhile, the page is discarded,
 * and with it anything that the reader saw of the writer's work.
 */
final class PageCache {
    /** The version while a write is in flight. */
    static final long WRITING = -1;

    /** While there is space, one in this many lookups reads and caches a whole page. */
    private static final int LOOKUPS_PER_PAGE = 4;

    /**
     * When the cache is full, it admits one in this many pages. Otherwise a scan of more than it holds would replace
     * all pages for nothing.
     */
    private static final int PAGES_PER_EXCHANGE = 32;

    /** The cache counts as full when less than one part in this many is free. */
    private static final int FULL_SHARE = 16;

    private static final int VICTIM_PROBES = 8;

    /** This many outdated snapshots keep their pages. Each may have a whole cache of pages that no other has. */
    private static final int OUTDATED_SNAPSHOTS = 4;

    /** The cached pages of one version. */
    record State(long version, Pages pages) {}

    private final MemoryAccount memory;
    private final Tables tables;
    private final byte[][] writtenKeys = new byte[QueryThreshold.PAGE_CACHE_WRITTEN_KEYS.intValue()][];
    private final long[] writtenVersions = new long[writtenKeys.length];
    private long written;
    private long newest;

    /** The version of the last bulk write, which may have changed any key. */
    private long lastBulkWrite;

    private final AtomicReference<State> state = new AtomicReference<>(new State(0, Pages.none()));

    private final Queue<CachedSnapshot> outdated = new ConcurrentLinkedQueue<>();

    /** Counts the candidates for admission. Threads may race here, because a lost count does no harm. */
    private int candidates;

    /** The CLOCK hand, where the search for a page to evict begins. Races do no harm here either. */
    private int hand;

    PageCache(MemoryAccount memory, Tables tables) {
        this.memory = memory;
        this.tables = tables;
        memory.registerCache(this::clear);
    }

    /** Drops all pages, except those that a write in flight holds. */
    private void clear() {
        State before = state.getAndUpdate(current -> new State(current.version(), Pages.none()));
        if (before.version() != WRITING) {
            memory.set(0);
        }
    }

    /** Called when the database has moved on from a snapshot that readers still use. */
    void onOutdated(CachedSnapshot snapshot) {
        outdated.add(snapshot);
        CachedSnapshot oldest = outdated.size() > OUTDATED_SNAPSHOTS ? outdated.poll() : null;
        if (oldest != null) {
            oldest.dropPages();
        }
    }

    Tables tables() {
        return tables;
    }

    State state() {
        return Objects.requireNonNull(state.get());
    }

    /**
     * Called before the storage is written. Returns the pages to pass to {@link #end} if the write succeeds. After a
     * failed write, the cache has no version.
     */
    Pages begin(Batch batch) {
        Pages before = state.getAndSet(new State(WRITING, Pages.none())).pages();
        newest++;
        for (Batch.Operation operation : batch.operations()) {
            if (tables.holds(operation.key())) {
                int at = (int) (written++ % writtenKeys.length);
                writtenKeys[at] = operation.key();
                writtenVersions[at] = newest;
            }
        }
        return within(before.after(batch));
    }

    /** As {@link #begin}, for a write whose keys are unknown. */
    @RetriedOnFullHeap
    Pages beginBulkWrite() {
        state.set(new State(WRITING, Pages.none()));
        lastBulkWrite = ++newest;
        return Pages.none();
    }

    @RetriedOnFullHeap
    void end(Pages after) {
        state.set(new State(newest, after));
        memory.set(after.bytes());
    }

    /** Whether a page that a scan reads anyway should be kept. */
    boolean admitsPage() {
        return hasCapacity() || ++candidates % PAGES_PER_EXCHANGE == 0;
    }

    /** Whether a lookup should read a page. */
    boolean admitsLookup() {
        return ++candidates % (hasCapacity() ? LOOKUPS_PER_PAGE : LOOKUPS_PER_PAGE * PAGES_PER_EXCHANGE) == 0;
    }

    /** Whether the cache is not full. One that has just evicted a page still counts as full. */
    private boolean hasCapacity() {
        Pages pages = state().pages();
        long bytesMax = bytesMax();
        long pagesMax = QueryThreshold.PAGE_CACHE_PAGES.value();
        return pages.bytes() < bytesMax - bytesMax / FULL_SHARE && pages.size() < pagesMax - pagesMax / FULL_SHARE;
    }

    /** Caches a page that was read in this version, if it is still valid. */
    void add(long version, Page page) {
        State current = state();
        if (current.version() == WRITING || page.bytes() > bytesMax() / 4 || isWrittenSince(version, page)) {
            return;
        }
        Pages pages = within(current.pages().with(page));
        if (state.compareAndSet(current, new State(current.version(), pages))) {
            memory.set(pages.bytes());
        }
    }

    private long bytesMax() {
        return QueryThreshold.PAGE_CACHE_BYTES.cap(memory.allowanceBytes());
    }

    /** Evicts pages until the rest fits. */
    private Pages within(Pages pages) {
        Pages kept = pages;
        long bytesMax = bytesMax();
        while (kept.bytes() > bytesMax || QueryThreshold.PAGE_CACHE_PAGES.isExceededBy(kept.size())) {
            kept = kept.without(hand++, VICTIM_PROBES);
        }
        return kept;
    }

    private boolean isWrittenSince(long version, Page page) {
        if (version < lastBulkWrite) {
            return true;
        }
        for (long i = written - 1; i >= 0; i--) {
            if (QueryThreshold.PAGE_CACHE_WRITTEN_KEYS.observe(i < written - writtenKeys.length)) {
                return true;
            }
            int at = (int) (i % writtenKeys.length);
            if (writtenVersions[at] <= version) {
                return false;
            }
            if (page.covers(writtenKeys[at])) {
                return true;
            }
        }
        return false;
    }
}
