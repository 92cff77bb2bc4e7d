package io.ibid.core.query.expression;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.function.Comparison;
import io.ibid.core.query.function.Truth;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Compiles the expressions that evaluate their parts a varying number of times (CASE, quantifiers and comprehensions),
 * and array and object literals.
 */
final class LoopCompiler {
    private final Compiler compiler;
    private int depth;

    LoopCompiler(Compiler compiler) {
        this.compiler = compiler;
    }

    boolean isInsideLoop() {
        return depth > 0;
    }

    Evaluator choice(Expression.Case choice) {
        Evaluator subject = choice.subject() == null ? null : compiler.compile(choice.subject());
        List<Evaluator> conditions = new ArrayList<>();
        List<Evaluator> results = new ArrayList<>();
        for (Expression.When branch : choice.branches()) {
            conditions.add(compiler.compile(branch.condition()));
            results.add(compiler.compile(branch.result()));
        }
        Evaluator otherwise =
                choice.otherwise() == null ? new Evaluator.Constant(Value.NULL) : compiler.compile(choice.otherwise());
        if (subject == null) {
            return scope -> {
                for (int i = 0; i < conditions.size(); i++) {
                    if (conditions.get(i).holds(scope)) {
                        return results.get(i).evaluate(scope);
                    }
                }
                return otherwise.evaluate(scope);
            };
        }
        return scope -> {
            Value value = subject.evaluate(scope);
            for (int i = 0; i < conditions.size(); i++) {
                if (Truth.isTrue(Comparison.equal(value, conditions.get(i).evaluate(scope)))) {
                    return results.get(i).evaluate(scope);
                }
            }
            return otherwise.evaluate(scope);
        };
    }

    Evaluator arrayLiteral(Expression.ArrayLiteral array) {
        List<Evaluator> elements =
                array.elements().stream().map(compiler::compilePart).toList();
        return scope -> {
            List<Value> values = new ArrayList<>(elements.size());
            for (Evaluator element : elements) {
                Value value = element.evaluate(scope);
                if (Truth.isMissing(value) && scope.omissions != null) {
                    scope.omissions.addNull();
                }
                values.add(Truth.isMissing(value) ? Value.NULL : value);
            }
            return scope.fitting(new Value.Array(values));
        };
    }

    Evaluator objectLiteral(Expression.ObjectLiteral object) {
        List<Evaluator> keys = new ArrayList<>();
        List<Evaluator> values = new ArrayList<>();
        for (Expression.Pair pair : sorted(object.pairs())) {
            keys.add(key(pair.key()));
            values.add(compiler.compilePart(pair.value()));
        }
        return scope -> {
            Value.Struct.Builder builder = Value.Struct.builder();
            for (int i = 0; i < keys.size(); i++) {
                putPair(builder, keys.get(i).evaluate(scope), values.get(i).evaluate(scope), scope);
            }
            return scope.fitting(builder.build());
        };
    }

    /** Makes {@code object_put} report the key that it removes, because its value is MISSING. */
    Evaluator objectPut(Expression.Call call, Evaluator put) {
        Evaluator key = compiler.compile(call.arguments().get(1));
        return scope -> {
            Value result = put.evaluate(scope);
            if (scope.omissions != null
                    && result instanceof Value.Struct object
                    && key.evaluate(scope) instanceof Value.Text(String name)
                    && Truth.isMissing(object.get(name))) {
                scope.omissions.addKey(name);
            }
            return result;
        };
    }

    private Evaluator key(Expression key) {
        Evaluator name = compiler.compile(key);
        if (!compiler.isWriting() || name instanceof Evaluator.Constant(Value.Text text)) {
            return name;
        }
        String remedy = key instanceof Expression.Field field && field.path().depth() == 1
                ? "the key " + field.path() + " is not quoted, and the field of that name holds no string; write '"
                        + field.path().key(0) + "'"
                : "the key of an object must be a string";
        // The closure must not keep the compiler reachable.
        String text = compiler.text();
        return scope -> {
            if (name.evaluate(scope) instanceof Value.Text given) {
                return given;
            }
            throw QueryException.at(ErrorCode.QUERY_EVALUATION, remedy, text, key.at());
        };
    }

    /**
     * Sorts the pairs once if all names are literals, because structs are built in the order of their names. Of equal
     * names the last wins.
     */
    private static List<Expression.Pair> sorted(List<Expression.Pair> pairs) {
        for (Expression.Pair pair : pairs) {
            if (!(pair.key() instanceof Expression.Literal(int at, Value.Text name))) {
                return pairs;
            }
        }
        return pairs.stream()
                .sorted(Comparator.comparing(pair -> ((Expression.Literal) pair.key()).value(), ValueOrder.TOTAL))
                .toList();
    }

    /** Adds a pair, unless its key is not a string or its value is MISSING. */
    private static void putPair(Value.Struct.Builder builder, Value key, Value value, Scope scope) {
        if (!(key instanceof Value.Text(String name))) {
            return;
        }
        if (!Truth.isMissing(value)) {
            builder.put(name, value);
        } else if (scope.omissions != null) {
            scope.omissions.addKey(name);
        }
    }

    Evaluator quantified(Expression.Quantified quantified) {
        CompiledLoop loop = enter(quantified.loop());
        Evaluator condition = compiler.compile(quantified.condition());
        depth--;
        boolean every = quantified.quantifier() != Expression.Quantifier.ANY;
        boolean emptyResult = quantified.quantifier() == Expression.Quantifier.EVERY;
        return scope -> {
            // Starts with the result for an empty source. The first element that decides the result ends the loop.
            boolean[] result = {emptyResult};
            Value failure = loop.run(scope, () -> {
                result[0] = condition.holds(scope);
                return result[0] == every;
            });
            return failure == null ? Value.of(result[0]) : failure;
        };
    }

    Evaluator array(Expression.ArrayComprehension array) {
        CompiledLoop loop = enter(array.loop());
        Evaluator element = compiler.compile(array.element());
        Evaluator condition = compileCondition(array.condition());
        depth--;
        return scope -> {
            List<Value> values = new ArrayList<>();
            scope.beginBuilding();
            Value failure = loop.run(scope, () -> {
                if (condition.holds(scope)) {
                    Value value = element.evaluate(scope);
                    if (!Truth.isMissing(value)) {
                        scope.growBuilding(Sizes.of(value));
                        values.add(value);
                    } else if (scope.omissions != null) {
                        scope.omissions.addElement();
                    }
                }
                return true;
            });
            scope.endBuilding();
            return failure == null ? new Value.Array(values) : failure;
        };
    }

    Evaluator object(Expression.ObjectComprehension object) {
        CompiledLoop loop = enter(object.loop());
        Evaluator name = key(object.name());
        Evaluator value = compiler.compile(object.value());
        Evaluator condition = compileCondition(object.condition());
        depth--;
        return scope -> {
            Value.Struct.Builder builder = Value.Struct.builder();
            scope.beginBuilding();
            Value failure = loop.run(scope, () -> {
                if (condition.holds(scope)) {
                    Value element = value.evaluate(scope);
                    scope.growBuilding(Sizes.of(element) + Sizes.OBJECT);
                    putPair(builder, name.evaluate(scope), element, scope);
                }
                return true;
            });
            scope.endBuilding();
            return failure == null ? builder.build() : failure;
        };
    }

    private Evaluator compileCondition(@Nullable Expression condition) {
        return condition == null ? new Evaluator.Constant(Value.TRUE) : compiler.compile(condition);
    }

    private CompiledLoop enter(Expression.Loop loop) {
        // A loop over constants is not folded, because its variables have no slots outside an execution.
        compiler.markVariable();
        Evaluator source = compiler.compile(loop.source());
        int variable = Expression.Loop.variableSlot(depth);
        int index = Expression.Loop.indexSlot(depth);
        depth++;
        compiler.needVariables(Expression.Loop.variableSlot(depth));
        return new CompiledLoop(source, loop.within(), variable, index);
    }

    /** The body of a loop, which returns false to end the loop. */
    private interface Step {
        boolean next();
    }

    private record CompiledLoop(Evaluator source, boolean within, int variable, int index) {

        /**
         * Iterates over the source, and returns null. If the source is not a container, returns the MISSING or NULL
         * that is then the expression's result.
         */
        @Nullable
        Value run(Scope scope, Step step) {
            Value value = source.evaluate(scope);
            if (Truth.isMissing(value)) {
                return Value.MISSING;
            }
            if (!(value instanceof Value.Array) && !(value instanceof Value.Struct)) {
                return Value.NULL;
            }
            visit(value, scope, step);
            return null;
        }

        private boolean visit(Value container, Scope scope, Step step) {
            if (container instanceof Value.Array(List<Value> elements)) {
                for (int i = 0; i < elements.size(); i++) {
                    if (!visit(Value.of(i), elements.get(i), scope, step)) {
                        return false;
                    }
                }
            } else if (container instanceof Value.Struct struct) {
                for (int i = 0; i < struct.size(); i++) {
                    if (!visit(Value.of(struct.name(i)), struct.value(i), scope, step)) {
                        return false;
                    }
                }
            }
            return true;
        }

        private boolean visit(Value key, Value element, Scope scope, Step step) {
            scope.limits.check();
            scope.variables[variable] = element;
            scope.variables[index] = key;
            return step.next() && (!within || visit(element, scope, step));
        }
    }
}
