package io.ibid.core.sync.progress;

import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.LocalStateTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Remembers which subscriptions were complete, and which are partly visible through a progressive backfill. Causal
 * order depends on both: no new query may overtake the former, and the latter must not be relayed. The facts are
 * written together with the resume tokens that show them, but into the local state, because a restore, a salvage and
 * the expiry of a sender drop the tokens and keep the documents. Loop only.
 */
public final class BackfillHistory {
    private static final String NAMESPACE = "backfills";

    /** @param partialFrom the sender of the query's unfinished progressive backfill; null for none */
    private record BackfillFacts(
            boolean wasComplete, @Nullable StoreId partialFrom) {
        static final BackfillFacts NONE = new BackfillFacts(false, null);
        static final BackfillFacts COMPLETE = new BackfillFacts(true, null);
    }

    /** The facts that change with one resume token. Immutable. */
    public static final class HistoryUpdate {
        private final SortedMap<QueryKey, BackfillFacts> changed = new TreeMap<>();

        private HistoryUpdate() {}

        /** Returns the writes that belong into the batch of the token. */
        public List<SidePut> puts() {
            List<SidePut> puts = new ArrayList<>();
            changed.forEach((query, facts) -> puts.add(put(query, facts)));
            return puts;
        }
    }

    private final ProgressiveSync progressiveSync;

    /** As stored. An entry for all collections says that any query may have been complete. */
    private final SortedMap<QueryKey, BackfillFacts> byQuery = new TreeMap<>();

    public BackfillHistory(ProgressiveSync progressiveSync) {
        this.progressiveSync = progressiveSync;
    }

    /** At startup: loads the facts, and continues the progressive sync that they record. */
    public void load(Snapshot snapshot) {
        reload(snapshot);
        byQuery.forEach((query, facts) -> {
            if (facts.partialFrom != null) {
                progressiveSync.restore(facts.partialFrom, List.of(query));
            }
        });
    }

    /** Loads the facts again, because a salvage may have changed them. */
    public void reload(Snapshot snapshot) {
        byQuery.clear();
        for (Value row : LocalStateTable.list(snapshot, NAMESPACE).values()) {
            if (row instanceof Value.Struct fields
                    && fields.get("query") instanceof Value.Text(String text)
                    && fields.get("args") instanceof Value.Struct arguments) {
                StoreId sender =
                        fields.get("partial_from") instanceof Value.Binary store ? StoreId.of(store.bytes()) : null;
                byQuery.put(
                        new QueryKey(text, arguments),
                        new BackfillFacts(fields.get("was_complete").equals(Value.TRUE), sender));
            }
        }
    }

    /** Returns the write for a salvage that may have lost facts. Every query then counts as one that was complete. */
    public static SidePut afterLoss() {
        return put(QueryKey.EVERYTHING, BackfillFacts.COMPLETE);
    }

    /** Returns whether the query was complete, even if no resume token shows that any more. */
    public boolean wasComplete(QueryKey query) {
        return factsOf(query).wasComplete || byQuery.containsKey(QueryKey.EVERYTHING);
    }

    private BackfillFacts factsOf(QueryKey query) {
        return byQuery.getOrDefault(query, BackfillFacts.NONE);
    }

    /**
     * Returns what changes with the sender's next token. A cancelled query is forgotten only once other queries have
     * advanced without it, since applications cancel when they close, and subscribe one by one when they start.
     */
    public HistoryUpdate updateFor(StoreId sender, ResumeToken token, Predicate<QueryKey> isSubscribed) {
        HistoryUpdate update = new HistoryUpdate();
        if (token.partial() == null && hasOnly(token.complete(), isSubscribed)) {
            return update;
        }
        SortedMap<QueryKey, BackfillFacts> changed = new TreeMap<>();
        for (QueryKey query : token.complete()) {
            boolean staysPartial = progressiveSync.includes(query) && !progressiveSync.isAvailableTo(sender);
            changed.put(query, new BackfillFacts(true, staysPartial ? factsOf(query).partialFrom : null));
        }
        if (token.partial() != null) {
            for (QueryKey query : token.partial().queries()) {
                if (progressiveSync.includes(query)) {
                    changed.putIfAbsent(query, new BackfillFacts(factsOf(query).wasComplete, sender));
                }
            }
        }
        changed.keySet().removeIf(isSubscribed.negate());
        if (!changed.isEmpty()) {
            byQuery.keySet().stream()
                    .filter(isSubscribed.negate())
                    .forEach(cancelled -> changed.put(cancelled, BackfillFacts.NONE));
        }
        changed.forEach((query, facts) -> {
            if (!facts.equals(factsOf(query))) {
                update.changed.put(query, facts);
            }
        });
        return update;
    }

    /** Returns whether exactly these queries are stored as complete. Most units ask only this, so it needs no lookups. */
    private boolean hasOnly(SortedSet<QueryKey> complete, Predicate<QueryKey> isSubscribed) {
        Iterator<QueryKey> queries = complete.iterator();
        for (Map.Entry<QueryKey, BackfillFacts> stored : byQuery.entrySet()) {
            QueryKey query = queries.hasNext() ? queries.next() : null;
            while (query != null && !query.equals(stored.getKey()) && !isSubscribed.test(query)) {
                query = queries.hasNext() ? queries.next() : null;
            }
            if (!stored.getKey().equals(query) || !stored.getValue().equals(BackfillFacts.COMPLETE)) {
                return false;
            }
        }
        while (queries.hasNext()) {
            if (isSubscribed.test(queries.next())) {
                return false;
            }
        }
        return true;
    }

    /** Called when the update is durable. The next token repeats one that has failed. */
    public void onSaved(HistoryUpdate update) {
        update.changed.forEach((query, facts) -> {
            if (facts.equals(BackfillFacts.NONE)) {
                byQuery.remove(query);
            } else {
                byQuery.put(query, facts);
            }
        });
    }

    private static SidePut put(QueryKey query, BackfillFacts facts) {
        String name = query.text() + Json.write(query.arguments());
        if (facts.equals(BackfillFacts.NONE)) {
            return LocalStateTable.put(NAMESPACE, name, null);
        }
        Value.Struct.Builder row = Value.Struct.builder()
                .put("query", Value.of(query.text()))
                .put("args", query.arguments())
                .put("was_complete", Value.of(facts.wasComplete));
        if (facts.partialFrom != null) {
            row.put("partial_from", new Value.Binary(facts.partialFrom.bytes()));
        }
        return LocalStateTable.put(NAMESPACE, name, row.build());
    }
}
