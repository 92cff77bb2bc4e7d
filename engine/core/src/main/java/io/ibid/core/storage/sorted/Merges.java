package io.ibid.core.storage.sorted;

import io.ibid.core.threshold.DiskThreshold;
import java.io.IOException;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;

/**
 * Chooses merges and drives them. Thread-safe.
 *
 * <p>The policy is size-tiered: adjacent runs are merged when none of them dominates, so each rewrite moves an entry
 * into a run that is larger by a constant factor. Merges form a stack: a long one pauses for a merge of the runs that
 * were flushed meanwhile.
 */
final class Merges implements AutoCloseable {
    private static final int DOMINANT_PERCENT = 60;

    /** Tables grow with the store, so that it has about this many open files until they reach their greatest size. */
    private static final int TABLES_PER_STORE = 64;

    /** In the backlog, a merge in progress counts as this many runs. */
    private static final int RUNS_PER_MERGE = 4;

    /** @param fulfils the last request for a full merge that it fulfils, or 0 */
    private record Active(Merge merge, long fulfils) {}

    private final TableFiles tables;
    private final Head head;
    private final Catalog catalog;
    private final OldSnapshots oldSnapshots;
    private final StoreOptions options;
    private final Deque<Active> stack = new ArrayDeque<>();
    private final AtomicLong fullRequested = new AtomicLong();
    private volatile long fullCompleted;
    private volatile boolean isDeferred;

    Merges(TableFiles tables, Head head, Catalog catalog, OldSnapshots oldSnapshots, StoreOptions options) {
        this.tables = tables;
        this.head = head;
        this.catalog = catalog;
        this.oldSnapshots = oldSnapshots;
        this.options = options;
    }

    void setDeferred(boolean isDeferred) {
        this.isDeferred = isDeferred;
    }

    long freeBytes() {
        return tables.folder.freeBytes();
    }

    boolean isDeferred() {
        return isDeferred;
    }

    /** Requests a merge of all present runs, which leaves no removed or overwritten value. */
    void requestFull() {
        fullRequested.incrementAndGet();
    }

    boolean isFullPending() {
        return fullCompleted < fullRequested.get();
    }

    /** Back-pressure: merges on the caller's thread while the background is too far behind. */
    void catchUp() throws IOException {
        long allowed = isDeferred ? DiskThreshold.DEFERRED_MERGE_FILES.value() : 0;
        boolean hasWork = DiskThreshold.MERGE_BACKLOG_RUNS.isExceededBy(runs().size() - allowed);
        while (hasWork && DiskThreshold.MERGE_BACKLOG_RUNS.isExceededBy(backlog() - allowed)) {
            head.checkOpen(); // closing waits for the writer
            hasWork = step();
        }
    }

    private synchronized int backlog() {
        return runs().size() - firstWaiting() + RUNS_PER_MERGE * stack.size();
    }

    private List<Run> runs() {
        return head.view().version().runs;
    }

    private int firstWaiting() {
        return stack.isEmpty() ? 0 : stack.element().merge.end();
    }

    /** Performs one step, or returns false if there is nothing to do. A merge that fails is abandoned. */
    synchronized boolean step() throws IOException {
        catalog.resolveDoubt();
        startIfDue();
        Active active = stack.peek();
        if (active == null) {
            return false;
        }
        Version before = head.view().version();
        try {
            if (active.merge.step()) {
                stack.pop();
                fullCompleted = Math.max(fullCompleted, active.fulfils);
            }
        } catch (IOException | RuntimeException | Error failure) {
            try (Merge abandoned = stack.pop().merge) {
                throw failure;
            }
        }
        if (!head.view().version().equals(before)) {
            oldSnapshots.limitFiles();
        }
        return true;
    }

    private void startIfDue() {
        long request = fullRequested.get(); // before the runs, so that they include what the request is about
        List<Run> runs = runs();
        int purgeFrom = DeadData.oldestRunToPurge(
                runs, Math.max(firstWaiting(), runs.size() - DiskThreshold.MERGE_RUNS_MAX.intValue()));
        if (request > fullCompleted && stack.isEmpty()) {
            int width = DiskThreshold.MERGE_RUNS_MAX.cap(runs.size());
            start(runs, runs.size() - width, width, width == runs.size() ? request : 0);
        } else if (!isDeferred && purgeFrom < runs.size()) {
            start(runs, purgeFrom, runs.size() - purgeFrom, 0);
        } else if (!isDeferred || DiskThreshold.DEFERRED_MERGE_FILES.isReachedBy(runs.size() - firstWaiting())) {
            startTiered(runs);
        }
    }

    /** Starts the widest merge that has no dominant run and fits on the disk, and of those the smallest. */
    private void startTiered(List<Run> runs) {
        long freeBytes = tables.folder.freeBytes();
        int bestStart = 0;
        int bestWidth = 0;
        long bestBytes = 0;
        for (int start = firstWaiting(); start < runs.size(); start++) {
            long bytes = 0;
            long largest = 0;
            long neededBytes = 0;
            int widthMax = DiskThreshold.MERGE_RUNS_MAX.cap(runs.size() - start);
            for (int width = 1; width <= widthMax; width++) {
                Run run = runs.get(start + width - 1);
                bytes += run.bytes;
                neededBytes += 2 * run.largestTableBytes;
                largest = Math.max(largest, run.bytes);
                boolean isBetter = width > bestWidth || (width == bestWidth && bytes < bestBytes);
                if (isBetter && 100 * largest <= DOMINANT_PERCENT * bytes && neededBytes <= freeBytes) {
                    bestStart = start;
                    bestWidth = width;
                    bestBytes = bytes;
                }
            }
        }
        if (DiskThreshold.MERGE_RUNS_MIN.isReachedBy(bestWidth)) {
            start(runs, bestStart, bestWidth, 0);
        }
    }

    private void start(List<Run> runs, int start, int width, long fulfils) {
        long tableBytes = DiskThreshold.SST_FILE_BYTES.cap(
                Math.max(options.memtableLimit(), head.view().version().bytes / TABLES_PER_STORE));
        stack.push(new Active(new Merge(tables, catalog, runs.subList(0, start + width), start, tableBytes), fulfils));
    }

    @Override
    public synchronized void close() throws IOException {
        while (!stack.isEmpty()) {
            stack.pop().merge.close();
        }
    }
}
