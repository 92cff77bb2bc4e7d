package io.ibid.core.query.expression;

import com.google.re2j.Pattern;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.function.Function;
import io.ibid.core.query.function.Functions;
import io.ibid.core.query.function.LikePattern;
import io.ibid.core.query.function.PeerFunction;
import io.ibid.core.query.function.RegularExpressions;
import io.ibid.core.query.function.Truth;
import io.ibid.core.query.function.WorkMeter;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.function.BinaryOperator;
import org.jspecify.annotations.Nullable;

/** Compiles function calls and pattern operators. */
final class CallCompiler {
    private final Compiler compiler;

    CallCompiler(Compiler compiler) {
        this.compiler = compiler;
    }

    /** Compiles a call. The binder has checked that the function exists and takes that many arguments. */
    Evaluator call(Expression.Call call) {
        PeerFunction ofPeer = PeerFunction.find(call.name());
        if (ofPeer != null) {
            compiler.markCalled(ofPeer);
            return ofPeer == PeerFunction.MAY_WRITE ? mayWrite(call) : subscribed(call);
        }
        if (call.name().equalsIgnoreCase("siblings")) {
            return siblings((Expression.Field) call.arguments().getFirst());
        }
        if (call.name().equalsIgnoreCase("field_types")) {
            return ofDocument(call, Row::fieldTypes);
        }
        if (call.name().equalsIgnoreCase("merge_state")) {
            return ofDocument(call, Row::mergeState);
        }
        if (call.name().equalsIgnoreCase("conflicts")) {
            return ofDocument(call, Row::conflicts);
        }
        if (call.name().equalsIgnoreCase("removed_edits")) {
            return ofDocument(call, Row::removedEdits);
        }
        if (call.name().equalsIgnoreCase("regexp_like")) {
            return regexpLike(call);
        }
        Function function = Functions.find(call.name());
        if (function == null) {
            throw new AssertionError("unbound function " + call.name());
        }
        Evaluator[] arguments = SearchArguments.compile(call, compiler).toArray(new Evaluator[0]);
        if (!function.isFoldable()) {
            compiler.markUnknown();
        }
        return new FunctionCall(function, arguments, call.arguments(), compiler, call.at());
    }

    /** Compiles {@code a || b}, which is {@code concat} under another name. */
    Evaluator concatenation(Expression.Operation operation, Evaluator a, Evaluator b) {
        return new FunctionCall(
                Functions.CONCATENATION,
                new Evaluator[] {a, b},
                List.of(operation.left(), operation.right()),
                compiler,
                operation.at());
    }

    private Evaluator mayWrite(Expression.Call call) {
        List<Evaluator> arguments = compiler.compileAll(call.arguments());
        return scope ->
                mayWrite(arguments.get(0).evaluate(scope), arguments.get(1).evaluate(scope), scope);
    }

    private static Value mayWrite(Value collection, Value id, Scope scope) {
        if (Truth.isAbsent(collection) || Truth.isAbsent(id)) {
            return Truth.isMissing(collection) || Truth.isMissing(id) ? Value.MISSING : Value.NULL;
        }
        if (!(collection instanceof Value.Text(String name))) {
            return scope.wrongType("may_write");
        }
        DocumentId document;
        try {
            document = DocumentId.of(id);
        } catch (IbidException notAnId) {
            return scope.wrongType("may_write");
        }
        return Value.of(scope.limits.peer().mayWrite(name, document));
    }

    private Evaluator subscribed(Expression.Call call) {
        int term = termOf(call);
        return scope -> {
            Row row = scope.rows[term];
            if (row == null) {
                return Value.MISSING;
            }
            String collection = row.collection();
            return Value.of(collection != null && scope.limits.peer().isSubscribed(collection, row));
        };
    }

    /** Returns the FROM term whose document is the argument. Grouping by that document leaves only its value. */
    private int termOf(Expression.Call call) {
        if (call.arguments().getFirst() instanceof Expression.WholeDocument document) {
            return document.term();
        }
        throw compiler.error(
                ErrorCode.QUERY_EVALUATION, call.name() + " cannot read a group; add the call to GROUP BY", call);
    }

    private Evaluator siblings(Expression.Field field) {
        compiler.markUnknown();
        int term = field.term();
        Path path = field.path();
        return new StoredFormRead(term, row -> row.siblings(path));
    }

    /** Compiles a function that reads the stored form of the document that is its argument. */
    private Evaluator ofDocument(Expression.Call call, java.util.function.Function<Row, Value> read) {
        compiler.markUnknown();
        return new StoredFormRead(termOf(call), read);
    }

    /** A call that may decode the whole stored form of its document, which counts as memory during the call. */
    private record StoredFormRead(int term, java.util.function.Function<Row, Value> read) implements Evaluator {
        @Override
        public Value evaluate(Scope scope) {
            Row row = scope.rows[term];
            if (row == null) {
                return Value.MISSING;
            }
            long bytes = scope.countedBytes(row, Path.ROOT, LargeFields.UNCOUNTED_BYTES);
            if (bytes == 0) {
                return read.apply(row);
            }
            scope.limits.spend(bytes);
            scope.memory().growForDecoding(bytes);
            Value value = read.apply(row);
            scope.memory().shrink(bytes);
            return value;
        }
    }

    private Evaluator regexpLike(Expression.Call call) {
        List<Expression> arguments = call.arguments();
        Evaluator text = compiler.compile(arguments.get(0));
        Evaluator flags =
                arguments.size() == 3 ? compiler.compile(arguments.get(2)) : new Evaluator.Constant(Value.of(""));
        Patterns<Pattern> patterns = new Patterns<>(
                compiler,
                arguments.get(1),
                flags,
                arguments.size() < 3 || Compiler.isRowIndependent(arguments.get(2)),
                "regexp_like",
                RegularExpressions::compile,
                RegularExpressions::fault);
        return scope -> patterns.match(text.evaluate(scope), scope, RegularExpressions::finds);
    }

    Evaluator match(Expression.Match match) {
        Evaluator operand = compiler.compile(match.operand());
        Expression written = match.escape();
        Evaluator escape = written == null ? new Evaluator.Constant(Value.of("\\")) : compiler.compile(written);
        boolean fixedEscape = written == null || Compiler.isRowIndependent(written);
        String name = match.kind().text();
        if (match.kind() == Expression.MatchKind.SIMILAR_TO) {
            Patterns<Pattern> patterns = new Patterns<>(
                    compiler,
                    match.pattern(),
                    escape,
                    fixedEscape,
                    name,
                    escaped(RegularExpressions::compileSimilar),
                    (p, e) -> escapeOf(e) < 0 ? escapeFault(e) : RegularExpressions.similarFault(p, escapeOf(e)));
            return scope -> patterns.match(operand.evaluate(scope), scope, RegularExpressions::matches);
        }
        boolean ignoreCase = match.kind() == Expression.MatchKind.ILIKE;
        Patterns<LikePattern> patterns = new Patterns<>(
                compiler,
                match.pattern(),
                escape,
                fixedEscape,
                name,
                escaped((p, codePoint) -> LikePattern.compile(p, codePoint, ignoreCase)),
                (p, e) -> escapeOf(e) < 0 ? escapeFault(e) : "it is too long");
        return scope -> patterns.match(operand.evaluate(scope), scope, LikePattern::matches);
    }

    /** Returns the code point of an ESCAPE, or -1 unless the string has exactly one. */
    private static int escapeOf(String escape) {
        return !escape.isEmpty() && escape.codePointCount(0, escape.length()) == 1 ? escape.codePointAt(0) : -1;
    }

    private static String escapeFault(String escape) {
        return "ESCAPE requires exactly one character, not \"" + escape + "\"";
    }

    private static <P> Maker<P> escaped(EscapedMaker<P> maker) {
        return (pattern, escape) -> escapeOf(escape) < 0 ? null : maker.make(pattern, escapeOf(escape));
    }

    private interface EscapedMaker<P> {
        @Nullable
        P make(String pattern, int escape);
    }

    /** Compiles a pattern from its string and its flags or escape character. Returns null if they are invalid. */
    private interface Maker<P> {
        @Nullable
        P make(String pattern, String option);
    }

    private interface Matcher<P> {
        boolean matches(P pattern, String text, WorkMeter limits);
    }

    /**
     * The patterns of one operator or call in a statement. A pattern that does not depend on the row is compiled once,
     * and is an error if it is invalid. A pattern from a document is compiled whenever it differs from the previous
     * one, and an invalid one counts as a value of the wrong type.
     */
    private static final class Patterns<P> {
        private static final int COMPILE_STEPS = 4_096;

        private final Compiler compiler;
        private final Expression written;
        private final Evaluator pattern;
        private final Evaluator option;
        private final boolean fixed;
        private final String name;
        private final Maker<P> maker;
        /** Returns the reason why a pattern is invalid. */
        private final BinaryOperator<String> fault;

        private final int cache;
        private final @Nullable P constant;

        Patterns(
                Compiler compiler,
                Expression written,
                Evaluator option,
                boolean fixedOption,
                String name,
                Maker<P> maker,
                BinaryOperator<String> fault) {
            this.compiler = compiler;
            this.written = written;
            this.pattern = compiler.compile(written);
            this.option = option;
            this.name = name;
            this.maker = maker;
            this.fault = fault;
            fixed = fixedOption && Compiler.isRowIndependent(written) && !Trees.hasOuterValue(written);
            if (pattern instanceof Evaluator.Constant(Value.Text(String text))
                    && option instanceof Evaluator.Constant(Value.Text(String flags))) {
                constant = maker.make(text, flags);
                if (constant == null) {
                    throw invalid(text, flags);
                }
            } else {
                constant = null;
            }
            cache = constant == null ? compiler.newCache() : -1;
        }

        private QueryException invalid(String text, String flags) {
            return compiler.error(
                    ErrorCode.QUERY_EVALUATION,
                    "invalid pattern \"" + text + "\" for " + name + ": " + fault.apply(text, flags),
                    written);
        }

        Value match(Value subject, Scope scope, Matcher<P> matcher) {
            if (constant != null && subject instanceof Value.Text(String text)) {
                return Value.of(matcher.matches(constant, text, scope.limits));
            }
            Value patternText = pattern.evaluate(scope);
            Value optionText = option.evaluate(scope);
            if (Truth.isMissing(subject) || Truth.isMissing(patternText) || Truth.isMissing(optionText)) {
                return Value.MISSING;
            }
            if (Truth.isNull(subject) || Truth.isNull(patternText) || Truth.isNull(optionText)) {
                return Value.NULL;
            }
            if (!(subject instanceof Value.Text(String text))
                    || !(patternText instanceof Value.Text(String expression))
                    || !(optionText instanceof Value.Text(String flags))) {
                return scope.wrongType(name);
            }
            P compiled = compiled(scope, expression, flags);
            return compiled == null ? scope.wrongType(name) : Value.of(matcher.matches(compiled, text, scope.limits));
        }

        private @Nullable P compiled(Scope scope, String expression, String flags) {
            boolean cached = cache >= 0 && cache < scope.caches.length;
            if (cached && scope.caches[cache] instanceof Cached last && last.isFor(expression, flags)) {
                @SuppressWarnings("unchecked") // no other code writes to this slot
                P pattern = (P) last.pattern;
                return pattern;
            }
            scope.limits.spend(COMPILE_STEPS + (long) expression.length());
            P made = maker.make(expression, flags);
            if (made == null && fixed) {
                throw invalid(expression, flags);
            }
            if (cached) {
                scope.caches[cache] = new Cached(expression, flags, made);
            }
            return made;
        }

        private record Cached(
                String expression, String flags, @Nullable Object pattern) {
            boolean isFor(String otherExpression, String otherFlags) {
                return expression.equals(otherExpression) && flags.equals(otherFlags);
            }
        }
    }
}
