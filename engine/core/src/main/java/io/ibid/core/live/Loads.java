package io.ibid.core.live;

import io.ibid.core.env.Offload;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.LiveSelect;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.store.read.Published;
import io.ibid.core.threshold.QueryThreshold;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Loads results off the loop, a few at a time, so that a thousand new observers leave workers free for other tasks.
 * Loop only.
 */
final class Loads {
    private final Deque<LiveQuery> waiting = new ArrayDeque<>();
    private final LiveQueries queries;
    private final Offload offload;
    private final Supplier<Published> published;
    private int running;

    /** A load of an earlier generation is abandoned. */
    private int generation;

    Loads(LiveQueries queries, Offload offload, Supplier<Published> published) {
        this.queries = queries;
        this.offload = offload;
        this.published = published;
    }

    void request(LiveQuery query) {
        waiting.add(query);
        startNext();
    }

    void abandonAll() {
        waiting.clear();
        generation++;
    }

    private void startNext() {
        while (!QueryThreshold.OBSERVER_CONCURRENT_LOADS.isReachedBy(running) && !queries.isStopped()) {
            LiveQuery query = waiting.poll();
            if (query == null) {
                return;
            }
            if (!query.isClosed()) {
                start(query);
            }
        }
    }

    private void start(LiveQuery query) {
        Published snapshot = published.get();
        Refresh refresh = query.beginLoad(snapshot.commitId());
        int startedIn = generation;
        KeptResult[] loaded = new KeptResult[1];
        LoadLimits limits = new LoadLimits(query);
        offload.run(
                () -> loaded[0] = load(query.select(), refresh, snapshot.source(queries.reading()), limits),
                failure -> {
                    snapshot.close();
                    running--;
                    limits.releaseAll();
                    // After a failed load, the query runs for each delivery, which reports the cause.
                    if (startedIn == generation) {
                        query.loaded(failure == null ? loaded[0] : null);
                    }
                    startNext();
                });
        running++;
    }

    /** An earlier result, with everything that has outdated it up to the snapshot of a load. */
    record Refresh(SubqueryWindow window, Invalidations invalidations) {}

    private static @Nullable KeptResult load(
            LiveSelect select, @Nullable Refresh refresh, Source source, LoadLimits limits) {
        if (refresh != null) {
            return refresh.window.refresh(refresh.invalidations, source, limits);
        }
        if (select.lacksAlias(source, limits)) {
            return null; // each run gives the warning
        }
        if (select.lookups() != null) {
            return SubqueryWindow.load(select, source, limits);
        }
        return select.isGroupWise() ? KeptGroups.load(select, source, limits) : Window.load(select, source, limits);
    }

    /**
     * The limits of a load: it is cancelled when the observer or the database closes, and uses the observers' memory.
     */
    final class LoadLimits implements Limits {
        private final LiveQuery query;
        private long memoryBytes;

        /** The part of the memory that is reserved for the result itself. */
        private long resultBytes;

        LoadLimits(LiveQuery query) {
            this.query = query;
        }

        /** Reserves the memory by which the result has grown. Returns false if the result is too large. */
        boolean admits(KeptResult result) {
            long growth = result.bytes() - resultBytes;
            if (growth <= 0) {
                return true;
            }
            resultBytes += growth;
            return !QueryThreshold.OBSERVER_RESULT_BYTES.isExceededBy(resultBytes) && reserve(growth);
        }

        @Override
        public void check() {
            if (query.isClosed() || queries.isStopped()) {
                throw new IbidException(ErrorCode.QUERY_EXECUTION, "The observer is closed");
            }
        }

        @Override
        public void spend(long steps) {
            check();
        }

        @Override
        public boolean reserve(long bytes) {
            boolean fits = queries.memory().tryReserve(bytes);
            memoryBytes += fits ? bytes : 0;
            return fits;
        }

        @Override
        public long availableBytes() {
            return queries.memory().freeBytes();
        }

        @Override
        public void release(long bytes) {
            memoryBytes -= bytes;
            queries.memory().release(bytes);
        }

        void releaseAll() {
            release(memoryBytes);
        }

        /** Returns 0, because a query that reads the clock is never loaded. */
        @Override
        public long nowMs() {
            return 0;
        }
    }
}
