package io.ibid.core.store.check;

import io.ibid.core.index.Entry;
import io.ibid.core.index.EntryFormat;
import io.ibid.core.index.Index;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentEntries;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import java.util.Arrays;
import java.util.List;

/** Checks that the indexes have exactly the entries that the documents require. Used once. */
final class EntryCheck {

    private static final String TABLE = "index entries";

    private final Check check;
    private final Image image;

    EntryCheck(Check check, Image image) {
        this.check = check;
        this.image = image;
    }

    /** Checks that a document has its index entries. */
    void document(Record record) {
        for (Index index : image.indexes().of(record.key().collection())) {
            if (index.reaches(record.id())) {
                for (Entry entry : DocumentEntries.of(index, record)) {
                    byte[] found = image.snapshot().get(entry.key());
                    check.expect(found != null, TABLE, entry.key(), "it is missing: " + named(index, record.id()));
                    check.expect(
                            found == null || Arrays.equals(found, entry.value()),
                            TABLE,
                            entry.key(),
                            "its value is wrong: " + named(index, record.id()));
                }
            }
        }
    }

    /** Checks that an index entry belongs to a document. */
    void entry(byte[] key, byte[] value) {
        Index index = image.indexes().find(EntryFormat.number(key));
        check.expect(index != null, TABLE, key, "its index does not exist");
        if (index == null || index.isDropped()) {
            return;
        }
        Entry entry = index.format().read(key, value);
        DocumentKey document = new DocumentKey(index.shape().collection(), entry.id());
        check.expect(entry.isSound(), TABLE, key, "its flags are invalid");
        Record record = image.record(document);
        List<Entry> entries =
                record == null || !index.reaches(document.id()) ? List.of() : DocumentEntries.of(index, record);
        check.expect(
                entries.stream().anyMatch(expected -> Arrays.equals(expected.key(), key)),
                TABLE,
                key,
                "it is orphaned: " + named(index, document.id()));
    }

    private static String named(Index index, DocumentId id) {
        return index.shape().name() + " of " + index.shape().collection() + ", document " + id;
    }
}
