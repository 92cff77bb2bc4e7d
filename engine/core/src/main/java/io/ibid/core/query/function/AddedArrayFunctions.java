package io.ibid.core.query.function;

import static io.ibid.core.query.function.Function.ANY_NUMBER;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * The array functions that are added to Ditto's DQL. Elements are compared by the total order, in sorted sets, so no
 * function takes quadratic time. Each is charged for the elements of the array that it builds.
 */
final class AddedArrayFunctions {
    /** An element of an array together with a number of its own. */
    private static final int NUMBER_ELEMENT_BYTES = 3 * ParseBudget.ELEMENT_BYTES;

    private AddedArrayFunctions() {}

    static List<Function> all() {
        return List.of(
                withValues("array_append", 2, (list, a, budget) -> insert(list, list.size(), from(a, 1))),
                withValues("array_prepend", 2, (list, a, budget) -> {
                    return insert(list, 0, Arrays.asList(a).subList(0, a.length - 1));
                }),
                withValues("array_insert", 3, AddedArrayFunctions::insertAt),
                ElementFunctions.noting(
                        withValues("array_put", 2, AddedArrayFunctions::put),
                        (notes, a) -> from(a, 1).forEach(notes::notePut)),
                withValues("array_remove", 2, AddedArrayFunctions::remove),
                ofArray("array_replace", 3, 4, false, AddedArrayFunctions::replace),
                ofArray("array_flatten", 2, 2, true, AddedArrayFunctions::flatten),
                ofOne("array_distinct", (list, a, budget) -> distinct(list)),
                ofOne("array_reverse", (list, a, budget) -> {
                    Collections.reverse(list);
                    return new Value.Array(list);
                }),
                ofOne("array_sort", (list, a, budget) -> {
                    list.sort(DateOrder::compare);
                    return new Value.Array(list);
                }),
                ofOne("array_count", (list, a, budget) -> Value.of(list.size() - count(list, true))),
                ofOne("array_sum", (list, a, budget) -> sum(list)),
                ofOne("array_avg", (list, a, budget) -> {
                    return Arithmetic.divide(Arithmetic.toFloat(sum(list)), Value.of(count(list, false)));
                }),
                ofOne("array_min", (list, a, budget) -> extreme(list, -1)),
                ofOne("array_max", (list, a, budget) -> extreme(list, 1)),
                ofArrays("array_concat", (list, a, budget) -> new Value.Array(concat(list, a))),
                ofArrays("array_union", (list, a, budget) -> distinct(concat(list, a))),
                Function.strict("array_range", 2, 3, AddedArrayFunctions::range),
                Function.lenient("greatest", 2, ANY_NUMBER, (a, in) -> extreme(Arrays.asList(a), 1)),
                Function.lenient("least", 2, ANY_NUMBER, (a, in) -> extreme(Arrays.asList(a), -1)));
    }

    /** The body of a function of an array. */
    interface OfArray {
        /**
         * @param list a copy of the array's elements, which the body may change
         * @return null if another argument has the wrong type
         */
        @Nullable
        Value apply(List<Value> list, Value[] arguments, ParseBudget budget);
    }

    private static Function ofOne(String name, OfArray body) {
        return ofArray(name, 1, 1, true, body);
    }

    /** Defines a function whose further arguments are elements, and so may be NULL. */
    private static Function withValues(String name, int min, OfArray body) {
        return ofArray(name, min, ANY_NUMBER, false, body);
    }

    /** Defines a function whose arguments are all arrays. */
    private static Function ofArrays(String name, OfArray body) {
        return ofArray(name, 2, ANY_NUMBER, true, (list, arguments, budget) -> {
            for (Value argument : from(arguments, 1)) {
                if (!(argument instanceof Value.Array array)) {
                    return null;
                }
                budget.charge(
                        (long) ParseBudget.ELEMENT_BYTES * array.elements().size());
            }
            return body.apply(list, arguments, budget);
        });
    }

    static Function ofArray(String name, int min, int max, boolean strict, OfArray body) {
        boolean arrayIsLast = name.equals("array_prepend");
        return new Function(name, min, max, strict, true, (arguments, in) -> {
            if (Arrays.asList(arguments).contains(Value.MISSING)) {
                return Value.MISSING;
            }
            Value subject = arguments[arrayIsLast ? arguments.length - 1 : 0];
            if (!(subject instanceof Value.Array array)) {
                return Truth.isNull(subject) ? subject : in.wrongType(name);
            }
            ParseBudget budget = in.parseBudget();
            budget.charge((long) ParseBudget.ELEMENT_BYTES * (array.elements().size() + arguments.length));
            Value result = body.apply(new ArrayList<>(array.elements()), arguments, budget);
            return result == null ? in.wrongType(name) : result;
        });
    }

    private static List<Value> from(Value[] arguments, int first) {
        return Arrays.asList(arguments).subList(first, arguments.length);
    }

    private static List<Value> elements(Value array) {
        return ((Value.Array) array).elements();
    }

    private static Set<Value> setOf(List<Value> values) {
        Set<Value> set = new TreeSet<>(ValueOrder.TOTAL);
        set.addAll(values);
        return set;
    }

    /** Returns the elements that are not among the others. */
    private static List<Value> without(List<Value> list, List<Value> others) {
        Set<Value> set = setOf(others);
        return list.stream().filter(element -> !set.contains(element)).toList();
    }

    /** Appends each value that the list does not have yet. */
    private static Value appendAbsent(List<Value> list, List<Value> values) {
        Set<Value> seen = setOf(list);
        for (Value value : values) {
            if (!seen.contains(value)) {
                seen.add(value);
                list.add(value);
            }
        }
        return new Value.Array(list);
    }

    private static Value distinct(List<Value> list) {
        return appendAbsent(new ArrayList<>(), list);
    }

    private static Value put(List<Value> list, Value[] arguments, ParseBudget budget) {
        return appendAbsent(list, from(arguments, 1));
    }

    private static Value insert(List<Value> list, int position, List<Value> values) {
        list.addAll(position, values);
        return new Value.Array(list);
    }

    private static @Nullable Value insertAt(List<Value> list, Value[] arguments, ParseBudget budget) {
        if (!(Arithmetic.wholeAsInteger(arguments[1]) instanceof Value.Int(long given))) {
            return Truth.isNull(arguments[1]) ? Value.NULL : null;
        }
        long position = given < 0 ? given + list.size() : given;
        return position < 0 || position > list.size() ? Value.NULL : insert(list, (int) position, from(arguments, 2));
    }

    /** Removes the elements that equal one of the values. NULL equals nothing, and so stays. */
    private static Value remove(List<Value> list, Value[] arguments, ParseBudget budget) {
        return new Value.Array(without(list, without(from(arguments, 1), List.of(Value.NULL))));
    }

    private static @Nullable Value replace(List<Value> list, Value[] arguments, ParseBudget budget) {
        Value limit = arguments.length == 4 ? Arithmetic.wholeAsInteger(arguments[3]) : Value.of(-1);
        if (Truth.isNull(arguments[1]) || Truth.isNull(limit)) {
            return Value.NULL;
        }
        if (!(limit instanceof Value.Int(long max))) {
            return null;
        }
        // The copies are shared in memory, but not once the result is written.
        int copyBytes = Cbor.encode(arguments[2]).length;
        for (int i = 0, replaced = 0; i < list.size() && replaced != max; i++) {
            if (Comparison.same(list.get(i), arguments[1])) {
                budget.charge(copyBytes);
                list.set(i, arguments[2]);
                replaced++;
            }
        }
        return new Value.Array(list);
    }

    private static @Nullable Value flatten(List<Value> list, Value[] arguments, ParseBudget budget) {
        if (!(Arithmetic.wholeAsInteger(arguments[1]) instanceof Value.Int(long depth))) {
            return null;
        }
        List<Value> flat = new ArrayList<>();
        flattenInto(flat, list, Math.max(depth, -1), budget);
        return new Value.Array(flat);
    }

    private static void flattenInto(List<Value> flat, List<Value> list, long depth, ParseBudget budget) {
        for (Value element : list) {
            if (depth != 0 && element instanceof Value.Array inner) {
                budget.charge(
                        (long) ParseBudget.ELEMENT_BYTES * inner.elements().size());
                flattenInto(flat, inner.elements(), depth - 1, budget);
            } else {
                flat.add(element);
            }
        }
    }

    private static List<Value> concat(List<Value> list, Value[] arguments) {
        for (Value array : from(arguments, 1)) {
            list.addAll(elements(array));
        }
        return list;
    }

    /** Counts the NULL elements, or else the numbers. */
    private static int count(List<Value> list, boolean nulls) {
        int count = 0;
        for (Value element : list) {
            if (nulls ? Truth.isNull(element) : Arithmetic.isNumber(element)) {
                count++;
            }
        }
        return count;
    }

    private static Value sum(List<Value> list) {
        Value sum = Value.of(0);
        for (Value element : list) {
            if (Arithmetic.isNumber(element)) {
                sum = Arithmetic.add(sum, element);
            }
        }
        return sum;
    }

    /** Returns the first of the greatest values if the sign is 1, and of the least if it is -1. */
    private static Value extreme(List<Value> values, int sign) {
        Value best = Value.NULL;
        for (Value value : values) {
            boolean known = !Truth.isNull(value) && !Truth.isMissing(value);
            if (known && (Truth.isNull(best) || Integer.signum(DateOrder.compare(value, best)) == sign)) {
                best = value;
            }
        }
        return best;
    }

    private static Value range(Value[] arguments, Invocation in) {
        if (count(Arrays.asList(arguments), false) < arguments.length) {
            return in.wrongType("array_range");
        }
        Value step = arguments.length == 3 ? arguments[2] : Value.of(1);
        int direction = Integer.signum(ValueOrder.compare(step, Value.of(0)));
        List<Value> range = new ArrayList<>();
        Value next = arguments[0];
        while (direction != 0 && Integer.signum(ValueOrder.compare(arguments[1], next)) == direction) {
            range.add(next);
            if (QueryThreshold.DATE_RANGE_ELEMENTS.isExceededBy(range.size())) {
                throw new IbidException(
                        ErrorCode.QUERY_EVALUATION,
                        "the result of array_range has more than " + QueryThreshold.DATE_RANGE_ELEMENTS.intValue()
                                + " elements");
            }
            // Repeated addition would accumulate the rounding errors of a float step.
            next = Arithmetic.add(arguments[0], Arithmetic.multiply(step, Value.of(range.size())));
        }
        in.parseBudget().charge((long) NUMBER_ELEMENT_BYTES * range.size());
        return new Value.Array(range);
    }
}
