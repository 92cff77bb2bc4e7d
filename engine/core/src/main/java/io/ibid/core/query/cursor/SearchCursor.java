package io.ibid.core.query.cursor;

import io.ibid.core.query.access.LookupPlanner;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Rows;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Lookups;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.search.SearchMatcher;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * Returns the documents that meet a search, in id order and so each once. It tests the candidates that the index cannot
 * decide. Below a sort by rank, it skips those whose rank in the index is too low for the sort's limit.
 */
final class SearchCursor implements Cursor {
    private final Plan.SearchScan scan;
    private final Source source;
    private final Scope scope;
    private final @Nullable IdFilter idFilter;
    private final FirstSortKey firstKey;
    private final Profiler.Meter meter;
    private @Nullable IndexCandidates candidates;
    private @Nullable Ranker ranker;

    /** The scan of the collection's first documents; null unless the plan has one, and once it has ended. */
    private @Nullable Rows first;

    private long scanned;

    /** The least id that may come next, as an ordered key; null after the last document. */
    private byte @Nullable [] from = {0};

    /** @param idFilter null to return every document */
    SearchCursor(
            Plan.SearchScan scan,
            Source source,
            Scope scope,
            @Nullable IdFilter idFilter,
            FirstSortKey firstKey,
            Profiler.Meter meter) {
        this.scan = scan;
        this.source = source;
        this.scope = scope;
        this.idFilter = idFilter;
        this.firstKey = firstKey;
        this.meter = meter;
    }

    @Override
    public boolean next() {
        while (from != null) {
            IndexCandidates open = candidates == null ? open() : candidates;
            Row row = first == null ? nextCandidate(open, from) : nextScanned(first);
            if (row != null && (idFilter == null || idFilter.accepts(row.documentId()))) {
                scope.rows[scan.index()] = row;
                return true;
            }
        }
        close();
        return false;
    }

    private IndexCandidates open() {
        Lookups lookups = scan.lookups() == null
                ? LookupPlanner.plan(scan.shape(), scan.search().wanted().evaluate(scope), source)
                : scan.lookups();
        if (lookups.warns()) {
            tested(null); // the function warns about its query, even if the index decides every document
        }
        IndexCandidates open = new IndexCandidates(
                source.openInverted(scan.shape(), scan.term().typing(), scope.limits), scan, lookups, scope, meter);
        candidates = open;
        ranker = scan.ranking() == null ? null : new Ranker(scan.ranking());
        first = scan.scannedFirst() == 0
                ? null
                : source.scan(scan.term().collection(), scan.term().typing());
        return open;
    }

    /** Reads the next of the first documents, and returns it if it matches. */
    private @Nullable Row nextScanned(Rows rows) {
        scope.limits.check();
        meter.start();
        Row row = rows.next();
        meter.document(row != null);
        from = row == null ? null : IndexCandidates.after(row.documentId().orderedKey());
        if (++scanned == scan.scannedFirst()) {
            rows.close();
            first = null;
        }
        return row == null ? null : tested(row);
    }

    /** Finds the next candidate, and returns its row if it matches and may be needed. */
    private @Nullable Row nextCandidate(IndexCandidates open, byte[] least) {
        byte[] id = open.seek(least);
        from = id == null ? null : IndexCandidates.after(id);
        if (id == null) {
            return null;
        }
        boolean fetches = scan.fetches() || !open.isMatch();
        if (ranker != null) {
            Value rank = ranker.rank(open, id);
            if (rank != null && ranker.isCutOff(rank)) {
                return null;
            }
            firstKey.current = rank;
            fetches |= rank == null;
        }
        if (!fetches) {
            return new RowReference(DocumentId.readOrderedKey(new ByteReader(id)));
        }
        meter.start();
        Row row = open.reader().row(id);
        meter.document(row != null);
        return row == null || open.isMatch() ? row : tested(row);
    }

    private @Nullable Row tested(@Nullable Row row) {
        scope.rows[scan.index()] = row;
        return scan.search().test().holds(scope) ? row : null;
    }

    @Override
    public void close() {
        from = null;
        if (first != null) {
            first.close();
            first = null;
        }
        if (candidates != null) {
            candidates.close();
            candidates = null;
        }
    }

    /** Computes the first sort key from the index. */
    private final class Ranker {
        private final Plan.Ranking ranking;
        private final int[] keys;

        /** Null if the weights are invalid, so that RANK itself is evaluated and reports them. */
        private final double @Nullable [] weights;

        Ranker(Plan.Ranking ranking) {
            this.ranking = ranking;
            keys = Objects.requireNonNull(Lookups.keys(scan.shape(), ranking.fields()));
            weights = ranking.weights() == null
                    ? new double[0]
                    : SearchMatcher.weights(ranking.weights().evaluate(scope));
        }

        /** Returns the current candidate's rank, or null if its document must be read for it. */
        @Nullable
        Value rank(IndexCandidates open, byte[] id) {
            double rank =
                    weights != null && open.isMatch() ? open.rank(id, keys, weights, ranking.bracketed()) : Double.NaN;
            return Double.isFinite(rank) ? Value.of(rank) : null;
        }

        /** Returns whether the sort would discard a row. Ids ascend, so a later row loses a tie that ids break. */
        boolean isCutOff(Value rank) {
            int order = firstKey.cutoff == null ? 1 : ValueOrder.compare(rank, firstKey.cutoff);
            return order < 0 || (order == 0 && ranking.alone());
        }
    }
}
