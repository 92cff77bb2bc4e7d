package io.ibid.core.live;

import io.ibid.core.env.Offload;
import io.ibid.core.env.Timers;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.query.LiveSelect;
import io.ibid.core.query.function.PeerFunction;
import io.ibid.core.store.Commit;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.threshold.QueryThreshold;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.LongSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** All live queries of one database. Loop only. */
public final class LiveQueries {
    private final TreeMap<String, CollectionWatchers> watchersByCollection = new TreeMap<>();
    private final Set<LiveQuery> all = new LinkedHashSet<>();

    /** The queries that read system collections, each with their stamps at its last refresh. */
    private final Map<LiveQuery, List<@Nullable Object>> ofSystemCollections = new LinkedHashMap<>();

    private final Supplier<Published> published;
    private final Deque<CommitExamination> examinations = new ArrayDeque<>();
    private final MemoryAccount memory;
    private final Timers timers;
    private final Offload offload;
    private final Loads loads;
    private final Supplier<ReadSettings> reading;
    private final LongSupplier systemRefreshMs;
    private List<LiveQuery> affected = new ArrayList<>();
    private Timers.@Nullable Timer systemRefresh;
    private long examinedCommit;
    private long stamp;
    private volatile boolean stopped;

    /**
     * @param published acquires the newest published snapshot
     * @param reading supplies the settings for reading documents; called for each commit and each load
     * @param systemRefreshMs supplies the interval at which observers of {@code system:} collections are refreshed
     * @param memory the account for cached results and their loads
     */
    public LiveQueries(
            Timers timers,
            Offload offload,
            Supplier<Published> published,
            Supplier<ReadSettings> reading,
            LongSupplier systemRefreshMs,
            MemoryAccount memory) {
        this.timers = timers;
        this.offload = offload;
        this.memory = memory;
        this.loads = new Loads(this, offload, published);
        this.published = published;
        this.reading = reading;
        this.systemRefreshMs = systemRefreshMs;
    }

    /** Registers an observer. Its listener is notified as soon as the first result is available. */
    public LiveQuery observe(LiveSelect select, LiveQuery.Listener listener) {
        LiveQuery query = new LiveQuery(this, select, listener);
        try {
            add(query);
        } catch (OutOfMemoryError full) {
            query.close();
            throw full;
        }
        return query;
    }

    private void add(LiveQuery query) {
        all.add(query);
        query.watchers().forEach((collection, ofQuery) -> {
            CollectionWatchers watchers =
                    watchersByCollection.computeIfAbsent(collection, unused -> new CollectionWatchers());
            ofQuery.forEach(watchers::add);
        });
        if (!query.select().statement().systemCollections().isEmpty()) {
            ofSystemCollections.put(query, stampsOf(query));
            scheduleSystemRefresh();
        }
        query.start();
    }

    /** Discards all cached results and loads them again, because any may have seen a part of a commit. Idempotent. */
    public void restart() {
        examinations.forEach(CommitExamination::close);
        examinations.clear();
        affected.clear();
        loads.abandonAll();
        all.forEach(LiveQuery::restart);
        if (!ofSystemCollections.isEmpty()) {
            scheduleSystemRefresh();
        }
    }

    void remove(LiveQuery query) {
        all.remove(query);
        query.watchers().forEach((collection, ofQuery) -> {
            CollectionWatchers watchers = watchersByCollection.get(collection);
            if (watchers != null) {
                ofQuery.forEach(watchers::remove);
                if (watchers.isEmpty()) {
                    watchersByCollection.remove(collection);
                }
            }
        });
        ofSystemCollections.remove(query);
    }

    /**
     * Receives each commit once it is published, in commit order. All queries examine one commit before any sees the
     * next, and notify their listeners only when they have seen the whole commit.
     */
    public void onCommit(Commit commit) {
        if (stopped || !affectsAny(commit)) {
            examinedCommit = examinations.isEmpty() ? commit.id() : examinedCommit;
            return;
        }
        CommitExamination examination = new CommitExamination(this, commit);
        if (examinations.isEmpty() && examination.examineInline()) {
            finish(examination);
            return;
        }
        examination.keep();
        examinations.add(examination);
        if (QueryThreshold.EXAMINED_WAITING_COMMITS.isExceededBy(examinations.size())) {
            skipWaitingCommits();
        } else if (examinations.size() == 1) {
            examineOffLoop(examination);
        }
    }

    /** Marks every query as affected, because the settings for reading documents have changed. */
    public void readingChanged() {
        for (CollectionWatchers watchers : watchersByCollection.values()) {
            watchers.forEachUntestable(watcher -> watcher.skip(Long.MAX_VALUE));
            watchers.forEachTestable(watcher -> watcher.skip(Long.MAX_VALUE));
        }
        notifyUnlessExamining();
    }

    /** Notifies the listeners of the queries that read user collections, so that they prepare them again. */
    public void schemaChanged() {
        all.stream()
                .filter(query -> !query.select().statement().collections().isEmpty())
                .toList()
                .forEach(LiveQuery::redeliver);
    }

    /** Runs the queries again that call this function, because its results may have changed. */
    public void rerunCallersOf(PeerFunction function) {
        all.stream()
                .filter(query -> query.select().statement().calls(function))
                .toList()
                .forEach(LiveQuery::redeliver);
    }

    void notifyUnlessExamining() {
        if (examinations.isEmpty()) {
            notifyAffected();
        }
    }

    private boolean affectsAny(Commit commit) {
        return !watchersByCollection.isEmpty()
                && commit.collections().stream().anyMatch(watchersByCollection::containsKey);
    }

    /** Reads the next documents of a commit off the loop, and then examines them on the loop. */
    private void examineOffLoop(CommitExamination examination) {
        CommitExamination.Slice slice = examination.nextSlice();
        offload.run(slice::read, failure -> {
            examination.endRead();
            if (failure != null) {
                examination.skip();
            }
            examine(examination, slice);
        });
    }

    private void examine(CommitExamination examination, CommitExamination.Slice slice) {
        if (examination.isClosed()) {
            return;
        }
        if (!slice.examine()) {
            timers.after(0, () -> examine(examination, slice));
        } else if (examination.isOver()) {
            finish(examinations.remove());
            examineWaiting();
        } else {
            examineOffLoop(examination);
        }
    }

    private void examineWaiting() {
        while (!examinations.isEmpty()) {
            CommitExamination next = examinations.element();
            if (!next.examineInline()) {
                examineOffLoop(next);
                return;
            }
            finish(examinations.remove());
        }
    }

    /** Skips all waiting commits because there are too many, so every query on their collections counts as affected. */
    private void skipWaitingCommits() {
        for (CommitExamination examination : examinations) {
            examination.skip();
            finish(examination);
        }
        examinations.clear();
    }

    private void finish(CommitExamination examination) {
        examinedCommit = examination.commitId();
        for (String collection : examination.collections()) {
            CollectionWatchers watchers = watchersByCollection.get(collection);
            if (watchers != null) {
                watchers.forEachUntestable(watcher -> watcher.skip(examination.commitId()));
            }
        }
        examination.close();
        notifyAffected();
    }

    private void notifyAffected() {
        List<LiveQuery> queries = affected;
        affected = new ArrayList<>();
        queries.forEach(LiveQuery::notifyIfAffected);
    }

    // ---- for queries and examinations

    @Nullable
    CollectionWatchers watchers(String collection) {
        return watchersByCollection.get(collection);
    }

    void addAffected(LiveQuery query) {
        affected.add(query);
    }

    /** Returns the newest commit that every query has examined completely. */
    long examinedCommit() {
        return examinedCommit;
    }

    /** Returns whether a commit later than the given one is being examined. */
    boolean isBehind(long commit) {
        CommitExamination current = examinations.peek();
        return current != null && current.commitId() > commit;
    }

    long nextStamp() {
        return ++stamp;
    }

    ReadSettings reading() {
        return reading.get();
    }

    MemoryAccount memory() {
        return memory;
    }

    void requestLoad(LiveQuery query) {
        loads.request(query);
    }

    boolean isStopped() {
        return stopped;
    }

    /** Stops because the database is closing: running loads end soon, and no new work begins. Any thread. */
    public void stop() {
        stopped = true;
    }

    private void scheduleSystemRefresh() {
        if (systemRefresh == null) {
            systemRefresh = timers.after(systemRefreshMs.getAsLong(), () -> {
                systemRefresh = null;
                if (!ofSystemCollections.isEmpty() && !stopped) {
                    scheduleSystemRefresh();
                    new ArrayList<>(ofSystemCollections.keySet()).forEach(this::refreshIfChanged);
                }
            });
        }
    }

    private void refreshIfChanged(LiveQuery query) {
        List<@Nullable Object> stamps = stampsOf(query);
        if (!stamps.equals(ofSystemCollections.replace(query, stamps))
                || stamps.contains(null)
                || query.select().statement().isVolatile()) {
            query.notifyListener();
        }
    }

    private List<@Nullable Object> stampsOf(LiveQuery query) {
        List<@Nullable Object> stamps = new ArrayList<>();
        try (Published now = published.get()) {
            query.select()
                    .statement()
                    .systemCollections()
                    .forEach(name -> stamps.add(now.stampOfSystemCollection(name)));
        }
        return stamps;
    }
}
