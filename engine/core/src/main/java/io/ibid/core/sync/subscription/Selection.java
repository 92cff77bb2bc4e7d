package io.ibid.core.sync.subscription;

import io.ibid.core.crdt.Hint;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.relay.RelayPolicy;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.read.RecordScan;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.reconcile.ItemHash;
import io.ibid.core.sync.reconcile.ItemSet;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The documents that a query selects in one store. Its scans read whole collections, so they must run off the loop.
 * Immutable.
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

    /** Estimates the number of documents in the collections, selected or not. */
    public long documents(Published published) {
        return collections.stream()
                .mapToLong(name -> published.source(ReadSettings.SHOWN).count(name))
                .sum();
    }

    /** Scans for the items of a reconciliation. Returns null if there are too many. */
    public ItemSet.@Nullable Builder items(
            Published published, ItemHash hash, Predicate<DocumentKey> passes, RelayPolicy relay) {
        ItemSet.Builder items = new ItemSet.Builder();
        for (String collection : collections) {
            try (RecordScan scan = published.records(collection)) {
                for (Record record = scan.next(); record != null; record = scan.next()) {
                    if (selects(record) && passes.test(record.key())) {
                        if (SyncThreshold.RECONCILED_DOCUMENTS.isReachedBy(items.size())) {
                            return null;
                        }
                        items.add(hash.item(record.key(), relay.compared(published, record)));
                    }
                }
            }
        }
        return items;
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

    /** Scans all documents of the collections, selected or not, and passes each with the hash of its key. */
    public void forEach(Published published, ItemHash hash, BiConsumer<Record, Long> action) {
        for (String collection : collections) {
            try (RecordScan scan = published.records(collection)) {
                for (Record record = scan.next(); record != null; record = scan.next()) {
                    action.accept(record, hash.hash(record.key()));
                }
            }
        }
    }
}
