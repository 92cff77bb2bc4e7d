package io.ibid.core.query;

import static io.ibid.core.query.NaiveFunctions.number;
import static io.ibid.core.query.NaiveOperators.kind;

import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Expression.AggregateKind;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** The aggregates over all values of a group at once, with exact sums, for {@link NaiveEvaluator}. */
final class NaiveAggregates {
    /** Among equal numbers, the result is the integer. */
    private static final Comparator<Value> INTEGERS_FIRST =
            ValueOrder.TOTAL.thenComparing(value -> value instanceof Value.Float);

    private NaiveAggregates() {}

    static Value aggregate(AggregateKind kind, boolean distinct, List<Value> given) {
        List<Value> values = new ArrayList<>();
        for (Value value : given.stream().sorted(INTEGERS_FIRST).toList()) {
            boolean repeated = !values.isEmpty() && ValueOrder.compare(values.getLast(), value) == 0;
            if (distinct && repeated) {
                values.add(NaiveOperators.shown(values.removeLast(), value));
            } else if (!value.equals(Value.MISSING) && !value.equals(Value.NULL)) {
                values.add(value);
            }
        }
        List<Value> numbers =
                values.stream().filter(value -> kind(value).equals("number")).toList();
        return switch (kind) {
            case COUNT ->
                Value.of(values.stream()
                        .filter(value -> !value.equals(Value.FALSE))
                        .count());
            case MIN -> values.isEmpty() ? Value.MISSING : shown(values, values.getFirst());
            case MAX -> values.isEmpty() ? Value.MISSING : shown(values, values.getLast());
            default -> numbers.isEmpty() ? Value.MISSING : ofNumbers(kind, numbers);
        };
    }

    /** Computes ARRAY_AGG by stable sorts, from the last key to the first. */
    static Value array(Expression.Aggregate aggregate, List<NaiveEvaluator> rows) {
        List<NaiveEvaluator> sorted = new ArrayList<>(rows);
        // Of equal values, the one that prints "Int" where the other prints "Float" comes first.
        sort(sorted, aggregate.operand(), ValueOrder.TOTAL.thenComparing(Value::toString, Comparator.reverseOrder()));
        for (Command.OrderTerm term : aggregate.order().reversed()) {
            sort(sorted, term.key(), term.descending() ? ValueOrder.TOTAL.reversed() : ValueOrder.TOTAL);
        }
        List<Value> values = sorted.stream()
                .map(row -> row.evaluate(aggregate.operand()))
                .filter(value -> !value.equals(Value.MISSING))
                .toList();
        List<Value> kept = aggregate.distinct()
                ? values.stream().map(value -> shown(values, value)).distinct().toList()
                : values;
        return kept.isEmpty() ? Value.MISSING : new Value.Array(kept);
    }

    /** Evaluates each key once, because the comparison with Wasm records evaluations, and Wasm sorts in other steps. */
    private static void sort(List<NaiveEvaluator> rows, Expression key, Comparator<Value> order) {
        Map<NaiveEvaluator, Value> keys = new HashMap<>();
        rows.forEach(row -> keys.put(row, row.evaluate(key)));
        rows.sort(Comparator.comparing(keys::get, order));
    }

    /** Returns the representative of all values that equal this one. */
    private static Value shown(List<Value> values, Value value) {
        return values.stream().filter(it -> ValueOrder.compare(it, value) == 0).reduce(value, NaiveOperators::shown);
    }

    private static Value ofNumbers(AggregateKind kind, List<Value> sorted) {
        int half = sorted.size() / 2;
        return switch (kind) {
            case SUM -> sum(sorted);
            case AVG -> Value.of(number(sum(sorted)) / sorted.size());
            case MEDIAN ->
                sorted.size() % 2 == 1
                        ? shown(sorted, sorted.get(half))
                        : mean(List.of(sorted.get(half - 1), sorted.get(half)));
            default -> mean(List.of(sorted.getFirst(), sorted.getLast()));
        };
    }

    private static BigDecimal exact(List<Value> numbers) {
        return numbers.stream()
                .map(it -> it instanceof Value.Int(long whole) ? BigDecimal.valueOf(whole) : new BigDecimal(number(it)))
                .reduce(BigDecimal.ZERO, BigDecimal::add);
    }

    private static Value sum(List<Value> numbers) {
        if (numbers.stream().anyMatch(it -> !Double.isFinite(number(it)))) {
            return Value.of(numbers.stream().mapToDouble(NaiveFunctions::number).sum());
        }
        BigInteger whole = exact(numbers).toBigInteger();
        return numbers.stream().allMatch(Value.Int.class::isInstance) && whole.bitLength() <= 63
                ? Value.of(whole.longValue())
                : Value.of(exact(numbers).doubleValue());
    }

    private static Value mean(List<Value> numbers) {
        return numbers.stream().anyMatch(it -> !Double.isFinite(number(it)))
                ? Value.of(numbers.stream().mapToDouble(NaiveFunctions::number).sum() / numbers.size())
                : Value.of(exact(numbers)
                        .divide(BigDecimal.valueOf(numbers.size()), MathContext.DECIMAL128)
                        .doubleValue());
    }
}
