package io.ibid.core.query;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.access.FieldUse;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Rows;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.StructRow;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Compiler;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.function.Truth;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.preparation.Binder;
import io.ibid.core.query.preparation.KeyClauses;
import io.ibid.core.query.preparation.Preparation;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Notation;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.query.syntax.Printer;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.MerkleSet;
import io.ibid.core.value.OrderedKey;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Consumer;
import java.util.function.Function;

/**
 * {@code SELECT column FROM collection [WHERE condition] [ORDER BY keys]} with its arguments bound. Each document is
 * evaluated alone and within the limits of a subscription, so no document's content can make the query fail. Immutable.
 */
public final class ColumnQuery implements RowFilter {
    /** The parameter whose argument is the time of the login. */
    public static final String LOGIN_TIME = "now";

    private static final int STEPS_PER_DOCUMENT = 16;

    /** A lookup offers the planner no test of a larger set, whose planning would cost more than it saves. */
    private static final int PLANNED_VALUES = 64;

    private final CompiledColumn compiled;
    private final Value.Struct arguments;
    private final Map<String, MerkleSet> sets;
    private final long clockMs;

    /** The operands with the present arguments, each bound at its first use. */
    private final ConcurrentHashMap<Operand, ConditionFilter> filters = new ConcurrentHashMap<>();

    /** A compiled expression on the documents of the query. */
    public static final class Operand {
        private final Expression written;
        private final Expression bound;
        private final ConditionFilter filter;
        private final FieldUse read;

        private Operand(Expression written, Term term, String text, Value.Struct arguments, ClockParameter clock) {
            this.written = written;
            this.bound = new Preparation(text, StatementOptions.FLEXIBLE)
                    .binder(List.of(term))
                    .bind(written, "a set");
            this.filter = compile(bound, text, arguments, clock);
            this.read = FieldUse.of(0, List.of(Binder.resolveKeys(bound, text, arguments)));
        }

        public FieldUse read() {
            return read;
        }
    }

    private record SortKey(Operand key, boolean isDescending) {}

    /**
     * What does not change with the sets and the time.
     *
     * @param timeless the condition, with each test of the time taken as passed
     */
    private record CompiledColumn(
            String text,
            Term term,
            ClockParameter clock,
            boolean readsClock,
            Operand condition,
            Operand timeless,
            Operand column,
            List<SortKey> order,
            FieldUse read) {}

    /**
     * Compiles the query at the time 0. Each argument that is an array counts as a set.
     *
     * @throws IbidException if the text has another form, or fails with these arguments whatever the documents are
     */
    public ColumnQuery(String text, Value.Struct given) {
        Command.Select select = parse(text);
        Command.Projection.Column selected =
                (Command.Projection.Column) select.projections().getFirst();
        Preparation preparation = new Preparation(text, StatementOptions.FLEXIBLE);
        Term term = preparation.term(Objects.requireNonNull(select.from()));
        if (term.system()) {
            throw unsupported("it may not read a system collection");
        }
        ClockParameter clock = new ClockParameter(unusedName("clock", text));
        List<Expression> all = new ArrayList<>();
        all.add(clock.replaceCalls(select.where() == null ? new Expression.Literal(0, Value.TRUE) : select.where()));
        all.add(clock.replaceCalls(selected.expression()));
        for (Command.OrderTerm sorted : select.range().order()) {
            Expression numbered = KeyClauses.column(sorted.key(), select);
            all.add(clock.replaceCalls(numbered == null ? withoutAlias(sorted.key(), selected) : numbered));
        }
        Expression whole = new Expression.And(0, all);
        FieldUse read = FieldUse.of(0, List.of(preparation.binder(List.of(term)).bind(whole, "a set")));
        this.clockMs = 0;
        this.arguments = given.with(clock.name(), Value.of(clockMs));
        // A subscription rejects the functions whose results can change without a change of the document.
        SubscriptionQuery.prepare("SELECT *" + fromWhere(term, whole), StatementOptions.FLEXIBLE, arguments);

        Function<Expression, Operand> operand = written -> new Operand(written, term, text, arguments, clock);
        List<SortKey> order = new ArrayList<>();
        for (Command.OrderTerm sorted : select.range().order()) {
            order.add(new SortKey(operand.apply(all.get(2 + order.size())), sorted.descending()));
        }
        Operand condition = operand.apply(all.getFirst());
        Operand timeless = clock.readsAnyTime(condition.written)
                ? operand.apply(clock.assume(condition.written, true))
                : condition;
        this.compiled = new CompiledColumn(
                text, term, clock, clock.isIn(whole), condition, timeless, operand.apply(all.get(1)), order, read);
        this.sets = new TreeMap<>();
        setsIn(whole).forEach(name -> sets.put(name, MerkleSet.of(((Value.Array) given.get(name)).elements())));
    }

    private ColumnQuery(ColumnQuery same, Value.Struct given, Map<String, MerkleSet> sets, long clockMs) {
        this.compiled = same.compiled;
        this.sets = sets;
        this.clockMs = clockMs;
        Value.Struct changed = given.with(compiled.clock.name(), Value.of(clockMs));
        for (Map.Entry<String, MerkleSet> set : sets.entrySet()) {
            changed = changed.with(set.getKey(), new Value.Array(set.getValue().values()));
        }
        this.arguments = changed;
    }

    /** Returns the query with other sets and another time; this object if it reads nothing that differs. It compiles nothing. */
    public ColumnQuery with(Function<String, MerkleSet> values, long nowMs) {
        Map<String, MerkleSet> next = new TreeMap<>();
        sets.keySet().forEach(name -> next.put(name, values.apply(name)));
        long nextMs = readsClock() ? nowMs : 0;
        return next.equals(sets) && nextMs == clockMs ? this : new ColumnQuery(this, arguments, next, nextMs);
    }

    /** Returns the query in which both {@code clock()} and a parameter have this time. */
    public ColumnQuery atTime(String parameter, long timeMs) {
        return new ColumnQuery(this, arguments.with(parameter, Value.of(timeMs)), sets, timeMs);
    }

    private static String unusedName(String wanted, String text) {
        int number = 0;
        while (text.contains(wanted + number)) {
            number++;
        }
        return wanted + number;
    }

    /**
     * Returns the syntax tree, which has a FROM term and one column.
     *
     * @throws IbidException if the text has another form
     */
    public static Command.Select parse(String text) {
        if (!(Parser.parse(text, Parser.SHALLOW) instanceof Command.Select select)
                || select.projections().size() != 1
                || !(select.projections().getFirst() instanceof Command.Projection.Column)) {
            throw unsupported("it must SELECT exactly one column");
        }
        Command.FromTerm from = select.from();
        if (from == null || !select.joins().isEmpty()) {
            throw unsupported("it must read exactly one collection; use an earlier set in place of a JOIN");
        }
        if (select.grouping() != null
                || select.having() != null
                || select.range().limit() != null
                || select.range().offset() != null) {
            throw unsupported("it may have WHERE and ORDER BY, but no GROUP BY, HAVING, LIMIT or OFFSET");
        }
        if (select.directive() != null
                || !from.hints().isEmpty()
                || !from.collection().definitions().isEmpty()) {
            throw unsupported("it may have no directive, USE clause or type definition");
        }
        return select;
    }

    private static Expression withoutAlias(Expression node, Command.Projection.Column column) {
        if (node instanceof Expression.Names(int at, List<String> names)
                && names.getFirst().equals(column.alias())) {
            Expression path = column.expression();
            for (String name : names.subList(1, names.size())) {
                path = new Expression.Member(at, path, name);
            }
            return path;
        }
        return Trees.mapChildren(node, child -> withoutAlias(child, column));
    }

    private static String fromWhere(Term term, Expression where) {
        StringBuilder out = new StringBuilder(" FROM ");
        Notation.name(out, term.collection());
        Notation.name(out.append(" AS "), term.alias());
        return out.append(" WHERE ").append(Printer.print(where)).toString();
    }

    /**
     * Also tries each call with empty strings for the document's values. A call that fails even then, as with an invalid
     * pattern, would fail for every document, and that must not look like an empty result.
     */
    private static ConditionFilter compile(
            Expression bound, String text, Value.Struct arguments, ClockParameter clock) {
        Expression blank = new Expression.Literal(0, Value.of(""));
        Trees.any(bound, node -> {
            if (node instanceof Expression.Call || node instanceof Expression.Match) {
                Expression probe = Trees.mapChildren(node, child -> Compiler.isRowIndependent(child) ? child : blank);
                new ConditionFilter(probe, text, arguments).evaluate(StructRow.of(Value.Struct.EMPTY, Typing.FLEXIBLE));
            }
            return false;
        });
        return new ConditionFilter(bound, text, arguments, clock.times());
    }

    private static IbidException unsupported(String cause) {
        return new IbidException(ErrorCode.QUERY_UNSUPPORTED, cause);
    }

    public String collection() {
        return compiled.term.collection();
    }

    /** Returns the parts of a document that the query reads. */
    public FieldUse read() {
        return compiled.read;
    }

    /** Returns the condition as it is written, with a parameter in place of {@code clock()}. */
    public Expression where() {
        return compiled.condition.written;
    }

    public Operand selected() {
        return compiled.column;
    }

    /** Compiles a part of {@link #where} that stands outside of all loops. */
    public Operand operand(Expression part) {
        return new Operand(part, compiled.term, compiled.text, arguments, compiled.clock);
    }

    /** Returns the sets that a part of {@link #where} names. */
    public Set<String> setsIn(Expression part) {
        Set<String> names = new TreeSet<>(SetCondition.setsOf(part));
        names.removeIf(name -> !(arguments.get(name) instanceof Value.Array));
        return names;
    }

    public MerkleSet valuesOf(String set) {
        return Objects.requireNonNull(sets.get(set));
    }

    public boolean readsClock() {
        return compiled.readsClock;
    }

    public boolean readsClock(Expression part) {
        return compiled.clock.isIn(part);
    }

    /** Returns whether the column or the order reads the time. */
    public boolean selectsByClock() {
        return readsClock(compiled.column.written)
                || compiled.order.stream().anyMatch(sorted -> readsClock(sorted.key.written));
    }

    public long clockMs() {
        return clockMs;
    }

    /** See {@link SubscriptionQuery#criteria}. They hold at every time. */
    public List<List<Criterion>> criteria() {
        return SetCondition.criteriaOf(compiled.timeless.bound, compiled.text, arguments);
    }

    /** Returns true only if both have the same {@link #criteria}. */
    public boolean differsOnlyInTime(ColumnQuery other) {
        return compiled.condition.equals(other.compiled.condition) && sets.equals(other.sets);
    }

    @Override
    public boolean matches(Row row) {
        return Truth.isTrue(evaluate(compiled.condition, row));
    }

    /** Returns false only if the document matches at no time. */
    public boolean mayMatch(Row row) {
        return Truth.isTrue(evaluateOr(Value.TRUE, compiled.timeless, row));
    }

    /** Returns the column's value, or MISSING if it cannot be evaluated for this document. */
    public Value column(Row row) {
        return evaluate(compiled.column, row);
    }

    /** Returns bytes that sort as the document does, as far as the first {@code bytesPerKey} of each key decide that. */
    public byte[] sortKey(Row row, int bytesPerKey) {
        ByteWriter out = new ByteWriter();
        for (SortKey sorted : compiled.order) {
            byte[] key = OrderedKey.encode(evaluate(sorted.key(), row));
            for (int i = 0; i < Math.min(key.length, bytesPerKey); i++) {
                out.u8((sorted.isDescending() ? ~key[i] : key[i]) & 0xff);
            }
        }
        return out.toByteArray();
    }

    /** Returns MISSING if the operand cannot be evaluated for this document. */
    public Value evaluate(Operand operand, Row row) {
        return evaluateOr(Value.MISSING, operand, row);
    }

    private Value evaluateOr(Value failed, Operand operand, Row row) {
        ConditionFilter expression = filters.computeIfAbsent(
                operand, unbound -> unbound.filter.withArguments(arguments, SetCondition.stepsFor(sets.values())));
        try {
            return expression.evaluate(row);
        } catch (IbidException failure) {
            if (isOfStore(failure)) {
                throw failure;
            }
            return failed;
        }
    }

    private static boolean isOfStore(IbidException failure) {
        return failure.code() == ErrorCode.STORE_BACKEND
                || failure.code() == ErrorCode.STORE_CORRUPT
                || failure.code() == ErrorCode.STORE_CLOSED;
    }

    /**
     * Visits at least the documents that match at some time, through an index if one fits. It may visit one twice.
     *
     * @param onStep called for about each document that is read; it may throw
     * @throws IbidException if the store cannot be read
     */
    public void forEachCandidate(Source source, Runnable onStep, Consumer<DocumentId> visitor) {
        visit(compiled.timeless.written, arguments, source, onStep, visitor);
    }

    /** As {@link #forEachCandidate}, for the documents whose key is one of these values. It reads no large set. */
    public void forEachCandidateWith(
            Operand key, MerkleSet values, Source source, Runnable onStep, Consumer<DocumentId> visitor) {
        Expression.Parameter wanted = new Expression.Parameter(0, unusedName("wanted", compiled.text));
        Expression timeless = compiled.timeless.written;
        List<Expression> tests = new ArrayList<>();
        tests.add(new Expression.InArray(0, key.written, /* negated= */ false, wanted));
        Value.Struct small = arguments.with(wanted.name(), new Value.Array(values.values()));
        Set<String> large = new TreeSet<>(sets.keySet());
        large.removeIf(set -> valuesOf(set).size() <= PLANNED_VALUES);
        for (String set : large) {
            small = small.with(set, Value.Array.EMPTY);
        }
        for (Expression test : timeless instanceof Expression.And and ? and.operands() : List.of(timeless)) {
            if (setsIn(test).stream().noneMatch(large::contains)) {
                tests.add(test);
            }
        }
        visit(tests.size() == 1 ? tests.getFirst() : new Expression.And(0, tests), small, source, onStep, visitor);
    }

    private void visit(
            Expression where, Value.Struct values, Source source, Runnable onStep, Consumer<DocumentId> visitor) {
        Limits limits = new ReportingLimits(new FilterLimits(STEPS_PER_DOCUMENT * source.count(collection())), onStep);
        String query = "SELECT _id" + fromWhere(compiled.term, where);
        try (Result ids = Statement.prepare(query, StatementOptions.FLEXIBLE).execute(source, values, limits)) {
            for (ResultRow id = ids.next(); id != null; id = ids.next()) {
                visitor.accept(DocumentId.of(id.value().get("_id")));
            }
            return;
        } catch (IbidException failure) {
            if (isOfStore(failure)) {
                throw failure;
            }
        }
        // One document can fail a statement, but not a scan that tests each document alone.
        try (Rows rows = source.scan(collection(), Typing.FLEXIBLE)) {
            for (Row row = rows.next(); row != null; row = rows.next()) {
                onStep.run();
                if (mayMatch(row)) {
                    visitor.accept(row.documentId());
                }
            }
        }
    }

    private record ReportingLimits(Limits limits, Runnable onStep) implements Limits {
        @Override
        public void check() {
            onStep.run();
            limits.check();
        }

        @Override
        public void spend(long steps) {
            limits.spend(steps);
        }

        @Override
        public boolean reserve(long bytes) {
            return limits.reserve(bytes);
        }

        @Override
        public void release(long bytes) {
            limits.release(bytes);
        }

        @Override
        public long nowMs() {
            return limits.nowMs();
        }
    }
}
