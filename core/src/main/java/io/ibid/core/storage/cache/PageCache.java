package io.ibid.core.storage.cache;

import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.storage.Batch;
import io.ibid.core.threshold.QueryThreshold;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.atomic.AtomicReference;

/**
 * The pages of the newest state, and how they follow the writes. Thread-safe.
 *
 * <p>Each write makes a new version. What a reader found in an older one is still true when nothing was written there
 * since, and the last few keys are remembered to tell. While a write is in flight nobody can know which state a new
 * snapshot shows, so there is no version then.
 *
 * <p>Without locks: the writer takes the state away, changes what it alone may change, and puts the next state there.
 * Readers replace a state by one that knows more; when it is another one meanwhile, their page is discarded, and
 * whatever they saw of the writer's work with it.
 */
final class PageCache {
    /** The state between two versions. */
    static final long UNSETTLED = -1;

    /** While there is space, one lookup in so many reads the whole page around what it looked for. */
    private static final int LOOKUPS_PER_PAGE = 4;

    /**
     * When the cache is full, one page in so many gets in. Scans more than it holds would else replace all of it for
     * nothing.
     */
    private static final int PAGES_PER_EXCHANGE = 32;

    /** Full is what lacks less than this part of its size. */
    private static final int FULL_SHARE = 16;

    private static final int LOOKS_FOR_VICTIM = 8;

    /** So many outdated snapshots keep their pages. Each may have a whole cache of pages that no other has. */
    private static final int OUTDATED_SNAPSHOTS = 4;

    /** What is known of one version. */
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

    /** Several threads may count at once: a count that is lost does not matter. */
    private int wishes;

    /** Likewise. Where the search for a page that may go begins. */
    private int hand;

    PageCache(MemoryAccount memory, Tables tables) {
        this.memory = memory;
        this.tables = tables;
        memory.registerCache(this::clear);
    }

    /** The pages that a write in flight holds stay. */
    private void clear() {
        State before = state.getAndUpdate(current -> new State(current.version(), Pages.none()));
        if (before.version() != UNSETTLED) {
            memory.set(0);
        }
    }

    /** Readers still use a snapshot that the database has left behind. */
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
     * Before the storage is written. The answer is for {@link #end}, if the write succeeds; if not, there is no version
     * any more.
     */
    Pages begin(Batch batch) {
        Pages before = state.getAndSet(new State(UNSETTLED, Pages.none())).pages();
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
    Pages beginBulkWrite() {
        state.set(new State(UNSETTLED, Pages.none()));
        lastBulkWrite = ++newest;
        return Pages.none();
    }

    void end(Pages after) {
        state.set(new State(newest, after));
        memory.set(after.bytes());
    }

    /** Whether a page that a scan reads anyway should be kept. */
    boolean takesPage() {
        return hasRoom() || ++wishes % PAGES_PER_EXCHANGE == 0;
    }

    /** Whether a lookup should read a page. */
    boolean takesLookup() {
        return ++wishes % (hasRoom() ? LOOKUPS_PER_PAGE : LOOKUPS_PER_PAGE * PAGES_PER_EXCHANGE) == 0;
    }

    /** A cache that has just made space for a page is full. */
    private boolean hasRoom() {
        Pages pages = state().pages();
        long bytesMax = bytesMax();
        long pagesMax = QueryThreshold.PAGE_CACHE_PAGES.value();
        return pages.bytes() < bytesMax - bytesMax / FULL_SHARE && pages.size() < pagesMax - pagesMax / FULL_SHARE;
    }

    /** Keeps what was read in this version, if it is still true. */
    void add(long version, Page page) {
        State current = state();
        if (current.version() == UNSETTLED || page.bytes() > bytesMax() / 4 || isWrittenSince(version, page)) {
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

    /** As many of the pages as there is space for. */
    private Pages within(Pages pages) {
        Pages kept = pages;
        long bytesMax = bytesMax();
        while (kept.bytes() > bytesMax || QueryThreshold.PAGE_CACHE_PAGES.isExceededBy(kept.size())) {
            kept = kept.without(hand++, LOOKS_FOR_VICTIM);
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
