package io.ibid.core.query.function;

import static io.ibid.core.query.function.Function.ANY_NUMBER;

import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;

/**
 * The functions that look values up in arrays. An array that is the same for all rows is indexed once, and is then not
 * scanned unless the result needs all of it. So each function costs about as much as its equivalent with IN.
 */
final class LookupFunctions {

    private LookupFunctions() {}

    static Function contains() {
        return ofValue("array_contains", position -> Value.of(position >= 0));
    }

    static List<Function> additions() {
        return List.of(
                ofValue("array_position", Value::of),
                ofArrays("array_intersect", ANY_NUMBER, LookupFunctions::intersect),
                ofArrays("array_except", 2, LookupFunctions::except),
                ofArrays("array_contains_any", 2, LookupFunctions::containsAny),
                ofArrays("array_contains_all", 2, LookupFunctions::containsAll));
    }

    private interface OfPosition {
        Value apply(long position);
    }

    private static Function ofValue(String name, OfPosition result) {
        Function.LookupBody body = (arguments, in) -> {
            if (!(arguments[0] instanceof Value.Array array)) {
                return in.wrongType(name);
            }
            ElementIndex index = in.constantIndex(0, array);
            return result.apply(
                    index == null ? ElementIndex.scan(array.elements(), arguments[1]) : index.positionOf(arguments[1]));
        };
        return Function.strict(name, 2, 2, body);
    }

    private interface OfArrays {
        Value apply(Operands arrays);
    }

    private static Function ofArrays(String name, int max, OfArrays result) {
        Function.LookupBody body = (arguments, in) -> {
            for (Value argument : arguments) {
                if (!(argument instanceof Value.Array)) {
                    return in.wrongType(name);
                }
            }
            return result.apply(new Operands(arguments, in));
        };
        return Function.strict(name, 2, max, body);
    }

    /** The arguments of one call, which are all arrays. */
    private static final class Operands {
        private final Value[] arrays;
        private final Invocation in;
        private final ParseBudget budget;

        Operands(Value[] arrays, Invocation in) {
            this.arrays = arrays;
            this.in = in;
            this.budget = in.parseBudget();
        }

        List<Value> elements(int argument) {
            return ((Value.Array) arrays[argument]).elements();
        }

        void charge(int argument) {
            budget.charge((long) ParseBudget.ELEMENT_BYTES * elements(argument).size());
        }

        ElementIndex index(int argument) {
            ElementIndex constant = in.constantIndex(argument, (Value.Array) arrays[argument]);
            if (constant != null) {
                return constant;
            }
            charge(argument);
            return new ElementIndex(elements(argument));
        }

        int shortest() {
            int shortest = 0;
            for (int i = 1; i < arrays.length; i++) {
                shortest = elements(i).size() < elements(shortest).size() ? i : shortest;
            }
            return shortest;
        }
    }

    private static Value containsAny(Operands arrays) {
        int shorter = arrays.shortest();
        ElementIndex longer = arrays.index(1 - shorter);
        return Value.of(arrays.elements(shorter).stream().anyMatch(longer::contains));
    }

    /** The wanted values are distinct, so no more of them are tested than the first array has, and one. */
    private static Value containsAll(Operands arrays) {
        ElementIndex first = arrays.index(0);
        return Value.of(arrays.index(1).values().stream().allMatch(first::contains));
    }

    private static Value except(Operands arrays) {
        ElementIndex excluded = arrays.index(1);
        arrays.charge(0);
        return new Value.Array(arrays.elements(0).stream()
                .filter(element -> !excluded.contains(element))
                .toList());
    }

    /** Returns the common elements in the order of the first array, without repetitions. */
    private static Value intersect(Operands arrays) {
        int shortest = arrays.shortest();
        arrays.charge(shortest);
        ElementIndex first = arrays.index(0);
        TreeSet<Integer> positions = new TreeSet<>();
        for (Value candidate : arrays.elements(shortest)) {
            positions.add(first.positionOf(candidate));
        }
        positions.remove(-1);
        List<Value> common = new ArrayList<>(positions.size());
        positions.forEach(position -> common.add(arrays.elements(0).get(position)));
        for (int i = 1; i < arrays.arrays.length; i++) {
            if (i != shortest) {
                ElementIndex other = arrays.index(i);
                common.removeIf(element -> !other.contains(element));
            }
        }
        return new Value.Array(common);
    }
}
