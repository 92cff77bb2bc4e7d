package io.ibid.core.query.cursor;

import io.ibid.core.query.access.FieldUse;
import io.ibid.core.query.data.IndexRows;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.value.DocumentId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Reads the spans of an index, either one after the other with one open at a time, or merged. */
final class IndexCursor implements Cursor {
    private final Plan.IndexScan scan;
    private List<Span> spans;
    private final Source source;
    private final Scope scope;
    private final @Nullable IdFilter idFilter;
    private final Profiler.Meter meter;
    /**
     * Whether each entry stands for a different visible document, so that the id can be filtered before the document is
     * read.
     */
    private final boolean flexible;

    /**
     * Whether the spans depend on the row of an earlier term, so that the cursor stays open for the next row's spans.
     */
    private final boolean correlated;

    private int nextSpan;
    private @Nullable IndexRows rows;
    /** Whether {@code rows} is within a span that has not been read to its end. */
    private boolean reading;

    /** @param idFilter null to return every document */
    IndexCursor(
            Plan.IndexScan scan,
            List<Span> spans,
            Source source,
            Scope scope,
            @Nullable IdFilter idFilter,
            Profiler.Meter meter) {
        this.scan = scan;
        this.spans = spans;
        this.source = source;
        this.scope = scope;
        this.idFilter = idFilter;
        this.meter = meter;
        correlated = scan.spans() instanceof Plan.Spans.Correlated;
        flexible = scan.term().typing().equals(Typing.FLEXIBLE);
    }

    @Override
    public boolean next() {
        while (true) {
            IndexRows entries = entry();
            if (entries == null) {
                return false;
            }
            Row row = row(entries);
            if (row != null) {
                scope.rows[scan.index()] = row;
                return true;
            }
        }
    }

    private @Nullable Row row(IndexRows entries) {
        Plan.Covering covering = scan.covering();
        boolean isSuspect = scan.term().typing().shape() != null && !entries.isExact();
        if (covering != null && !isSuspect) {
            return idFilter == null || idFilter.accepts(entries.id())
                    ? CoveredRow.of(entries, covering, scan.shape())
                    : null;
        }
        boolean isCertain = flexible || (scan.term().typing().shape() != null && !isSuspect);
        if (idFilter != null && isCertain && !idFilter.accepts(entries.id())) {
            return null;
        }
        meter.start();
        Row row = entries.row();
        meter.document(row != null);
        if (row != null && !isCertain && scan.term().typing().hasDeclarations()) {
            reportMisfitKeys(row);
        }
        return idFilter == null || isCertain || row == null || idFilter.accepts(entries.id()) ? row : null;
    }

    /** Reads the keys for their warnings, because the conditions that the spans cover are not evaluated. */
    private void reportMisfitKeys(Row row) {
        for (IndexShape.Key key : scan.shape().keys()) {
            if (!FieldUse.isOfId(key.path())) {
                row.field(key.path(), scope);
            }
        }
    }

    /** Returns the id of the next entry without reading its document, or null after the last entry. */
    @Nullable
    DocumentId nextId() {
        IndexRows entries = entry();
        return entries == null ? null : entries.id();
    }

    private @Nullable IndexRows entry() {
        while (true) {
            scope.limits.check();
            IndexRows open = rows;
            if (open == null || !reading) {
                if (nextSpan == spans.size()) {
                    return null;
                }
                open = scan.order().merged() == 0 ? opened(spans.get(nextSpan++)) : merged();
                rows = open;
                reading = true;
            }
            meter.start();
            boolean found = open.next();
            meter.entry(found);
            if (found) {
                return open;
            }
            if (correlated) {
                reading = false;
            } else {
                close();
            }
        }
    }

    private IndexRows opened(Span span) {
        IndexRows idle = rows;
        if (idle != null && idle.reset(span)) {
            return idle;
        }
        close();
        return scanned(span);
    }

    private IndexRows merged() {
        close();
        nextSpan = spans.size();
        return new MergedEntries(scan.shape(), scan.order(), spans, this::scanned);
    }

    private IndexRows scanned(Span span) {
        return scan.order().stable()
                ? new StableEntries(scan, source, scope, span)
                : source.scanIndex(
                        scan.shape(), span, scan.order().reverse(), scan.term().typing(), scope.limits);
    }

    @Override
    public boolean reopen() {
        if (idFilter != null || !(scan.spans() instanceof Plan.Spans.Correlated now)) {
            return false;
        }
        spans = Cursors.correlated(scan, now, source, scope);
        nextSpan = 0;
        reading = false;
        return true;
    }

    @Override
    public void close() {
        reading = false;
        if (rows != null) {
            rows.close();
            rows = null;
        }
    }
}
