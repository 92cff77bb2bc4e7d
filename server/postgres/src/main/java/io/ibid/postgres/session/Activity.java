package io.ibid.postgres.session;

import io.ibid.server.feed.Connector;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentSkipListMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** The counters of a connector. Thread-safe. */
public final class Activity {
    private final AtomicLong copiedRows = new AtomicLong();
    private final AtomicLong pulledRows = new AtomicLong();
    private final AtomicLong pushedEvents = new AtomicLong();
    private final AtomicLong endings = new AtomicLong();

    /** By collection, the first warning of a device's key inside the range of a sequence. */
    private final Map<String, String> keyWarnings = new ConcurrentSkipListMap<>();

    private volatile long retainedWalBytes = -1;
    private volatile long pullLagMs;
    private volatile Connector.@Nullable Problem copyObstacle;

    public void onCopied(long rows) {
        copiedRows.addAndGet(rows);
    }

    public void onPulled(long rows, long commitTimeMs) {
        pulledRows.addAndGet(rows);
        pullLagMs = Math.max(0, System.currentTimeMillis() - commitTimeMs);
    }

    public void onPushed(long events) {
        pushedEvents.addAndGet(events);
    }

    public void onKeyWarning(String collection, String warning) {
        keyWarnings.put(collection, warning);
    }

    public boolean hasKeyWarning(String collection) {
        return keyWarnings.containsKey(collection);
    }

    /** Counts that the operator has ended waits. */
    public void onEnded() {
        endings.incrementAndGet();
    }

    public long endings() {
        return endings.get();
    }

    /** Records why the copy cannot begin, or that nothing hinders it. The first time of an obstacle is kept. */
    void onCopyBlocked(Connector.@Nullable Problem obstacle) {
        Connector.Problem last = copyObstacle;
        if (obstacle == null || last == null || !last.error().equals(obstacle.error())) {
            copyObstacle = obstacle;
        }
    }

    void onMeasured(long walBytes) {
        retainedWalBytes = walBytes;
    }

    Connector.Progress progress(
            Connector.State state, Connector.@Nullable Problem problem, long rejections, List<String> missingTables) {
        return new Connector.Progress(
                state,
                problem == null && state == Connector.State.COPYING ? copyObstacle : problem,
                retainedWalBytes,
                pullLagMs / 1_000.0,
                copiedRows.get(),
                pulledRows.get(),
                pushedEvents.get(),
                rejections,
                missingTables,
                List.copyOf(keyWarnings.values()));
    }
}
