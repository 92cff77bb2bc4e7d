package io.ibid.core.query.access;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Compiler;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Lookups;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Restriction;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The access paths of one execution through full-text and array indexes. */
public final class SearchPaths {
    /** The assumed share of the documents that a search finds, if its query or its index is not known yet. */
    public static final double NOMINAL_SHARE = 0.01;

    /** Further searches of a statement are only tested, which bounds the time and memory of planning. */
    private static final int PLANNED_MAX = 64;

    private final AccessChooser chooser;
    private final Access access;
    private final List<IndexShape> indexes;
    private final Source source;
    private final Scope scope;

    /** For each condition, the estimated share of the documents that meet it. */
    private final double[] shares;

    private int planned;

    SearchPaths(AccessChooser chooser, Access access, List<IndexShape> indexes, Source source, Scope scope) {
        this.chooser = chooser;
        this.access = access;
        this.indexes = indexes;
        this.source = source;
        this.scope = scope;
        shares = new double[access.conditions().size()];
        for (int i = 0; i < shares.length; i++) {
            shares[i] = access.conditions().get(i).share();
        }
    }

    /**
     * Returns the share of the documents that meet a condition. After {@link #options} it comes from the index, so that
     * no ordered index is scanned to its end in the hope of meeting a rare word.
     */
    double share(int number) {
        return shares[number];
    }

    static boolean isFullText(AccessChooser.Option option) {
        return option.scan() instanceof Plan.SearchScan scan && scan.shape().kind() == IndexShape.Kind.FULLTEXT;
    }

    /**
     * Returns a path for each search among the conditions that an index serves.
     *
     * @param ordered whether the id order is the requested one
     */
    List<AccessChooser.Option> options(RowRequirements requirements, boolean ordered) {
        List<Served> served = new ArrayList<>();
        for (int number = 0; number < shares.length && !indexes.isEmpty(); number++) {
            for (Served search : served(number, chooser.restrictions().get(number))) {
                served.add(search);
                shares[number] = search.estimate().share();
            }
        }
        List<AccessChooser.Option> options = new ArrayList<>();
        served.forEach(search -> options.add(option(search, requirements, ordered)));
        return options;
    }

    /** Returns the cheapest path for one branch of the OR with that number, or null if no index serves the branch. */
    AccessChooser.@Nullable Option ofBranch(int number, Restriction branch) {
        return served(number, branch).stream()
                .map(search -> option(search, RowRequirements.ALL, false))
                .min(Comparator.comparingDouble(AccessChooser.Option::cost))
                .orElse(null);
    }

    /**
     * A search with the index that serves it.
     *
     * @param number the number of the condition that contains the search
     * @param whole whether the search is all of that condition, or of its branch
     * @param lookups null if the search depends on the rows of earlier terms
     */
    private record Served(
            int number,
            boolean whole,
            Restriction.Search search,
            IndexShape index,
            @Nullable Lookups lookups) {
        Lookups.Estimate estimate() {
            return lookups == null
                    ? new Lookups.Estimate(0, 0, NOMINAL_SHARE)
                    : lookups.root().estimate();
        }
    }

    private List<Served> served(int number, Restriction condition) {
        List<Served> served = new ArrayList<>();
        for (Restriction.Search search : condition.searches()) {
            IndexShape index = indexes.stream()
                    .filter(search::isServedBy)
                    .min(Comparator.comparingInt(shape -> shape.keys().size()))
                    .orElse(null);
            if (index == null || ++planned > PLANNED_MAX || !isRequired(search)) {
                continue;
            }
            scope.limits.check();
            boolean whole = condition instanceof Restriction.Search;
            if (!Compiler.isRowIndependent(search.wanted().expression())) {
                served.add(new Served(number, whole, search, index, null));
                continue;
            }
            Value wanted = value(search.wanted());
            if (wanted != null && LookupPlanner.canPlan(wanted)) {
                served.add(new Served(number, whole, search, index, LookupPlanner.plan(index, wanted, source)));
            }
        }
        return served;
    }

    /** Returns whether none of the search's alternatives holds in this execution. */
    private boolean isRequired(Restriction.Search search) {
        for (Compiled alternative : search.alternatives()) {
            Value truth = value(alternative);
            if (truth == null || truth.equals(Value.TRUE)) {
                return false;
            }
        }
        return true;
    }

    /** Evaluates a constant operand, or returns null if that fails. Testing the first row then reports the error. */
    private @Nullable Value value(Compiled operand) {
        try {
            return operand.evaluate(scope);
        } catch (IbidException failure) {
            return null;
        }
    }

    private AccessChooser.Option option(Served served, RowRequirements requirements, boolean ordered) {
        boolean[] covered = new boolean[shares.length];
        covered[served.number] = served.whole;
        Plan.Ranking ranking = ranking(served, requirements.ranking());
        // The sort above a ranked scan reads the documents that it returns.
        boolean fetches = !requirements.use().readsOnlyId() && (ranking == null || !ranking.alone());
        for (int number : AccessChooser.uncovered(covered)) {
            fetches |= !access.conditions().get(number).use().readsOnlyId();
        }
        Lookups.Estimate estimate = served.estimate();
        double rows = estimate.share() * chooser.total();
        // The first matches of a frequent prefix are found sooner among the first documents than in the index.
        double affordable = estimate.sorted() / LookupPlanner.ENTRIES_PER_DOCUMENT;
        double needed = chooser.limit() / estimate.share();
        boolean scansFirst = (ordered || requirements.takesAnyOrder()) && needed < affordable;
        Plan scan = new Plan.SearchScan(
                access.term(),
                access.index(),
                served.index,
                served.search,
                served.lookups,
                ranking,
                fetches,
                scansFirst ? (long) affordable : 0,
                rows);
        double each = chooser.entryCost() * Math.max(1, estimate.entries() / Math.max(1, rows))
                + (fetches ? chooser.fetchCost() : 0);
        double start = scansFirst ? needed * chooser.fetchCost() : estimate.sorted() * chooser.entryCost();
        return new AccessChooser.Option(
                scan, covered, rows, ordered, start + chooser.cost(rows, 1, each, covered, ordered));
    }

    /** Returns the requested ranking if the entries that the search reads determine it, and otherwise null. */
    private Plan.@Nullable Ranking ranking(Served served, Plan.@Nullable Ranking requested) {
        return requested != null
                        && served.lookups != null
                        && served.lookups.root().exact()
                        && Lookups.keys(served.index, requested.fields()) != null
                        && value(requested.query()) instanceof Value.Text query
                        && query.equals(value(served.search.wanted()))
                ? requested
                : null;
    }
}
