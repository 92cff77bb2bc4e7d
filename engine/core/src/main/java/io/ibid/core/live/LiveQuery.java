package io.ibid.core.live;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.Criterion;
import io.ibid.core.query.LiveReading;
import io.ibid.core.query.LiveSelect;
import io.ibid.core.query.LiveTerm;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.DocumentId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One observed SELECT.
 *
 * <p>It has two sides. The loop's side tests documents, keeps the result up to date and publishes it. The listener's
 * side fetches the newest result, and signals when it can accept the next. Any thread may call the listener's methods
 * {@link #begin}, {@link #ready} and {@link #isClosed}, so a delivery costs the loop nothing.
 */
public final class LiveQuery {

    /** Delivers the query's results, off the loop. */
    public interface Listener {
        /**
         * Reports a newer result. The listener must fetch it with {@link LiveQuery#begin}, deliver it, and then call
         * {@link LiveQuery#ready}. Runs on any thread, and must not block.
         */
        void changed(LiveQuery query);

        /** Asks the listener to call {@link LiveQuery#resume} on the loop. Runs on any thread, and must not block. */
        void resume(LiveQuery query);
    }

    /** Where the result comes from. */
    private enum Mode {
        /** The query is run for each delivery. */
        RUN,
        /** A window is waiting to be loaded, from a snapshot that is newer than every commit examined so far. */
        QUEUED,
        /** A window is being loaded. */
        LOADING,
        /** The result comes from the loaded window. */
        KEPT,
        /** The window is exhausted, and no other is loaded until the listener is ready. */
        PARKED
    }

    private final LiveQueries queries;
    private final LiveSelect select;
    private final Listener listener;
    private final Delivery delivery = new Delivery();
    private volatile @Nullable LiveResult newest;
    private volatile boolean parked;
    private volatile boolean closed;

    // Tests documents on the loop; null if the query is not testable.
    private final @Nullable LiveReading reading;
    /** The query's watchers, by collection. */
    private final SortedMap<String, List<Watcher>> watchers = new TreeMap<>();

    private Mode mode = Mode.RUN;
    private @Nullable Window window;
    private long reservedBytes;
    private final Map<DocumentId, @Nullable Entry> missed = new LinkedHashMap<>();
    private long missedBytes;
    private boolean missedOverflow;
    private int wastedLoads;
    /** The newest commit that the loaded window includes. */
    private long since;

    private long lastStamp;
    private boolean affected;

    LiveQuery(LiveQueries queries, LiveSelect select, Listener listener) {
        this.queries = queries;
        this.select = select;
        this.listener = listener;
        reading = select.isTestable() ? select.reading() : null;
        for (LiveTerm term : select.terms()) {
            watchers.computeIfAbsent(term.collection(), unused -> new ArrayList<>())
                    .add(new JoinedCollection(this, term));
        }
        for (String collection : select.statement().collections()) {
            watchers.putIfAbsent(collection, List.of(new ObservedCollection(this)));
        }
    }

    SortedMap<String, List<Watcher>> watchers() {
        return watchers;
    }

    public LiveSelect select() {
        return select;
    }

    // ---- the listener's side

    /**
     * Begins a delivery.
     *
     * @return the newest result, or null if the listener must run the query on the newest published snapshot
     */
    public @Nullable LiveResult begin() {
        delivery.begin();
        return newest;
    }

    /** Signals that the listener has delivered a result and can accept the next. Idempotent. */
    public void ready() {
        if (delivery.ready()) {
            listener.changed(this);
        } else if (parked) {
            listener.resume(this);
        }
    }

    public boolean isClosed() {
        return closed;
    }

    // ---- the loop's side

    /** Stops further deliveries, though one that has begun may finish. Idempotent. */
    public void close() {
        if (!closed) {
            closed = true;
            dropWindow();
            clearMissed();
            queries.remove(this);
        }
    }

    /** Loads the window of a parked query, because its listener is ready again. See {@link Listener#resume}. */
    public void resume() {
        if (parked && !closed) {
            parked = false;
            load();
        }
    }

    /** Starts the query. The first result is delivered as soon as it is available. */
    void start() {
        if (select.isRowWise()) {
            load();
        } else {
            notifyListener();
        }
    }

    void restart() {
        if (!closed) {
            stopCaching();
            parked = false;
            affected = false;
            start();
        }
    }

    /** Delivers the newest result again, because a delivery has failed. */
    public void redeliver() {
        markAffected();
        queries.notifyUnlessExamining();
    }

    private void load() {
        mode = Mode.QUEUED;
        queries.requestLoad(this);
    }

    /** Records that a window is being loaded from the snapshot of this commit. */
    void beginLoad(long commit) {
        mode = Mode.LOADING;
        since = commit;
        clearMissed();
        missedOverflow = false;
    }

    /** @param loaded null if the load has failed, or if the result is too large to be cached */
    void loaded(@Nullable Window loaded) {
        if (closed) {
            return;
        }
        if (loaded == null || QueryThreshold.OBSERVER_FAILED_LOADS.isReachedBy(wastedLoads)) {
            stopCaching();
            notifyListener();
            return;
        }
        missed.forEach((id, entry) -> change(loaded, id, entry));
        clearMissed();
        if (missedOverflow || loaded.isExhausted()) {
            wastedLoads++;
            load();
            return;
        }
        wastedLoads = 0;
        window = loaded;
        mode = Mode.KEPT;
        reserveMemory(loaded);
        if (queries.isBehind(since)) {
            // The changes buffered during the load end in the middle of a commit, so the listener must wait for its
            // end.
            markAffected();
        } else {
            notifyListener();
        }
    }

    /**
     * Examines a changed document that may affect the query.
     *
     * @param stamp identifies the change, because the predicate index may find a query twice
     */
    void examine(long commit, long stamp, DocumentId id, @Nullable Row before, @Nullable Row after) {
        if (commit <= since || stamp == lastStamp || closed) {
            return;
        }
        lastStamp = stamp;
        try {
            switch (mode) {
                case RUN -> {
                    if (!affected && (matches(after) || matches(before))) {
                        markAffected();
                    }
                }
                case LOADING -> bufferChange(id, entry(id, after));
                case KEPT -> updateWindow(id, entry(id, after));
                case QUEUED, PARKED -> {}
            }
        } catch (IbidException failure) { // running the query will report the error
            stopCaching();
            markAffected();
        }
    }

    private boolean matches(@Nullable Row row) {
        return row != null && reading().matches(row);
    }

    private @Nullable Entry entry(DocumentId id, @Nullable Row row) {
        return row != null && reading().matches(row) ? Entry.of(id, row, reading()) : null;
    }

    private LiveReading reading() {
        if (reading == null) {
            throw new AssertionError(
                    "nothing can be tested for " + select.statement().text());
        }
        return reading;
    }

    private void bufferChange(DocumentId id, @Nullable Entry entry) {
        long bytes = entry == null ? 0 : entry.bytes();
        if (missedOverflow
                || QueryThreshold.OBSERVER_MISSED_CHANGES.isReachedBy(missed.size())
                || QueryThreshold.OBSERVER_RESULT_BYTES.isExceededBy(missedBytes + bytes)
                || !queries.memory().tryReserve(bytes)) {
            missedOverflow = true;
            clearMissed();
        } else {
            missed.put(id, entry);
            missedBytes += bytes;
        }
    }

    private void clearMissed() {
        missed.clear();
        queries.memory().release(missedBytes);
        missedBytes = 0;
    }

    private void updateWindow(DocumentId id, @Nullable Entry entry) {
        Window kept = window;
        if (kept == null) {
            throw new AssertionError("a kept result without a window");
        }
        boolean changed = change(kept, id, entry);
        if (kept.isExhausted()) {
            reload();
        } else {
            reserveMemory(kept);
            if (changed) {
                markAffected();
            }
        }
    }

    private static boolean change(Window window, DocumentId id, @Nullable Entry entry) {
        return entry == null ? window.remove(id) : window.put(entry);
    }

    /** Handles a commit that was not examined document by document, and so may have changed any row. */
    void skip(long commit) {
        if (commit <= since || closed) {
            return;
        }
        switch (mode) {
            case RUN -> markAffected();
            case LOADING -> missedOverflow = true;
            case KEPT -> reload();
            case QUEUED, PARKED -> {}
        }
    }

    /** Loads a new window once the listener is ready. A window loaded for a busy listener might need loading again. */
    private void reload() {
        dropWindow();
        mode = Mode.PARKED;
        parked = true;
        if (delivery.isWaiting()) {
            resume();
        }
    }

    /** Stops caching the result, so that the query runs for each delivery. */
    private void stopCaching() {
        dropWindow();
        clearMissed();
        mode = Mode.RUN;
    }

    private void dropWindow() {
        queries.memory().release(reservedBytes);
        reservedBytes = 0;
        window = null;
    }

    /** Charges the window's size to the memory account, and drops the window if it is too large. */
    private void reserveMemory(Window kept) {
        if (!QueryThreshold.OBSERVER_RESULT_BYTES.isExceededBy(kept.bytes())
                && queries.memory().tryReserve(kept.bytes() - reservedBytes)) {
            reservedBytes = kept.bytes();
        } else {
            stopCaching();
        }
    }

    /** Records that the result may have changed. The listener is notified when the whole commit has been examined. */
    private void markAffected() {
        if (!affected) {
            affected = true;
            queries.addAffected(this);
        }
    }

    void notifyIfAffected() {
        if (affected) {
            notifyListener();
        }
    }

    /**
     * Notifies the listener, now or when it is ready. Must not be called while the window has seen only part of a
     * commit.
     */
    void notifyListener() {
        affected = false;
        Window kept = window;
        if (closed || (kept == null && mode != Mode.RUN)) {
            return;
        }
        newest = kept == null
                ? null
                : new LiveResult(Math.max(queries.examinedCommit(), since), kept.version(), kept.offset(), kept.end());
        if (delivery.offer()) {
            listener.changed(this);
        }
    }

    /** Watches the only collection of a live query, or a collection whose documents the query cannot test. */
    private record ObservedCollection(LiveQuery query) implements Watcher {

        @Override
        public @Nullable Typing typing() {
            return query.select().isTestable() ? query.select().typing() : null;
        }

        @Override
        public @Nullable List<Criterion> criteria() {
            return query.select().criteria();
        }

        @Override
        public void examine(long commit, long stamp, DocumentId id, @Nullable Row before, @Nullable Row after) {
            query.examine(commit, stamp, id, before, after);
        }

        @Override
        public void skip(long commit) {
            query.skip(commit);
        }
    }

    /** Watches one collection for a live query that joins it with others. */
    private static final class JoinedCollection implements Watcher {
        private final LiveQuery join;
        private final LiveTerm term;
        private final Predicate<Row> test;

        JoinedCollection(LiveQuery join, LiveTerm term) {
            this.join = join;
            this.term = term;
            this.test = term.test();
        }

        @Override
        public Typing typing() {
            return term.typing();
        }

        @Override
        public @Nullable List<Criterion> criteria() {
            return term.criteria();
        }

        @Override
        public void examine(long commit, long stamp, DocumentId id, @Nullable Row before, @Nullable Row after) {
            if (counts(after) || counts(before)) {
                join.skip(commit);
            }
        }

        private boolean counts(@Nullable Row row) {
            try {
                return row != null && test.test(row);
            } catch (IbidException failure) { // running the query will report the error
                return true;
            }
        }

        @Override
        public void skip(long commit) {
            join.skip(commit);
        }
    }
}
