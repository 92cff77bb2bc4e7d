package io.ibid.core.query.cursor;

import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.Plan;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Counts the rows of one execution's operators. It times them only on request, because reading the clock costs more
 * than handling most rows. Operators call each other, so the time of the operators below is subtracted from each.
 */
public final class Profiler {
    private final @Nullable Limits clock;
    private final PlanStats stats = new PlanStats();
    private long belowNs;

    /** @param clock null to count rows only */
    public Profiler(@Nullable Limits clock) {
        this.clock = clock;
    }

    public PlanStats stats() {
        return stats;
    }

    boolean takesTime() {
        return clock != null;
    }

    private long now() {
        return clock == null ? 0 : clock.nanoTime();
    }

    /**
     * Runs and measures a mutation's change of one document. A result of false or null means that nothing has changed.
     */
    public <T extends @Nullable Object> T change(Supplier<T> change) {
        stats.met();
        long start = now();
        T done = change.get();
        stats.changed().stored(now() - start);
        if (done != null && !done.equals(false)) {
            stats.changed().row();
        }
        return done;
    }

    /** How a cursor's work is attributed to its operator. */
    enum Part {
        COMPUTING,
        READING,
        /** Only the rows are counted, because the inner cursors measure their own time. */
        COUNT,
        /** Nothing is attributed, because the cursor measures both rows and time itself. */
        NOTHING
    }

    Cursor measure(Cursor cursor, Plan plan, Part part) {
        if (clock != null) {
            return new TimedCursor(cursor, stats.counters(plan, false), part, this);
        }
        // A projection passes on every row that it receives, so it needs no counter.
        return part == Part.NOTHING || plan instanceof Plan.Project
                ? cursor
                : new CountedCursor(cursor, stats.counters(plan, false));
    }

    /** Returns the meter of a cursor that reads entries and then fetches documents. */
    Meter meter(Plan scan, Plan owner) {
        return new Meter(stats.counters(scan, false), stats.counters(owner, true), this);
    }

    private record CountedCursor(Cursor cursor, OperatorCounters counters) implements Cursor {
        @Override
        public boolean next() {
            if (!cursor.next()) {
                return false;
            }
            counters.row();
            return true;
        }

        @Override
        public boolean reopen() {
            return cursor.reopen();
        }

        @Override
        public void close() {
            cursor.close();
        }
    }

    private record TimedCursor(Cursor cursor, OperatorCounters counters, Part part, Profiler profiler)
            implements Cursor {
        @Override
        public boolean next() {
            long belowBefore = profiler.belowNs;
            profiler.belowNs = 0;
            long start = profiler.now();
            try {
                boolean found = cursor.next();
                if (found && part != Part.NOTHING) {
                    counters.row();
                }
                return found;
            } finally {
                long elapsed = profiler.now() - start;
                if (part == Part.COMPUTING) {
                    counters.computed(elapsed - profiler.belowNs);
                } else if (part == Part.READING) {
                    counters.stored(elapsed - profiler.belowNs);
                }
                profiler.belowNs = belowBefore + elapsed;
            }
        }

        @Override
        public boolean reopen() {
            return cursor.reopen();
        }

        @Override
        public void close() {
            cursor.close();
        }
    }

    /** Measures the reading of index entries or ids, and the fetching of their documents. */
    static final class Meter {
        private final OperatorCounters scan;
        private final OperatorCounters fetch;
        private final Profiler profiler;
        private long startNs;

        private Meter(OperatorCounters scan, OperatorCounters fetch, Profiler profiler) {
            this.scan = scan;
            this.fetch = fetch;
            this.profiler = profiler;
        }

        void start() {
            if (profiler.takesTime()) {
                startNs = profiler.now();
            }
        }

        void entry(boolean found) {
            add(scan, found);
        }

        void document(boolean found) {
            add(fetch, found);
        }

        private void add(OperatorCounters counters, boolean found) {
            if (profiler.takesTime()) {
                counters.stored(profiler.now() - startNs);
            }
            if (found) {
                counters.row();
            }
        }
    }
}
