package io.ibid.core.store.record;

import io.ibid.core.crdt.Field;
import io.ibid.core.crdt.Node;
import io.ibid.core.index.Entry;
import io.ibid.core.index.EntryFormat;
import io.ibid.core.index.EntryWriter;
import io.ibid.core.index.WordCounts;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.search.Tokenizer;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Computes a document's entries in a full-text or array index: one for each distinct word or element.
 *
 * <p>A <i>loose</i> document has a single entry instead, which every scan reads. A document is loose if its entries
 * would be too many or too large, or if a statement could see words or elements that they lack. Used once.
 */
final class InvertedEntries {

    private final EntryFormat format;
    private final Record record;
    private final int flags;
    private final List<Path> fields = new ArrayList<>();

    /** The occurrences of each word, by index key. */
    private final Map<String, int[]> occurrences = new LinkedHashMap<>();

    private boolean isLoose;

    /** @param flags {@link Entry#HUSK} or 0 */
    InvertedEntries(EntryFormat format, Record record, int flags) {
        this.format = format;
        this.record = record;
        this.flags = flags;
        format.shape().keys().forEach(key -> fields.add(key.path()));
    }

    List<Entry> entries() {
        isLoose = RecordFlags.has(record.flags(), RecordFlags.HIDDEN) && hasHiddenVariant();
        List<Entry> entries = format.shape().kind() == IndexShape.Kind.FULLTEXT ? words() : elements();
        return isLoose ? List.of(format.loose(record.id(), flags)) : entries;
    }

    private boolean hasHiddenVariant() {
        Node root = record.guarded(() -> record.document().reading().root());
        for (Path path : fields) {
            Node at = root;
            for (int i = 0; i < path.depth() && at instanceof Node.Branch map; i++) {
                Field field = map.field(path.key(i));
                if (field == null) {
                    break;
                }
                if (!field.hidden().isEmpty()) {
                    return true;
                }
                at = field.shown();
            }
        }
        return false;
    }

    private Value value(int key) {
        Path path = fields.get(key);
        return DocumentEntries.isOfId(path)
                ? DocumentEntries.ofId(record, path)
                : record.guarded(() -> record.view().valueAt(path));
    }

    private List<Entry> words() {
        WordCounts counts = new WordCounts(fields.size());
        for (int key = 0; key < fields.size(); key++) {
            Value value = value(key);
            int words = 0;
            if (value instanceof Value.Array(List<Value> elements)) {
                for (Value element : elements) {
                    // MATCH(field, ...) sees the words of an inner array, and MATCH([field], ...) does not.
                    isLoose |= element instanceof Value.Array;
                    words += count(key, element);
                }
            } else {
                words = count(key, value);
            }
            counts.setField(key, words, value instanceof Value.Array);
        }
        List<Entry> entries = new ArrayList<>();
        if (!isLoose) {
            occurrences.forEach(
                    (word, byKey) -> entries.add(format.word(word, record.id(), counts.encode(byKey, flags != 0))));
        }
        return entries;
    }

    /** Counts the occurrences of a string's words, and returns their sum. Other values have no words. */
    private int count(int key, Value value) {
        int words = 0;
        if (value instanceof Value.Text(String text)) {
            Tokenizer tokenizer = new Tokenizer();
            for (tokenizer.reset(text); !isLoose && tokenizer.next(); words++) {
                String word = tokenizer.word();
                int[] byKey = occurrences.get(word);
                if (byKey == null) {
                    byKey = new int[fields.size()];
                    occurrences.put(word, byKey);
                    checkSize(occurrences.size());
                }
                byKey[key]++;
            }
        }
        return words;
    }

    private List<Entry> elements() {
        // 1 and 1.0 have one key, and so have long elements that begin alike.
        TreeSet<Entry> entries = new TreeSet<>(Entry.BY_KEY);
        Value value = value(0);
        isLoose |= value instanceof Value.Struct; // ANY visits the values of an object
        if (value instanceof Value.Array(List<Value> elements)) {
            for (int i = 0; i < elements.size() && !isLoose; i++) {
                EntryWriter writer = format.writer();
                writer.add(elements.get(i));
                entries.add(writer.finishElement(record.id(), flags));
                checkSize(entries.size());
            }
        }
        return new ArrayList<>(entries);
    }

    private void checkSize(int entries) {
        isLoose |= StoreThreshold.INDEX_DOCUMENT_ENTRIES.isExceededBy(entries)
                || StoreThreshold.INDEX_DOCUMENT_ID_BYTES.isExceededBy(
                        (long) entries * record.id().orderedKey().length);
    }
}
