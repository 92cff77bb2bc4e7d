package io.ibid.core.query.expression;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.function.Arithmetic;
import io.ibid.core.query.function.Casts;
import io.ibid.core.query.function.Comparison;
import io.ibid.core.query.function.DateOrder;
import io.ibid.core.query.function.Truth;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;

/** Compiles operators: arithmetic, comparison, logic, searched, casts. */
public final class OperatorCompiler {
    private final Compiler compiler;
    private final CallCompiler calls;
    private final ClockTimes times;
    private final Comparisons comparisons;

    OperatorCompiler(Compiler compiler, CallCompiler calls, ClockTimes times, Comparisons comparisons) {
        this.times = times;
        this.comparisons = comparisons;
        this.compiler = compiler;
        this.calls = calls;
    }

    Evaluator operation(Expression.Operation operation) {
        Evaluator a = compiler.compile(operation.left());
        Evaluator b = compiler.compile(operation.right());
        boolean meetsClock = times.includes(operation.left()) || times.includes(operation.right());
        Evaluator value = operation(operation, a, b, meetsClock);
        return operation.operator().isComparison()
                        && !meetsClock
                        && operation.left() instanceof Expression.Field field
                        && !field.path().key(0).equals("_id")
                ? new FieldComparison(field.term(), field.path(), operation.operator(), b, value)
                : value;
    }

    private Evaluator operation(Expression.Operation operation, Evaluator a, Evaluator b, boolean meetsClock) {
        Comparisons compared = meetsClock ? Comparisons.WITH_CLOCK : comparisons;
        return switch (operation.operator()) {
            case EQUAL -> scope -> compared.equal(a.evaluate(scope), b.evaluate(scope));
            case NOT_EQUAL -> scope -> Truth.not(compared.equal(a.evaluate(scope), b.evaluate(scope)));
            case LESS -> scope -> compared.less(a.evaluate(scope), b.evaluate(scope));
            case LESS_EQUAL -> scope -> compared.lessOrEqual(a.evaluate(scope), b.evaluate(scope));
            case GREATER -> scope -> compared.less(b.evaluate(scope), a.evaluate(scope));
            case GREATER_EQUAL -> scope -> compared.lessOrEqual(b.evaluate(scope), a.evaluate(scope));
            case ADD -> arithmetic(a, b, meetsClock ? withoutDateText(Arithmetic::add) : Arithmetic::add);
            case SUBTRACT ->
                arithmetic(a, b, meetsClock ? withoutDateText(Arithmetic::subtract) : Arithmetic::subtract);
            case MULTIPLY -> arithmetic(a, b, Arithmetic::multiply);
            case DIVIDE -> arithmetic(a, b, Arithmetic::divide);
            case REMAINDER -> arithmetic(a, b, Arithmetic::remainder);
            case SHIFT_LEFT -> arithmetic(a, b, Arithmetic::shiftLeft);
            case SHIFT_RIGHT -> arithmetic(a, b, Arithmetic::shiftRight);
            case CONCATENATE -> calls.concatenation(operation, a, b);
        };
    }

    /** A comparison with a field on the left. As a condition, it does not decode the field. */
    private record FieldComparison(int term, Path path, Expression.Operator operator, Evaluator right, Evaluator value)
            implements Evaluator {
        @Override
        public Value evaluate(Scope scope) {
            return value.evaluate(scope);
        }

        @Override
        public boolean holds(Scope scope) {
            Row row = scope.rows[term];
            if (row == null) {
                return false;
            }
            Value bound = right.evaluate(scope);
            if (DateOrder.mayBeZoned(bound) || scope.countedBytes(row, path, LargeFields.UNCOUNTED_BYTES) > 0) {
                return value.holds(scope);
            }
            int order = row.compare(path, bound, scope);
            return order != Comparison.NONE
                    && switch (operator) {
                        case EQUAL -> order == 0;
                        case NOT_EQUAL -> order != 0;
                        case LESS -> order < 0;
                        case LESS_EQUAL -> order <= 0;
                        case GREATER -> order > 0;
                        case GREATER_EQUAL -> order >= 0;
                        default -> throw new AssertionError(operator + " compares nothing");
                    };
        }
    }

    private interface BinaryOperation {
        Value apply(Value a, Value b);
    }

    private static BinaryOperation withoutDateText(BinaryOperation operation) {
        return (a, b) -> {
            DateOrder.requireNoText(a);
            DateOrder.requireNoText(b);
            return operation.apply(a, b);
        };
    }

    private static Evaluator arithmetic(Evaluator a, Evaluator b, BinaryOperation operation) {
        return scope -> {
            Value x = a.evaluate(scope);
            Value y = b.evaluate(scope);
            if (Truth.isMissing(x) || Truth.isMissing(y)) {
                return Value.MISSING;
            }
            return Truth.isNull(x) || Truth.isNull(y) ? Value.NULL : scope.calculated(operation.apply(x, y));
        };
    }

    Evaluator inList(Expression.InList in) {
        Evaluator operand = compiler.compile(in.operand());
        List<Evaluator> elements = compiler.compileAll(in.elements());
        if (compiler.isWriting()
                && in.negated()
                && elements.size() == 1
                && in.elements().getFirst() instanceof Expression.Field field) {
            elements = List.of(rejectingArray(elements.getFirst(), operand, field));
        }
        return inList(operand, elements);
    }

    /** In {@code x NOT IN (tags)} the author has meant the elements of the field, unless x is an array too. */
    private Evaluator rejectingArray(Evaluator element, Evaluator operand, Expression.Field field) {
        String text = compiler.text();
        return scope -> {
            Value value = element.evaluate(scope);
            if (value instanceof Value.Array && !(operand.evaluate(scope) instanceof Value.Array)) {
                String remedy =
                        "the only element of this list is the array " + field.path() + "; write NOT IN " + field.path();
                throw QueryException.at(ErrorCode.QUERY_EVALUATION, remedy, text, field.at());
            }
            return value;
        };
    }

    private static Evaluator inList(Evaluator operand, List<Evaluator> elements) {
        List<Value> constants = new ArrayList<>();
        for (Evaluator element : elements) {
            if (element instanceof Evaluator.Constant constant) {
                constants.add(constant.value());
            }
        }
        if (constants.size() == elements.size()) {
            SearchedList list = SearchedList.of(constants);
            return scope -> list.contains(operand.evaluate(scope));
        }
        return scope -> {
            Value x = operand.evaluate(scope);
            if (Truth.isAbsent(x)) {
                return x;
            }
            boolean open = false;
            for (Evaluator element : elements) {
                Value value = element.evaluate(scope);
                if (Comparison.same(x, value)) {
                    return Value.TRUE;
                }
                open |= Truth.isAbsent(value);
            }
            return open ? Value.NULL : Value.FALSE;
        };
    }

    Evaluator inArray(Expression.InArray in) {
        Evaluator operand = compiler.compile(in.operand());
        Evaluator array = compiler.compile(in.array());
        if (in.array() instanceof Expression.SubqueryCall call && call.kind() == Expression.SubqueryKind.IN) {
            return scope -> SearchedList.searchSorted(
                    operand.evaluate(scope), ((Value.Array) array.evaluate(scope)).elements());
        }
        int cache = Compiler.isRowIndependent(in.array()) || array instanceof EvaluatedOnce
                ? compiler.newCache()
                : CachedList.NONE;
        return scope -> {
            Value x = operand.evaluate(scope);
            Value list = array.evaluate(scope);
            if (Truth.isMissing(x) || Truth.isMissing(list)) {
                return Value.MISSING;
            }
            if (Truth.isNull(x) || Truth.isNull(list)) {
                return Value.NULL;
            }
            if (!(list instanceof Value.Array values)) {
                return Value.MISSING;
            }
            if (values.elements() instanceof MerkleSet.Elements set) {
                return Value.of(set.contains(x));
            }
            return cache == CachedList.NONE
                    ? SearchedList.search(x, values.elements())
                    : CachedList.of(scope, cache, values).contains(x);
        };
    }

    Evaluator between(Expression.Between between) {
        Evaluator operand = compiler.compile(between.operand());
        Evaluator low = compiler.compile(between.low());
        Evaluator high = compiler.compile(between.high());
        Comparisons compared = times.includesAny(List.of(between.operand(), between.low(), between.high()))
                ? Comparisons.WITH_CLOCK
                : comparisons;
        return scope -> {
            Value x = operand.evaluate(scope);
            return Truth.and(
                    compared.lessOrEqual(low.evaluate(scope), x), compared.lessOrEqual(x, high.evaluate(scope)));
        };
    }

    Evaluator cast(Expression.Cast cast) {
        Evaluator operand = compiler.compile(cast.operand());
        return switch (cast.type()) {
            case STRING -> scope -> Casts.toText(operand.evaluate(scope));
            case INTEGER -> scope -> Casts.toInteger(operand.evaluate(scope));
            case FLOAT -> scope -> Casts.toFloat(operand.evaluate(scope));
            case BOOLEAN -> scope -> Casts.toBoolean(operand.evaluate(scope));
            case BINARY -> scope -> Casts.toBinary(operand.evaluate(scope));
        };
    }

    Evaluator and(List<Expression> operands) {
        return new Conjunction(compiler.compileAll(operands).toArray(new Evaluator[0]));
    }

    /** Returns the AND of the conditions. */
    public static Evaluator conjunction(Evaluator[] conditions) {
        return new Conjunction(conditions);
    }

    Evaluator or(List<Expression> operands) {
        return new Disjunction(compiler.compileAll(operands).toArray(new Evaluator[0]));
    }

    Evaluator xor(List<Expression> operands) {
        List<Evaluator> evaluators = compiler.compileAll(operands);
        return scope -> {
            Value result = evaluators.getFirst().evaluate(scope);
            for (int i = 1; i < evaluators.size(); i++) {
                result = Truth.xor(result, evaluators.get(i).evaluate(scope));
            }
            return result;
        };
    }

    /**
     * AND. As a condition it stops at the first operand that is not TRUE, and as a value at the first that is FALSE.
     */
    private record Conjunction(Evaluator[] operands) implements Evaluator {
        @Override
        public Value evaluate(Scope scope) {
            Value result = Value.TRUE;
            for (Evaluator operand : operands) {
                result = Truth.and(result, operand.evaluate(scope));
                if (Truth.isFalse(result)) {
                    return result;
                }
            }
            return result;
        }

        @Override
        public boolean holds(Scope scope) {
            for (Evaluator operand : operands) {
                if (!operand.holds(scope)) {
                    return false;
                }
            }
            return true;
        }
    }

    /** OR. */
    private record Disjunction(Evaluator[] operands) implements Evaluator {
        @Override
        public Value evaluate(Scope scope) {
            Value result = Value.FALSE;
            for (Evaluator operand : operands) {
                result = Truth.or(result, operand.evaluate(scope));
                if (Truth.isTrue(result)) {
                    return result;
                }
            }
            return result;
        }

        @Override
        public boolean holds(Scope scope) {
            for (Evaluator operand : operands) {
                if (operand.holds(scope)) {
                    return true;
                }
            }
            return false;
        }
    }

    /** The array of an IN that does not depend on the row, prepared for lookups. */
    private record CachedList(Value.Array array, SearchedList searched) {
        /** The slot number for an array that differs from row to row, and so is not cached. */
        static final int NONE = -1;

        @SuppressWarnings("ReferenceEquality") // the very same array, not an equal one
        static SearchedList of(Scope scope, int slot, Value.Array array) {
            if (slot < scope.caches.length
                    && scope.caches[slot] instanceof CachedList cached
                    && cached.array == array) {
                return cached.searched;
            }
            SearchedList searched = SearchedList.of(array.elements());
            if (slot < scope.caches.length) {
                scope.caches[slot] = new CachedList(array, searched);
            }
            return searched;
        }
    }
}
