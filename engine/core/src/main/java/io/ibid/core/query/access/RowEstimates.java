package io.ibid.core.query.access;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Compiler;
import io.ibid.core.query.expression.Evaluator;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.Arithmetic;
import io.ibid.core.query.plan.Directives;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Restriction;
import io.ibid.core.query.plan.Term;
import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Estimates how many rows each operator of a plan returns, without reading any. */
public final class RowEstimates {
    /** The estimate where nothing is known, as for the rows of a system collection or the elements of an array. */
    private static final double SOME = 10;

    /** The assumed ratio of groups to grouped rows. */
    private static final double GROUPS = 0.1;

    private final @Nullable Source source;
    private final @Nullable Scope scope;

    /** With null for both arguments, nothing can be estimated, and only constants are known. */
    public RowEstimates(@Nullable Source source, @Nullable Scope scope) {
        this.source = source;
        this.scope = scope;
    }

    /** Returns the estimated rows of a plan, or NaN if nothing is known. */
    public double of(Plan plan) {
        return source == null || scope == null ? Double.NaN : of(plan, source);
    }

    private double of(Plan plan, Source source) {
        return switch (plan) {
            case Plan.Scan scan ->
                Double.isNaN(scan.documents()) ? source.estimate(scan.term().collection()) : scan.documents();
            case Plan.SystemScan scan -> scan.term().collection().equals(Term.DUAL) ? 1 : SOME;
            case Plan.IdScan scan -> ids(scan.ids());
            case Plan.IndexScan scan -> entries(scan, source);
            case Plan.SearchScan scan -> scan.rows();
            case Plan.UnionScan union ->
                union.scans().stream().mapToDouble(this::of).sum();
            case Plan.IntersectScan intersect -> intersect.rows();
            case Plan.Join join -> {
                double each = of(join.inner());
                yield of(join.input()) * (join.outer() ? Math.max(1, each) : each);
            }
            case Plan.CountScan count -> 1;
            case Plan.Given given -> SOME;
            case Plan.Filter filter -> of(filter.input()) * filter.share();
            case Plan.Group group -> group.keys().isEmpty() ? 1 : groups(of(group.input()));
            case Plan.Project project -> of(project.input());
            case Plan.Distinct distinct -> of(distinct.input());
            case Plan.Sort sort -> Math.min(of(sort.input()), most(sort.bounds()));
            case Plan.Slice slice -> {
                double left =
                        Math.max(0, of(slice.input()) - bound(slice.bounds().offset(), 0));
                yield Math.min(left, bound(slice.bounds().limit(), Double.POSITIVE_INFINITY));
            }
        };
    }

    /**
     * Returns the entries of a scan. They may need estimating here, because the planner skips that if it has no choice.
     */
    private static double entries(Plan.IndexScan scan, Source source) {
        if (scan.spans() instanceof Plan.Spans.Correlated(List<Restriction> conditions, Directives directives)) {
            return correlated(scan, conditions, source);
        }
        return Double.isNaN(scan.entries()) ? known(scan, source) : scan.entries();
    }

    private static double known(Plan.IndexScan scan, Source source) {
        double entries = 0;
        if (scan.spans() instanceof Plan.Spans.Known(List<Span> spans)) {
            for (Span span : spans) {
                entries += source.estimate(scan.shape(), span);
            }
        }
        return Math.min(entries, (double) source.estimate(scan.term().collection()));
    }

    private static double correlated(Plan.IndexScan scan, List<Restriction> conditions, Source source) {
        String collection = scan.term().collection();
        return CorrelatedSpans.of(scan.shape(), conditions)
                .entries(
                        scan.shape(),
                        conditions,
                        CorrelatedSpans.sample(collection, source),
                        (double) source.estimate(collection),
                        source);
    }

    private static double groups(double rows) {
        return Math.min(rows, Math.max(1, rows * GROUPS));
    }

    double ids(Plan.Ids ids) {
        return switch (ids) {
            case Plan.Ids.One one -> 1;
            case Plan.Ids.Several several -> several.values().size();
            case Plan.Ids.Hinted hinted -> hinted.values().size();
            case Plan.Ids.Elements elements -> elements(elements.array());
            case Plan.Ids.HintedList list -> elements(list.array());
        };
    }

    private double elements(Compiled array) {
        return value(array) instanceof Value.Array list ? list.elements().size() : isKnown(array) ? 0 : SOME;
    }

    /** Returns whether the expression can be evaluated here, where no row of another term is available. */
    private static boolean isKnown(Compiled expression) {
        return Compiler.isRowIndependent(expression.expression());
    }

    /** Returns the greatest number of rows that a sort keeps. */
    public double most(Plan.Bounds bounds) {
        return bounds.limit() == null
                ? Double.POSITIVE_INFINITY
                : bound(bounds.limit(), Double.POSITIVE_INFINITY) + bound(bounds.offset(), 0);
    }

    private double bound(@Nullable Compiled bound, double otherwise) {
        return bound != null && Arithmetic.wholeAsInteger(value(bound)) instanceof Value.Int(long number)
                ? number
                : otherwise;
    }

    /**
     * Evaluates an expression, or returns MISSING if it cannot be evaluated here. Running the plan reports the error.
     */
    private Value value(Compiled expression) {
        if (scope == null) {
            return expression.evaluator() instanceof Evaluator.Constant(Value value) ? value : Value.MISSING;
        }
        try {
            return expression.evaluate(scope);
        } catch (IbidException failure) {
            return Value.MISSING;
        }
    }
}
