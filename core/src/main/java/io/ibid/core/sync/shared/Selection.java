package io.ibid.core.sync.shared;

import io.ibid.core.crdt.Hint;
import io.ibid.core.query.SubscriptionQuery;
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
 * What a query selects in one store, by walks over whole collections that must not run on the loop. Immutable.
 *
 * @param query null: everything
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

    /** The same in those of the collections that pass. */
    public Selection within(Predicate<String> passes) {
        return new Selection(collections.stream().filter(passes).toList(), query);
    }

    /** Whether documents can come into it and leave it again. */
    public boolean isFiltered() {
        return query != null && !query.isUnfiltered();
    }

    /** How many documents there are to choose from, roughly. */
    public long documents(Published published) {
        return collections.stream()
                .mapToLong(name -> published.source(ReadSettings.SHOWN).count(name))
                .sum();
    }

    /** What is selected, or null when it is too much. Off the loop. */
    public ItemSet.@Nullable Builder items(Published published, ItemHash hash, Predicate<DocumentKey> passes) {
        ItemSet.Builder items = new ItemSet.Builder();
        for (String collection : collections) {
            try (RecordScan scan = published.records(collection)) {
                for (Record record = scan.next(); record != null; record = scan.next()) {
                    if (selects(record) && passes.test(record.key())) {
                        if (SyncThreshold.RECONCILED_DOCUMENTS.isReachedBy(items.size())) {
                            return null;
                        }
                        items.add(hash.item(record.key(), record.vv()));
                    }
                }
            }
        }
        return items;
    }

    /** Whether the query selects this document of one of the collections. */
    public boolean selects(Record record) {
        return query == null || selects(query, record);
    }

    /** Whether the query selects the document as it is; a deleted one, as far as its tombstone still tells. */
    public static boolean selects(SubscriptionQuery query, Record record) {
        if (query.isUnfiltered()) {
            return true;
        }
        if (!record.isTombstone()) {
            return query.matches(record.row(query.typing()));
        }
        Hint hint = record.hint();
        return query.matchesDeleted(record.id(), hint == null ? Value.Struct.EMPTY : hint.fields());
    }

    /** All documents of these collections, selected or not, with the hash of their name. Off the loop. */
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
