package io.ibid.core.query;

import io.ibid.core.query.data.Row;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.preparation.Preparation;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * The condition of a subscription whose parameters are sets. It takes other values without being compiled again, and
 * {@code x IN :set} costs the same for a set of any size. Immutable.
 */
public final class SetCondition implements IdCondition {
    /** A condition such as {@code ANY x IN :set SATISFIES …} may take so many further steps for each byte of its sets. */
    private static final int STEPS_PER_BYTE = 8;

    private final String text;
    private final Expression where;
    private final SortedSet<String> sets;
    private final Value.Struct arguments;
    private final ConditionFilter filter;

    private SetCondition(
            String text, Expression where, SortedSet<String> sets, Value.Struct arguments, ConditionFilter filter) {
        this.text = text;
        this.where = where;
        this.sets = sets;
        this.arguments = arguments;
        this.filter = filter;
    }

    /** Returns the condition of a valid subscription, with empty sets. */
    public static SetCondition of(String text) {
        Command.Select select = (Command.Select) Parser.parse(text, Parser.SHALLOW);
        Preparation preparation = new Preparation(text, StatementOptions.FLEXIBLE);
        Expression where = preparation
                .binder(List.of(preparation.term(Objects.requireNonNull(select.from()))))
                .bind(Objects.requireNonNull(select.where()), "WHERE");
        Value.Struct empty = emptySetsOf(where);
        return new SetCondition(text, where, setsOf(where), empty, new ConditionFilter(where, text, empty));
    }

    /** Returns an empty array for each parameter of the condition. */
    public static Value.Struct emptySetsOf(Expression condition) {
        return argumentsOf(setsOf(condition), name -> MerkleSet.EMPTY);
    }

    static SortedSet<String> setsOf(Expression condition) {
        SortedSet<String> names = new TreeSet<>();
        Trees.any(condition, node -> {
            if (node instanceof Expression.Parameter parameter) {
                names.add(parameter.name());
            }
            return false;
        });
        return Collections.unmodifiableSortedSet(names);
    }

    private static Value.Struct argumentsOf(SortedSet<String> names, Function<String, MerkleSet> values) {
        Value.Struct.Builder arguments = Value.Struct.builder(names.size());
        names.forEach(
                name -> arguments.put(name, new Value.Array(values.apply(name).values())));
        return arguments.build();
    }

    public SetCondition with(Function<String, MerkleSet> values) {
        Value.Struct next = argumentsOf(sets, values);
        long steps = stepsFor(sets.stream().map(values).toList());
        return new SetCondition(text, where, sets, next, filter.withArguments(next, steps));
    }

    static long stepsFor(Collection<MerkleSet> sets) {
        return STEPS_PER_BYTE * sets.stream().mapToLong(MerkleSet::bytes).sum();
    }

    /** Returns a condition with empty sets, in which each test that names one of these sets is TRUE. */
    public SetCondition assumingAnyValueIn(Collection<String> unknown) {
        Expression relaxed = relax(where, unknown);
        Value.Struct empty = emptySetsOf(relaxed);
        return new SetCondition(text, relaxed, setsOf(relaxed), empty, new ConditionFilter(relaxed, text, empty));
    }

    private static Expression relax(Expression test, Collection<String> unknown) {
        return switch (test) {
            case Expression.And(int at, List<Expression> all) ->
                new Expression.And(
                        at, all.stream().map(part -> relax(part, unknown)).toList());
            case Expression.Or(int at, List<Expression> any) ->
                new Expression.Or(
                        at, any.stream().map(part -> relax(part, unknown)).toList());
            default ->
                setsOf(test).stream().anyMatch(unknown::contains)
                        ? new Expression.Literal(test.at(), Value.TRUE)
                        : test;
        };
    }

    public SortedSet<String> sets() {
        return sets;
    }

    /** Returns how many values the sets have. */
    public long valueCount() {
        return sets.stream()
                .mapToLong(
                        name -> ((Value.Array) arguments.get(name)).elements().size())
                .sum();
    }

    /** Returns whether no row matches until an empty set gains a value. */
    public boolean needsEmptySet() {
        return needsEmptySet(where);
    }

    private boolean needsEmptySet(Expression test) {
        return switch (test) {
            case Expression.And all -> all.operands().stream().anyMatch(this::needsEmptySet);
            case Expression.Or any -> any.operands().stream().allMatch(this::needsEmptySet);
            case Expression.InArray in -> !in.negated() && isEmptySet(in.array());
            case Expression.Quantified loop ->
                loop.quantifier() != Expression.Quantifier.EVERY
                        && isEmptySet(loop.loop().source());
            default -> false;
        };
    }

    private boolean isEmptySet(Expression operand) {
        return operand instanceof Expression.Parameter set
                && ((Value.Array) arguments.get(set.name())).elements().isEmpty();
    }

    public boolean matches(Row row) {
        return filter.matches(row);
    }

    /** See {@link SubscriptionQuery#criteria}. It reads no set that is too large for them. */
    public List<List<Criterion>> criteria() {
        return criteriaOf(where, text, arguments);
    }

    static List<List<Criterion>> criteriaOf(Expression where, String text, Value.Struct arguments) {
        return new Criteria(part -> {
                    Value value = ConditionFilter.constant(part, text, arguments);
                    boolean isLong = value instanceof Value.Array(List<Value> elements)
                            && QueryThreshold.CONDITION_CRITERIA.isExceededBy(elements.size());
                    return isLong ? null : value;
                })
                .alternatives(where);
    }

    /** Copies the values of the sets. */
    @Override
    public List<List<Criterion>> idCriteria() {
        return Criteria.Alternatives.of(where, this::constant).onId();
    }

    private @Nullable Value constant(Expression part) {
        return ConditionFilter.constant(part, text, arguments);
    }

    /** Returns the ids for which these values can decide the condition. That has criteria if it only tests {@code field IN :set}. */
    public IdCondition decidedBy(Function<String, MerkleSet> values) {
        List<Criterion> criteria = new ArrayList<>();
        List<Expression> uses = new ArrayList<>();
        Trees.any(where, node -> {
            if (node instanceof Expression.Parameter set
                    && !values.apply(set.name()).isEmpty()) {
                uses.add(set);
            } else if (node instanceof Expression.InArray in
                    && in.operand() instanceof Expression.Field field
                    && in.array() instanceof Expression.Parameter set
                    && !values.apply(set.name()).isEmpty()) {
                criteria.add(new Criterion.OneOf(
                        field.path(), values.apply(set.name()).values()));
            }
            return false;
        });
        return () -> criteria.size() == uses.size() ? List.of(criteria) : List.of();
    }
}
