package io.ibid.core.query.cursor;

import io.ibid.core.query.access.IndexSpans;
import io.ibid.core.query.data.IndexRows;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayDeque;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Reads a span of an index backwards, but returns entries with equal keys by ascending id, as a sort would. It looks
 * one entry ahead. If several entries have equal keys, it reads that group forwards, and then skips it in the backward
 * scan. Where that would repeat an in-memory sort for each group, it collects the group's ids instead.
 */
final class StableEntries implements IndexRows {
    private final Plan.IndexScan scan;
    private final Source source;
    private final Scope scope;
    private final IndexRows backwards;
    /** Whether {@link #backwards} is on an entry that has not been returned yet. */
    private boolean ahead;

    private boolean started;
    private Value[] keys = {};
    private @Nullable DocumentId id;
    private boolean isExact;
    /** The forward cursor over the current group of equal keys, if the group has several entries. */
    private @Nullable IndexRows same;

    /** The collected entries of a group that are still to be returned, the next one first. */
    private final Deque<Collected> collected = new ArrayDeque<>();

    @SuppressWarnings("ArrayRecordComponent")
    private record Collected(Value[] keys, DocumentId id, long bytes) {}

    StableEntries(Plan.IndexScan scan, Source source, Scope scope, Span span) {
        this.scope = scope;
        this.scan = scan;
        this.source = source;
        this.backwards = open(span, true);
    }

    private IndexRows open(Span span, boolean reverse) {
        return source.scanIndex(scan.shape(), span, reverse, scan.term().typing(), scope.limits);
    }

    @Override
    public boolean next() {
        if (!collected.isEmpty()) {
            Collected next = collected.pop();
            scope.memory().shrink(next.bytes);
            keys = next.keys;
            id = next.id;
            isExact = false;
            return true;
        }
        if (same != null) {
            if (same.next()) {
                return true;
            }
            same.close();
            same = null;
            while (ahead && isSame()) {
                scope.limits.check();
                ahead = backwards.next();
            }
        } else if (!started) {
            started = true;
            ahead = backwards.next();
        }
        if (!ahead) {
            return false;
        }
        DocumentId current = advance();
        while (ahead && isSame()) {
            if (collected.isEmpty() && !backwards.isSortedInMemory()) {
                same = open(group(), false);
                return same.next();
            }
            collect(current);
            current = advance();
        }
        return true;
    }

    /** Makes the entry of {@link #backwards} the current one, and moves that cursor to the following entry. */
    private DocumentId advance() {
        keys = new Value[scan.shape().keys().size()];
        for (int i = 0; i < keys.length; i++) {
            keys[i] = backwards.key(i);
        }
        DocumentId taken = backwards.id();
        id = taken;
        isExact = backwards.isExact();
        ahead = backwards.next();
        return taken;
    }

    /**
     * Adds an entry to the collected group. The keys are long and mostly identical, so entries share them. Equal keys
     * can still differ, as 1 and 1.0 do.
     */
    private void collect(DocumentId current) {
        scope.limits.check();
        Collected last = collected.peek();
        boolean shares = last != null && Arrays.equals(last.keys, keys);
        long bytes = 4 * Sizes.OBJECT + Sizes.of(current.value()) + (shares ? 0 : Sizes.of(keys));
        scope.memory().grow(bytes, "ORDER BY", "narrow the WHERE clause");
        collected.push(new Collected(last != null && shares ? last.keys : keys, current, bytes));
    }

    private boolean isSame() {
        for (int i = 0; i < keys.length; i++) {
            if (ValueOrder.compare(keys[i], backwards.key(i)) != 0) {
                return false;
            }
        }
        return true;
    }

    private Span group() {
        return new Span(List.of(keys), null, null);
    }

    @Override
    public Value key(int i) {
        return same == null ? keys[i] : same.key(i);
    }

    @Override
    public boolean isExact() {
        return same == null ? isExact : same.isExact();
    }

    @Override
    public DocumentId id() {
        if (same != null) {
            return same.id();
        }
        if (id == null) {
            throw new IllegalStateException("the cursor stands on no entry: call next() first");
        }
        return id;
    }

    @Override
    public @Nullable Row row() {
        if (same != null) {
            return same.row();
        }
        Row row = source.find(scan.term().collection(), id(), scan.term().typing());
        return row != null && IndexSpans.contains(group(), scan.shape(), row) ? row : null;
    }

    @Override
    public void close() {
        backwards.close();
        if (same != null) {
            same.close();
        }
    }
}
