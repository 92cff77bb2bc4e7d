package io.ibid.core.query;

import static io.ibid.core.error.ErrorCode.QUERY_PARAMETER;
import static io.ibid.core.error.ErrorCode.QUERY_UNSUPPORTED;
import static io.ibid.core.error.ErrorCode.STORE_TRANSACTION_READ_ONLY;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.access.Selection;
import io.ibid.core.query.data.DocumentAccess;
import io.ibid.core.query.data.HuskSource;
import io.ibid.core.query.data.RestrictedSource;
import io.ibid.core.query.data.RestrictedTarget;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Warning;
import io.ibid.core.query.execution.Adviser;
import io.ibid.core.query.execution.AliasCheck;
import io.ibid.core.query.execution.Execution;
import io.ibid.core.query.execution.ProcedureExecution;
import io.ibid.core.query.execution.Procedures;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.execution.Schema;
import io.ibid.core.query.execution.SchemaExecution;
import io.ibid.core.query.execution.Settings;
import io.ibid.core.query.execution.SettingsExecution;
import io.ibid.core.query.execution.Storable;
import io.ibid.core.query.explain.Profile;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.expression.Warnings;
import io.ibid.core.query.function.PeerFunction;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.preparation.ArrayArgument;
import io.ibid.core.query.preparation.DoubtfulName;
import io.ibid.core.query.preparation.PlannedSubquery;
import io.ibid.core.query.preparation.Preparation;
import io.ibid.core.query.preparation.Program;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Objects;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One DQL statement, parsed, bound and planned. Immutable and thread-safe. It depends only on its text and options, so
 * it can be cached under them, and executed any number of times with different arguments.
 */
public final class Statement {
    private final String text;
    private final StatementOptions options;
    private final Program program;
    private final List<PlannedSubquery> subqueries;
    private final List<DoubtfulName> doubtfulNames;
    private final boolean hasNestedSubquery;
    private final boolean isVolatile;
    private final boolean readsHusks;
    private final StatementKind kind;
    private final StatementKind innerKind;
    private final boolean forServers;
    private final Scope.Layout layout;
    private final String[] parameters;
    private final int[] parameterPlaces;
    private final List<Expression.Parameter> keys;
    private final List<PeerFunction> peerFunctions;
    private final Warnings warnings;
    private final List<ArrayArgument> arrayArguments;
    private final List<String> collections;
    private final List<String> systemCollections;
    /** Null for a statement that may read and write everything. */
    private final @Nullable DocumentAccess access;

    private Statement(String text, StatementOptions options, Parser.Parsed parsed, boolean observed) {
        Command command = parsed.command();
        Preparation preparation = new Preparation(text, options, observed);
        parsed.warnings().forEach(preparation.warnings()::add);
        this.text = text;
        this.options = options;
        program = preparation.program(command);
        subqueries = preparation.subqueries();
        doubtfulNames = preparation.doubtfulNames();
        hasNestedSubquery = preparation.hasNestedSubquery();
        isVolatile = preparation.compiler().hasVolatileCall();
        readsHusks = preparation.readsHusks();
        StatementKind written = StatementKind.of(command);
        kind = preparation.isProfiled() ? written.profiled() : written;
        innerKind = StatementKind.of(command.inner());
        forServers = preparation.isForServers();
        int terms = program.selections().isEmpty() ? 1 : 0;
        for (Selection selection : program.selections()) {
            terms = Math.max(terms, selection.terms().size());
        }
        layout = preparation.compiler().layout(terms);
        LinkedHashMap<String, Integer> places = preparation.compiler().parameters();
        parameters = places.keySet().toArray(new String[0]);
        parameterPlaces = new int[parameters.length];
        for (int i = 0; i < parameters.length; i++) {
            parameterPlaces[i] = Objects.requireNonNull(places.get(parameters[i]));
        }
        keys = preparation.compiler().keys();
        peerFunctions = preparation.compiler().peerFunctions();
        warnings = preparation.warnings();
        arrayArguments = preparation.arrayArguments();
        collections = collections(program, subqueries, false);
        systemCollections = collections(program, subqueries, true);
        access = null;
    }

    private Statement(Statement prepared, DocumentAccess access) {
        text = prepared.text;
        options = prepared.options;
        program = prepared.program;
        subqueries = prepared.subqueries;
        doubtfulNames = prepared.doubtfulNames;
        hasNestedSubquery = prepared.hasNestedSubquery;
        isVolatile = prepared.isVolatile;
        readsHusks = prepared.readsHusks;
        kind = prepared.kind;
        innerKind = prepared.innerKind;
        forServers = prepared.forServers;
        layout = prepared.layout;
        parameters = prepared.parameters;
        parameterPlaces = prepared.parameterPlaces;
        keys = prepared.keys;
        peerFunctions = prepared.peerFunctions;
        warnings = prepared.warnings;
        arrayArguments = prepared.arrayArguments;
        collections = prepared.collections;
        systemCollections = prepared.systemCollections;
        this.access = access;
    }

    /**
     * Parses and plans a statement.
     *
     * @throws QueryException {@code query/invalid} for a syntax error, {@code query/unsupported} for a known but
     *     unsupported clause, {@code query/evaluation} for a semantic error
     */
    public static Statement prepare(String text, StatementOptions options) {
        return new Statement(text, options, Parser.parseWithWarnings(text), false);
    }

    /**
     * Returns the kind of a statement, without binding or planning it.
     *
     * @throws QueryException {@code query/invalid} for a syntax error
     */
    public static StatementKind kindOf(String text) {
        return StatementKind.of(Parser.parse(text));
    }

    /** Plans a command that was derived from a parsed one. The text is used only for messages. */
    static Statement of(String text, StatementOptions options, Command command) {
        return new Statement(text, options, new Parser.Parsed(command, List.of()), false);
    }

    /** Returns the statement as observers run it, in which the rows of a join carry their composite {@code _id}. */
    Statement observed() {
        return isJoin()
                ? new Statement(text, options, Parser.parseWithWarnings(text), true).restrictedLike(this)
                : this;
    }

    /**
     * Returns this statement for a restricted credential. With any source or transaction, it sees only the readable
     * documents and fails on a forbidden write. This instance stays unrestricted, so a cache can share it between
     * credentials.
     */
    public Statement restrictedTo(DocumentAccess access) {
        return new Statement(this, access);
    }

    /** Returns this statement with the restrictions of the statement that it was derived from. */
    Statement restrictedLike(Statement original) {
        return original.access == null ? this : restrictedTo(original.access);
    }

    public boolean mayRead(String collection, Row row) {
        return access == null || access.mayRead(collection, row.documentId());
    }

    boolean isRestricted() {
        return access != null;
    }

    /** Returns the logical plan of a SELECT. */
    Selection selection() {
        return program.selections().getFirst();
    }

    List<PlannedSubquery> subqueries() {
        return subqueries;
    }

    boolean hasNestedSubquery() {
        return hasNestedSubquery;
    }

    /** Returns whether the result can change although no document does. */
    public boolean isVolatile() {
        return isVolatile;
    }

    boolean readsHusks() {
        return readsHusks;
    }

    List<DoubtfulName> doubtfulNames() {
        return doubtfulNames;
    }

    /** See {@link AliasCheck}. */
    void checkAliases(Supplier<Source> readable, Scope scope) {
        if (!doubtfulNames.isEmpty()) {
            new AliasCheck(program, readable.get(), scope, text).run(doubtfulNames);
        }
    }

    /** Returns the part of a source that this statement reads. */
    Source restricted(Source source, Limits limits) {
        Source selected = readsHusks ? new HuskSource(source.withHusks(), limits) : source;
        return access == null ? selected : new RestrictedSource(selected, access, limits);
    }

    /** Returns whether the statement joins collections. It can then be executed only if suitable indexes exist. */
    public boolean isJoin() {
        return program.selections().stream()
                        .anyMatch(selection -> !selection.joins().isEmpty())
                || subqueries.stream()
                        .anyMatch(subquery -> !subquery.selection().joins().isEmpty());
    }

    /** Returns whether the statement is a SELECT that looks up one id in a user collection. */
    public boolean isReadById() {
        return program instanceof Program.Select(Selection selection)
                && selection.joins().isEmpty()
                && subqueries.isEmpty()
                && !selection.access().term().system()
                && selection.access().ids() instanceof Plan.Ids.One;
    }

    /**
     * Estimates the heap size of the statement with its plan. Both grow with the text, fastest for lists of short
     * literals.
     */
    public long memoryBytes() {
        return memoryBytes(text);
    }

    public static long memoryBytes(String text) {
        return 2_048 + 48L * text.length();
    }

    public String text() {
        return text;
    }

    public StatementOptions options() {
        return options;
    }

    public StatementKind kind() {
        return kind;
    }

    public boolean isReadOnly() {
        return !kind.isMutation();
    }

    /** Returns the names of the parameters, without the colon, in the order of their appearance. */
    public List<String> parameters() {
        return List.of(parameters);
    }

    public boolean calls(PeerFunction function) {
        return peerFunctions.contains(function);
    }

    /** Returns the user collections that the statement reads, sorted. A mutation reads its target. */
    public List<String> collections() {
        return collections;
    }

    /** Returns the {@code system:} collections that the statement reads, sorted and without the namespace. */
    public List<String> systemCollections() {
        return systemCollections;
    }

    private static List<String> collections(Program program, List<PlannedSubquery> subqueries, boolean system) {
        List<Term> terms = new ArrayList<>();
        program.selections().forEach(selection -> terms.addAll(selection.terms()));
        subqueries.forEach(subquery -> terms.addAll(subquery.selection().terms()));
        Term written = program.inner().target();
        if (written != null) {
            terms.add(written);
        }
        TreeSet<String> names = new TreeSet<>();
        for (Term term : terms) {
            if (term.system() == system) {
                names.add(term.collection());
            }
        }
        return List.copyOf(names);
    }

    /** Returns whether the statement, or its inner statement, changes a {@code system:} collection. */
    public boolean changesSystemCollection() {
        Term target = program.inner().target();
        return target != null && target.system();
    }

    /** Returns the user collection that the statement writes, or null if it writes none. */
    public @Nullable String target() {
        Term target = program.target();
        return target == null || target.system() ? null : target.collection();
    }

    /**
     * Returns the kind of the inner statement of EXPLAIN, ADVISE or PROFILE, and otherwise this statement's own kind. A
     * caller that may not run that kind may not run this statement either.
     */
    public StatementKind innerKind() {
        return innerKind;
    }

    /**
     * Returns whether only a server accepts the statement. That holds for TOMBSTONE FROM, an old name of DELETE FROM.
     */
    public boolean isForServers() {
        return forServers;
    }

    /**
     * Runs a SELECT. Ids, bounds and system collections are read at once, and documents as the result is consumed.
     *
     * @throws QueryException {@code store/transaction-read-only} for a mutation, or the error of the execution
     */
    public Result execute(Source source, Value.Struct arguments, Limits limits) {
        if (kind.needs() != StatementKind.Needs.SOURCE) {
            throw isReadOnly()
                    ? QueryException.at(
                            QUERY_UNSUPPORTED,
                            kind.text() + " cannot be executed in a transaction, in an observer or on a snapshot",
                            text,
                            0)
                    : QueryException.withoutPosition(
                            STORE_TRANSACTION_READ_ONLY,
                            "A mutating DQL query was attempted using a read-only transaction.");
        }
        Scope scope = scope(arguments, limits);
        Source readable = restricted(source, limits);
        Execution execution = execution(arguments, scope, () -> readable);
        try {
            return switch (program) {
                case Program.Select select -> {
                    checkAliases(() -> readable, scope);
                    yield readsHusks ? execution.selectHusks(select, readable) : execution.select(select, readable);
                }
                case Program.Explain(Program shown) -> execution.explain(shown, readable);
                case Program.Advise advise -> new Adviser(kind, scope, readable, subqueries, text).advise(advise, null);
                default -> throw new AssertionError(program);
            };
        } catch (RuntimeException failure) {
            scope.releaseMemory();
            throw execution.withPrefix(failure);
        }
    }

    private Execution execution(Value.Struct arguments, Scope scope, Supplier<Source> source) {
        boolean profiled = kind == StatementKind.PROFILE || kind == StatementKind.PROFILED_MUTATION;
        return new Execution(
                text, arguments, scope, kind, profiled ? new Profile(scope.limits, text) : null, subqueries, source);
    }

    /** Runs a SELECT or a mutation inside a transaction. If it throws, the caller must undo the statement's writes. */
    public Result execute(Target target, Value.Struct arguments, Limits limits) {
        if (isReadOnly()) {
            return execute(target.source(), arguments, limits);
        }
        Scope scope = scope(arguments, limits);
        scope.isMutating = true;
        Target writable = access == null ? target : new RestrictedTarget(target, access, limits);
        Execution execution = execution(arguments, scope, writable::source);
        try {
            target.reportWorkTo(limits);
            checkAliases(writable::source, scope);
            requireComparable(arguments);
            return switch (program) {
                case Program.Insert insert -> execution.insert(insert, writable);
                case Program.Update update -> execution.update(update, writable);
                case Program.Remove remove -> execution.remove(remove, writable);
                default -> throw new AssertionError(program);
            };
        } catch (RuntimeException failure) {
            throw execution.withPrefix(failure);
        } finally {
            target.reportWorkTo(null);
            scope.releaseMemory();
        }
    }

    /** NaN is below every number, so {@code price > :limit} would select every document. */
    private void requireComparable(Value.Struct arguments) {
        if (program instanceof Program.Insert insert && insert.select() == null) {
            return;
        }
        for (String name : parameters) {
            Storable.requireNoNaN(arguments.get(name), name);
        }
    }

    /** Runs ADVISE AND PROVISION. The new indexes can be used once they are built, which may be after this returns. */
    public Result execute(Source source, Schema schema, Value.Struct arguments, Limits limits) {
        if (!(program instanceof Program.Advise advise)) {
            throw new AssertionError(kind + " advises nothing");
        }
        Scope scope = scope(arguments, limits);
        try {
            return new Adviser(kind, scope, restricted(source, limits), subqueries, text).advise(advise, schema);
        } finally {
            scope.releaseMemory();
        }
    }

    /** Runs SHOW or ALTER SYSTEM. */
    public Result execute(Settings settings, Value.Struct arguments, Limits limits) {
        if (kind.needs() != StatementKind.Needs.SETTINGS) {
            throw new AssertionError(kind + " is no statement about settings");
        }
        return new SettingsExecution(text, scope(arguments, limits), settings).run(program);
    }

    /** Runs EXECUTE FUNCTION. */
    public Result execute(Procedures procedures, Value.Struct arguments, Limits limits) {
        if (!(program instanceof Program.RequestSupportBundle call)) {
            throw new AssertionError(kind + " calls no function");
        }
        Scope scope = scope(arguments, limits);
        try {
            return ProcedureExecution.run(text, call, scope, procedures);
        } finally {
            scope.releaseMemory();
        }
    }

    /** Runs CREATE INDEX or DROP INDEX. A new index can be used once it is built, which may be after this returns. */
    public Result execute(Schema schema, Value.Struct arguments, Limits limits) {
        if (kind.needs() != StatementKind.Needs.SCHEMA) {
            throw new AssertionError(kind + " is no statement about indexes");
        }
        return new SchemaExecution(text, scope(arguments, limits), schema).run(program);
    }

    /**
     * Rejects arguments that are too large together, that lack a parameter, or that have the wrong shape.
     *
     * @throws QueryException {@code query/parameter} or {@code query/evaluation}
     */
    void requireArguments(Value.Struct arguments) {
        requireSizeWithinLimit(arguments);
        for (int i = 0; i < parameters.length; i++) {
            if (arguments.get(parameters[i]) instanceof Value.Missing) {
                throw QueryException.at(
                        QUERY_PARAMETER, "Parameter " + parameters[i] + " was not provided", text, parameterPlaces[i]);
            }
        }
        for (Expression.Parameter key : keys) {
            key.asKey(arguments, text);
        }
        for (ArrayArgument element : arrayArguments) {
            element.check(arguments, text);
        }
    }

    /** Returns the warnings about the text, which every run gives. */
    public List<Warning> textWarnings() {
        return warnings.list();
    }

    /** Returns the warnings of a run in which one further event has happened some times. */
    public List<Warning> textWarningsAnd(String event, long times) {
        Warnings all = new Warnings();
        all.addAll(warnings);
        all.count(event, times);
        return all.list();
    }

    Scope scopeWithoutWarnings(Value.Struct arguments, Limits limits) {
        requireArguments(arguments);
        Value[] values = new Value[parameters.length];
        for (int i = 0; i < values.length; i++) {
            values[i] = arguments.get(parameters[i]);
        }
        return new Scope(layout, values, limits);
    }

    private Scope scope(Value.Struct arguments, Limits limits) {
        Scope scope = scopeWithoutWarnings(arguments, limits);
        if (!warnings.isEmpty()) {
            scope.warnings().addAll(warnings);
        }
        return scope;
    }

    /** Returns the error for a caller that may not run this statement, or not in this context. */
    public QueryException refusal(String message) {
        return QueryException.at(QUERY_UNSUPPORTED, message, text, 0);
    }

    /**
     * Rejects every statement but SELECT, because an observer cannot watch it.
     *
     * @throws QueryException {@code query/unsupported}
     */
    public void requireObservable() {
        if (kind != StatementKind.SELECT) {
            throw QueryException.at(
                    QUERY_UNSUPPORTED, kind.text() + " cannot be observed; an observer needs a SELECT", text, 0);
        }
    }

    /** @throws IbidException {@code query/arguments-invalid} naming the limit */
    private static void requireSizeWithinLimit(Value.Struct arguments) {
        // Most arguments stay below the limit even at three bytes per char, so only the others are measured exactly.
        if (3 * Sizes.of(arguments) > QueryThreshold.ARGUMENT_BYTES.value()) {
            long bytes = Cbor.length(arguments);
            if (QueryThreshold.ARGUMENT_BYTES.isExceededBy(bytes)) {
                throw new IbidException(
                        ErrorCode.QUERY_ARGUMENTS_INVALID,
                        "The arguments are " + bytes + " bytes long; the limit is "
                                + QueryThreshold.ARGUMENT_BYTES.intValue() + " bytes per statement");
            }
        }
    }
}
