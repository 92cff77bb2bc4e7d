package io.ibid.core.query.cursor;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.NearestName;
import io.ibid.core.query.access.FieldUse;
import io.ibid.core.query.access.IndexSpans;
import io.ibid.core.query.access.Selection;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.data.StructRow;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.Arithmetic;
import io.ibid.core.query.plan.FieldTest;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Projector;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Iterator;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Runs plans. Opening a plan evaluates only its ids and bounds; rows are read on demand. */
public final class Cursors {
    private final Source source;
    private final Scope scope;
    private final String text;

    private final Profiler profiler;
    private final FirstSortKey firstKey = new FirstSortKey();
    private @Nullable KeptTuples keptTuples;
    /**
     * The rows of system collections, cached so that a statement sees one state of each, however often a join reads it.
     */
    private final SortedMap<String, List<Value.Struct>> systemRows;

    /** Adds the written values to a row of {@code system:undelivered}; null unless the statement reads them. */
    private @Nullable UnaryOperator<Value.Struct> ownFields;

    private boolean keepsIncomplete;

    /** @param profiler records the work of the operators */
    public Cursors(Source source, Scope scope, String text, Profiler profiler) {
        this(source, scope, text, profiler, new TreeMap<>());
    }

    /** @param systemRows the cache of system collections, which all plans of one statement share */
    public Cursors(
            Source source,
            Scope scope,
            String text,
            Profiler profiler,
            SortedMap<String, List<Value.Struct>> systemRows) {
        this.systemRows = systemRows;
        this.source = source;
        this.scope = scope;
        this.text = text;
        this.profiler = profiler;
    }

    /** Opens a selection's plan. Rows of {@code system:undelivered} get their written values if it reads those. */
    public Cursor open(Selection selection, Plan plan) {
        if (selection.readsOwnValues() && scope.limits.peer().isApplication()) {
            ownFields = source.ownFields(scope.limits.peer().userId());
        }
        return DateOrderCursor.over(plan, selection.sortKeys(), this, source, scope);
    }

    /** Lets scans return the documents that violate their schema, so that a mutation can repair or remove them. */
    public void keepIncomplete() {
        keepsIncomplete = true;
    }

    public Cursor open(Plan plan) {
        Cursor cursor = opened(plan);
        Cursor measured = profiler.measure(
                cursor,
                plan,
                switch (plan) {
                    case Plan.Scan scan -> Profiler.Part.READING;
                    case Plan.SystemScan scan -> Profiler.Part.READING;
                    case Plan.CountScan scan -> Profiler.Part.READING;
                    case Plan.IndexScan scan -> Profiler.Part.NOTHING;
                    case Plan.SearchScan scan -> Profiler.Part.NOTHING;
                    case Plan.IdScan scan -> Profiler.Part.NOTHING;
                    case Plan.UnionScan scan -> Profiler.Part.COUNT;
                    case Plan.IntersectScan scan -> Profiler.Part.COUNT;
                    default -> Profiler.Part.COMPUTING;
                });
        return keepsIncomplete
                ? measured
                : CompleteCursor.over(measured, cursor instanceof ScanCursor scan ? scan.plan() : plan, scope);
    }

    private Cursor opened(Plan plan) {
        return switch (plan) {
            case Plan.Scan scan -> scan(scan, null, null);
            case Plan.SystemScan scan -> withOwnFields(systemScan(scan), scan);
            case Plan.IdScan scan -> idScan(scan, null, scan);
            case Plan.IndexScan scan -> indexScan(scan, mayRepeatDocuments(scan) ? new SeenIds(scope) : null, scan);
            case Plan.SearchScan scan -> searchScan(scan, null, scan);
            case Plan.UnionScan union -> {
                SeenIds seen = new SeenIds(scope);
                List<Cursor> scans = new ArrayList<>();
                for (Plan scan : union.scans()) {
                    scans.add(
                            switch (scan) {
                                case Plan.IndexScan index -> indexScan(index, seen, union);
                                case Plan.SearchScan search -> searchScan(search, seen, union);
                                default -> idScan((Plan.IdScan) scan, seen, union);
                            });
                }
                yield new ChainCursor(scans, seen);
            }
            case Plan.Join join -> new JoinCursor(join, open(join.input()), this, scope);
            case Plan.IntersectScan intersect -> new IntersectCursor(intersect, this, scope);
            case Plan.CountScan(Term term, int aggregates) -> new CountCursor(term, aggregates);
            case Plan.Given given -> throw new AssertionError("a mutation feeds its RETURNING itself");
            // The filter is fused with the scan, unless the profiler must time them separately.
            case Plan.Filter(Plan.Scan scan, Compiled condition, double share)
            when !profiler.takesTime() -> scan(scan, condition, profiler.stats().counters(scan, false));
            case Plan.Filter(Plan.SystemScan scan, Compiled condition, double share)
            when !FieldUse.of(scan.index(), List.of(condition.expression())).readsOwnValues() -> {
                Cursor rows = profiler.measure(systemScan(scan), scan, Profiler.Part.READING);
                yield withOwnFields(new FilterCursor(rows, condition, scope), scan);
            }
            case Plan.Filter(Plan input, Compiled condition, double share) ->
                new FilterCursor(open(input), condition, scope);
            case Plan.Group group -> new GroupCursor(open(group.input()), scope, group);
            case Plan.Project(Plan input, Projector projector) -> new ProjectCursor(open(input), projector, scope);
            case Plan.Distinct(Plan input) -> {
                KeptTuples memory = keptTuples();
                yield new DistinctCursor(open(input), scope, memory);
            }
            case Plan.Sort(Plan input, List<Plan.SortKey> keys, Plan.Bounds bounds, int presorted) -> {
                long limit = limit(bounds);
                long offset = offset(bounds);
                long kept = limit == 0 ? 0 : limit > Long.MAX_VALUE - offset ? Long.MAX_VALUE : limit + offset;
                KeptTuples memory = keptTuples();
                yield new SortCursor(open(input), scope, memory, keys, firstKey, presorted, kept);
            }
            case Plan.Slice(Plan input, Plan.Bounds bounds) -> {
                long limit = limit(bounds);
                long offset = offset(bounds);
                yield new SliceCursor(open(input), limit, offset);
            }
        };
    }

    /**
     * Returns the shared account. The first sort creates it when it is opened, which happens before the scans below it.
     */
    private KeptTuples keptTuples() {
        if (keptTuples == null) {
            keptTuples = new KeptTuples(source, scope);
        }
        return keptTuples;
    }

    private void readsDocuments(int index, Term term) {
        if (keptTuples != null) {
            keptTuples.readsDocuments(index, term);
        }
    }

    private Cursor scan(Plan.Scan scan, @Nullable Compiled condition, @Nullable OperatorCounters counters) {
        readsDocuments(scan.index(), scan.term());
        return new ScanCursor(scan, condition, counters, source, scope);
    }

    /**
     * Opens an index scan that returns the entries whose ids pass the filter, or all entries for a null filter.
     *
     * @param owner the operator to which the fetched documents are attributed: this scan, or one that contains it
     */
    IndexCursor indexScan(Plan.IndexScan scan, @Nullable IdFilter idFilter, Plan owner) {
        List<Span> spans = switch (scan.spans()) {
            case Plan.Spans.Known(List<Span> known) -> known;
            case Plan.Spans.Correlated correlated -> correlated(scan, correlated, source, scope);
        };
        readsDocuments(scan.index(), scan.term());
        return new IndexCursor(scan, spans, source, scope, idFilter, profiler.meter(scan, owner));
    }

    /**
     * Returns whether the statement may move a document to a position that it reads later. A single scan of one span
     * reads a snapshot, so it never meets a document twice.
     */
    private static boolean mayRepeatDocuments(Plan.IndexScan scan) {
        boolean isOneScan = scan.spans() instanceof Plan.Spans.Known(List<Span> spans)
                && spans.size() == 1
                && !scan.order().stable();
        return scan.once() && !isOneScan;
    }

    /** Returns the spans for the current rows of the earlier FROM terms. */
    static List<Span> correlated(Plan.IndexScan scan, Plan.Spans.Correlated correlated, Source source, Scope scope) {
        return IndexSpans.of(scan.shape(), correlated.conditions(), source, scope, correlated.directives())
                .inDirection(scan.order().reverse());
    }

    private Cursor idScan(Plan.IdScan scan, @Nullable IdFilter idFilter, Plan owner) {
        Iterator<DocumentId> ids = Identifiers.of(scan.ids(), scope, text).iterator();
        readsDocuments(scan.index(), scan.term());
        return new IdCursor(scan, ids, source, scope, idFilter, profiler.meter(scan, owner));
    }

    private Cursor searchScan(Plan.SearchScan scan, @Nullable IdFilter idFilter, Plan owner) {
        readsDocuments(scan.index(), scan.term());
        return new SearchCursor(scan, source, scope, idFilter, firstKey, profiler.meter(scan, owner));
    }

    private Cursor systemScan(Plan.SystemScan scan) {
        // Strict mode would hide the ids and values that are objects, without which work cannot be saved or given up.
        Typing typing =
                scan.term().isUndelivered() ? Typing.FLEXIBLE : scan.term().typing();
        List<Value.Struct> rows = systemRows(scan.term());
        if (rows instanceof RereadRows reread && !rows.isEmpty()) {
            for (FieldTest key : scan.keys()) {
                List<Value.Struct> found =
                        reread.candidates(key.path(), key.operands().getFirst().evaluate(scope));
                rows = found.size() < rows.size() ? found : rows;
            }
        }
        return new IteratorCursor(rows.iterator(), typing, scope, scan.index());
    }

    private Cursor withOwnFields(Cursor rows, Plan.SystemScan scan) {
        return ownFields == null || !scan.term().isUndelivered()
                ? rows
                : new OwnFieldsCursor(rows, ownFields, scope, scan.index());
    }

    private List<Value.Struct> systemRows(Term term) {
        List<Value.Struct> known = systemRows.get(term.collection());
        List<Value.Struct> rows =
                known == null ? readSystemRows(term) : known instanceof RereadRows ? known : new RereadRows(known);
        systemRows.put(term.collection(), rows);
        return rows;
    }

    private List<Value.Struct> readSystemRows(Term term) {
        if (term.collection().equals(Term.DUAL)) {
            return List.of(
                    Value.Struct.builder().put("_id", Value.of(Term.DUAL)).build());
        }
        List<Value.Struct> rows = source.system(term.collection());
        if (rows == null) {
            String unknown = NearestName.unknown("system collection", term.collection(), source.systemNames());
            throw QueryException.at(ErrorCode.QUERY_EVALUATION, unknown, text, term.at());
        }
        return rows;
    }

    private long limit(Plan.Bounds bounds) {
        return bounds.limit() == null ? Long.MAX_VALUE : bound("LIMIT", bounds.limit());
    }

    private long offset(Plan.Bounds bounds) {
        return bounds.offset() == null ? 0 : bound("OFFSET", bounds.offset());
    }

    private long bound(String clause, Compiled bound) {
        if (Arithmetic.wholeAsInteger(bound.evaluate(scope)) instanceof Value.Int(long number) && number >= 0) {
            return number;
        }
        throw QueryException.at(ErrorCode.QUERY_EVALUATION, clause + " takes a non-negative integer", text, bound.at());
    }

    private record IteratorCursor(Iterator<Value.Struct> rows, Typing typing, Scope scope, int index)
            implements Cursor {
        @Override
        public boolean next() {
            scope.limits.check();
            if (!rows.hasNext()) {
                return false;
            }
            scope.rows[index] = StructRow.of(rows.next(), typing);
            return true;
        }

        @Override
        public void close() {}
    }

    private record OwnFieldsCursor(Cursor input, UnaryOperator<Value.Struct> ownFields, Scope scope, int index)
            implements Cursor {
        @Override
        public boolean next() {
            if (!input.next()) {
                return false;
            }
            Value.Struct row = Objects.requireNonNull(scope.rows[index]).document();
            scope.rows[index] = StructRow.of(ownFields.apply(row), Typing.FLEXIBLE);
            return true;
        }

        @Override
        public void close() {
            input.close();
        }
    }

    private final class CountCursor implements Cursor {
        private final Term term;
        private final int aggregates;
        private boolean done;

        CountCursor(Term term, int aggregates) {
            this.term = term;
            this.aggregates = aggregates;
        }

        @Override
        public boolean next() {
            if (done) {
                return false;
            }
            done = true;
            long incomplete = !keepsIncomplete && term.typing().hasRequirements()
                    ? source.countIncomplete(term.collection(), term.typing(), scope.limits)
                    : 0;
            if (incomplete > 0) {
                scope.warnings()
                        .count(
                                "COUNT left out a document of " + term.collection()
                                        + " without a REQUIRED field or a fitting _id",
                                incomplete);
            }
            Value count = Value.of(source.count(term.collection()) - incomplete);
            Value[] counts = new Value[aggregates];
            Arrays.fill(counts, count);
            scope.aggregates = counts;
            return true;
        }

        @Override
        public void close() {}
    }

    private record FilterCursor(Cursor input, Compiled condition, Scope scope) implements Cursor {
        @Override
        public boolean next() {
            while (input.next()) {
                if (condition.holds(scope)) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public boolean reopen() {
            return input.reopen();
        }

        @Override
        public void close() {
            input.close();
        }
    }

    private record ProjectCursor(Cursor input, Projector projector, Scope scope) implements Cursor {
        @Override
        public boolean next() {
            if (!input.next()) {
                return false;
            }
            scope.output = projector.project(scope);
            return true;
        }

        @Override
        public void close() {
            input.close();
        }
    }

    private static final class SliceCursor implements Cursor {
        private final Cursor input;
        private long left;
        private long toSkip;

        SliceCursor(Cursor input, long limit, long offset) {
            this.input = input;
            left = limit;
            toSkip = offset;
        }

        @Override
        public boolean next() {
            if (left == 0) {
                return false;
            }
            for (; toSkip > 0; toSkip--) {
                if (!input.next()) {
                    left = 0;
                    return false;
                }
            }
            left--;
            return input.next();
        }

        @Override
        public void close() {
            input.close();
        }
    }

    /** Reads its inputs one after the other. They share one set of seen ids, so each document is returned once. */
    private static final class ChainCursor implements Cursor {
        private final List<Cursor> inputs;
        private final SeenIds seen;
        private int at;

        /** @param seen the ids that the inputs have returned */
        ChainCursor(List<Cursor> inputs, SeenIds seen) {
            this.inputs = inputs;
            this.seen = seen;
        }

        @Override
        public boolean next() {
            for (; at < inputs.size(); at++) {
                if (inputs.get(at).next()) {
                    return true;
                }
            }
            return false;
        }

        @Override
        public void close() {
            inputs.forEach(Cursor::close);
            seen.clear();
        }
    }
}
