package io.ibid.core.query.preparation;

import io.ibid.core.query.access.RowRequirements;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Compiler;
import io.ibid.core.query.expression.SearchArguments;
import io.ibid.core.query.plan.FieldTest;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Restriction;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Expression.Operator;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;
import java.util.function.IntPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Extracts from a bound condition its restrictions on single fields of one FROM term. Negations are pushed down to the
 * tests, which is valid in four-valued logic too: {@code NOT (a AND b)} is TRUE where one of the two is FALSE, and
 * {@code NOT (a < 1)} where {@code a >= 1}.
 */
final class Restrictions {
    private final int term;
    private final IntPredicate isKnown;
    private final Function<Expression, Compiled> compiler;

    /**
     * @param term the number of the FROM term
     * @param isKnown for the number of a FROM term, whether its row is known before a row of this term is looked up
     */
    Restrictions(int term, IntPredicate isKnown, Function<Expression, Compiled> compiler) {
        this.term = term;
        this.isKnown = isKnown;
        this.compiler = compiler;
    }

    Restriction of(Expression condition) {
        return of(condition, false);
    }

    private Restriction of(Expression condition, boolean negated) {
        return switch (condition) {
            case Expression.And and -> negated ? any(and.operands(), true) : all(and.operands(), false);
            case Expression.Or or -> negated ? all(or.operands(), true) : any(or.operands(), false);
            case Expression.Not not -> of(not.operand(), !negated);
            case Expression.Field field ->
                test(field, FieldTest.Kind.EQUAL, List.of(new Expression.Literal(field.at(), Value.of(!negated))));
            case Expression.Operation operation -> comparison(operation, negated);
            case Expression.IsNull test ->
                test(
                        test.operand(),
                        negated == test.negated() ? FieldTest.Kind.NULL : FieldTest.Kind.NOT_NULL,
                        List.of());
            case Expression.IsMissing test ->
                test(
                        test.operand(),
                        negated == test.negated() ? FieldTest.Kind.MISSING : FieldTest.Kind.NOT_MISSING,
                        List.of());
            case Expression.Between between ->
                test(
                        between.operand(),
                        negated == between.negated() ? FieldTest.Kind.BETWEEN : FieldTest.Kind.NOT_BETWEEN,
                        List.of(between.low(), between.high()));
            case Expression.InList in
            when negated == in.negated() -> test(in.operand(), FieldTest.Kind.LISTED, in.elements());
            case Expression.InArray in
            when negated == in.negated() ->
                isKnown(in.array())
                        ? test(in.operand(), FieldTest.Kind.ELEMENT, List.of(in.array()))
                        : element(in.array(), in.operand(), negated ? new Expression.Not(in.at(), in) : in);
            case Expression.Call call when !negated -> call(call);
            case Expression.Quantified any when !negated -> quantified(any);
            case Expression.Match match
            when negated == match.negated() && match.kind() == Expression.MatchKind.LIKE -> {
                Expression escape = match.escape();
                yield test(
                        match.operand(),
                        FieldTest.Kind.LIKE,
                        List.of(
                                match.pattern(),
                                escape == null ? new Expression.Literal(match.at(), Value.of("\\")) : escape));
            }
            default -> Restriction.Opaque.INSTANCE;
        };
    }

    private Restriction all(List<Expression> operands, boolean negated) {
        List<Restriction> parts = new ArrayList<>(operands.size());
        for (Expression operand : operands) {
            switch (of(operand, negated)) {
                case Restriction.All(List<Restriction> inner) -> parts.addAll(inner);
                case Restriction part -> parts.add(part);
            }
        }
        return new Restriction.All(parts);
    }

    private Restriction any(List<Expression> operands, boolean negated) {
        List<Expression> constants = new ArrayList<>();
        List<Restriction> parts = new ArrayList<>(operands.size());
        for (Expression operand : operands) {
            if (Compiler.isRowIndependent(operand)) {
                constants.add(negated ? new Expression.Not(operand.at(), operand) : operand);
                continue;
            }
            switch (of(operand, negated)) {
                case Restriction.Any(List<Restriction> inner) -> parts.addAll(inner);
                case Restriction part -> parts.add(part);
            }
        }
        if (parts.size() == 1 && parts.getFirst() instanceof Restriction.Search search) {
            return search.or(constants.stream().map(compiler).toList());
        }
        if (!constants.isEmpty()) {
            parts.add(Restriction.Opaque.INSTANCE);
        }
        return new Restriction.Any(parts);
    }

    private Restriction comparison(Expression.Operation operation, boolean negated) {
        FieldTest.Kind kind = kindOf(operation.operator());
        if (kind == null) {
            return Restriction.Opaque.INSTANCE;
        }
        FieldTest.Kind meant = negated ? kind.complement() : kind;
        if (meant == FieldTest.Kind.EQUAL
                && operation.left() instanceof Expression.Call call
                && operation.right() instanceof Expression.Literal literal
                && literal.value().equals(Value.TRUE)) {
            return call(call);
        }
        if (operation.left() instanceof Expression.ArrayLiteral fields
                && operation.right() instanceof Expression.ArrayLiteral bounds) {
            return keyset(fields.elements(), meant, bounds.elements());
        }
        Restriction test = test(operation.left(), meant, List.of(operation.right()));
        return test instanceof Restriction.Opaque
                ? test(operation.right(), meant.mirrored(), List.of(operation.left()))
                : test;
    }

    /**
     * Restricts the first field of a comparison such as {@code [year, _id] > [:year, :id]}, which keyset paging uses.
     */
    private Restriction keyset(List<Expression> fields, FieldTest.Kind comparison, List<Expression> bounds) {
        if (fields.isEmpty() || bounds.isEmpty() || !Compiler.isRowIndependent(bounds.getFirst())) {
            return Restriction.Opaque.INSTANCE;
        }
        return switch (comparison) {
            case GREATER, GREATER_EQUAL -> test(fields.getFirst(), FieldTest.Kind.FROM, bounds.subList(0, 1));
            case LESS, LESS_EQUAL -> test(fields.getFirst(), FieldTest.Kind.UP_TO, bounds.subList(0, 1));
            default -> Restriction.Opaque.INSTANCE;
        };
    }

    private static FieldTest.@Nullable Kind kindOf(Operator operator) {
        return switch (operator) {
            case EQUAL -> FieldTest.Kind.EQUAL;
            case NOT_EQUAL -> FieldTest.Kind.NOT_EQUAL;
            case LESS -> FieldTest.Kind.LESS;
            case LESS_EQUAL -> FieldTest.Kind.LESS_EQUAL;
            case GREATER -> FieldTest.Kind.GREATER;
            case GREATER_EQUAL -> FieldTest.Kind.GREATER_EQUAL;
            default -> null;
        };
    }

    private Restriction test(Expression field, FieldTest.Kind kind, List<Expression> operands) {
        if (!(field instanceof Expression.Field(int at, int of, Path path)) || of != term) {
            return Restriction.Opaque.INSTANCE;
        }
        boolean constant = true;
        for (Expression operand : operands) {
            if (!isKnown(operand)) {
                return Restriction.Opaque.INSTANCE;
            }
            constant &= Compiler.isRowIndependent(operand);
        }
        return new Restriction.Test(
                new FieldTest(path, kind, operands.stream().map(compiler).toList(), constant));
    }

    /** Recognizes the functions that a full-text or an array index serves. */
    private Restriction call(Expression.Call call) {
        List<Expression> arguments = call.arguments();
        if (call.name().equalsIgnoreCase("match")) {
            return search(IndexShape.Kind.FULLTEXT, SearchArguments.fields(call), arguments.get(1), call);
        }
        if (call.name().equalsIgnoreCase("array_contains")) {
            return element(arguments.get(0), arguments.get(1), call);
        }
        // The planner must see the elements, because it bounds their number.
        return call.name().equalsIgnoreCase("array_contains_any") && Compiler.isRowIndependent(arguments.get(1))
                ? search(IndexShape.Kind.ARRAY, arguments.subList(0, 1), arguments.get(1), call)
                : Restriction.Opaque.INSTANCE;
    }

    /** Recognizes {@code ANY t IN field SATISFIES t = x END}, with the operands of {@code =} in either order. */
    private Restriction quantified(Expression.Quantified any) {
        if (any.quantifier() != Expression.Quantifier.ANY
                || any.loop().within()
                || !(any.condition() instanceof Expression.Operation equal)
                || equal.operator() != Operator.EQUAL) {
            return Restriction.Opaque.INSTANCE;
        }
        boolean isLeft = equal.left() instanceof Expression.Variable;
        return (isLeft ? equal.left() : equal.right()) instanceof Expression.Variable variable
                        && variable.slot() == Expression.Loop.variableSlot(0)
                ? element(any.loop().source(), isLeft ? equal.right() : equal.left(), any)
                : Restriction.Opaque.INSTANCE;
    }

    private Restriction element(Expression array, Expression element, Expression condition) {
        Expression elements = new Expression.ArrayLiteral(element.at(), List.of(element));
        return search(IndexShape.Kind.ARRAY, List.of(array), elements, condition);
    }

    private Restriction search(IndexShape.Kind kind, List<Expression> fields, Expression wanted, Expression condition) {
        List<Path> paths = paths(fields);
        return paths == null || !isKnown(wanted)
                ? Restriction.Opaque.INSTANCE
                : new Restriction.Search(kind, paths, compiler.apply(wanted), compiler.apply(condition), List.of());
    }

    /**
     * Returns the order of some sort keys if a full-text index can compute its first key, and otherwise null.
     *
     * @param joins whether the rows have further FROM terms
     */
    Plan.@Nullable Ranking ranking(List<Plan.SortKey> keys, boolean joins) {
        if (keys.isEmpty()
                || !keys.getFirst().descending()
                || !(keys.getFirst().key().expression() instanceof Expression.Call call)
                || !call.name().equalsIgnoreCase("rank")) {
            return null;
        }
        List<Expression> arguments = call.arguments();
        List<Path> fields = paths(SearchArguments.fields(call));
        if (fields == null || !arguments.stream().skip(1).allMatch(Compiler::isRowIndependent)) {
            return null;
        }
        List<RowRequirements.OrderKey> rest = RowRequirements.order(keys.subList(1, keys.size()), term);
        boolean byId = rest != null && rest.stream().allMatch(key -> key.path().equals(Term.ID) && !key.descending());
        return new Plan.Ranking(
                fields,
                arguments.getFirst() instanceof Expression.ArrayLiteral,
                compiler.apply(arguments.get(1)),
                arguments.size() > 2 ? compiler.apply(arguments.get(2)) : null,
                byId && !joins);
    }

    /** Returns the paths of the expressions, or null unless there are some, and all are fields of the term. */
    private @Nullable List<Path> paths(List<Expression> fields) {
        List<Path> paths = new ArrayList<>();
        for (Expression expression : fields) {
            if (!(expression instanceof Expression.Field field) || field.term() != term) {
                return null;
            }
            paths.add(field.path());
        }
        return paths.isEmpty() ? null : paths;
    }

    /** Returns whether the operand's value is known before the row is read. */
    private boolean isKnown(Expression operand) {
        return !Trees.any(operand, node -> switch (node) {
            case Expression.Field field -> !isKnown.test(field.term());
            case Expression.Unqualified field -> true;
            case Expression.WholeDocument document -> !isKnown.test(document.term());
            case Expression.Variable variable -> true;
            case Expression.GroupKey key -> true;
            case Expression.AggregateValue value -> true;
            default -> false;
        });
    }
}
