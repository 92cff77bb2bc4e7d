package io.ibid.core.sync.context;

import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Timers;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayDeque;
import java.util.Queue;

/**
 * Lets the sessions that are behind take turns on the loop. In each iteration they together read about as many entries
 * as one of them may, so a connected device waits no longer for a thousand of them than for one. Loop only.
 */
public final class ScanTurns {

    /** A step may encode a whole CHUNK, however few entries it reads. */
    private static final int ENTRIES_PER_STEP = 16;

    /** Each session waits here at most once. */
    private final Queue<Runnable> waiting = new ArrayDeque<>(0);

    private final CoalescingTimer nextIteration;

    /** The entries that all lanes have read since the waiting sessions were last served. */
    private long entries;

    public ScanTurns(Timers timers) {
        this.nextIteration = new CoalescingTimer(timers, this::serve);
    }

    /** Returns true if the caller may take a step now. Otherwise the step is run in its turn. */
    public boolean takeOrAwait(Runnable step) {
        if (waiting.isEmpty() && !isExhausted()) {
            entries += ENTRIES_PER_STEP;
            return true;
        }
        waiting.add(step);
        nextIteration.schedule(0);
        return false;
    }

    public void countEntry() {
        entries++;
    }

    private boolean isExhausted() {
        return SyncThreshold.CHANGE_SCAN_ENTRIES.isReachedBy(entries);
    }

    private void serve() {
        entries = 0;
        try {
            while (!waiting.isEmpty() && !isExhausted()) {
                entries += ENTRIES_PER_STEP;
                waiting.remove().run();
            }
        } finally {
            if (!waiting.isEmpty()) {
                nextIteration.schedule(0);
            }
        }
    }
}
