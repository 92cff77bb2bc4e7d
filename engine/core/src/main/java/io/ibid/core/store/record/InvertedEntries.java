package io.ibid.core.store.record;

import io.ibid.core.crdt.Field;
import io.ibid.core.crdt.Node;
import io.ibid.core.index.Entry;
import io.ibid.core.index.EntryFormat;
import io.ibid.core.index.EntryWriter;
import io.ibid.core.index.WordCounts;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.search.SearchedField;
import io.ibid.core.search.WordForms;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;

/**
 * Computes a document's entries in a full-text or array index: one for each distinct form of a word, or element.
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

    /** The index key whose field is being split, and the words that it has had so far. */
    private int currentKey;

    private int currentWords;

    /** @param flags {@link Entry#HUSK} or 0 */
    InvertedEntries(EntryFormat format, Record record, int flags) {
        this.format = format;
        this.record = record;
        this.flags = flags;
        format.shape().keys().forEach(key -> fields.add(key.path()));
    }

    List<Entry> entries() {
        isLoose = RecordFlags.has(record.flags(), RecordFlags.HIDDEN) && hasHiddenVariant();
        List<Entry> entries = isFullText() ? words() : elements();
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
                if (isFullText() ? hidesAtAnyDepth(field) : !field.hidden().isEmpty()) {
                    return true;
                }
                at = field.shown();
            }
        }
        return false;
    }

    private static boolean hidesAtAnyDepth(Field field) {
        if (field.shown() instanceof Node.Branch map) {
            for (int i = 0; i < map.size(); i++) {
                if (hidesAtAnyDepth(map.field(i))) {
                    return true;
                }
            }
        }
        return !field.hidden().isEmpty();
    }

    private boolean isFullText() {
        return format.shape().kind() == IndexShape.Kind.FULLTEXT;
    }

    private Value value(Path path) {
        return DocumentEntries.isOfId(path)
                ? DocumentEntries.ofId(record, path)
                : record.guarded(() -> record.view().valueAt(path));
    }

    private List<Entry> words() {
        WordCounts counts = new WordCounts(fields.size());
        WordForms forms =
                new WordForms((bytes, offset, length, from, to, written) -> count(bytes, offset, length, written));
        for (currentKey = 0; currentKey < fields.size() && !isLoose; currentKey++) {
            Path path = fields.get(currentKey);
            Value value = SearchedField.follow(value(path.depth() == 1 ? path : Path.of(path.key(0))), path);
            currentWords = 0;
            SearchedField.forEachString(value, () -> {}, forms::split);
            boolean isString = value instanceof Value.Text && (path.depth() == 1 || value.equals(value(path)));
            counts.setField(currentKey, currentWords, !isString);
        }
        List<Entry> entries = new ArrayList<>();
        if (!isLoose) {
            occurrences.forEach(
                    (word, byKey) -> entries.add(format.word(word, record.id(), counts.encode(byKey, flags != 0))));
        }
        return entries;
    }

    private void count(byte[] bytes, int offset, int length, boolean written) {
        if (isLoose) {
            return;
        }
        String form = new String(bytes, offset, length, StandardCharsets.UTF_8);
        int[] byKey = occurrences.get(form);
        if (byKey == null) {
            byKey = new int[fields.size()];
            occurrences.put(form, byKey);
            checkSize(occurrences.size());
        }
        if (written) {
            currentWords++;
            byKey[currentKey] = Math.max(0, byKey[currentKey]) + 1;
        } else if (byKey[currentKey] == 0) {
            byKey[currentKey] = WordCounts.OTHER_FORM;
        }
    }

    private List<Entry> elements() {
        // 1 and 1.0 have one key, and so have long elements that begin alike.
        TreeSet<Entry> entries = new TreeSet<>(Entry.BY_KEY);
        Value value = value(fields.getFirst());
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
