package io.ibid.core.query.access;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.IndexRows;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.Arithmetic;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Restriction;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedSet;
import org.jspecify.annotations.Nullable;

/**
 * Chooses the access path of a FROM term for one execution: it estimates the cost of every path that the indexes allow,
 * and takes the cheapest. The unit of cost is one document read by a scan. Costs come from estimates that the source
 * gives without reading, so they distinguish one row from a thousand, but not nine from ten. For that reason a scan is
 * chosen only if it is much cheaper than an index.
 */
public final class AccessChooser {
    /** The fixed cost of a scan, and so the margin by which it must beat an index. */
    static final double SCAN_START = 2000;

    static final double SCANNED_DOCUMENT = 1;
    private static final double FETCHED_DOCUMENT = 4;
    private static final double ENTRY = 0.4;
    private static final double SPAN = 3;
    private static final double SORTED_ROW = 1.5;

    private final Access access;
    private final RowRequirements requirements;
    private final Source source;
    private final Scope scope;
    private final Access.Candidates candidates;
    private final List<Restriction> restrictions;
    private final SearchPaths searches;
    private final double limit;
    private final boolean exact;
    private double total;
    private @Nullable List<Row> sample;

    private AccessChooser(Access access, RowRequirements requirements, Source source, Scope scope, boolean exact) {
        this.exact = exact;
        this.access = access;
        this.requirements = requirements;
        this.source = source;
        this.scope = scope;
        candidates = access.candidates(source.indexes());
        restrictions =
                access.conditions().stream().map(Access.Condition::restriction).toList();
        limit = rowsNeeded();
        searches = new SearchPaths(this, access, candidates.inverted(), source, scope);
    }

    /**
     * The chosen access path.
     *
     * @param rows the plan of the rows that meet all conditions
     * @param ordered whether the rows come in the requested order
     * @param presorted the number of leading keys of that order by which the rows are sorted, if that is useful
     * @param cost the estimated cost, or a bound of it if no estimate was needed; 0 if there was no choice
     */
    public record Choice(Plan rows, boolean ordered, int presorted, double cost) {}

    /**
     * One possible access path. {@code covered} marks, by their numbers, the conditions that all rows of the scan meet.
     */
    record Option(Plan scan, boolean[] covered, double entries, boolean ordered, int presorted, double cost) {
        Option(Plan scan, boolean[] covered, double entries, boolean ordered, double cost) {
            this(scan, covered, entries, ordered, 0, cost);
        }
    }

    /** Chooses the access path for an execution, and skips the estimates that cannot change the choice. */
    static Choice choose(Access access, RowRequirements requirements, Source source, Scope scope) {
        return choose(access, requirements, source, scope, false);
    }

    /** Chooses the access path, and estimates its cost. */
    public static Choice price(Access access, RowRequirements requirements, Source source, Scope scope) {
        return choose(access, requirements, source, scope, true);
    }

    private static Choice choose(
            Access access, RowRequirements requirements, Source source, Scope scope, boolean exact) {
        if (access.isSettled()) {
            return fixed(access, requirements);
        }
        AccessChooser chooser = new AccessChooser(access, requirements, source, scope, exact);
        chooser.candidates
                .unknown()
                .forEach(name -> scope.warnings()
                        .add("there is no index " + name + " on "
                                + access.term().qualifiedName()));
        return chooser.choose(orderOfIds(requirements));
    }

    /** Returns the only path of an access that {@linkplain Access#isSettled is settled}. */
    static Choice fixed(Access access, RowRequirements requirements) {
        boolean ordered = orderOfIds(requirements) == IndexOrder.FORWARD && access.isSorted();
        return new Choice(access.plain(), ordered || requirements.takesAnyOrder(), 0, 0);
    }

    private static IndexOrder orderOfIds(RowRequirements requirements) {
        return requirements.order() == null ? IndexOrder.NONE : IndexOrder.ofIds(requirements.order());
    }

    private Choice choose(IndexOrder byId) {
        if (candidates.indexes().isEmpty() && candidates.inverted().isEmpty() && !access.isInner()) {
            Option scan = DocumentScanPath.of(this, access, source, byId, false);
            return new Choice(
                    access.filtered(scan.scan(), uncovered(scan.covered())),
                    scan.ordered() || requirements.takesAnyOrder(),
                    0,
                    Double.POSITIVE_INFINITY);
        }
        total = source.estimate(access.term().collection());
        List<Option> options = searches.options(requirements, byId == IndexOrder.FORWARD);
        // Splitting a text into words costs more than fetching its document, so a full scan never beats a search.
        boolean mayScan = access.narrowsIds() || options.stream().noneMatch(SearchPaths::isFullText);
        List<IndexPath> paths = new ArrayList<>();
        for (IndexShape index : candidates.indexes()) {
            IndexPath path = path(index, restrictions, requirements);
            if (path != null) {
                paths.add(path);
            }
        }
        boolean alone = !exact
                && paths.size() == 1
                && options.isEmpty()
                && !access.isInner()
                && restrictions.stream().noneMatch(restriction -> restriction instanceof Restriction.Any);
        double settled = alone ? DocumentScanPath.leastCost(this, access, byId) : 0;
        for (IndexPath path : paths) {
            options.add(option(path, restrictions, requirements, settled));
        }
        List<Option> singles = List.copyOf(options);
        IndexCombinations combinations =
                new IndexCombinations(this, access, candidates.indexes(), searches, restrictions);
        if (access.isInner()) {
            options.addAll(combinations.lookups());
        }
        options.addAll(combinations.unions());
        options.addAll(combinations.intersections(singles));
        if (access.directives().preferOrder()
                && !requirements.takesAnyOrder()
                && singles.stream().anyMatch(Option::ordered)) {
            options.removeIf(option -> !option.ordered());
        } else if (mayScan && !access.isInner() && (access.directives().indexes() == null || options.isEmpty())) {
            options.add(DocumentScanPath.of(this, access, source, byId, true));
        }
        if (options.isEmpty()) {
            return new Choice(
                    access.plain(),
                    byId == IndexOrder.FORWARD || requirements.takesAnyOrder(),
                    0,
                    Double.POSITIVE_INFINITY);
        }
        Option best = options.getFirst();
        for (Option option : options) {
            best = option.cost() < best.cost() ? option : best;
        }
        return new Choice(
                access.filtered(best.scan(), uncovered(best.covered())),
                best.ordered() || requirements.takesAnyOrder(),
                best.presorted(),
                best.cost());
    }

    static List<Integer> uncovered(boolean[] covered) {
        List<Integer> numbers = new ArrayList<>();
        for (int i = 0; i < covered.length; i++) {
            if (!covered[i]) {
                numbers.add(i);
            }
        }
        return numbers;
    }

    /** Returns the access path through one index, or null if the index is of no use. */
    @Nullable
    Option single(IndexShape index, List<Restriction> conditions, RowRequirements required) {
        IndexPath path = path(index, conditions, required);
        return path == null ? null : option(path, conditions, required, 0);
    }

    /** What an index offers to the query, before its entries are estimated. */
    private record IndexPath(
            IndexShape index,
            IndexSpans spans,
            Plan.EntryOrder order,
            boolean ordered,
            int presorted,
            Plan.@Nullable Covering covering) {}

    private @Nullable IndexPath path(IndexShape index, List<Restriction> conditions, RowRequirements required) {
        IndexSpans spans = spans(index, conditions);
        if (spans == null || (spans.includeMissing() && !index.includeMissing())) {
            return null;
        }
        List<RowRequirements.OrderKey> wanted = required.order();
        Plan.EntryOrder order = wanted == null ? null : IndexOrder.of(index, spans, wanted);
        boolean ordered = order != null;
        if (ordered && wanted != null && required.extreme()) {
            spans = spans.withoutAbsent(index, wanted.getFirst().path());
        }
        int presorted = 0;
        if (!ordered && wanted != null && !exact && limit < Double.POSITIVE_INFINITY && isConstant(index, conditions)) {
            int fixed = spans.fixedKeys();
            IndexOrder.SortedPrefix sortedPrefix = IndexOrder.sortedPrefix(index.keys(), fixed, fixed, wanted);
            if (sortedPrefix.direction() != IndexOrder.NONE) {
                order = sortedPrefix.direction().isReverse() ? Plan.EntryOrder.REVERSE : Plan.EntryOrder.FORWARD;
                presorted = sortedPrefix.keys();
            }
        }
        FieldUse use = required.use();
        for (int number : uncovered(spans.covered())) {
            if (!use.isCoveredBy(index)) {
                break; // further fields cannot make the index cover them
            }
            use = use.and(access.conditions().get(number).use());
        }
        boolean sorted = !required.takesAnyOrder();
        Plan.Covering covering = access.term().typing().permitsCovering() && use.isCoveredBy(index)
                ? covering(index, use, sorted && !ordered && !required.extreme())
                : null;
        boolean helps = covering != null || presorted > 0 || (ordered && sorted);
        return spans.keys() == 0 && (access.isInner() || !helps)
                ? null
                : new IndexPath(
                        index, spans, order == null ? Plan.EntryOrder.FORWARD : order, ordered, presorted, covering);
    }

    /**
     * @param settled a cost below which the index wins. If even reading the whole index costs less, no estimate is made
     */
    private Option option(IndexPath path, List<Restriction> conditions, RowRequirements required, double settled) {
        IndexShape index = path.index();
        List<Span> spans = path.spans().spans();
        boolean[] covered = path.spans().covered();
        boolean known = isConstant(index, conditions);
        double each = ENTRY + (path.covering() == null ? FETCHED_DOCUMENT : 0);
        double costMax = cost(total, spans.size(), each, covered, path.ordered());
        boolean estimated = !(known && costMax < settled);
        double entries = !estimated ? total : known ? estimate(index, spans) : correlated(index, conditions);
        Plan scan = new Plan.IndexScan(
                access.term(),
                access.index(),
                index,
                known
                        ? new Plan.Spans.Known(
                                path.spans().inDirection(path.order().reverse()))
                        : new Plan.Spans.Correlated(conditions, access.directives()),
                path.order(),
                path.covering(),
                required.moves(index),
                estimated ? entries : Double.NaN);
        double cost = estimated ? cost(entries, spans.size(), each, covered, path.ordered()) : costMax;
        double byRuns = path.presorted() == 0 ? cost : costOfRuns(path, entries, each);
        return byRuns < cost
                ? new Option(scan, covered, entries, false, path.presorted(), byRuns)
                : new Option(scan, covered, entries, path.ordered(), cost);
    }

    /**
     * Estimates the cost of the first rows if the index provides only a prefix of their order. All rows that tie with
     * the last needed row in that prefix must then be read. The run of the first entry serves as the estimate of their
     * number.
     */
    private double costOfRuns(IndexPath path, double entries, double each) {
        IndexShape index = path.index();
        List<Span> spans = path.spans().inDirection(path.order().reverse());
        double run = 0;
        if (!spans.isEmpty()) {
            try (IndexRows rows = source.scanIndex(
                    index,
                    spans.getFirst(),
                    path.order().reverse(),
                    access.term().typing(),
                    scope.limits)) {
                if (rows.next()) {
                    run = source.estimate(index, new Span(List.of(rows.key(0)), null, null));
                }
            }
        }
        double needed = limit / Math.max(share(path.spans().covered()), 1.0 / Math.max(1, total));
        double read = Math.min(entries, needed + run);
        return spans.size() * SPAN + read * (each + SORTED_ROW);
    }

    /** @param sorted whether the rows are sorted afterwards, which needs their ids to break ties */
    private static Plan.Covering covering(IndexShape index, FieldUse use, boolean sorted) {
        List<Integer> keys = new ArrayList<>();
        for (int i = 0; i < index.keys().size(); i++) {
            IndexShape.Key key = index.keys().get(i);
            if (!FieldUse.isOfId(key.path()) && use.paths().stream().anyMatch(path -> path.startsWith(key.path()))) {
                keys.add(i);
            }
        }
        return new Plan.Covering(keys, sorted || use.readsId());
    }

    /**
     * Returns the spans, or null if the conditions' operands cannot be evaluated. Testing the first row then reports
     * the error.
     */
    @Nullable
    IndexSpans spans(IndexShape index, List<Restriction> conditions) {
        if (!isConstant(index, conditions)) {
            CorrelatedSpans correlated = CorrelatedSpans.of(index, conditions);
            return new IndexSpans(
                    List.of(Span.ALL), correlated.keys(), 0, correlated.covered(), correlated.includeMissing());
        }
        try {
            return IndexSpans.of(index, conditions, source, scope, access.directives());
        } catch (IbidException failure) {
            return null;
        }
    }

    /** Returns whether the spans of an index are independent of the rows of other terms. */
    static boolean isConstant(IndexShape index, List<Restriction> conditions) {
        boolean[] constant = {true};
        for (Restriction condition : conditions) {
            condition.forEachTest(test -> constant[0] &= test.constant()
                    || index.keys().stream().noneMatch(key -> key.path().equals(test.path())));
        }
        return constant[0];
    }

    private double estimate(IndexShape index, List<Span> spans) {
        int asked = QueryThreshold.ESTIMATED_INDEX_SPANS.cap(spans.size());
        double entries = 0;
        for (Span span : spans.subList(0, asked)) {
            entries += span.equals(Span.ALL) ? total : source.estimate(index, span);
        }
        return Math.min(asked == 0 ? 0 : entries * spans.size() / asked, total);
    }

    private double correlated(IndexShape index, List<Restriction> conditions) {
        return CorrelatedSpans.of(index, conditions).entries(index, conditions, sample(), total, source);
    }

    /** Returns a sample of the documents. It is empty unless there are several indexes to choose from. */
    private List<Row> sample() {
        List<Row> known = sample;
        if (known == null) {
            known = candidates.indexes().size() > 1
                    ? CorrelatedSpans.sample(access.term().collection(), source)
                    : List.of();
            sample = known;
        }
        return known;
    }

    /** Estimates the share of rows that meet the conditions which a scan does not cover. */
    double share(boolean[] covered) {
        double share = 1;
        for (int number : uncovered(covered)) {
            share *= searches.share(number);
        }
        return share;
    }

    /** Estimates the cost of producing the needed rows, including a sort if one is required. */
    double cost(double entries, int spans, double each, boolean[] covered, boolean ordered) {
        double rows = entries * share(covered);
        boolean streams = ordered || requirements.takesAnyOrder();
        double read = streams && rows > limit ? entries * limit / rows : entries;
        boolean sorted = !streams && requirements.order() != null && !requirements.extreme();
        return spans * SPAN + read * each + (sorted ? rows * SORTED_ROW : 0);
    }

    /** Estimates the number of ids. */
    double count(Plan.Ids ids) {
        return new RowEstimates(source, scope).ids(ids);
    }

    double fetchCost() {
        return FETCHED_DOCUMENT;
    }

    double entryCost() {
        return ENTRY;
    }

    SortedSet<Path> changed() {
        return requirements.changed();
    }

    /** Returns the number of rows that are needed in the requested order, which may be infinite. */
    double limit() {
        return limit;
    }

    double total() {
        return total;
    }

    List<Restriction> restrictions() {
        return restrictions;
    }

    private double rowsNeeded() {
        Plan.Bounds bounds = requirements.bounds();
        if (bounds == null || bounds.limit() == null) {
            return requirements.extreme() ? 1 : Double.POSITIVE_INFINITY;
        }
        return bound(bounds.limit(), Double.POSITIVE_INFINITY) + bound(bounds.offset(), 0);
    }

    /** Evaluates a LIMIT or an OFFSET. An invalid one yields the default here, and is reported when the plan runs. */
    private double bound(@Nullable Compiled bound, double otherwise) {
        try {
            return bound != null && Arithmetic.wholeAsInteger(bound.evaluate(scope)) instanceof Value.Int(long number)
                    ? number
                    : otherwise;
        } catch (IbidException failure) {
            return otherwise;
        }
    }
}
