package io.ibid.core.sync.send;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.shared.QueryTable;
import io.ibid.core.sync.shared.Selection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** The queries of a partner that travel on one lane, as its supplier sees them. Loop only. */
final class LaneSubscriptions {
    /** In the order of their numbers. */
    private List<RemoteSubscription> queries = List.of();

    private Map<String, List<RemoteSubscription>> byCollection = Collections.emptyMap();
    /** Collections that the partner must be offered again from the beginning. */
    private Set<String> reopened = Collections.emptySet();

    private @Nullable RemoteSubscription everything;
    /** Collections of everything that another lane brings for now. */
    private Set<String> elsewhere = Collections.emptySet();
    /** The collections of everything that this lane brings; null: all. */
    private @Nullable SortedSet<String> part;

    void addAll(List<RemoteSubscription> more) {
        change(byId -> more.forEach(wanted -> byId.put(wanted.id, wanted)));
    }

    private void change(Consumer<SortedMap<Long, RemoteSubscription>> change) {
        SortedMap<Long, RemoteSubscription> byId = new TreeMap<>();
        queries.forEach(wanted -> byId.put(wanted.id, wanted));
        change.accept(byId);
        queries = List.copyOf(byId.values());
        index();
    }

    /** The queries are no more wanted. */
    void removeAll(List<Long> ids) {
        if (queries.stream().anyMatch(wanted -> ids.contains(wanted.id))) {
            change(byId -> byId.keySet().removeAll(ids));
        }
    }

    /** Another lane ends here: what it brought belongs to this one from now on. */
    void takeOver(LaneSubscriptions other) {
        if (other.part != null) {
            Set<String> left = new TreeSet<>(elsewhere);
            left.removeAll(other.part);
            elsewhere = left;
        }
        addAll(other.queries);
    }

    /** The partner must be offered the collection again from the beginning, and another lane does so. */
    void reopenOn(LaneSubscriptions other, String collection) {
        List<RemoteSubscription> moved = List.copyOf(byCollection.getOrDefault(collection, List.of()));
        other.addAll(moved);
        if (everything != null && takesAllOf(collection)) {
            elsewhere = with(elsewhere, collection);
            other.addPart(everything, collection);
        }
        change(byId -> moved.forEach(wanted -> byId.remove(wanted.id)));
        other.reopen(collection);
    }

    private void addPart(RemoteSubscription whole, String collection) {
        SortedSet<String> collections = part == null ? new TreeSet<>() : part;
        collections.add(collection);
        part = collections;
        addAll(List.of(whole));
    }

    /** Whether everything is wanted, and this lane brings that of the collection. */
    private boolean takesAllOf(String collection) {
        return everything != null
                && DocumentKey.isUserCollection(collection)
                && !elsewhere.contains(collection)
                && (part == null || part.contains(collection));
    }

    private @Nullable RemoteSubscription find(long id) {
        return QueryTable.find(queries, wanted -> wanted.id, id);
    }

    boolean has(long id) {
        return find(id) != null;
    }

    List<Long> ids() {
        return queries.stream().map(wanted -> wanted.id).toList();
    }

    int size() {
        return queries.size();
    }

    private void index() {
        everything = null;
        SortedMap<String, List<RemoteSubscription>> sorted = new TreeMap<>();
        for (RemoteSubscription wanted : queries) {
            if (wanted.query == null) {
                everything = wanted;
            } else if (!wanted.query.isSystem()) {
                sorted.computeIfAbsent(wanted.query.collection(), name -> new ArrayList<>())
                        .add(wanted);
            }
        }
        // Kept as long as the session, so without room to grow.
        sorted.replaceAll((collection, some) -> List.copyOf(some));
        byCollection = sorted.size() == 1
                ? Collections.singletonMap(
                        sorted.firstKey(), sorted.firstEntry().getValue())
                : sorted;
    }

    /** The collections to look through; null for all user collections. */
    @Nullable
    SortedSet<String> collections() {
        if (everything != null && part == null) {
            return null;
        }
        SortedSet<String> collections = new TreeSet<>(byCollection.keySet());
        if (part != null) {
            collections.addAll(part);
        }
        return collections;
    }

    boolean concerns(String collection) {
        return takesAllOf(collection) || byCollection.containsKey(collection);
    }

    boolean isUnfiltered() {
        return queries.stream().allMatch(RemoteSubscription::isUnfiltered);
    }

    /** Whether every change of the collection concerns the partner, so that nothing depends on what a document was before. */
    boolean takesAll(String collection) {
        if (takesAllOf(collection)) {
            return true;
        }
        for (RemoteSubscription wanted : byCollection.getOrDefault(collection, List.of())) {
            if (wanted.isUnfiltered()) {
                return true;
            }
        }
        return false;
    }

    /** The queries that begin from nothing and that the partner has not been told of, once: they bring nothing before {@link #settled}. */
    List<Long> begun() {
        List<Long> begun = new ArrayList<>();
        for (RemoteSubscription wanted : queries) {
            if (wanted.since == 0 && !wanted.isComplete && !wanted.wasReconciled) {
                wanted.isReconciling = true;
                wanted.wasReconciled = true;
                begun.add(wanted.id);
            }
        }
        return begun;
    }

    /** The partner has all that the query selected at the commit, or will be sent it by name. 0: it has nothing. */
    void settled(long id, long commit) {
        RemoteSubscription wanted = find(id);
        if (wanted != null) {
            wanted.isReconciling = false;
            wanted.since = commit;
            // Since it was told, every change was looked at as it happened; what the partner held before it has
            // compared.
            wanted.isCurrent = commit > 0;
        }
    }

    /** Whether the partner has not said yet what it has of some query. */
    boolean isReconciling() {
        return queries.stream().anyMatch(wanted -> wanted.isReconciling);
    }

    /** The least commit from which on something of the collection may be missing at the partner; the greatest number if none may. */
    long since(String collection) {
        if (reopened.contains(collection)) {
            return 0;
        }
        long since = everything != null && takesAllOf(collection) && !everything.isReconciling
                ? everything.since
                : Long.MAX_VALUE;
        for (RemoteSubscription wanted : byCollection.getOrDefault(collection, List.of())) {
            since = wanted.isReconciling ? since : Math.min(since, wanted.since);
        }
        return since;
    }

    /** Whether the partner does not have all that some query selects. */
    boolean isIncomplete() {
        return isReopened() || queries.stream().anyMatch(wanted -> !wanted.isComplete);
    }

    /** The filter of the collection lets through what it kept away before: the partner has less of it than its token says. */
    void reopen(String collection) {
        reopened = with(reopened, collection);
    }

    private static Set<String> with(Set<String> collections, String one) {
        Set<String> more = new TreeSet<>(collections);
        more.add(one);
        return more;
    }

    /** Whether the partner's token says more than it has, until the next CUT. */
    boolean isReopened() {
        return !reopened.isEmpty();
    }

    /** What the partner brought of the collection after this commit need not go back to it. */
    long originsFrom(String collection) {
        long from = everything != null && takesAllOf(collection) ? everything.originsFrom : 0;
        for (RemoteSubscription wanted : byCollection.getOrDefault(collection, List.of())) {
            from = Math.max(from, wanted.originsFrom);
        }
        return from;
    }

    /**
     * The partner may hold a document by a query that selects it no more if it changed after this commit, since nobody watched it leave;
     * the greatest number where that cannot be.
     */
    long unwatchedSince(String collection) {
        long since = Long.MAX_VALUE;
        for (RemoteSubscription wanted : byCollection.getOrDefault(collection, List.of())) {
            if (reopened.contains(collection)) {
                since = 0;
            } else if (!wanted.isCurrent && !wanted.isReconciling) {
                since = Math.min(since, wanted.since);
            }
        }
        return since;
    }

    /** The least of all queries that it is known of; the greatest number for none. */
    long since() {
        long since = reopened.isEmpty() ? Long.MAX_VALUE : 0;
        for (RemoteSubscription wanted : queries) {
            since = wanted.isReconciling ? since : Math.min(since, wanted.since);
        }
        return since;
    }

    /** From now on the partner has, or will have with the unit under way, everything up to the commit. */
    void caughtUp(long commit) {
        reopened = Collections.emptySet();
        queries.forEach(wanted -> wanted.caughtUp(commit));
    }

    boolean selects(String collection, @Nullable Record record) {
        if (record == null) {
            return false;
        }
        if (takesAllOf(collection)) {
            return true;
        }
        for (RemoteSubscription wanted : byCollection.getOrDefault(collection, List.of())) {
            if (selects(wanted, record)) {
                return true;
            }
        }
        return false;
    }

    /** What the queries select as they are now. Any thread may test it. */
    Predicate<Record> selection() {
        List<RemoteSubscription> now = queries;
        return record -> now.stream()
                .anyMatch(wanted -> wanted.query == null
                        || (wanted.query.collection().equals(record.key().collection()) && selects(wanted, record)));
    }

    /** The commit up to which the partner has the document by some query that selects it; negative when none does. */
    long base(String collection, Record record) {
        long base = stated(collection, record);
        return base > 0 && reopened.contains(collection) ? 0 : base;
    }

    private long stated(String collection, Record record) {
        long base = everything != null && takesAllOf(collection) && !everything.isReconciling ? everything.since : -1;
        for (RemoteSubscription wanted : byCollection.getOrDefault(collection, List.of())) {
            if (wanted.since > base && !wanted.isReconciling && selects(wanted, record)) {
                base = wanted.since;
            }
        }
        return base;
    }

    private static boolean selects(RemoteSubscription wanted, Record record) {
        return wanted.query == null || Selection.selects(wanted.query, record);
    }
}
