package io.ibid.core.query.expression;

import static io.ibid.core.error.ErrorCode.QUERY_EVALUATION;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Navigation;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.function.Arithmetic;
import io.ibid.core.query.function.Function;
import io.ibid.core.query.function.Functions;
import io.ibid.core.query.function.PeerFunction;
import io.ibid.core.query.function.Truth;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Turns bound expressions into closures. An expression of constants is folded here, and its warnings become warnings of
 * the statement. All expressions of a statement pass through one compiler, which numbers the statement's parameters and
 * caches.
 */
public final class Compiler {
    private final String text;
    private final Warnings warnings;
    private final boolean isForFilter;
    private final LinkedHashMap<String, Integer> parameterPlaces = new LinkedHashMap<>();
    private final Map<String, Integer> parameterSlots = new LinkedHashMap<>();
    private final List<Expression.Parameter> keys = new ArrayList<>(0);
    private final List<PeerFunction> peerFunctions = new ArrayList<>(0);
    private final FoldingLimits folding = new FoldingLimits();
    private final Scope constants;
    private final OperatorCompiler operators;
    private final CallCompiler calls;
    private final LoopCompiler loops;
    /** Counts the leaves whose value is not known at compile time. A node is constant if compiling it adds none. */
    private int unknowns;

    private boolean quiet;
    private boolean isWriting;
    private boolean isStoring;
    private boolean hasVolatileCall;
    private boolean isAfterSave;
    private int variables;

    // These two count some of the unknowns.
    private int argumentReads;
    private int variableReads;

    private int caches;
    private int reads;
    private int functionCalls;

    /** Returns a compiler for a statement. */
    public Compiler(String text, Warnings warnings) {
        this(text, warnings, ClockTimes.CALLED, Comparisons.ACROSS_OFFSETS, /* isForFilter= */ false);
    }

    /** Returns a compiler for a condition that selects documents in the background, where nobody would see an error. */
    public static Compiler forFilter(String text, ClockTimes times) {
        return new Compiler(text, new Warnings(), times, Comparisons.ACROSS_OFFSETS, /* isForFilter= */ true);
    }

    /** As {@link #forFilter}, for the canonical text of a subscription, which compares all strings by their text. */
    public static Compiler forCanonicalText(String text) {
        return new Compiler(text, new Warnings(), ClockTimes.CALLED, Comparisons.BY_TEXT, /* isForFilter= */ true);
    }

    private Compiler(String text, Warnings warnings, ClockTimes times, Comparisons comparisons, boolean isForFilter) {
        this.text = text;
        this.warnings = warnings;
        this.isForFilter = isForFilter;
        constants = newConstants();
        calls = new CallCompiler(this);
        operators = new OperatorCompiler(this, calls, times, comparisons);
        loops = new LoopCompiler(this);
    }

    private Scope newConstants() {
        return new Scope(new Scope.Layout(0, 0, 0), new Value[0], folding);
    }

    /** Finishes compiling, and adds the warnings of the folded constants to those of the statement. */
    public void finish() {
        warnings.addAll(constants.warnings());
    }

    /** Returns the parameters by name, in the order of their slots, each with the offset of its first use. */
    public LinkedHashMap<String, Integer> parameters() {
        return parameterPlaces;
    }

    /** Declares that a parameter names the key of a map, and returns its evaluator. */
    public Evaluator compileKey(Expression.Parameter key) {
        keys.add(key);
        return parameter(key);
    }

    /** Returns the parameters that name keys. A statement checks their arguments even if it finds no row. */
    public List<Expression.Parameter> keys() {
        return List.copyOf(keys);
    }

    /** Declares that the remaining expressions are the RETURNING of an APPLY CHANGES. */
    public void beginResultOfSave() {
        isAfterSave = true;
    }

    private Evaluator unsaved(Expression.Call call) {
        if (!isAfterSave) {
            throw error(
                    ErrorCode.QUERY_INVALID, "unsaved() is allowed only in the RETURNING of an APPLY CHANGES", call);
        }
        markUnknown();
        return scope -> scope.unsaved;
    }

    void markCalled(PeerFunction function) {
        peerFunctions.add(function);
        markUnknown();
    }

    /** Returns the functions of the peer that the compiled expressions call. */
    public List<PeerFunction> peerFunctions() {
        return List.copyOf(peerFunctions);
    }

    /** Returns whether a compiled expression calls a function that {@link #isVolatile}. */
    public boolean hasVolatileCall() {
        return hasVolatileCall;
    }

    public Scope.Layout layout(int terms) {
        return new Scope.Layout(terms, variables, caches);
    }

    /** Sets whether the following expressions decide what a mutation writes, and so fail on evident mistakes. */
    public void setWriting(boolean isWriting) {
        this.isWriting = isWriting;
    }

    boolean isWriting() {
        return isWriting;
    }

    String text() {
        return text;
    }

    int newCache() {
        return caches++;
    }

    /** Declares a read of a document, and returns its {@link LargeFields#uncountedBytes}. */
    private int newRead() {
        return LargeFields.uncountedBytes(++reads);
    }

    /** Declares a function call, and returns its number, from 1. */
    int newCall() {
        return ++functionCalls;
    }

    boolean isForFilter() {
        return isForFilter;
    }

    void needVariables(int count) {
        variables = Math.max(variables, count);
    }

    /** Declares that the current node is not constant, whatever its children are. */
    void markUnknown() {
        unknowns++;
    }

    /** Declares that the current node binds or reads the variable of a loop. */
    void markVariable() {
        unknowns++;
        variableReads++;
    }

    /** Returns whether the expression reads no row. It may read parameters, which differ between executions. */
    public static boolean isRowIndependent(Expression expression) {
        return !Trees.any(
                expression,
                node -> node instanceof Expression.Field
                        || node instanceof Expression.Unqualified
                        || node instanceof Expression.WholeDocument
                        || node instanceof Expression.Variable
                        || node instanceof Expression.GroupKey
                        || node instanceof Expression.AggregateValue);
    }

    /** Returns whether the expression's value can change with time although the documents do not. */
    public static boolean readsTheClock(Expression expression) {
        return Trees.any(expression, node -> node instanceof Expression.Call call && isVolatile(call));
    }

    /** Returns whether the function may return a different value in each execution. */
    public static boolean isVolatile(Expression.Call call) {
        Function function = Functions.find(call.name());
        return function == null ? PeerFunction.find(call.name()) != null : !function.deterministic();
    }

    QueryException error(ErrorCode code, String message, Expression at) {
        return QueryException.at(code, message, text, at.at());
    }

    /** Adds a position in the statement to an error that has none. */
    QueryException placed(IbidException error, int at) {
        return error instanceof QueryException query && query.place() != null
                ? query
                : QueryException.at(
                        error.code(),
                        error instanceof QueryException query ? query.bareText() : message(error),
                        text,
                        at,
                        error);
    }

    private static String message(IbidException error) {
        return error.getMessage() == null ? error.code().text() : error.getMessage();
    }

    public Evaluator compile(Expression expression) {
        int before = unknowns;
        int argumentsBefore = argumentReads;
        int variablesBefore = variableReads;
        Evaluator evaluator = node(expression);
        int ownVariables = loops.isInsideLoop() ? 0 : variableReads - variablesBefore;
        boolean readsOnlyArguments = unknowns - before == argumentReads - argumentsBefore + ownVariables;
        // A filter's caches outlive its memory account.
        if (unknowns != before && readsOnlyArguments && !isForFilter && isCostly(expression)) {
            return new EvaluatedOnce(evaluator, newCache());
        }
        if (unknowns != before || evaluator instanceof Evaluator.Constant || folding.isExhausted()) {
            return evaluator;
        }
        try {
            return new Evaluator.Constant(evaluator.evaluate(quiet ? newConstants() : constants));
        } catch (IbidException failure) {
            // The failure is an error of the statement only if the expression is ever evaluated.
            return evaluator;
        }
    }

    /** Returns whether the work can grow with an argument. A {@link FunctionCall} keeps its result by itself. */
    private static boolean isCostly(Expression expression) {
        return expression instanceof Expression.Quantified
                || expression instanceof Expression.ArrayComprehension
                || expression instanceof Expression.ObjectComprehension
                || expression instanceof Expression.ArrayLiteral
                || expression instanceof Expression.ObjectLiteral
                || expression instanceof Expression.Cast
                || expression instanceof Expression.Match
                || (expression instanceof Expression.Call call && call.name().equalsIgnoreCase("regexp_like"));
    }

    /**
     * Compiles an expression whose value a mutation stores. See {@link GivenValue}.
     *
     * @param isDocument whether the value is a whole document, whose absence has an error of its own
     */
    public Evaluator compileStored(Expression expression, boolean isDocument) {
        isStoring = true;
        Evaluator evaluator = isDocument ? compile(expression) : compilePart(expression);
        isStoring = false;
        return evaluator;
    }

    /** Compiles an element of an array, or the value of an object's field. */
    Evaluator compilePart(Expression expression) {
        if (!isStoring || !GivenValue.isCalculated(expression)) {
            return compile(expression);
        }
        constants.lastMisuse = null;
        Evaluator evaluator = compile(expression);
        return new GivenValue(evaluator, constants.lastMisuse, text, expression.at());
    }

    /** Compiles an expression that has been compiled before, without repeating its warnings. */
    public Evaluator compileWithoutWarnings(Expression expression) {
        quiet = true;
        Evaluator evaluator = compile(expression);
        quiet = false;
        return evaluator;
    }

    List<Evaluator> compileAll(List<Expression> expressions) {
        List<Evaluator> evaluators = new ArrayList<>(expressions.size());
        for (Expression expression : expressions) {
            evaluators.add(compile(expression));
        }
        return evaluators;
    }

    private Evaluator node(Expression expression) {
        return switch (expression) {
            case Expression.Literal literal -> new Evaluator.Constant(literal.value());
            case Expression.Parameter parameter -> parameter(parameter);
            case Expression.Field field -> field(field);
            case Expression.Unqualified field -> {
                unknowns++;
                yield new UnqualifiedField(field, text, newRead());
            }
            case Expression.WholeDocument document -> {
                unknowns++;
                int term = document.term();
                int uncountedBytes = newRead();
                yield scope -> scope.document(term, uncountedBytes);
            }
            case Expression.Variable variable -> {
                markVariable();
                int slot = variable.slot();
                yield scope -> scope.visit(scope.variables[slot]);
            }
            case Expression.GroupKey key -> {
                unknowns++;
                int index = key.index();
                yield scope -> scope.groupKeys[index];
            }
            case Expression.AggregateValue value -> {
                unknowns++;
                int index = value.index();
                yield scope -> scope.aggregates[index];
            }
            case Expression.Member member -> {
                Evaluator base = compile(member.base());
                String name = member.name();
                yield scope -> Navigation.member(base.evaluate(scope), name);
            }
            case Expression.Keyed keyed -> {
                Evaluator base = compile(keyed.base());
                Evaluator key = compileKey(keyed.key());
                yield scope ->
                        Navigation.member(base.evaluate(scope), keyed.key().requireKey(key.evaluate(scope), text));
            }
            case Expression.Subscript subscript -> {
                Evaluator base = compile(subscript.base());
                long index = subscript.index();
                yield scope -> Navigation.element(base.evaluate(scope), index);
            }
            case Expression.Negation negation -> {
                Evaluator operand = compile(negation.operand());
                yield scope -> {
                    Value value = operand.evaluate(scope);
                    return Truth.isAbsent(value) ? value : scope.calculated(Arithmetic.negate(value));
                };
            }
            case Expression.Not not -> {
                Evaluator operand = compile(not.operand());
                yield scope -> Truth.not(operand.evaluate(scope));
            }
            case Expression.Operation operation -> operators.operation(operation);
            case Expression.And and -> operators.and(and.operands());
            case Expression.Or or -> operators.or(or.operands());
            case Expression.Xor xor -> operators.xor(xor.operands());
            case Expression.IsNull test -> {
                Evaluator operand = compile(test.operand());
                boolean negated = test.negated();
                yield scope -> Value.of(Truth.isNull(operand.evaluate(scope)) != negated);
            }
            case Expression.IsMissing test -> {
                Evaluator operand = compile(test.operand());
                boolean negated = test.negated();
                yield scope -> Value.of(Truth.isMissing(operand.evaluate(scope)) != negated);
            }
            case Expression.InList in -> negated(operators.inList(in), in.negated());
            case Expression.InArray in -> negated(operators.inArray(in), in.negated());
            case Expression.Between between -> negated(operators.between(between), between.negated());
            case Expression.Match match -> negated(calls.match(match), match.negated());
            case Expression.Case choice -> loops.choice(choice);
            case Expression.Cast cast -> operators.cast(cast);
            case Expression.Call call -> {
                hasVolatileCall |= isVolatile(call);
                yield switch (call.name()) {
                    case "unsaved" -> unsaved(call);
                    case "object_put" -> loops.objectPut(call, calls.call(call));
                    default -> calls.call(call);
                };
            }
            case Expression.Quantified quantified -> loops.quantified(quantified);
            case Expression.ArrayComprehension array -> loops.array(array);
            case Expression.ObjectComprehension object -> loops.object(object);
            case Expression.ArrayLiteral array -> loops.arrayLiteral(array);
            case Expression.ObjectLiteral object -> loops.objectLiteral(object);
            case Expression.OuterValue outer -> {
                unknowns++;
                int slot = outer.slot();
                yield scope -> scope.visit(scope.outerValues.get(slot));
            }
            case Expression.SubqueryCall call -> subquery(call);
            case Expression.Subquery subquery -> throw new AssertionError("unbound " + subquery.text());
            case Expression.Names names -> throw new AssertionError("unbound " + names);
            case Expression.Aggregate aggregate -> throw new AssertionError("ungrouped " + aggregate);
        };
    }

    private static Evaluator negated(Evaluator evaluator, boolean negated) {
        return negated ? scope -> Truth.not(evaluator.evaluate(scope)) : evaluator;
    }

    private Evaluator subquery(Expression.SubqueryCall call) {
        unknowns++;
        int index = call.index();
        List<Evaluator> arguments = compileAll(call.arguments());
        return scope -> {
            List<Value> values = new ArrayList<>(arguments.size());
            for (Evaluator argument : arguments) {
                values.add(argument.evaluate(scope));
            }
            return scope.subqueries.valueOf(index, values);
        };
    }

    private Evaluator parameter(Expression.Parameter parameter) {
        unknowns++;
        argumentReads++;
        parameterPlaces.putIfAbsent(parameter.name(), parameter.at());
        int slot = parameterSlots.computeIfAbsent(parameter.name(), name -> parameterSlots.size());
        return scope -> scope.visit(scope.parameters[slot]);
    }

    private Evaluator field(Expression.Field field) {
        unknowns++;
        int term = field.term();
        Path path = field.path();
        if (!path.keys().getFirst().equals("_id")) {
            int uncountedBytes = newRead();
            return scope -> scope.field(term, path, uncountedBytes);
        }
        return scope -> {
            Row row = scope.rows[term];
            return row == null ? Value.MISSING : Navigation.follow(row.id(), path, 1);
        };
    }

    /**
     * A field without an alias in a join. Documents have no schema, so only the current rows show which term has the
     * field.
     */
    private static final class UnqualifiedField implements Evaluator {
        private final Path head;
        private final Path path;
        private final int terms;
        private final int at;
        private final int uncountedBytes;
        private final String text;

        UnqualifiedField(Expression.Unqualified field, String text, int uncountedBytes) {
            this.uncountedBytes = uncountedBytes;
            path = field.path();
            head = Path.of(path.key(0));
            terms = field.terms();
            at = field.at();
            this.text = text;
        }

        @Override
        public Value evaluate(Scope scope) {
            Value found = Value.MISSING;
            for (int i = 0; i < terms; i++) {
                Value value = scope.field(i, head, uncountedBytes);
                if (value instanceof Value.Missing) {
                    continue;
                }
                if (!(found instanceof Value.Missing)) {
                    throw QueryException.at(QUERY_EVALUATION, "Ambiguous reference to field: " + path.key(0), text, at);
                }
                found = value;
            }
            return Navigation.follow(found, path, 1);
        }
    }
}
