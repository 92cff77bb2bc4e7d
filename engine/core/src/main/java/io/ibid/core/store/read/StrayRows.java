package io.ibid.core.store.read;

import io.ibid.core.index.Entry;
import io.ibid.core.index.SpanRange;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.data.Typing;
import io.ibid.core.storage.Cursor;
import io.ibid.core.store.record.Keys;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds the <i>strays</i> of a span: documents that belong to it for a statement that declares types or reads in strict
 * mode, but have no entry there.
 *
 * <p>Such a statement sees a field as MISSING if its value has another type. That applies to nearly every pair of field
 * and type, so the index has no entries for it. If the span includes MISSING for a key, the scan therefore examines all
 * entries that match the span in the preceding keys. That finds every candidate, because the index has an entry for
 * each combination of variants. In strict mode the flags of most entries show that nothing is hidden, so the cost is a
 * scan of the index without reading documents. Under a schema, only the {@link Suspects} can be strays.
 *
 * <p>A <i>loose</i> document lacks entries for some of its combinations, and is always examined. Stateless.
 */
final class StrayRows {

    private StrayRows() {}

    static FoundRows open(EntryReader reader, Span span, SpanRange range, boolean reverse) {
        Span candidates = candidates(reader.typing(), reader.format().shape(), span);
        List<SortedSet<byte[]>> listed =
                reader.typing().shape() == null ? null : reader.suspects().deviating();
        if (candidates != null
                && listed != null
                && (candidates.equals(Span.ALL)
                        || !QueryThreshold.STRAY_LOOKUP_DOCUMENTS.isExceededBy(
                                listed.stream().mapToLong(Set::size).sum()))) {
            return new SortedRows(reader, reverse, sink -> listed.forEach(ids -> lookUp(reader, ids, range, sink)));
        }
        return new SortedRows(reader, reverse, sink -> {
            if (candidates != null) {
                SpanRange entries = reader.format().range(candidates);
                scan(reader, entries.from(), entries.to(), range, false, sink);
            }
            byte[] loose = reader.format().loose();
            scan(reader, loose, Keys.after(loose), range, true, sink);
        });
    }

    private static void lookUp(EntryReader reader, Set<byte[]> ids, SpanRange range, Consumer<Found> sink) {
        for (byte[] id : ids) {
            reader.limits().check();
            Found found = reader.find(id);
            if (range.contains(found.wholeKey()) && reader.isStray(found)) {
                sink.accept(found);
            }
        }
    }

    private static void scan(
            EntryReader reader, byte[] from, byte[] to, SpanRange range, boolean isLoose, Consumer<Found> sink) {
        try (Cursor cursor = reader.image().snapshot().scan(from, to, false)) {
            while (cursor.next()) {
                reader.limits().check();
                Entry entry = EntryRows.read(reader, cursor);
                if (isLoose || !(reader.isUnseen(entry) || reader.isCertain(entry))) {
                    Found found = reader.find(entry);
                    if (found != null && range.contains(found.wholeKey()) && reader.isStray(found)) {
                        sink.accept(found);
                    }
                }
            }
        }
    }

    /** Returns the span with the entries of all possible strays that are not loose, or null if there can be none. */
    static @Nullable Span candidates(Typing typing, IndexShape index, Span span) {
        List<IndexShape.Key> keys = index.keys();
        int equal = span.equal().size();
        for (int i = 0; i < keys.size(); i++) {
            IndexShape.Key key = keys.get(i);
            boolean mayStray = EntryReader.affects(typing, key.path())
                    && (hasMissing(span, i) || EntryReader.looksInside(typing, key));
            if (mayStray) {
                return i > equal ? span : new Span(span.equal().subList(0, i), null, null);
            }
        }
        return null;
    }

    private static boolean hasMissing(Span span, int key) {
        int equal = span.equal().size();
        if (key < equal) {
            return span.equal().get(key) instanceof Value.Missing;
        }
        Span.Bound high = span.high();
        return key > equal || high == null || (high.included() && high.value() instanceof Value.Missing);
    }
}
