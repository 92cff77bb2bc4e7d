package io.ibid.core.query.access;

import io.ibid.core.query.data.IndexCatalogue;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Evaluator;
import io.ibid.core.query.expression.OperatorCompiler;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Directives;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Restriction;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Trees;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The part of a FROM term's access path that the statement alone determines. The index is chosen for each execution,
 * because the choice depends on the arguments and on the indexes of the {@code Source}. Thread-safe, and immutable
 * except for a cache of the last catalogue's candidates.
 */
public final class Access {
    private final Term term;
    private final int index;
    private final Plan base;
    private final boolean byId;
    private final List<Condition> conditions;
    private final Directives directives;
    private final boolean narrowsIds;
    private volatile @Nullable Candidates candidates;

    /**
     * @param base the plan without any index: a scan, or a lookup of ids
     * @param byId whether the base looks up ids, which no index does better
     * @param conditions the further conditions, all of which a row must meet
     */
    public Access(Term term, int index, Plan base, boolean byId, List<Condition> conditions, Directives directives) {
        this.term = term;
        this.index = index;
        this.base = base;
        this.byId = byId;
        this.conditions = List.copyOf(conditions);
        this.directives = directives;
        narrowsIds = index == 0
                && !byId
                && !term.system()
                && conditions.stream()
                        .anyMatch(condition -> condition.restriction().restricts(Term.ID));
    }

    /** One operand of the conjunction that rows must meet. */
    public record Condition(Compiled test, Restriction restriction, FieldUse use, double share) {}

    public Term term() {
        return term;
    }

    int index() {
        return index;
    }

    Directives directives() {
        return directives;
    }

    public List<Condition> conditions() {
        return conditions;
    }

    Plan base() {
        return base;
    }

    /** @param use the fields that are read besides those of the conditions */
    boolean readsOwnValues(FieldUse use) {
        return term.isUndelivered()
                && (use.readsOwnValues()
                        || conditions.stream()
                                .anyMatch(condition -> condition.use().readsOwnValues()));
    }

    /** Returns the ids that the statement names, or null if it names none. */
    public Plan.@Nullable Ids ids() {
        return base instanceof Plan.IdScan scan ? scan.ids() : null;
    }

    /** Returns a plan of whole documents that include all matches of a first term. It runs no subquery. */
    public Plan supersetWithoutSubqueries(Source source, Scope scope) {
        if (term.system()) {
            return new Plan.SystemScan(term, index);
        }
        Plan.Ids ids = ids();
        if (ids != null && ids.asTest().operands().stream().noneMatch(id -> Trees.hasSubquery(id.expression()))) {
            return base;
        }
        List<Condition> simple = conditions.stream()
                .filter(it -> !(it.restriction() instanceof Restriction.Opaque)
                        && !Trees.hasSubquery(it.test().expression()))
                .toList();
        Access wider = new Access(term, index, new Plan.Scan(term, index), false, simple, directives);
        return AccessChooser.choose(wider, RowRequirements.ALL, source, scope).rows();
    }

    /** Returns whether the access path is fixed, so that there is nothing to choose. */
    public boolean isSettled() {
        return byId || term.system();
    }

    /** Returns whether this is the inner term of a join, which is read once for each row of the earlier terms. */
    public boolean isInner() {
        return index > 0;
    }

    /**
     * Returns whether an inner term may be scanned in full for each outer row. An explicit directive allows that, and
     * so does a full-text index while it is rebuilt, so that an upgrade breaks no join.
     */
    boolean mayBeScanned(IndexCatalogue catalogue) {
        return (directives.indexes() != null && directives.indexes().isEmpty())
                || !catalogue.awaited(term.collection()).isEmpty();
    }

    /** Returns whether the conditions restrict the ids in a way that a scan can use. */
    boolean narrowsIds() {
        return narrowsIds;
    }

    /** Returns whether the base plan returns its rows in id order. */
    boolean isSorted() {
        return base instanceof Plan.Scan
                || (base instanceof Plan.IdScan scan
                        && !(scan.ids() instanceof Plan.Ids.Hinted)
                        && !(scan.ids() instanceof Plan.Ids.HintedList));
    }

    /** Returns the indexes that may be used. They are recomputed when the catalogue has changed. */
    @SuppressWarnings("ReferenceEquality") // a catalogue is the same as long as its indexes are
    Candidates candidates(IndexCatalogue catalogue) {
        Candidates known = candidates;
        if (known == null || known.catalogue() != catalogue) {
            List<IndexShape> all = new ArrayList<>(catalogue.of(term.collection()));
            all.addAll(catalogue.inverted(term.collection()));
            all.removeIf(this::lacksSeenElements);
            known = Candidates.of(catalogue, all, directives);
            candidates = known;
        }
        return known;
    }

    /** Returns whether an array index has other elements than the statement sees, because parts of them are hidden. */
    private boolean lacksSeenElements(IndexShape candidate) {
        FieldShape array = candidate.kind() == IndexShape.Kind.ARRAY
                ? term.typing().shapeAt(candidate.keys().getFirst().path())
                : null;
        FieldShape element = array == null ? null : array.element();
        return element != null && (element.isObject() || element.element() != null);
    }

    /**
     * The indexes of a catalogue that may be used.
     *
     * @param indexes the ordered indexes
     * @param inverted the full-text and array indexes
     * @param unknown the indexes that directives name, but that do not exist
     */
    record Candidates(
            IndexCatalogue catalogue, List<IndexShape> indexes, List<IndexShape> inverted, List<String> unknown) {
        private Candidates(IndexCatalogue catalogue, List<IndexShape> usable, List<String> unknown) {
            this(
                    catalogue,
                    usable.stream().filter(index -> !index.isInverted()).toList(),
                    usable.stream().filter(IndexShape::isInverted).toList(),
                    unknown);
        }

        static Candidates of(IndexCatalogue catalogue, List<IndexShape> all, Directives directives) {
            List<String> wanted = directives.indexes();
            if (wanted == null || wanted.isEmpty()) {
                return new Candidates(catalogue, directives.forbidIndexes() ? List.of() : all, List.of());
            }
            List<String> unknown = new ArrayList<>(wanted);
            all.forEach(index -> unknown.remove(index.name()));
            List<IndexShape> allowed =
                    all.stream().filter(index -> wanted.contains(index.name())).toList();
            List<IndexShape> usable = directives.indexScans() ? (allowed.isEmpty() ? all : allowed) : List.of();
            return new Candidates(catalogue, usable, unknown);
        }
    }

    /** Adds a filter for the conditions with these numbers. */
    Plan filtered(Plan rows, List<Integer> numbers) {
        if (numbers.isEmpty()) {
            return rows;
        }
        if (numbers.size() == 1) {
            Condition only = conditions.get(numbers.getFirst());
            return new Plan.Filter(rows, only.test(), only.share());
        }
        List<Expression> expressions = new ArrayList<>(numbers.size());
        Evaluator[] evaluators = new Evaluator[numbers.size()];
        double share = 1;
        for (int i = 0; i < evaluators.length; i++) {
            Condition condition = conditions.get(numbers.get(i));
            expressions.add(condition.test().expression());
            evaluators[i] = condition.test().evaluator();
            share *= condition.share();
        }
        Expression all = new Expression.And(expressions.getFirst().at(), expressions);
        return new Plan.Filter(rows, new Compiled(all, OperatorCompiler.conjunction(evaluators)), share);
    }

    /** Returns an access that tests all conditions on the documents with these ids. This one must not be settled. */
    Access narrowedTo(Plan.Ids ids) {
        return new Access(term, index, new Plan.IdScan(term, index, ids), true, conditions, directives);
    }

    /** Returns the plan that uses no index. Undelivered values are costly, so the conditions on them come last. */
    Plan plain() {
        List<Integer> first = new ArrayList<>(conditions.size());
        List<Integer> last = new ArrayList<>();
        for (int i = 0; i < conditions.size(); i++) {
            (term.isUndelivered() && conditions.get(i).use().readsOwnValues() ? last : first).add(i);
        }
        return filtered(filtered(base, first), last);
    }
}
