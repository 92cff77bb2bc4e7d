package io.ibid.core.live;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.Criterion;
import io.ibid.core.query.LiveReading;
import io.ibid.core.query.LiveSelect;
import io.ibid.core.query.LiveTerm;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.data.Warning;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.preparation.DoubtfulName;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.DocumentId;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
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
        /** A result is waiting to be loaded, from a snapshot that is newer than every commit examined so far. */
        QUEUED,
        /** A result is being loaded. */
        LOADING,
        /** The loaded result is kept up to date. */
        KEPT,
        /** The result is exhausted or outdated, and no other is loaded until the listener is ready. */
        PARKED
    }

    /** The versions of a document before and after all its changes during a load. */
    private record Missed(@Nullable Row before, @Nullable Row after) {}

    private final LiveQueries queries;
    private final LiveSelect select;
    private final Listener listener;
    private final Delivery delivery = new Delivery();
    private volatile @Nullable LiveResult newest;
    private volatile boolean closed;

    // Tests documents on the loop; null if the query is not testable.
    private @Nullable LiveReading reading;
    /** The query's watchers, by collection. */
    private final SortedMap<String, List<Watcher>> watchers = new TreeMap<>();

    /** Only the loop writes the mode. The listener reads it in {@link #ready}, to resume a parked query. */
    private volatile Mode mode = Mode.RUN;

    private @Nullable KeptResult result;

    /** The former result while it awaits its refresh. Invariant: null unless the mode is PARKED or QUEUED. */
    private @Nullable SubqueryWindow outdated;

    /** What the commits after {@link #since} have outdated. Empty unless the query has lookups. */
    private Invalidations invalidations = new Invalidations();

    private long reservedBytes;
    private final Map<DocumentId, Missed> missed = new LinkedHashMap<>();
    private long missedBytes;
    private boolean missedOverflow;
    private int wastedLoads;
    /** The runs of the query since the last attempt to keep its result. */
    private int runs;
    /** The newest commit that the loaded result includes. */
    private long since;

    private long lastStamp;
    private boolean affected;

    LiveQuery(LiveQueries queries, LiveSelect select, Listener listener) {
        this.queries = queries;
        this.select = select;
        this.listener = listener;
        reading = select.isTestable() ? select.reading() : null;
        for (int i = 0; i < select.terms().size(); i++) {
            LiveTerm term = select.terms().get(i);
            watchers.computeIfAbsent(term.collection(), unused -> new ArrayList<>())
                    .add(new JoinedCollection(this, term, i));
        }
        for (String collection : select.statement().collections()) {
            watchers.putIfAbsent(collection, new ArrayList<>(List.of(new ObservedCollection(this))));
        }
        for (DoubtfulName name : select.doubtfulNames()) {
            for (Term term : name.required()) {
                if (!term.system() && !term.typing().hasSchema()) {
                    Objects.requireNonNull(watchers.get(term.collection()))
                            .add(new AliasWatcher(this, term.collection(), name.field()));
                }
            }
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

    /** Signals that the listener has delivered a result and can accept the next. Once for each delivery. */
    public void ready() {
        if (delivery.ready()) {
            listener.changed(this);
        } else if (mode == Mode.PARKED) {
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
            dropResult();
            clearMissed();
            queries.remove(this);
        }
    }

    /** Loads the result of a parked query, because its listener is ready again. See {@link Listener#resume}. */
    public void resume() {
        if (mode == Mode.PARKED && !closed) {
            load();
        }
    }

    /** Starts the query. The first result is delivered as soon as it is available. */
    void start() {
        if (canKeepResult()) {
            load();
        } else {
            notifyListener();
        }
    }

    private boolean canKeepResult() {
        return select.isRowWise() || select.isGroupWise() || select.lookups() != null;
    }

    void restart() {
        if (!closed) {
            stopCaching();
            affected = false;
            if (canKeepResult()) {
                reload(); // a run in flight may read a newer snapshot than a load that starts now
            } else {
                notifyListener();
            }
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

    /**
     * Records that a result is being loaded from the snapshot of this commit.
     *
     * @return null if the whole result must be loaded
     */
    Loads.@Nullable Refresh beginLoad(long commit) {
        boolean knowsAllChanges = queries.examinedCommit() >= commit;
        Loads.Refresh refresh = outdated != null && knowsAllChanges ? new Loads.Refresh(outdated, invalidations) : null;
        dropResult();
        mode = Mode.LOADING;
        since = commit;
        reading = select.reading(); // without the warnings of earlier documents
        clearMissed();
        missedOverflow = false;
        return refresh;
    }

    /** @param loaded null if the load has failed, or if the result is too large to be cached */
    void loaded(@Nullable KeptResult loaded) {
        if (closed) {
            return;
        }
        if (loaded == null || QueryThreshold.OBSERVER_FAILED_LOADS.isReachedBy(wastedLoads) || !applyMissed(loaded)) {
            stopCaching();
            notifyListener();
            return;
        }
        clearMissed();
        if (missedOverflow || loaded.isExhausted()) {
            wastedLoads++;
            load();
            return;
        }
        wastedLoads = 0;
        result = loaded;
        mode = Mode.KEPT;
        reserveMemory(loaded);
        if (result instanceof SubqueryWindow) {
            // The result is published before its refresh, or steady writes would starve the listener.
            publish(loaded.asOf(since));
            if (invalidations.size() > 0) {
                redeliver();
            }
        } else if (queries.isBehind(since)) {
            // The changes buffered during the load end in the middle of a commit, so the listener must wait for its
            // end.
            markAffected();
        } else {
            notifyListener();
        }
    }

    /** Returns false if the query fails on a changed document. Running the query will then report the error. */
    private boolean applyMissed(KeptResult loaded) {
        try {
            missed.forEach((id, change) -> loaded.change(id, change.before(), change.after()));
            return true;
        } catch (IbidException failure) {
            return false;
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
                case LOADING, KEPT -> follow(commit, id, before, after);
                case QUEUED, PARKED -> {}
            }
        } catch (IbidException failure) { // running the query will report the error
            if (mode == Mode.LOADING) {
                missedOverflow = true; // the load in flight lacks this change
            } else {
                stopCaching();
                markAffected();
            }
        }
    }

    private boolean matches(@Nullable Row row) {
        return row != null && reading().matches(row);
    }

    private void follow(long commit, DocumentId id, @Nullable Row before, @Nullable Row after) {
        Row removed = select.isGroupWise() && matches(before) ? before : null; // a window knows its old rows
        Row added = matches(after) ? after : null;
        List<Warning> misfits = select.isGroupWise() ? List.of() : reading().takeWarnings();
        if (select.isGroupWise() && reading().hasWarned()) {
            skip(commit);
        } else if (mode == Mode.LOADING) {
            bufferChange(id, removed, added);
        } else {
            boolean hadWarning = result instanceof Window earlier && earlier.warnsOf(id);
            updateResult(id, removed, added);
            if (result instanceof Window window) {
                window.warn(misfits);
                if (added != null && !hadWarning && window.warnsOf(id)) {
                    markAffected(); // a hidden write changes no row, and only a delivery reports it
                }
            }
        }
    }

    private LiveReading reading() {
        if (reading == null) {
            throw new AssertionError(
                    "nothing can be tested for " + select.statement().text());
        }
        return reading;
    }

    private void bufferChange(DocumentId id, @Nullable Row before, @Nullable Row after) {
        long bytes = (before == null ? 0L : before.memoryBytes()) + (after == null ? 0 : after.memoryBytes());
        if (missedOverflow
                || QueryThreshold.OBSERVER_MISSED_CHANGES.isReachedBy(missed.size())
                || QueryThreshold.OBSERVER_RESULT_BYTES.isExceededBy(missedBytes + bytes)
                || !queries.memory().tryReserve(bytes)) {
            missedOverflow = true;
            clearMissed();
        } else {
            Missed earlier = missed.get(id);
            missed.put(id, new Missed(earlier == null ? before : earlier.before(), after));
            missedBytes += bytes;
        }
    }

    private void clearMissed() {
        missed.clear();
        queries.memory().release(missedBytes);
        missedBytes = 0;
    }

    private void updateResult(DocumentId id, @Nullable Row before, @Nullable Row after) {
        KeptResult kept = result;
        if (kept == null) {
            throw new AssertionError("the kept result is missing");
        }
        boolean changed = kept.change(id, before, after);
        if (kept.isExhausted()) {
            reload();
        } else {
            reserveMemory(kept);
            if (changed) {
                markAffected();
            }
        }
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
            case QUEUED, PARKED -> dropResult();
        }
    }

    /** Handles a version of a changed document that may contribute to a term of a join, or to a subquery. */
    private void invalidate(long commit, int term, Row document) {
        if (mode == Mode.RUN || QueryThreshold.OBSERVER_MISSED_CHANGES.isReachedBy(invalidations.size())) {
            skip(commit);
        } else if (commit > since && !closed) {
            invalidations.add(select, term, document);
            if (mode == Mode.KEPT) {
                markAffected();
            }
        }
    }

    /** Loads a new result once the listener is ready. A result loaded for a busy listener might need loading again. */
    private void reload() {
        dropResult();
        park();
    }

    private void park() {
        mode = Mode.PARKED;
        if (delivery.isWaiting()) {
            resume();
        }
    }

    /** Stops caching the result, so that the query runs for each delivery. */
    private void stopCaching() {
        dropResult();
        clearMissed();
        mode = Mode.RUN;
        runs = 0;
        wastedLoads = 0;
    }

    private void dropResult() {
        queries.memory().release(reservedBytes);
        reservedBytes = 0;
        result = null;
        outdated = null;
        invalidations = new Invalidations();
    }

    /** Charges the result's size to the memory account, and drops the result if it is too large. */
    private void reserveMemory(KeptResult kept) {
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
     * Notifies the listener, now or when it is ready. Must not be called while the result has seen only part of a
     * commit.
     */
    void notifyListener() {
        affected = false;
        KeptResult kept = result;
        if (closed || (kept == null && mode != Mode.RUN)) {
            return;
        }
        if (kept instanceof SubqueryWindow window && invalidations.size() > 0) {
            outdated = window;
            result = null;
            park();
            return;
        }
        // The load waits for the listener, whose run in flight may read a newer snapshot than the load would.
        if (kept == null
                && canKeepResult()
                && delivery.isWaiting()
                && QueryThreshold.OBSERVER_RUNS_BEFORE_LOAD.isReachedBy(++runs)) {
            load();
            return;
        }
        publish(kept == null ? null : kept.asOf(Math.max(queries.examinedCommit(), since)));
    }

    private void publish(@Nullable LiveResult next) {
        newest = next;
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
        private final int position;
        private final Predicate<Row> test;

        JoinedCollection(LiveQuery join, LiveTerm term, int position) {
            this.position = position;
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
            if (before != null && counts(before)) {
                join.invalidate(commit, position, before);
            }
            if (after != null && counts(after)) {
                join.invalidate(commit, position, after);
            }
        }

        private boolean counts(Row row) {
            try {
                return test.test(row);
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
