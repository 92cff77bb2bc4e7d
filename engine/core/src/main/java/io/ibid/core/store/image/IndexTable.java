package io.ibid.core.store.image;

import io.ibid.core.index.Entry;
import io.ibid.core.index.Index;
import io.ibid.core.index.IndexSet;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.DocumentEntries;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.DocumentId;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the entries of all indexes consistent with the documents, and writes their definitions to the metadata. Part of
 * {@code Apply}; one instance per change.
 */
public final class IndexTable {

    private final Batch batch;
    private IndexSet indexes;

    public IndexTable(IndexSet indexes, Batch batch) {
        this.indexes = indexes;
        this.batch = batch;
    }

    /** Loads the stored definitions. */
    public static IndexSet load(Snapshot snapshot) {
        byte[] lastKey = Keys.meta(Keys.INDEX_NUMBER);
        byte[] last = snapshot.get(lastKey);
        if (last == null) {
            return IndexSet.NONE;
        }
        int lastNumber = Corruption.read(lastKey, () -> new ByteReader(last).varint(Integer.MAX_VALUE));
        List<Index> indexes = new ArrayList<>();
        byte[] prefix = Keys.meta(Keys.INDEXES);
        try (Cursor cursor = snapshot.scan(prefix, Keys.after(prefix), false)) {
            while (cursor.next()) {
                byte[] key = cursor.key();
                int number = Keys.reader(key).skip(1).fixed32();
                Corruption.check(number >= 1 && number <= lastNumber, key, "this index number was never assigned");
                indexes.add(Corruption.read(key, () -> Index.decode(number, cursor.value())));
            }
        }
        return IndexSet.of(indexes, lastNumber);
    }

    /** Returns the indexes as they are after the change. */
    public IndexSet indexes() {
        return indexes;
    }

    /**
     * Updates the entries for a document's new record. Null stands for an absent document. Unchanged entries are not
     * written.
     */
    public void write(String collection, DocumentId id, @Nullable Record before, @Nullable Record after) {
        for (Index index : indexes.of(collection)) {
            if (!index.reaches(id) || DocumentEntries.areEqual(index, before, after)) {
                continue;
            }
            List<Entry> now = after == null ? List.of() : DocumentEntries.of(index, after);
            if (before == null) {
                for (int i = 0; i < now.size(); i++) {
                    batch.put(now.get(i).key(), now.get(i).value());
                }
                continue;
            }
            List<Entry> old = DocumentEntries.of(index, before);
            forEachAbsent(old, now, entry -> batch.removeOnce(entry.key()));
            forEachAbsent(now, old, entry -> batch.put(entry.key(), entry.value()));
        }
    }

    /** Visits the entries that have no identical one among the others. */
    private static void forEachAbsent(List<Entry> entries, List<Entry> others, Consumer<Entry> action) {
        Entry[] sorted = others.toArray(new Entry[0]);
        Arrays.sort(sorted, Entry.BY_KEY);
        for (Entry entry : entries) {
            int at = Arrays.binarySearch(sorted, entry, Entry.BY_KEY);
            if (at < 0 || !entry.isIdenticalTo(sorted[at])) {
                action.accept(entry);
            }
        }
    }

    public void step(IndexStep step) {
        int versionBefore = indexes.requiredVersion();
        switch (step) {
            case IndexStep.Create create -> create(create.shape());

            case IndexStep.Drop drop -> drop(drop.number());
            case IndexStep.ReplaceOutdated replace -> {
                for (Index index : indexes.outdated()) {
                    drop(index.number());
                    create(index.shape());
                }
            }
            case IndexStep.Build build -> {
                build.entries().forEach(entry -> batch.put(entry.key(), entry.value()));
                indexes = indexes.moved(build.number(), build.state());
                define(build.number());
            }
            case IndexStep.Clear clear -> {
                clear.keys().forEach(batch::removeOnce);
                if (clear.isLast()) {
                    indexes = indexes.without(clear.number());
                    batch.remove(Keys.meta(Keys.INDEXES, clear.number()));
                } else {
                    indexes = indexes.moved(
                            clear.number(), new Index.Dropped(clear.keys().getLast()));
                }
            }
        }
        if (indexes.requiredVersion() != versionBefore) {
            Metadata.putFormat(batch, indexes.requiredVersion());
        }
    }

    private void create(IndexShape shape) {
        indexes = indexes.created(shape);

        batch.put(Keys.meta(Keys.INDEX_NUMBER), Metadata.number(indexes.lastNumber()));
        define(indexes.lastNumber());
    }

    private void drop(int number) {
        indexes = indexes.moved(number, Index.Dropped.START);
        define(number);
    }

    private void define(int number) {
        Index index = indexes.find(number);
        if (index == null) {
            throw new AssertionError("index " + number + " is gone");
        }
        batch.put(Keys.meta(Keys.INDEXES, number), index.encode());
    }
}
