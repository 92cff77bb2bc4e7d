package io.ibid.core.membership;

import io.ibid.core.query.ColumnQuery;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.TransportThreshold;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * The first values of one set on one snapshot, each with the document that gives it its place. So one changed document
 * suffices to tell whether the set may have changed. Immutable.
 */
final class EvaluatedSet {
    private static final int SORT_KEY_BYTES = 128;

    /** A value of this size is never skipped, however many rules name the set. */
    private static final int ORDINARY_VALUE_BYTES = 128;

    /** A larger value is skipped if its copies would take more than this part of the permissions. */
    private static final int LARGEST_VALUE_SHARE = 8;

    /** Values break ties, so the order depends neither on the plan nor on the server. */
    private static final Comparator<Element> ORDER = (a, b) -> {
        int order = Arrays.compareUnsigned(a.sortKey.bytes(), b.sortKey.bytes());
        return order != 0 ? order : ValueOrder.compare(a.value, b.value);
    };

    /** @param bytes what one copy of the value adds to the JSON of the permissions */
    record Element(Value value, int bytes, Value.Binary sortKey, DocumentId document) {}

    private final ColumnQuery query;
    private final int uses;
    private final TreeSet<Element> elements = new TreeSet<>(ORDER);
    private final Map<Value, Element> byValue = new TreeMap<>(ValueOrder.TOTAL);
    private final Map<DocumentId, Element> byDocument = new TreeMap<>();
    private final long documentsRead;
    private long bytes;
    private long skipped;

    /** @param uses how often the rules name the set */
    EvaluatedSet(ColumnQuery query, int uses, Source source) {
        this.query = query;
        this.uses = uses;
        this.documentsRead = query.forEachMatch(source, this::add, () -> skipped = 0);
        elements.forEach(element -> byDocument.put(element.document, element));
    }

    /** Keeps the elements that fit, and the first one that does not. */
    private void add(Row row) {
        Element element = elementOf(row);
        if (element == null) {
            skipped++;
        } else if (isImprovedBy(element)) {
            Element later = byValue.get(element.value);
            if (later != null) {
                remove(later);
            }
            elements.add(element);
            byValue.put(element.value, element);
            bytes += element.bytes;
            while (exceedsLimits(elements.size() - 1, bytes - elements.last().bytes)) {
                remove(elements.last());
            }
        }
    }

    private void remove(Element element) {
        elements.remove(element);
        byValue.remove(element.value);
        bytes -= element.bytes;
    }

    private static boolean exceedsLimits(int count, long totalBytes) {
        return SyncThreshold.SET_VALUES.isExceededBy(count)
                || TransportThreshold.PERMISSIONS_BYTES.isExceededBy(totalBytes);
    }

    private boolean isImprovedBy(Element element) {
        Element rival = byValue.get(element.value);
        if (rival == null && overflows()) {
            rival = elements.last();
        }
        return rival == null || ORDER.compare(element, rival) < 0;
    }

    /** Returns null if the document's value is skipped. */
    private @Nullable Element elementOf(Row row) {
        Value value = query.column(row);
        if (!fitsRule(value, 0)) {
            return null;
        }
        // The rule is a string itself, so the literal is escaped twice. A comma takes the place of the two quotes.
        int size = Placeholders.jsonBytes(Value.of(Json.write(value))) - 1;
        boolean crowdsOut = size > ORDINARY_VALUE_BYTES
                && (long) size * uses > TransportThreshold.PERMISSIONS_BYTES.value() / LARGEST_VALUE_SHARE;
        return SyncThreshold.SET_VALUE_BYTES.isExceededBy(size) || crowdsOut
                ? null
                : new Element(value, size, new Value.Binary(query.sortKey(row, SORT_KEY_BYTES)), row.documentId());
    }

    /** Returns whether an id can hold the value, and a literal can state it. */
    private static boolean fitsRule(Value value, int level) {
        return switch (value) {
            case Value.Array(List<Value> parts) ->
                mayNest(level) && parts.stream().allMatch(part -> fitsRule(part, level + 1));
            case Value.Struct parts ->
                mayNest(level) && IntStream.range(0, parts.size()).allMatch(i -> fitsRule(parts.value(i), level + 1));
            case Value.Text text -> DocumentId.isShortText(text);
            default -> value instanceof Value.Int || value instanceof Value.Bool;
        };
    }

    private static boolean mayNest(int level) {
        return !SyncThreshold.SET_VALUE_LEVELS.isReachedBy(level);
    }

    /**
     * Returns whether the set must be evaluated again, now that the document has this content.
     *
     * @param row null if the document is absent or a husk
     */
    boolean isAffectedBy(DocumentId document, @Nullable Row row) {
        Element now = row != null && query.matches(row) ? elementOf(row) : null;
        Element before = byDocument.get(document);
        return before != null ? !before.equals(now) : now != null && isImprovedBy(now);
    }

    /** Returns whether the set has more values than {@link #elements}. */
    boolean overflows() {
        return exceedsLimits(elements.size(), bytes);
    }

    /** Returns the elements in the set's order. */
    List<Element> elements() {
        return List.copyOf(overflows() ? elements.headSet(elements.last()) : elements);
    }

    /** Returns the documents whose change can remove a value. Any other document can only add one. */
    Set<DocumentId> documents() {
        return byDocument.keySet();
    }

    ColumnQuery query() {
        return query;
    }

    int uses() {
        return uses;
    }

    long skipped() {
        return skipped;
    }

    long documentsRead() {
        return documentsRead;
    }

    /** Estimates the heap size, with the copies in the compiled rules. */
    long memoryBytes() {
        return 2_048 + 512L * elements.size() + 4 * bytes;
    }
}
