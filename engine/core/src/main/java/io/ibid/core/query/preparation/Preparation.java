package io.ibid.core.query.preparation;

import static io.ibid.core.error.ErrorCode.QUERY_EVALUATION;
import static io.ibid.core.error.ErrorCode.QUERY_INVALID;
import static io.ibid.core.error.ErrorCode.QUERY_UNSUPPORTED;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Compiler;
import io.ibid.core.query.expression.Warnings;
import io.ibid.core.query.plan.Directives;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Turns a parsed statement into its program, and holds the state that the binder and the planners share. One use. */
public final class Preparation {
    private final String text;
    private final StatementOptions options;
    private final Warnings warnings = new Warnings();
    private final List<ArrayArgument> arrayArguments = new ArrayList<>();

    /** The operands of the tests for NULL that have been bound. */
    private final List<Expression> nullTests = new ArrayList<>();

    private final Compiler compiler;
    private final SchemaTerms schemaTerms;
    private final boolean observed;
    private boolean isWriting;
    private boolean takesMissingForNull;
    private boolean profiled;
    private boolean readsHusks;
    private boolean advised;
    private boolean forServers;

    /** Null unless the text is a statement that may have subqueries. */
    private @Nullable SubqueryPlanner subqueryPlanner;

    public Preparation(String text, StatementOptions options) {
        this(text, options, false);
    }

    /** @param observed whether the statement is for an observer, whose rows are compared with earlier ones */
    public Preparation(String text, StatementOptions options, boolean observed) {
        this.observed = observed;
        this.text = text;
        this.options = options;
        this.schemaTerms = new SchemaTerms(text, options, warnings);
        this.compiler = new Compiler(text, warnings);
    }

    public Program program(Command command) {
        allowSubqueriesOf(command.inner());
        Program program = inner(command);
        compiler.finish();
        if (readsHusks
                && !(command.inner() instanceof Command.Select select
                        && select.joins().isEmpty()
                        && subqueries().isEmpty())) {
            throw error(QUERY_UNSUPPORTED, "#husks needs a SELECT without joins and subqueries", 0);
        }
        return program;
    }

    /** Lets the binders accept subqueries, if this kind of statement may have them. */
    void allowSubqueriesOf(Command command) {
        boolean mutates = StatementKind.of(command).isMutation();
        setWriting(mutates);
        subqueryPlanner = mutates || command instanceof Command.Select ? new SubqueryPlanner(this, mutates) : null;
    }

    /** See {@link SubqueryPlanner#beginReturning}. */
    void beginReturning(Term target) {
        setWriting(false);
        if (subqueryPlanner != null) {
            subqueryPlanner.beginReturning(target);
        }
    }

    private void setWriting(boolean isWriting) {
        this.isWriting = isWriting;
        compiler.setWriting(isWriting);
    }

    /** Returns whether the current clause decides what a mutation writes. */
    boolean isWriting() {
        return isWriting;
    }

    void addNullTest(Expression operand) {
        nullTests.add(operand);
    }

    int nullTestCount() {
        return nullTests.size();
    }

    /** Returns whether {@link #nullTestsSince} is binding an expression. */
    boolean takesMissingForNull() {
        return takesMissingForNull;
    }

    /**
     * Returns the other reading of an expression that has just been bound, or null if it has no test for NULL.
     *
     * @param count the {@link #nullTestCount} before that expression
     * @param binding binds the expression again
     */
    @Nullable
    NullTests nullTestsSince(int count, Supplier<Expression> binding) {
        if (nullTests.size() == count) {
            return null;
        }
        takesMissingForNull = true;
        Expression bound = binding.get();
        takesMissingForNull = false;
        return new NullTests(nullTests.get(count), new Compiled(bound, compiler.compileWithoutWarnings(bound)));
    }

    /** Returns the plan of a subquery that has been bound. */
    PlannedSubquery planOf(Expression.Subquery written) {
        return Objects.requireNonNull(subqueryPlanner).planOf(written);
    }

    /** Returns the subqueries at all depths, by their positions. */
    public List<PlannedSubquery> subqueries() {
        return subqueryPlanner == null ? List.of() : subqueryPlanner.planned();
    }

    public List<DoubtfulName> doubtfulNames() {
        return subqueryPlanner == null ? List.of() : subqueryPlanner.doubtfulNames();
    }

    public boolean hasNestedSubquery() {
        return subqueryPlanner != null && subqueryPlanner.hasNested();
    }

    boolean isObserved() {
        return observed;
    }

    /** Returns whether the directive {@code #husks} applies. */
    public boolean readsHusks() {
        return readsHusks;
    }

    /** Returns whether PROFILE or a directive requests a profile. */
    public boolean isProfiled() {
        return profiled;
    }

    /** Returns whether the statement is planned only for ADVISE, and is not run. */
    boolean isAdvised() {
        return advised;
    }

    /** Returns whether the statement uses a form that only servers accept. */
    public boolean isForServers() {
        return forServers;
    }

    private Program inner(Command command) {
        return switch (command) {
            case Command.Select select -> SelectPlanner.plan(this, select);
            case Command.Insert insert -> new MutationPlanner(this).insert(insert);
            case Command.Update update -> new MutationPlanner(this).update(update);
            case Command.Remove remove -> new MutationPlanner(this).remove(remove);
            case Command.SetParameter set -> setParameter(set);
            case Command.ResetParameter(int at, String name) ->
                new Program.ResetParameter(at, name == null ? null : name.toLowerCase(Locale.ROOT));
            case Command.Show(int at, String name, Command.ShowPattern pattern) ->
                new Program.Show(at, name == null ? null : name.toLowerCase(Locale.ROOT), pattern);
            case Command.Tombstone tombstone -> {
                forServers = true;
                warnings.add("TOMBSTONE FROM is an old name of DELETE FROM");
                yield new MutationPlanner(this).remove(tombstone.asRemove());
            }
            case Command.ExecuteFunction call -> executeFunction(call);
            case Command.CreateIndex create -> createIndex(create);
            case Command.DropIndex(int at, boolean ifExists, String name, Command.CollectionReference collection) ->
                new Program.DropIndex(at, indexed(collection), name, ifExists);
            case Command.Explain(int at, Command inner) -> new Program.Explain(inner(inner));
            case Command.Profile(int at, Command inner) -> {
                profiled = true;
                yield inner(inner);
            }
            case Command.Advise(int at, boolean provision, Command inner) -> {
                advised = true;
                yield new Program.Advise(
                        inner(inner), text.substring(inner.at()).strip(), provision);
            }
            case Command.RemoteQuery remote ->
                throw error(
                        QUERY_UNSUPPORTED,
                        "SYNC CONTEXT runs only on a server; send it to POST /api/v5/sync/remote_execute",
                        remote.at());
        };
    }

    private Program setParameter(Command.SetParameter set) {
        Expression value = set.value();
        Compiled compiled = value == null ? null : compiled(binder(List.of()).bindConstant(value, "ALTER SYSTEM"));
        return new Program.SetParameter(set.at(), set.name().toLowerCase(Locale.ROOT), compiled);
    }

    private Program executeFunction(Command.ExecuteFunction call) {
        String known = Program.RequestSupportBundle.NAME;
        if (!call.name().equalsIgnoreCase(known)) {
            throw error(
                    QUERY_EVALUATION,
                    "unknown function '" + call.name() + "'; EXECUTE FUNCTION knows only " + known,
                    call.at());
        }
        List<Expression> arguments = call.arguments();
        if (arguments.size() > 1) {
            throw error(QUERY_EVALUATION, known + " takes at most one argument", call.at());
        }
        Compiled given = arguments.isEmpty()
                ? null
                : compiled(binder(List.of()).bindConstant(arguments.getFirst(), "EXECUTE FUNCTION"));
        return new Program.RequestSupportBundle(call.at(), given);
    }

    private Program createIndex(Command.CreateIndex create) {
        List<IndexShape.Key> keys = new ArrayList<>();
        Set<Path> paths = new TreeSet<>();
        IndexShape.Kind kind = create.fulltext() ? IndexShape.Kind.FULLTEXT : IndexShape.Kind.ORDERED;
        for (Command.IndexKey key : create.keys()) {
            if (key.distinct()) {
                if (create.fulltext() || create.keys().size() > 1) {
                    throw error(
                            QUERY_UNSUPPORTED,
                            "DISTINCT must be the only key of an index that is not FULLTEXT",
                            key.at());
                }
                kind = IndexShape.Kind.ARRAY;
            }
            if (key.descending() && kind != IndexShape.Kind.ORDERED) {
                throw error(QUERY_UNSUPPORTED, "a full-text or array index has no order: remove DESC", key.at());
            }
            Path path = new Path(key.names());
            if (!paths.add(path)) {
                throw error(QUERY_EVALUATION, "the key " + path + " appears twice in the index", key.at());
            }
            keys.add(new IndexShape.Key(path, key.descending()));
        }
        Term term = term(new Command.FromTerm(create.at(), create.collection(), null, List.of()), create.directive());
        create.keys().forEach(key -> new DeclaredNames(text, List.of(term)).checkIndexKey(key, create.fulltext()));
        for (IndexShape.Key key : keys) {
            if (!create.fulltext() && term.typing().isList(key.path())) {
                warnings().add(key.path() + " is a LIST, which only a FULLTEXT index can search");
            }
        }
        return new Program.CreateIndex(
                create.at(), indexed(create.collection()), create.name(), keys, kind, create.ifNotExists());
    }

    private String indexed(Command.CollectionReference collection) {
        if (Term.isSystem(collection, text)) {
            throw error(QUERY_UNSUPPORTED, "system collections cannot be indexed", collection.at());
        }
        return collection.name();
    }

    public String text() {
        return text;
    }

    StatementOptions options() {
        return options;
    }

    public Compiler compiler() {
        return compiler;
    }

    public Warnings warnings() {
        // The second reading of an expression would repeat those of the first.
        return takesMissingForNull ? new Warnings() : warnings;
    }

    void addArrayArguments(List<ArrayArgument> elements) {
        arrayArguments.addAll(elements);
    }

    public List<ArrayArgument> arrayArguments() {
        return List.copyOf(arrayArguments);
    }

    public Term term(Command.FromTerm term) {
        return term(term, null);
    }

    /** @param comment the directive comment of the SELECT or mutation that has the term */
    public Term term(Command.FromTerm term, Command.@Nullable Directive comment) {
        return schemaTerms.term(term, comment);
    }

    /** Returns the term that follows FROM, or that of {@code system:dual}. */
    public Term firstTerm(Command.Select select) {
        return select.from() == null ? schemaTerms.dual(select.directive()) : term(select.from(), select.directive());
    }

    public Binder binder(List<Term> terms) {
        return binder(terms, null);
    }

    /** @param outer null outside a subquery */
    Binder binder(List<Term> terms, @Nullable OuterNames outer) {
        return new Binder(this, terms, subqueryPlanner, outer);
    }

    SourcePlanner sourcePlanner(Binder binder) {
        return new SourcePlanner(binder, this);
    }

    public Compiled compiled(Expression bound) {
        return new Compiled(bound, compiler.compile(bound));
    }

    Compiled storedField(Expression bound) {
        return new Compiled(bound, compiler.compileStored(bound, /* isDocument= */ false));
    }

    Compiled storedDocument(Expression bound) {
        return new Compiled(bound, compiler.compileStored(bound, /* isDocument= */ true));
    }

    public Plan.Bounds bounds(Command.Range range, Binder binder) {
        Expression limit = range.limit();
        Expression offset = range.offset();
        return new Plan.Bounds(
                limit == null ? null : compiled(binder.bindConstant(limit, "LIMIT")),
                offset == null ? null : compiled(binder.bindConstant(offset, "OFFSET")));
    }

    /** Returns the directives for a FROM term. The term is null for a statement that reads none. */
    public Directives directives(Command.@Nullable Directive comment, @Nullable Term term) {
        List<Command.Hint> hints = term == null ? List.of() : term.hints();
        for (int i = 0; i < hints.size(); i++) {
            Command.Hint hint = hints.get(i);
            for (Command.Hint earlier : hints.subList(0, i)) {
                if (isIds(earlier) == isIds(hint) && (isIds(hint) || earlier.getClass() == hint.getClass())) {
                    throw error(QUERY_INVALID, "a collection may have only one USE clause of each kind", hint.at());
                }
            }
        }
        if (comment == null && hints.isEmpty() && options.directives().size() == 0) {
            return Directives.NONE;
        }
        Directives directives = DirectiveReader.read(this, comment, term);
        profiled |= directives.profile();
        readsHusks |= directives.husks();
        return directives;
    }

    private static boolean isIds(Command.Hint hint) {
        return hint instanceof Command.Hint.Ids || hint instanceof Command.Hint.IdList;
    }

    QueryException error(ErrorCode code, String message, int at) {
        return QueryException.at(code, message, text, at);
    }
}
