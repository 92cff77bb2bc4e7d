package io.ibid.core.storage.sorted;

import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.threshold.DiskThreshold;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Schedules the background work of a store: flushes, merges, reclaiming and erasing. An idle store schedules nothing.
 * Thread-safe.
 */
final class Maintenance {
    /**
     * The pause after an erasure for each of its merge steps, so that frequent requests take about a tenth of a thread.
     */
    private static final int ERASE_PAUSE_MS_PER_STEP = 50;

    private static final int URGENT_DEAD_PERCENT = 3;
    private static final int URGENT_STEPS = 64;

    private final SortedStorage storage;
    private final Head head;
    private final Catalog catalog;
    private final Merges merges;
    private final Job flush;
    private final Job merge;
    private final Job review;
    private final Job endPause;
    private final Job shrink;
    private final MemoryAccount memory;
    private final Runnable overdraftListener = this::onOverdraft;
    private final AtomicLong bytesSinceReview = new AtomicLong();
    private final AtomicBoolean isEraseRequested = new AtomicBoolean();
    private volatile boolean isDeferralRequested;

    /**
     * Held while a request is recorded, so that the end of an earlier erasure cannot overwrite it. Taken after
     * {@code this}.
     */
    private final Object erasureRecord = new Object();

    private enum Erasure {
        IDLE,
        MERGING,
        PAUSED
    }

    private Erasure erasure = Erasure.IDLE;
    private long erasureSteps;
    private final MergeBackoff backoff = new MergeBackoff();

    Maintenance(
            SortedStorage storage, Head head, Catalog catalog, Flusher flusher, Merges merges, StoreOptions options) {
        Background background = options.background();
        memory = options.memory();
        this.storage = storage;
        this.head = head;
        this.catalog = catalog;
        this.merges = merges;
        flush = new Job(
                background,
                () -> attempt(() -> {
                    flusher.flush();
                    scheduleMerge();
                }));
        merge = new Job(background, () -> attemptAlone(this::merge));
        review = new Job(background, () -> attemptAlone(this::review));
        shrink = new Job(background, () -> attemptAlone(storage::shrink));
        endPause = new Job(
                background,
                () -> attemptAlone(() -> {
                    erasure = Erasure.IDLE;
                    scheduleMerge();
                }));
    }

    private void onOverdraft() {
        if (memory.usedBytes() > memory.allowanceBytes()) {
            shrink.schedule(0);
        }
    }

    void start(BlockCache cache) {
        memory.registerCache(cache::clear);
        memory.addOverdraftListener(overdraftListener);
        isEraseRequested.set(catalog.manifest().isErasing());
        scheduleMerge();
        scheduleReview();
    }

    void onWritten(long bytes) {
        bytesSinceReview.addAndGet(bytes);
        scheduleReview();
    }

    /** The journal's length and end count only once they are fsynced, which may be after the write's review. */
    void onSynced() {
        scheduleReview();
    }

    void scheduleFlush() {
        flush.schedule(0);
    }

    void scheduleMerge() {
        merge.schedule(0);
    }

    void deferMerges(boolean isDeferred) {
        if (isDeferralRequested != isDeferred) {
            isDeferralRequested = isDeferred;
            if (isDeferred) {
                merges.setDeferred(true);
            }
            scheduleMerge();
        }
    }

    private void scheduleReview() {
        review.schedule(DiskThreshold.RECLAIM_DELAY_MS.startTimer());
    }

    /** Records the request in the manifest. If that fails, the next step does. */
    void erase() {
        synchronized (erasureRecord) {
            isEraseRequested.set(true);
            // Damage ends all other work, and a salvage must find the request.
            if (!head.isClosed() && !storage.tryInBackground(this::recordErasing)) {
                scheduleReview();
            }
        }
        scheduleMerge();
    }

    private synchronized void attemptAlone(SortedStorage.Work work) {
        attempt(work);
    }

    private void attempt(SortedStorage.Work work) {
        if (!head.isClosed() && !storage.hasDefect() && !storage.tryInBackground(work)) {
            scheduleReview();
        }
    }

    private void merge() throws IOException {
        if (backoff.isPaused()) {
            return;
        }
        try {
            if (step()) {
                scheduleMerge();
            } else {
                backoff.reset();
            }
        } catch (IOException | RuntimeException | Error failure) {
            backoff.onFailure(merges.freeBytes());
            throw failure;
        }
    }

    /** Returns false if there was nothing to do. */
    private boolean step() throws IOException {
        try {
            if (merges.isDeferred() && !isDeferralRequested) {
                reclaim(); // before another merge copies what was removed meanwhile
            }
        } finally {
            merges.setDeferred(isDeferralRequested);
        }
        if (isEraseRequested.get()) {
            recordErasing();
            if (erasure == Erasure.IDLE) {
                startErasure();
            }
        }
        boolean hasMerged = merges.step();
        erasureSteps++;
        if (erasure == Erasure.MERGING && !merges.isFullPending()) {
            recordErasing();
            erasure = Erasure.PAUSED;
            endPause.schedule(ERASE_PAUSE_MS_PER_STEP * erasureSteps);
        }
        return hasMerged;
    }

    private void recordErasing() throws IOException {
        synchronized (erasureRecord) {
            boolean isErasing = isEraseRequested.get();
            if (catalog.manifest().isErasing() != isErasing) {
                catalog.update(manifest -> manifest.withErasing(isErasing));
            }
        }
    }

    private void startErasure() throws IOException {
        synchronized (erasureRecord) {
            isEraseRequested.set(false);
        }
        try {
            storage.checkpoint();
        } catch (IOException | RuntimeException | Error failure) {
            isEraseRequested.set(true);
            throw failure;
        }
        merges.requestFull();
        erasure = Erasure.MERGING;
        erasureSteps = 0;
    }

    /**
     * Retries failed work, and reclaims disk space: that of dead data in any case, and that of the journal once writes
     * pause. Also records how far the journal is fsynced.
     */
    private void review() throws IOException {
        DiskThreshold.RECLAIM_DELAY_MS.expired();
        if (backoff.isPaused()) {
            reviewBackoff();
        }
        scheduleFlush();
        scheduleMerge();
        if (DiskThreshold.RECLAIM_BUSY_BYTES.isExceededBy(bytesSinceReview.getAndSet(0))) {
            scheduleReview();
        } else if (DiskThreshold.RECLAIM_MIN_BYTES.isReachedBy(journalBytes())) {
            storage.checkpoint();
        }
        if (merges.isFullPending()) {
            storage.checkpoint(); // if the merge lacks space, it needs that of the journal, and the newest removals
            scheduleReview();
        } else {
            reclaim();
        }
        storage.recordSyncedEnd();
    }

    private long journalBytes() {
        return catalog.recorded().values().stream().mapToLong(Long::longValue).sum();
    }

    void trimJournal(long bytesMax) {
        if (journalBytes() > bytesMax) {
            attemptAlone(storage::checkpoint);
            scheduleMerge();
        }
    }

    private void reviewBackoff() {
        View view = head.retain();
        try {
            backoff.onReview(merges.freeBytes(), DeadData.estimateBytes(view));
        } finally {
            view.version().release();
        }
        scheduleReview();
    }

    private void reclaim() throws IOException {
        View view = head.retain();
        try {
            if (DeadData.isWorthReclaiming(view)) {
                storage.checkpoint();
                merges.requestFull();
            }
        } finally {
            view.version().release();
        }
    }

    /** See {@link SortedStorage#reclaimSpace}. */
    void reclaimNow() {
        attemptAlone(() -> {
            storage.checkpoint();
            if (!merges.isFullPending() && hasDeadData()) {
                merges.requestFull();
            }
            for (int steps = 0; steps < URGENT_STEPS && merges.isFullPending(); steps++) {
                step();
                storage.deleteDiscarded();
            }
            scheduleMerge();
        });
    }

    private boolean hasDeadData() {
        View view = head.retain();
        try {
            return 100 * DeadData.estimateBytes(view) > URGENT_DEAD_PERCENT * view.version().bytes;
        } finally {
            view.version().release();
        }
    }

    /** Waits for a step or a request in progress. The head is closed, so no other follows. */
    synchronized void stop() {
        memory.removeOverdraftListener(overdraftListener);
        memory.unregisterCache();
        synchronized (erasureRecord) {
            List.of(flush, merge, review, endPause, shrink).forEach(Job::cancel);
        }
    }

    /** Reclaims and erases for a bounded time, because a short-lived process never reaches a review. */
    synchronized void finish() throws IOException {
        if (isEraseRequested.get()) {
            erasure = Erasure.IDLE;
        } else if (bytesSinceReview.get() > 0 && !merges.isFullPending()) {
            reclaim();
        }
        for (int steps = 0; isUnfinished() && !DiskThreshold.MERGE_STEPS_AT_CLOSE.isReachedBy(steps); steps++) {
            step();
        }
    }

    private boolean isUnfinished() {
        return isEraseRequested.get() || merges.isFullPending();
    }

    /**
     * Spaces the retries of a merge that fails, because each may write until the disk is full. The pause is counted in
     * reviews and doubles with each failure. It ends early when free or dead bytes have grown, so that the merge may
     * fit now. Confined to one thread at a time.
     */
    private static final class MergeBackoff {
        private static final int REVIEWS_MAX = 64;

        /** Growth by less than one part in this many is noise. */
        private static final int GROWTH_DIVISOR = 8;

        private int reviews;
        private int reviewsLeft;
        private long freeBytesAtFailure;
        private long deadBytesAtRetry;

        boolean isPaused() {
            return reviewsLeft > 0;
        }

        void onFailure(long freeBytes) {
            reviews = Math.min(REVIEWS_MAX, Math.max(1, 2 * reviews));
            reviewsLeft = reviews;
            freeBytesAtFailure = freeBytes;
        }

        /** Called at each review during a pause. */
        void onReview(long freeBytes, long deadBytes) {
            if (--reviewsLeft == 0
                    || hasGrown(freeBytesAtFailure, freeBytes)
                    || hasGrown(deadBytesAtRetry, deadBytes)) {
                reviewsLeft = 0;
                deadBytesAtRetry = deadBytes;
            }
        }

        private static boolean hasGrown(long before, long now) {
            return now - before > before / GROWTH_DIVISOR;
        }

        void reset() {
            reviews = 0;
        }
    }
}
