package io.ibid.core.query.preparation;

import io.ibid.core.query.function.Function;
import io.ibid.core.query.function.Functions;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.preparation.SelectionRisks.Exclusion;
import io.ibid.core.query.preparation.SelectionRisks.RiskyField;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Expression.Operator;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import org.jspecify.annotations.Nullable;

/** Finds the {@link SelectionRisks} in the written clauses of one mutation, after they have been bound. One use. */
final class RiskFinder {
    private static final List<String> DEFAULTING = List.of("coalesce", "ifmissing", "ifmissingornull", "nvl");

    private final Preparation preparation;
    private final List<Term> negated = new ArrayList<>();
    private final List<Term> assignedFrom = new ArrayList<>();
    private final List<RiskyField> fields = new ArrayList<>();
    private final List<Exclusion> exclusions = new ArrayList<>();
    private final List<RiskyField> quotedNames = new ArrayList<>();
    private final List<SelectionRisks.Operand> operands = new ArrayList<>();
    private final List<Path> assigned = new ArrayList<>();
    private final List<String> variables = new ArrayList<>();

    /** The terms of the mutation and of each subquery around the current expression, innermost last. */
    private final List<List<Term>> levels = new ArrayList<>();

    /** How the selection changes if an expression becomes TRUE or greater. */
    private enum Effect {
        WIDENS,
        NARROWS,
        EITHER;

        Effect reversedIf(boolean isReversed) {
            return !isReversed || this == EITHER ? this : this == WIDENS ? NARROWS : WIDENS;
        }
    }

    RiskFinder(Preparation preparation, List<Term> terms) {
        this.preparation = preparation;
        levels.add(terms);
    }

    /** Declares that the mutation writes a field, which therefore need not exist yet. */
    void addAssigned(Path path) {
        assigned.add(path);
    }

    void addOperand(SelectionRisks.Operand operand) {
        operands.add(operand);
    }

    /** Finds the subqueries of a value that is assigned. Only an explicit negation counts as one. */
    void addValue(Expression value) {
        if (Trees.hasSubquery(value)
                && (value instanceof Expression.Not
                        || (value instanceof Expression.InArray in && in.negated())
                        || value instanceof Expression.IsMissing)) {
            visit(value, Effect.WIDENS, false);
        } else if (value instanceof Expression.Subquery subquery) {
            assignedFrom.addAll(preparation.planOf(subquery).selection().terms());
        } else {
            Trees.forEachChild(value, this::addValue);
        }
    }

    /** Adds the clauses that choose the rows, and returns all risks. */
    SelectionRisks finish(@Nullable Expression where, Command.Range range, @Nullable NullTests condition) {
        if (where != null) {
            visit(where, Effect.WIDENS, false);
        }
        for (Term term : levels.getFirst()) {
            for (Command.Hint hint : term.hints()) {
                if (hint instanceof Command.Hint.IdList ids) {
                    visit(ids.list(), Effect.WIDENS, false);
                }
            }
        }
        addSortKeys(range);
        Term target = levels.getFirst().getFirst();
        fields.removeIf(field -> !field.isLink()
                && field.term().equals(target)
                && assigned.stream().anyMatch(path -> path.startsWith(field.path())));
        SelectionRisks risks = new SelectionRisks(
                condition,
                List.copyOf(operands),
                List.copyOf(negated),
                List.copyOf(assignedFrom),
                List.copyOf(fields),
                List.copyOf(exclusions),
                List.copyOf(quotedNames));
        return risks.isEmpty() ? SelectionRisks.NONE : risks;
    }

    private void addSortKeys(Command.Range range) {
        if (range.limit() == null && range.offset() == null) {
            return;
        }
        for (Command.OrderTerm order : range.order()) {
            visit(order.key(), Effect.EITHER, true);
        }
    }

    /** @param isAbsenceSeen whether MISSING in place of the expression can have another effect than to select nothing */
    private void visit(Expression expression, Effect effect, boolean isAbsenceSeen) {
        Expression tested = testedOperand(expression, effect);
        if (tested != null
                && firstLeaf(tested) instanceof Expression.Literal(int at, Value.Text(String name))
                && readsNoDocument(expression)) {
            levels.getLast().forEach(term -> quotedNames.add(new RiskyField(at, term, Path.of(name), false)));
        }
        switch (expression) {
            case Expression.Names path -> {
                if (isAbsenceSeen && effect != Effect.WIDENS) {
                    addField(path);
                }
            }
            case Expression.And and -> visitChildren(and, effect, isAbsenceSeen);
            case Expression.Or or -> visitChildren(or, effect, isAbsenceSeen);
            case Expression.Not not -> visit(not.operand(), effect.reversedIf(true), isAbsenceSeen);
            case Expression.IsMissing test -> visit(test.operand(), effect.reversedIf(!test.negated()), true);
            case Expression.IsNull test -> visit(test.operand(), effect.reversedIf(!test.negated()), true);
            case Expression.Case choice -> visitChildren(choice, Effect.EITHER, true);
            case Expression.InList in -> {
                Expression list = new Expression.ArrayLiteral(in.at(), in.elements());
                visitMembership(in.operand(), list, effect.reversedIf(in.negated()), isAbsenceSeen);
            }
            case Expression.InArray in ->
                visitMembership(in.operand(), in.array(), effect.reversedIf(in.negated()), isAbsenceSeen);
            case Expression.Operation operation -> visitOperation(operation, effect, isAbsenceSeen);
            case Expression.Call call -> visitCall(call, effect, isAbsenceSeen);
            case Expression.Quantified any -> visitQuantified(any, effect, isAbsenceSeen);
            case Expression.ArrayComprehension array ->
                inLoop(array.loop(), () -> visitChildren(array, Effect.EITHER, isAbsenceSeen));
            case Expression.ObjectComprehension object ->
                inLoop(object.loop(), () -> visitChildren(object, Effect.EITHER, isAbsenceSeen));
            case Expression.Subquery subquery -> visitSubquery(subquery, effect, isAbsenceSeen);
            default -> visitChildren(expression, Effect.EITHER, isAbsenceSeen);
        }
    }

    /**
     * Returns the left operand of a test that may select every document if that operand is a constant, or null. An
     * equality with the wrong constant selects nothing, unless it is negated.
     */
    private static @Nullable Expression testedOperand(Expression test, Effect effect) {
        return switch (test) {
            case Expression.Operation operation
            when operation.operator().isComparison() ->
                operation.operator() == Operator.EQUAL && effect == Effect.WIDENS ? null : operation.left();
            case Expression.InList in -> effect.reversedIf(in.negated()) == Effect.WIDENS ? null : in.operand();
            case Expression.InArray in -> effect.reversedIf(in.negated()) == Effect.WIDENS ? null : in.operand();
            case Expression.IsNull none -> none.operand();
            case Expression.IsMissing missing -> missing.operand();
            case Expression.Between between -> between.operand();
            case Expression.Match match -> match.operand();
            case Expression.Not(int at, Expression.Call call) -> call;
            default -> null;
        };
    }

    /** Returns the value that a chain of functions starts from, such as {@code a} in {@code len(lower(a))}. */
    private static Expression firstLeaf(Expression value) {
        return value instanceof Expression.Call call && !call.arguments().isEmpty()
                ? firstLeaf(call.arguments().getFirst())
                : value;
    }

    private void visitQuantified(Expression.Quantified any, Effect effect, boolean isAbsenceSeen) {
        Expression sought = soughtElement(any);
        if (sought != null) {
            visitMembership(sought, any.loop().source(), effect, isAbsenceSeen);
            return;
        }
        boolean isEvery = any.quantifier() == Expression.Quantifier.EVERY;
        visit(any.loop().source(), effect.reversedIf(isEvery), isAbsenceSeen);
        inLoop(any.loop(), () -> visit(any.condition(), effect, true));
    }

    /** Returns {@code value} for {@code ANY x IN array SATISFIES x = value END}, which means IN, and otherwise null. */
    private static @Nullable Expression soughtElement(Expression.Quantified any) {
        if (any.quantifier() != Expression.Quantifier.ANY
                || !(any.condition() instanceof Expression.Operation test && test.operator() == Operator.EQUAL)) {
            return null;
        }
        List<String> element = List.of(any.loop().variable());
        if (test.left() instanceof Expression.Names left && test.right() instanceof Expression.Names right) {
            return left.names().equals(element) ? right : right.names().equals(element) ? left : null;
        }
        return null;
    }

    private static boolean readsNoDocument(Expression written) {
        return !Trees.any(written, node -> node instanceof Expression.Names || node instanceof Expression.Subquery);
    }

    private void visitChildren(Expression parent, Effect effect, boolean isAbsenceSeen) {
        Trees.forEachChild(parent, child -> visit(child, effect, isAbsenceSeen));
    }

    private void inLoop(Expression.Loop loop, Runnable body) {
        variables.add(loop.variable());
        variables.add(loop.index() == null ? loop.variable() : loop.index());
        body.run();
        variables.removeLast();
        variables.removeLast();
    }

    private void visitMembership(Expression value, Expression array, Effect effect, boolean isAbsenceSeen) {
        visit(value, Effect.EITHER, isAbsenceSeen);
        if (keepsOwnDocuments(value, array)) {
            visitSelect((Expression.Subquery) array, Effect.WIDENS, effect);
            return;
        }
        visit(array, effect, isAbsenceSeen);
        RiskyField field = fieldOf(value, false);
        Expression doubted = effect != Effect.WIDENS ? doubtedValues(array) : null;
        if (field != null && doubted != null) {
            exclusions.add(new Exclusion(
                    field, preparation.compiled(preparation.binder(List.of()).bind(doubted, "IN"))));
        }
    }

    /** Returns the part of an array whose type the author may have mistaken, or null. A scalar literal shows its type. */
    private static @Nullable Expression doubtedValues(Expression array) {
        if (!(array instanceof Expression.ArrayLiteral list)) {
            return readsNoDocument(array) ? array : null;
        }
        List<Expression> doubted = list.elements().stream()
                .filter(element -> readsNoDocument(element)
                        && Trees.any(
                                element,
                                node -> node instanceof Expression.Parameter
                                        || node instanceof Expression.Call
                                        || node instanceof Expression.ArrayLiteral))
                .toList();
        return doubted.isEmpty() ? null : new Expression.ArrayLiteral(list.at(), doubted);
    }

    /**
     * Returns whether this is {@code _id IN (SELECT _id FROM target …)}, which chooses among the present documents. So
     * "keep the newest ten" deletes no more on a device that holds only a part of the collection.
     */
    private boolean keepsOwnDocuments(Expression value, Expression array) {
        RiskyField id = fieldOf(value, false);
        if (id == null || !id.path().equals(Term.ID) || !(array instanceof Expression.Subquery written)) {
            return false;
        }
        PlannedSubquery subquery = preparation.planOf(written);
        Expression column = written.select().projections().getFirst() instanceof Command.Projection.Column only
                ? only.expression()
                : null;
        Expression chosen = column instanceof Expression.Aggregate aggregate ? aggregate.operand() : column;
        return !subquery.isCorrelated()
                && subquery.selection().joins().isEmpty()
                && subquery.reads(id.term())
                && chosen instanceof Expression.Names path
                && path.names().getLast().equals("_id");
    }

    private void visitOperation(Expression.Operation operation, Effect effect, boolean isAbsenceSeen) {
        Effect left = switch (operation.operator()) {
            case GREATER, GREATER_EQUAL -> effect;
            case LESS, LESS_EQUAL -> effect.reversedIf(true);
            case EQUAL -> isLiteral(operation.right(), Value.TRUE) ? effect : Effect.EITHER;
            case NOT_EQUAL -> isLeast(operation.right()) ? effect : Effect.EITHER;
            default -> Effect.EITHER;
        };
        visit(operation.left(), left, isAbsenceSeen);
        visit(operation.right(), left.reversedIf(true), isAbsenceSeen);
    }

    private void visitCall(Expression.Call call, Effect effect, boolean isAbsenceSeen) {
        String name = call.name().toLowerCase(Locale.ROOT);
        List<Expression> arguments = call.arguments();
        Function function = Functions.find(name);
        if (name.equals("array_contains")) {
            visitMembership(arguments.getLast(), arguments.getFirst(), effect, isAbsenceSeen);
        } else if (name.equals("array_length")) {
            visitChildren(call, effect, isAbsenceSeen);
        } else if (DEFAULTING.contains(name) && arguments.size() == 2 && isLeast(arguments.getLast())) {
            visit(arguments.getFirst(), effect, true);
        } else if (name.equals("ismissing") || name.equals("ismissingornull")) {
            visit(arguments.getFirst(), effect.reversedIf(true), true);
        } else {
            visitChildren(call, Effect.EITHER, isAbsenceSeen || (function != null && !function.strict()));
        }
    }

    private static boolean isLeast(Expression expression) {
        return isLiteral(expression, Value.FALSE) || isLiteral(expression, Value.of(0));
    }

    private static boolean isLiteral(Expression expression, Value value) {
        return expression instanceof Expression.Literal literal
                && literal.value().equals(value);
    }

    private void visitSubquery(Expression.Subquery subquery, Effect effect, boolean isAbsenceSeen) {
        boolean answersWithoutRows = subquery.kind() != Expression.SubqueryKind.SCALAR
                || isAbsenceSeen
                || subquery.select().projections().stream().anyMatch(RiskFinder::growsWithRows);
        Effect ofRows = answersWithoutRows ? effect : Effect.WIDENS;
        visitSelect(subquery, ofRows, ofRows);
    }

    private static boolean growsWithRows(Command.Projection projection) {
        return projection instanceof Command.Projection.Column column
                && Trees.any(
                        column.expression(),
                        node -> node instanceof Expression.Aggregate aggregate
                                && switch (aggregate.kind()) {
                                    case COUNT, SUM, ARRAY_AGG -> true;
                                    case AVG, MIN, MAX, MEDIAN, MID -> false;
                                });
    }

    /**
     * @param ofDocuments the effect of a further document in the subquery's collections
     * @param ofCondition the effect of a further row that meets its condition
     */
    private void visitSelect(Expression.Subquery written, Effect ofDocuments, Effect ofCondition) {
        Command.Select select = written.select();
        PlannedSubquery subquery = preparation.planOf(written);
        levels.add(subquery.selection().terms());
        if (ofDocuments != Effect.WIDENS) {
            negated.addAll(subquery.selection().terms());
        } else {
            subquery.selection().joins().stream()
                    .filter(join -> join.outer() && select.where() != null && testsAbsence(select.where()))
                    .forEach(join -> negated.add(join.access().term()));
        }
        List<Expression> conditions = SourcePlanner.split(select.where());
        select.joins().forEach(join -> conditions.addAll(SourcePlanner.split(join.condition())));
        for (Expression condition : conditions) {
            if (ofCondition != Effect.WIDENS) {
                addLink(condition);
            }
            // A condition that is MISSING leaves its row out, which a negation turns into a selection.
            visit(condition, ofCondition, ofCondition != Effect.WIDENS);
        }
        for (Command.Projection projection : select.projections()) {
            if (projection instanceof Command.Projection.Column column
                    && written.kind() != Expression.SubqueryKind.EXISTS) {
                visit(column.expression(), ofCondition, ofCondition != Effect.WIDENS);
            }
        }
        if (select.projections().stream()
                .noneMatch(it -> it instanceof Command.Projection.Column column && column.alias() != null)) {
            addSortKeys(select.range());
        }
        levels.removeLast();
    }

    private static boolean testsAbsence(Expression condition) {
        return Trees.any(
                condition,
                node -> (node instanceof Expression.IsMissing missing && !missing.negated())
                        || (node instanceof Expression.IsNull none && !none.negated()));
    }

    /** Adds the fields of a condition that compares two terms. */
    private void addLink(Expression condition) {
        List<RiskyField> sides = new ArrayList<>();
        Trees.forEachChild(condition, side -> {
            RiskyField field = fieldOf(side, true);
            if (field != null) {
                sides.add(field);
            }
        });
        if (!(condition instanceof Expression.Or)
                && sides.stream().map(RiskyField::term).distinct().count() > 1) {
            fields.addAll(sides.stream().filter(RiskFinder::mayBeMisspelt).toList());
        }
    }

    private void addField(Expression path) {
        RiskyField field = fieldOf(path, false);
        if (field != null && mayBeMisspelt(field)) {
            fields.add(field);
        }
    }

    private static boolean mayBeMisspelt(RiskyField field) {
        Term term = field.term();
        return !term.system()
                && !field.path().equals(Term.ID)
                && term.typing().typeAt(Path.of(field.path().key(0))) == null;
    }

    /** Returns the field that an expression names, or null if it names none, or none of a certain term. */
    private @Nullable RiskyField fieldOf(Expression expression, boolean isLink) {
        if (!(expression instanceof Expression.Names(int at, List<String> path))
                || variables.contains(path.getFirst())) {
            return null;
        }
        for (List<Term> terms : levels.reversed()) {
            for (Term term : terms) {
                if (term.alias().equals(path.getFirst())) {
                    return path.size() == 1
                            ? null
                            : new RiskyField(at, term, new Path(path.subList(1, path.size())), isLink);
                }
            }
        }
        List<Term> own = levels.getLast();
        return own.size() == 1 ? new RiskyField(at, own.getFirst(), new Path(path), isLink) : null;
    }
}
