package io.ibid.core.sync.subscription;

import io.ibid.core.crdt.Hint;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.relay.RelayPolicy;
import io.ibid.core.store.read.IdLookup;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.peer.Permitted;
import io.ibid.core.sync.reconcile.ItemHash;
import io.ibid.core.sync.reconcile.ItemSet;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The documents that a query selects in one store. Its scans may read whole collections, so they must run off the
 * loop. Immutable.
 *
 * @param query null for all documents of the collections
 */
public record Selection(List<String> collections, @Nullable SubscriptionQuery query) {
    public static Selection of(@Nullable SubscriptionQuery query, Published published) {
        if (query != null) {
            return new Selection(query.isSystem() ? List.of() : List.of(query.collection()), query);
        }
        return new Selection(
                published.collections().stream()
                        .filter(DocumentKey::isUserCollection)
                        .toList(),
                null);
    }

    /** Keeps only the collections that pass. */
    public Selection within(Predicate<String> passes) {
        return new Selection(collections.stream().filter(passes).toList(), query);
    }

    /** Returns whether documents can enter and leave the selection. */
    public boolean isFiltered() {
        return query != null && !query.isUnfiltered();
    }

    /**
     * Estimates the number of documents that a reconciliation reads, selected or not. It is 0 only if the collections
     * are empty.
     */
    public long documents(Published published, Permitted permitted) {
        long documents = 0;
        for (String collection : collections) {
            long all = published.source(ReadSettings.SHOWN).count(collection);
            IdLookup lookup = permitted.lookupIfLarge(published, collection);
            documents += lookup == null ? all : Math.min(all, Math.max(1, lookup.estimate()));
        }
        return documents;
    }

    /** Finds the items of a reconciliation. Returns null if there are too many. */
    public ItemSet.@Nullable Builder items(Published published, ItemHash hash, Permitted permitted, RelayPolicy relay) {
        ItemSet.Builder items = new ItemSet.Builder();
        return addItems(published, hash, permitted, relay, record -> items) ? items : null;
    }

    /** Adds each item of a reconciliation to the set that is chosen for it. Returns false if there are too many. */
    public boolean addItems(
            Published published,
            ItemHash hash,
            Permitted permitted,
            RelayPolicy relay,
            Function<Record, ItemSet.Builder> setOf) {
        int[] added = {0};
        Predicate<Record> add = record -> {
            if (selects(record)) {
                if (SyncThreshold.RECONCILED_DOCUMENTS.isReachedBy(added[0]++)) {
                    return false;
                }
                setOf.apply(record).add(hash.item(record.key(), relay.compared(published, record)));
            }
            return true;
        };
        return collections.stream()
                .allMatch(name -> finder(published, name, permitted).scanWhile(add));
    }

    private DocumentFinder finder(Published published, String collection, Permitted permitted) {
        return new DocumentFinder(published, collection, permitted, query == null ? List.of() : List.of(query));
    }

    /** The document must be in one of the collections. */
    public boolean selects(Record record) {
        return query == null || selects(query, record);
    }

    /** Returns whether the query selects this version. A tombstone is matched by its id and its hint. */
    public static boolean selects(SubscriptionQuery query, Record record) {
        if (query.isUnfiltered()) {
            return true;
        }
        if (!record.isTombstone()) {
            return query.matches(record.row(query.typing()));
        }
        return query.matchesDeleted(record.id(), lastValues(record));
    }

    /** Returns the row that {@link #selects} matches for this version. */
    public static Row row(Record record, Typing typing) {
        return record.isTombstone()
                ? SubscriptionQuery.deletedRow(record.id(), lastValues(record), typing)
                : record.row(typing);
    }

    private static Value.Struct lastValues(Record tombstone) {
        Hint hint = tombstone.hint();
        return hint == null ? Value.Struct.EMPTY : hint.fields();
    }

    /** Where {@link #find} looks. */
    public enum SearchScope {
        /** It may miss the documents that the query does not select. */
        SELECTED,
        /** It looks at the selected documents first, and then at all others. */
        COLLECTION
    }

    /** Passes the permitted documents whose keys have these hashes, each with its hash. */
    public void find(
            Published published,
            ItemHash hash,
            Permitted permitted,
            Set<Long> hashes,
            SearchScope scope,
            BiConsumer<Record, Long> action) {
        Set<Long> unseen = new TreeSet<>(hashes);
        Predicate<Record> visitor = record -> {
            long ofKey = hash.hash(record.key());
            if (unseen.remove(ofKey)) {
                action.accept(record, ofKey);
            }
            return !unseen.isEmpty();
        };
        for (String collection : collections) {
            if (unseen.isEmpty()) {
                return;
            }
            DocumentFinder selected = finder(published, collection, permitted);
            if (selected.scanWhile(visitor) && selected.usesQueries() && scope == SearchScope.COLLECTION) {
                new DocumentFinder(published, collection, permitted, List.of()).scanWhile(visitor);
            }
        }
    }
}
