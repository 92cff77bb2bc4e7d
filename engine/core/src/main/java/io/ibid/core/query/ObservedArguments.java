package io.ibid.core.query;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.expression.Compiler;
import io.ibid.core.query.expression.Evaluator;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.expression.Warnings;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.value.Value;
import org.jspecify.annotations.Nullable;

/** An observed statement's arguments, and the constants that follow from them. */
record ObservedArguments(Statement statement, Value.Struct arguments) {

    /** Returns the arguments of the parameters that the compiler has met, in the compiler's order. */
    Value[] of(Compiler compiler) {
        return compiler.parameters().keySet().stream().map(arguments::get).toArray(Value[]::new);
    }

    /** Returns the value of an expression that reads no row, or null if its evaluation fails. */
    @Nullable
    Value constant(Expression expression) {
        Compiler compiler = new Compiler(statement.text(), new Warnings());
        Evaluator evaluator = compiler.compile(expression);
        try {
            return evaluator.evaluate(new Scope(compiler.layout(1), of(compiler), new FilterLimits()));
        } catch (IbidException failure) { // the condition cannot be analysed
            return null;
        }
    }
}
