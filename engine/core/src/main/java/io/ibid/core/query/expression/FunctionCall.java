package io.ibid.core.query.expression;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.function.ElementIndex;
import io.ibid.core.query.function.Function;
import io.ibid.core.query.function.Truth;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A compiled call. What does not depend on the row is prepared once, in the scope's caches: the result of the whole
 * call, or the index of an array in which the function looks values up.
 */
final class FunctionCall implements Evaluator {
    private static final int NO_CACHE = -1;

    /** An expression may keep the results of thousands of calls, so the strings of all but its first count as memory. */
    private static final int UNCOUNTED_CALLS = 16;

    private static final int UNCOUNTED_CHARS = 1_024;

    private final Function function;
    private final Evaluator[] arguments;
    private final Compiler compiler;
    private final int at;
    private final int resultCache;
    private final int[] indexCaches;
    private final boolean countsText;

    @SuppressWarnings("ArrayRecordComponent")
    private record CachedResult(Value[] arguments, Value result) {
        /** Comparing two equal containers or strings could cost as much as the call. */
        @SuppressWarnings("ReferenceEquality")
        boolean isFor(Value[] others) {
            for (int i = 0; i < others.length; i++) {
                if (arguments[i] != others[i] && !(others[i] instanceof Value.Int && others[i].equals(arguments[i]))) {
                    return false;
                }
            }
            return true;
        }
    }

    private record CachedIndex(Value.Array array, ElementIndex index) {}

    /** @param written the arguments as the statement has them */
    FunctionCall(Function function, Evaluator[] arguments, List<Expression> written, Compiler compiler, int at) {
        this.function = function;
        this.arguments = arguments;
        this.compiler = compiler;
        this.at = at;
        this.countsText = compiler.newCall() > UNCOUNTED_CALLS;
        // A filter's caches outlive its memory account.
        boolean isConstant = function.deterministic()
                && !compiler.isForFilter()
                && written.stream().allMatch(Compiler::isRowIndependent);
        this.resultCache = isConstant ? compiler.newCache() : NO_CACHE;
        this.indexCaches = new int[function.looksUp() && !isConstant ? arguments.length : 0];
        for (int i = 0; i < indexCaches.length; i++) {
            indexCaches[i] = Compiler.isRowIndependent(written.get(i)) || arguments[i] instanceof EvaluatedOnce
                    ? compiler.newCache()
                    : NO_CACHE;
        }
    }

    @Override
    public Value evaluate(Scope scope) {
        Value[] values = new Value[arguments.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = arguments[i].evaluate(scope);
        }
        boolean isCached = exists(resultCache, scope) && (function.isFoldable() || scope.elementNotes() == null);
        if (isCached && scope.caches[resultCache] instanceof CachedResult last && last.isFor(values)) {
            return scope.visit(last.result);
        }
        Value result = apply(values, scope);
        if (isCached && !Truth.isMissing(result)) { // a wrong type must be counted for each row
            scope.caches[resultCache] = new CachedResult(values, result);
        }
        return scope.visit(result);
    }

    private Value apply(Value[] values, Scope scope) {
        scope.callAt = at;
        scope.call = this;
        try {
            Value result = function.apply(values, scope);
            if (countsText
                    && scope.countsValues
                    && result instanceof Value.Text(String text)
                    && text.length() > UNCOUNTED_CHARS) {
                scope.parseBudget().charge(text.length());
            }
            return result;
        } catch (IbidException failure) {
            throw compiler.placed(failure, at);
        }
    }

    /** The scope in which constants are folded has no caches. */
    private static boolean exists(int cache, Scope scope) {
        return cache != NO_CACHE && cache < scope.caches.length;
    }

    /** See {@link Scope#constantIndex}. */
    @SuppressWarnings("ReferenceEquality") // the very same array, not an equal one
    @Nullable
    ElementIndex constantIndex(int argument, Value.Array array, Scope scope) {
        int cache = argument < indexCaches.length ? indexCaches[argument] : NO_CACHE;
        if (!exists(cache, scope)) {
            return null;
        }
        if (scope.caches[cache] instanceof CachedIndex cached && cached.array == array) {
            return cached.index;
        }
        ElementIndex index = new ElementIndex(array.elements());
        scope.caches[cache] = new CachedIndex(array, index);
        return index;
    }
}
