package io.ibid.core.query.cursor;

import io.ibid.core.query.data.IndexRows;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.PriorityQueue;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Merges the entries of several spans of an index, each sorted by the same keys, into one sorted sequence. It holds all
 * spans open.
 */
final class MergedEntries implements IndexRows {
    private final IndexShape index;
    private final Plan.EntryOrder order;
    private final List<Span> spans;
    private final Function<Span, IndexRows> opening;
    private final List<IndexRows> opened = new ArrayList<>();
    private final PriorityQueue<Head> heads = new PriorityQueue<>(this::compare);
    private @Nullable Head current;

    /** @param opening opens the entries of one span, in their order */
    MergedEntries(IndexShape index, Plan.EntryOrder order, List<Span> spans, Function<Span, IndexRows> opening) {
        this.index = index;
        this.order = order;
        this.spans = spans;
        this.opening = opening;
    }

    /** A span's cursor with the keys of its current entry. */
    private record Head(IndexRows rows, Value[] keys) {}

    private int compare(Head a, Head b) {
        for (int i = order.merged(); i < a.keys.length; i++) {
            int keys = ValueOrder.compare(a.keys[i], b.keys[i]);
            if (keys != 0) {
                return index.keys().get(i).descending() == order.reverse() ? keys : -keys;
            }
        }
        int ids = a.rows.id().compareTo(b.rows.id());
        return order.reverse() && !order.stable() ? -ids : ids;
    }

    @Override
    public boolean next() {
        Head last = current;
        if (last != null) {
            advance(last.rows);
        } else if (opened.isEmpty()) {
            for (Span span : spans) {
                IndexRows rows = opening.apply(span);
                opened.add(rows);
                advance(rows);
            }
        }
        current = heads.poll();
        return current != null;
    }

    private void advance(IndexRows rows) {
        if (rows.next()) {
            Value[] keys = new Value[index.keys().size()];
            for (int i = order.merged(); i < keys.length; i++) {
                keys[i] = rows.key(i);
            }
            heads.add(new Head(rows, keys));
        }
    }

    private IndexRows current() {
        if (current == null) {
            throw new IllegalStateException("the cursor stands on no entry: call next() first");
        }
        return current.rows;
    }

    @Override
    public Value key(int i) {
        return current().key(i);
    }

    @Override
    public DocumentId id() {
        return current().id();
    }

    @Override
    public boolean isExact() {
        return current().isExact();
    }

    @Override
    public @Nullable Row row() {
        return current().row();
    }

    @Override
    public void close() {
        opened.forEach(IndexRows::close);
    }
}
