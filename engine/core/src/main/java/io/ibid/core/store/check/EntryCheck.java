package io.ibid.core.store.check;

import io.ibid.core.index.Entry;
import io.ibid.core.index.EntryFormat;
import io.ibid.core.index.Index;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.record.DocumentEntries;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.DocumentId;
import java.util.Arrays;
import java.util.List;
import java.util.TreeSet;

/**
 * Checks that the indexes have exactly the entries that the documents require. Used once.
 *
 * <p>Computing a document's postings again for each of them would take quadratic time. So postings are only counted, by
 * a hash of the document id, and examined where more are stored than the documents have claimed.
 */
final class EntryCheck {

    private static final String TABLE = "index entries";

    private final Check check;
    private final Image image;
    private final int[] unclaimed = new int[4_096];

    /** The index and document that were examined last, and the entries that they require. */
    private List<Object> examined = List.of();

    private final TreeSet<Entry> required = new TreeSet<>(Entry.BY_KEY);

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
                    if (!Arrays.equals(found, entry.value())) {
                        String problem = found == null ? "it is missing: " : "its value is wrong: ";
                        check.add(TABLE, entry.key(), problem + named(index, record.id()));
                    }
                    if (found != null && index.shape().isInverted()) {
                        unclaimed[bucket(entry)]--;
                    }
                }
            }
        }
    }

    /** Checks that each entry belongs to a document. All documents must have been checked before. */
    void run() {
        check.table(Keys.INDEX_ENTRIES, TABLE, this::entry);
        if (!Arrays.equals(unclaimed, new int[unclaimed.length])) {
            check.table(Keys.INDEX_ENTRIES, TABLE, this::posting);
        }
    }

    private void entry(byte[] key, byte[] value) {
        Index index = image.indexes().find(EntryFormat.number(key));
        check.expect(index != null, TABLE, key, "its index does not exist");
        if (index == null || index.isDropped() || index.isOutdated()) {
            return;
        }
        Entry entry = index.format().read(key, value);
        if (index.shape().isInverted()) {
            unclaimed[bucket(entry)]++;
        } else {
            check.expect(entry.isSound(), TABLE, key, "its flags are invalid");
            requireDocument(index, entry);
        }
    }

    private void posting(byte[] key, byte[] value) {
        Index index = image.indexes().find(EntryFormat.number(key));
        if (index != null && index.shape().isInverted() && !index.isDropped() && !index.isOutdated()) {
            Entry entry = index.format().read(key, value);
            if (unclaimed[bucket(entry)] != 0) {
                requireDocument(index, entry);
            }
        }
    }

    private int bucket(Entry entry) {
        byte[] key = entry.key();
        return Math.floorMod(Arrays.hashCode(Arrays.copyOfRange(key, entry.idAt(), key.length)), unclaimed.length);
    }

    private void requireDocument(Index index, Entry entry) {
        DocumentId id = entry.id();
        if (!examined.equals(List.of(index, id))) {
            Record record = image.record(new DocumentKey(index.shape().collection(), id));
            List<Entry> entries = record == null || !index.reaches(id) ? List.of() : DocumentEntries.of(index, record);
            required.clear();
            required.addAll(entries);
            examined = List.of(index, id);
        }
        if (!required.contains(entry)) {
            check.add(TABLE, entry.key(), "it is orphaned: " + named(index, id));
        }
    }

    private static String named(Index index, DocumentId id) {
        return index.shape().name() + " of " + index.shape().collection() + ", document " + id;
    }
}
