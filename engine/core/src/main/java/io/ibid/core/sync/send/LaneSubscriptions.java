package io.ibid.core.sync.send;

import io.ibid.core.query.PredicateIndex;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.Typing;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.peer.Permitted;
import io.ibid.core.sync.subscription.ChangeLister;
import io.ibid.core.sync.subscription.QueryTable;
import io.ibid.core.sync.subscription.Selection;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.DocumentId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The subscriptions that one lane carries, indexed by collection. Tells the scan which documents they select, and from
 * which commit.
 *
 * <p>A collection is <i>reopened</i> when a sync scope that withheld it opens. The remote peer then has less of the
 * collection than its positions claim, so the lane sends it from commit 0. A subscription is on one lane only, except a
 * server's wildcard subscription to all user collections: a backfill lane carries it for the reopened collections, and
 * the live lane for the others. Loop only.
 */
final class LaneSubscriptions {
    /** The {@link #baseCommit} of a document that no subscription selects. */
    static final long NOT_SELECTED = -1;

    /** Fewer subscriptions to a collection are tested one by one. */
    private static final int INDEXED_SUBSCRIPTIONS_MIN = 16;

    /** By ascending id. Immutable, since {@link #selection} passes it to other threads. */
    private List<RemoteSubscription> all = List.of();

    private Map<String, List<RemoteSubscription>> byCollection = Collections.emptyMap();

    private List<DocumentKey> pinned = List.of();

    /** The indexes of the collections that have many subscriptions. Filled on demand. */
    private final Map<String, Map<Typing, PredicateIndex<RemoteSubscription>>> indexes = new TreeMap<>();

    /** The wildcard subscription, or nothing. */
    private List<RemoteSubscription> wildcard = List.of();

    /** On the live lane: the collections for which a backfill lane carries the wildcard. */
    private final Set<String> wildcardExcept = new TreeSet<>();

    /**
     * On a backfill lane that carries the wildcard for some collections: those collections. Empty on every other lane.
     */
    private final Set<String> wildcardOnly = new TreeSet<>();

    /** The collections that are reopened, until the next CUT. */
    private final Set<String> reopened = new TreeSet<>();

    // ---- membership

    void addAll(List<RemoteSubscription> added) {
        if (added.isEmpty()) {
            return;
        }
        SortedMap<Long, RemoteSubscription> byId = new TreeMap<>();
        all.forEach(subscription -> byId.put(subscription.id(), subscription));
        added.forEach(subscription -> byId.put(subscription.id(), subscription));
        index(List.copyOf(byId.values()));
    }

    void removeAll(List<Long> ids) {
        Set<Long> removed = new TreeSet<>(ids);
        List<RemoteSubscription> kept = all.stream()
                .filter(subscription -> !removed.contains(subscription.id()))
                .toList();
        if (kept.size() < all.size()) {
            index(kept);
        }
    }

    private void index(List<RemoteSubscription> subscriptions) {
        all = subscriptions;
        indexes.clear();
        wildcard = List.of();
        SortedMap<String, List<RemoteSubscription>> index = new TreeMap<>();
        for (RemoteSubscription subscription : all) {
            SubscriptionQuery query = subscription.query();
            if (query == null) {
                wildcard = List.of(subscription);
            } else if (!query.isSystem()) {
                index.computeIfAbsent(query.collection(), name -> new ArrayList<>())
                        .add(subscription);
            }
        }
        // The index lives as long as the session, so it is kept compact.
        index.replaceAll((collection, list) -> List.copyOf(list));
        byCollection = index.size() == 1
                ? Collections.singletonMap(index.firstKey(), index.firstEntry().getValue())
                : index;
        pinned = findPinned();
    }

    /** Takes over the subscriptions of a completed backfill. */
    void absorb(LaneSubscriptions backfill) {
        wildcardExcept.removeAll(backfill.wildcardOnly);
        addAll(backfill.all);
    }

    /** Reopens the collection on this lane. */
    void reopen(String collection) {
        reopened.add(collection);
    }

    /** Moves the collection's subscriptions to the backfill lane, and reopens the collection there. */
    void reopenOn(LaneSubscriptions backfill, String collection) {
        List<RemoteSubscription> moved = naming(collection);
        backfill.addAll(moved);
        if (carriesWildcardFor(collection)) {
            wildcardExcept.add(collection);
            backfill.wildcardOnly.add(collection);
            backfill.addAll(wildcard);
        }
        removeAll(moved.stream().map(RemoteSubscription::id).toList());
        backfill.reopen(collection);
    }

    private List<RemoteSubscription> naming(String collection) {
        return byCollection.getOrDefault(collection, List.of());
    }

    private boolean carriesWildcardFor(String collection) {
        return !wildcard.isEmpty()
                && DocumentKey.isUserCollection(collection)
                && !wildcardExcept.contains(collection)
                && (wildcardOnly.isEmpty() || wildcardOnly.contains(collection));
    }

    /** Returns the subscriptions that apply to the collection: the wildcard, and those that name it. */
    private List<RemoteSubscription> on(String collection) {
        List<RemoteSubscription> named = naming(collection);
        if (!carriesWildcardFor(collection)) {
            return named;
        }
        return named.isEmpty()
                ? wildcard
                : Stream.concat(wildcard.stream(), named.stream()).toList();
    }

    /** Returns those of the subscriptions {@link #on} the collection that may select the record, some repeatedly. */
    private List<RemoteSubscription> candidates(String collection, Record record) {
        if (naming(collection).size() < INDEXED_SUBSCRIPTIONS_MIN) {
            return on(collection);
        }
        List<RemoteSubscription> found = new ArrayList<>(carriesWildcardFor(collection) ? wildcard : List.of());
        indexes.computeIfAbsent(collection, this::indexByTyping)
                .forEach((typing, index) -> index.find(null, Selection.row(record, typing), found::add));
        return found;
    }

    private Map<Typing, PredicateIndex<RemoteSubscription>> indexByTyping(String collection) {
        Map<Typing, PredicateIndex<RemoteSubscription>> byTyping = new LinkedHashMap<>();
        for (RemoteSubscription member : naming(collection)) {
            SubscriptionQuery query = Objects.requireNonNull(member.query());
            PredicateIndex<RemoteSubscription> index =
                    byTyping.computeIfAbsent(query.typing(), any -> new PredicateIndex<>());
            index.add(member, index.leastShared(query.criteria()));
        }
        return byTyping;
    }

    boolean isEmpty() {
        return all.isEmpty();
    }

    boolean contains(long id) {
        return QueryTable.find(all, RemoteSubscription::id, id) != null;
    }

    List<RemoteSubscription> all() {
        return all;
    }

    List<Long> ids() {
        return all.stream().map(RemoteSubscription::id).toList();
    }

    // ---- phases

    /** Starts the backfill of each new subscription. Returns the ids of those that start with a reconciliation. */
    List<Long> startBackfills(long head) {
        List<Long> reconciling = new ArrayList<>();
        for (RemoteSubscription subscription : all) {
            if (subscription.startBackfill(head)) {
                reconciling.add(subscription.id());
            }
        }
        return reconciling;
    }

    void onCut(long commit) {
        reopened.clear();

        all.forEach(subscription -> subscription.onCut(commit));
    }

    /** Searches from the end, because reconciliations finish in order, and each one that finishes asks again. */
    boolean isReconciling() {
        return all.reversed().stream().anyMatch(RemoteSubscription::isReconciling);
    }

    boolean hasReopenedCollection() {
        return !reopened.isEmpty();
    }

    // ---- what is selected

    /** Returns the collections to scan; null for all user collections. */
    @Nullable
    SortedSet<String> collections() {
        if (!wildcard.isEmpty() && wildcardOnly.isEmpty()) {
            return null;
        }
        SortedSet<String> collections = new TreeSet<>(byCollection.keySet());
        collections.addAll(wildcardOnly);
        return collections;
    }

    /** Returns the {@link #collections} without those whose documents are {@linkplain #pinnedDocuments pinned}. */
    @Nullable
    SortedSet<String> scannedCollections() {
        SortedSet<String> collections = collections();
        if (collections != null) {
            pinned.forEach(key -> collections.remove(key.collection()));
        }
        return collections;
    }

    /**
     * Returns the documents of the collections whose subscriptions all name a few ids. No other document there can ever
     * have been selected, so the lane looks these up instead of scanning. Every device subscribes to its own small peer
     * info like this.
     */
    List<DocumentKey> pinnedDocuments() {
        return pinned;
    }

    private List<DocumentKey> findPinned() {
        List<DocumentKey> found = new ArrayList<>();
        if (wildcard.isEmpty()) {
            byCollection.forEach((collection, members) -> found.addAll(pinnedBy(collection, members)));
        }
        return List.copyOf(found);
    }

    private static Set<DocumentKey> pinnedBy(String collection, List<RemoteSubscription> members) {
        Set<DocumentKey> keys = new TreeSet<>();
        for (RemoteSubscription member : members) {
            List<DocumentId> ids = Objects.requireNonNull(member.query()).pinnedIds();
            if (ids == null || SyncThreshold.PINNED_IDS.isExceededBy((long) keys.size() + ids.size())) {
                return Collections.emptySet();
            }
            ids.forEach(id -> keys.add(new DocumentKey(collection, id)));
        }
        return keys;
    }

    /** Returns the queries by collection, except where documents are pinned. Empty if the lane carries the wildcard. */
    SortedMap<String, List<SubscriptionQuery>> unpinnedQueries() {
        SortedMap<String, List<SubscriptionQuery>> queries = new TreeMap<>();
        if (wildcard.isEmpty()) {
            byCollection.keySet().forEach(collection -> queries.put(collection, queriesOn(collection)));
            pinned.forEach(key -> queries.remove(key.collection()));
        }
        return queries;
    }

    /** Returns the {@link #unpinnedQueries} of the collections in which they or the read rules exclude ids. */
    SortedMap<String, List<SubscriptionQuery>> narrowedQueries(Permitted readable) {
        SortedMap<String, List<SubscriptionQuery>> narrowed = new TreeMap<>();
        unpinnedQueries().forEach((collection, queries) -> {
            if (ChangeLister.narrows(readable, collection, queries)) {
                narrowed.put(collection, queries);
            }
        });
        return narrowed;
    }

    /** Returns the queries that name the collection. */
    List<SubscriptionQuery> queriesOn(String collection) {
        return naming(collection).stream()
                .map(member -> Objects.requireNonNull(member.query()))
                .toList();
    }

    /** Returns the ids of the subscriptions that name the collection, ascending. */
    List<Long> idsOn(String collection) {
        return naming(collection).stream().map(RemoteSubscription::id).toList();
    }

    /** Returns whether any subscription applies to the collection. */
    boolean covers(String collection) {
        return !on(collection).isEmpty();
    }

    boolean areUnfiltered() {
        return all.stream().allMatch(RemoteSubscription::isUnfiltered);
    }

    /** Returns whether a subscription on the collection reads fields, so that documents can enter and leave it. */
    boolean hasConditionOn(String collection) {
        for (RemoteSubscription subscription : naming(collection)) {
            if (Objects.requireNonNull(subscription.query()).readsFields()) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether the change takes the document out of at least one subscription. It does not help that another one
     * still selects the document, since that one may be cancelled before the change is sent.
     *
     * @param isBack whether the document was evicted here, so that the remote peer may hold any earlier version
     */
    boolean isDeparture(DocumentKey key, @Nullable Record before, @Nullable Record after, boolean isBack) {
        if (!isBack && before == null) {
            return false;
        }
        List<RemoteSubscription> tested =
                before != null && !isBack ? candidates(key.collection(), before) : naming(key.collection());
        for (RemoteSubscription subscription : tested) {
            if (subscription.query() == null) {
                continue; // no document can leave the wildcard
            }
            boolean wasSelected =
                    (isBack && subscription.maySelect(key.id())) || (before != null && subscription.selects(before));
            if (wasSelected && (after == null || !subscription.selects(after))) {
                return true;
            }
        }
        return false;
    }

    boolean selects(String collection, @Nullable Record record) {
        if (record == null) {
            return false;
        }
        for (RemoteSubscription subscription : candidates(collection, record)) {
            if (subscription.selects(record)) {
                return true;
            }
        }
        return false;
    }

    /**
     * Returns whether a subscription {@linkplain RemoteSubscription#isInFullBackfill in a full backfill} selects the
     * document.
     */
    boolean backfills(Record record) {
        String collection = record.key().collection();
        return candidates(collection, record).stream()
                .anyMatch(subscription -> subscription.isInFullBackfill(collection) && subscription.selects(record));
    }

    /** Returns a test for the documents that the present subscriptions select. Any thread may run it. */
    Predicate<Record> selection() {
        List<RemoteSubscription> present = all;
        return record -> present.stream().anyMatch(subscription -> {
            SubscriptionQuery query = subscription.query();
            return query == null
                    || (query.collection().equals(record.key().collection()) && subscription.selects(record));
        });
    }

    // ---- positions; a subscription that is reconciling has none

    /**
     * Returns the earliest commit after which the remote peer may lack changes; {@link Long#MAX_VALUE} if no
     * subscription has a position.
     */
    long since() {
        return hasReopenedCollection()
                ? 0
                : all.stream().mapToLong(RemoteSubscription::since).min().orElse(Long.MAX_VALUE);
    }

    /** Like {@link #since()}, for one collection. */
    long since(String collection) {
        long since = reopened.contains(collection) ? 0 : Long.MAX_VALUE;
        for (RemoteSubscription subscription : on(collection)) {
            since = Math.min(since, subscription.since(collection));
        }
        return since;
    }

    /** Returns the position that subscriptions of this lane have kept through a change of rights, if any. */
    @Nullable
    KeptPosition kept() {
        for (RemoteSubscription subscription : all) {
            if (subscription.kept() != null) {
                return subscription.kept();
            }
        }
        return null;
    }

    /** Returns the {@link #scannedCollections} without those in which all subscriptions have kept their position. */
    @Nullable
    SortedSet<String> restartedCollections() {
        SortedSet<String> collections = scannedCollections();
        KeptPosition kept = kept();
        if (kept == null) {
            return collections;
        }
        SortedSet<String> restarted = new TreeSet<>(collections == null ? kept.changed() : collections);
        restarted.removeIf(name -> on(name).stream().allMatch(subscription -> subscription.keepsPositionOf(name)));
        return restarted;
    }

    /**
     * Returns the latest position among the subscriptions that select the document, on which its delta can build; or
     * {@link #NOT_SELECTED}.
     */
    long baseCommit(String collection, Record record) {
        long base = NOT_SELECTED;
        for (RemoteSubscription subscription : candidates(collection, record)) {
            if (subscription.since(collection) > base && subscription.selects(record)) {
                base = subscription.since(collection);
            }
        }
        return base > 0 && reopened.contains(collection) ? 0 : base;
    }

    /**
     * Returns the earliest {@link RemoteSubscription#departuresUnknownAfter} of the collection. No document can leave
     * the wildcard.
     */
    long departuresUnknownAfter(String collection) {

        long after = Long.MAX_VALUE;
        for (RemoteSubscription subscription : naming(collection)) {
            after = reopened.contains(collection) ? 0 : Math.min(after, subscription.departuresUnknownAfter());
        }
        return after;
    }

    /** Returns the latest {@link #originTrustedAfter} of all collections. */
    long originsTrustedAfter() {
        return all.stream()
                .mapToLong(RemoteSubscription::originTrustedAfter)
                .max()
                .orElse(0);
    }

    /** Returns the commit after which versions that came from the remote peer need not be sent back. */
    long originTrustedAfter(String collection) {
        long after = 0;
        for (RemoteSubscription subscription : on(collection)) {
            after = Math.max(after, subscription.originTrustedAfter());
        }
        return after;
    }
}
