package io.ibid.core.query.execution;

import static io.ibid.core.error.ErrorCode.QUERY_EVALUATION;
import static io.ibid.core.query.preparation.WriteCheck.shown;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.access.FieldUse;
import io.ibid.core.query.access.Selection;
import io.ibid.core.query.cursor.Cursor;
import io.ibid.core.query.cursor.Cursors;
import io.ibid.core.query.cursor.Identifiers;
import io.ibid.core.query.cursor.PlanStats;
import io.ibid.core.query.cursor.Profiler;
import io.ibid.core.query.cursor.Totals;
import io.ibid.core.query.data.ComputedRow;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.RefusedModification;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.SystemTarget;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.explain.Operator;
import io.ibid.core.query.explain.Profile;
import io.ibid.core.query.explain.ProgramText;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.Arithmetic;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Projector;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.preparation.AssignedPaths;
import io.ibid.core.query.preparation.PlannedSubquery;
import io.ibid.core.query.preparation.Program;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.SeenKeys;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Runs one program once. Confined to one call, which includes the reading of a streamed result. */
public final class Execution {
    /**
     * The number of documents that an INSERT looks up together. It is small, because all found documents are then in
     * memory.
     */
    private static final int EXPECTED = 16;

    private final String text;
    private final Value.Struct arguments;
    private final Scope scope;
    private final StatementKind kind;
    private final @Nullable Profile profile;
    private final Profiler profiler;
    private final Subqueries subqueries;
    private @Nullable Plan plan;
    private long planNs;

    /**
     * @param profile null unless the statement is profiled
     * @param source the source of the subqueries, which must be that of the statement
     */
    public Execution(
            String text,
            Value.Struct arguments,
            Scope scope,
            StatementKind kind,
            @Nullable Profile profile,
            List<PlannedSubquery> subqueries,
            Supplier<Source> source) {
        this.text = text;
        this.arguments = arguments;
        this.scope = scope;
        this.kind = kind;
        this.profile = profile;
        this.profiler = new Profiler(profile == null ? null : scope.limits);
        this.subqueries = Subqueries.attach(subqueries, source, scope, text, profile != null);
    }

    public Result select(Program.Select select, Source source) {
        Cursor cursor = open(select, select.selection(), source);
        return new SelectResult(cursor, kind, scope, this, rows -> profileRow(select, source, rows));
    }

    public Result explain(Program shown, Source source) {
        Value.Struct tree =
                Operator.sequence(subqueries.before(new ProgramText(source, scope, null, null).operators(shown)));
        scope.releaseMemory();
        ResultRow row = new ComputedRow(Value.Struct.builder().put("plan", tree).build());
        return new FinishedResult(kind, List.of(row), List.of(), scope.warnings());
    }

    private Cursor open(Program program, Selection selection, Source source) {
        long start = scope.limits.nanoTime();
        subqueries.runners().forEach(SubqueryRunner::requireJoinIndexes);
        Plan chosen = selection.plan(source, scope);
        planNs = scope.limits.nanoTime() - start;
        plan = chosen;
        reportPlan(program, chosen);
        Cursors cursors = new Cursors(source, scope, text, profiler, subqueries.systemRows());
        if (program instanceof Program.Update || program instanceof Program.Remove) {
            cursors.keepIncomplete();
        }
        return cursors.open(selection, chosen);
    }

    /** Prepares a mutation's writes, so that its subqueries see the state before the statement. */
    private PendingWrites writesTo(Term target) {
        return new PendingWrites(
                scope, subqueries.runBeforeWritesTo(target), "A mutation whose subquery reads its target");
    }

    private void reportPlan(Program program, @Nullable Plan chosen) {
        PlanStats stats = profiler.stats();
        scope.limits.planned(
                () -> Operator.sequence(new ProgramText(null, null, chosen, stats).operators(program)),
                planNs,
                chosen == null ? 0 : Sizes.of(arguments));
    }

    /** Returns the row with the execution's profile, or null if the statement is not profiled. */
    private @Nullable ResultRow profileRow(Program program, Source source, long rows) {
        if (profile == null) {
            return null;
        }
        List<Operator> operators = new ProgramText(source, scope, plan, profiler.stats()).operators(program);
        String does = program instanceof Program.Select
                ? "select"
                : operators.getLast().name();
        return profile.row(does, subqueries.before(operators), rows, planNs);
    }

    public Result insert(Program.Insert insert, Target target) {
        requireUnreservedName(insert.target(), target);
        Inserting inserting = new Inserting(insert, target);
        PendingWrites writes = writesTo(insert.target());
        if (insert.select() == null) {
            reportPlan(insert, null);
        } else {
            addSelected(insert, insert.select().selection(), target, inserting, writes);
        }
        for (Compiled document : insert.documents()) {
            Value value = document.evaluate(scope);
            writes.submit(() -> inserting.addAll(value, document.at()), () -> Sizes.of(value));
        }
        writes.flush();
        return inserting.written.result();
    }

    /**
     * Rejects a new collection whose name begins with {@code system:}. Earlier releases accepted such names, so a
     * collection that has documents stays usable.
     */
    private void requireUnreservedName(Term into, Target target) {
        String name = into.collection();
        if (!into.system() && name.startsWith("system:") && target.source().count(name) == 0) {
            throw QueryException.at(
                    ErrorCode.QUERY_INVALID,
                    "cannot create the collection " + name + ": names that begin with system: are reserved",
                    text,
                    into.at());
        }
    }

    /**
     * Inserts the rows of a SELECT. One that reads the target collection is read to its end first, or it would see its
     * own inserts.
     */
    private void addSelected(
            Program.Insert insert, Selection selection, Target target, Inserting inserting, PendingWrites pending) {
        boolean own = selection.terms().stream()
                .anyMatch(term -> !term.system()
                        && term.collection().equals(insert.target().collection()));
        PendingWrites writes = own ? new PendingWrites(scope, true, "INSERT of a SELECT") : pending;
        Source source = target.source();
        try (Cursor rows = open(insert, selection, source)) {
            while (rows.next()) {
                ResultRow row = scope.output;
                if (row == null) {
                    throw new AssertionError("a plan without a projection");
                }
                Value document = row.value();
                writes.submit(() -> inserting.add(document, insert.target().at()), () -> Sizes.of(document));
            }
        }
        writes.flush();
    }

    /** The state of a running INSERT. */
    private final class Inserting {
        private final Program.Insert insert;
        private final Target target;
        private final DistinctIds seen = new DistinctIds(scope);
        private final Written written;

        Inserting(Program.Insert insert, Target target) {
            this.insert = insert;
            this.target = target;
            this.written = new Written(insert, insert.returning(), target);
        }

        private @Nullable DocumentId insert(Value.Struct document) {
            String collection = insert.target().collection();
            return profiler.change(() -> insert.target().system()
                    ? target.system().insert(collection, document, insert.policy())
                    : target.insert(collection, document, insert.typing(), insert.policy(), insert.initial()));
        }

        /** Inserts a document, or each element of an array. */
        void addAll(Value value, int at) {
            if (!(value instanceof Value.Array(List<Value> elements))) {
                add(value, at);
                return;
            }
            for (int i = 0; i < elements.size(); i++) {
                if (i % EXPECTED == 0 && !insert.target().system()) {
                    target.expect(
                            insert.target().collection(), elements.subList(i, Math.min(i + EXPECTED, elements.size())));
                }
                add(elements.get(i), at);
            }
        }

        void add(Value value, int at) {
            scope.limits.check();
            try {
                if (!(Storable.of(value, null, scope.warnings()) instanceof Value.Struct document)) {
                    throw new IbidException(
                            QUERY_EVALUATION, "Expected an object or an array of objects, found " + shown(value));
                }
                Value given = document.get("_id");
                if (!(given instanceof Value.Missing) && !seen.add(DocumentId.of(given))) {
                    throw new IbidException(QUERY_EVALUATION, "Expected unique document identifiers");
                }
                DocumentId id = insert(SchemaWrites.checked(insert, document, target, scope.limits));
                if (id != null) {
                    written.add(
                            id,
                            () -> target.source()
                                    .find(
                                            insert.target().collection(),
                                            id,
                                            insert.target().typing()));
                }
            } catch (IbidException failure) {
                throw placed(failure, at);
            }
        }
    }

    public Result update(Program.Update update, Target target) {
        requireSeparatePaths(update);
        Written written = new Written(update, update.returning(), target);
        PendingWrites writes = writesTo(update.target());
        Source source = target.source();
        try (Cursor rows = open(update, update.rows(), source)) {
            while (rows.next()) {
                DocumentId id = current().documentId();
                List<Modification> modifications = modifications(update, new ListAssignments(update, source, scope));
                if (modifications == null) {
                    continue;
                }
                SchemaWrites.check(update, id, modifications, target, scope.limits, text);
                writes.submit(
                        () -> updateDocument(update, id, modifications, target, written),
                        () -> PendingWrites.bytesOf(id, modifications));
            }
        }
        writes.flush();
        return written.result();
    }

    private void updateDocument(
            Program.Update update, DocumentId id, List<Modification> modifications, Target target, Written written) {
        String collection = update.target().collection();
        boolean changed;
        try {
            changed = profiler.change(() -> target.update(collection, id, modifications, update.typing()));
        } catch (IbidException failure) {
            int index = failure instanceof RefusedModification refused ? refused.index() : 0;
            throw placed(failure, update.changes().get(index).at());
        }
        if (changed) {
            written.add(
                    id,
                    () -> target.source().find(collection, id, update.target().typing()));
        }
    }

    /** Checks the paths again if arguments supply some of their keys. */
    private void requireSeparatePaths(Program.Update update) {
        if (update.hasKeyParameters()) {
            AssignedPaths paths = new AssignedPaths(text);
            update.changes().forEach(change -> paths.add(change.path().resolve(arguments, text), change.at()));
        }
    }

    /** Returns null if the current document must stay as it is, because it would lose an undeclared list. */
    private @Nullable List<Modification> modifications(Program.Update update, ListAssignments lists) {
        List<Modification> modifications = new ArrayList<>(update.changes().size());
        for (Program.Change change : update.changes()) {
            Path path = change.path().resolve(arguments, text);
            Compiled operand = change.operand();
            boolean isComputed = operand != null
                    && change.kind() == Program.ChangeKind.SET
                    && ListAssignments.isComputed(operand.expression());
            if (operand != null && isComputed && update.typing().isList(path)) {
                try {
                    modifications.add(lists.toList(path, operand, current()));
                } catch (IbidException failure) {
                    throw placed(failure, operand.at());
                }
                continue;
            }
            Value value = operand == null ? Value.MISSING : operand.evaluate(scope);
            if (isComputed
                    && ListAssignments.isAbsent(value)
                    && lists.warnOfUndeclared(path, current().documentId())) {
                return null;
            }
            modifications.add(modification(change, path, value));
        }
        return modifications;
    }

    private Modification modification(Program.Change change, Path path, Value value) {
        Compiled operand = change.operand();
        int at = operand == null ? change.at() : operand.at();
        return switch (change.kind()) {
            case SET -> {
                if (value instanceof Value.Missing) {
                    scope.warnings().count("SET " + path + " to MISSING removed the field");
                    yield new Modification.Unset(path);
                }
                try {
                    boolean isArgument = operand != null && isArgument(operand.expression());
                    yield new Modification.Set(path, Storable.of(value, path, scope.warnings()), isArgument);
                } catch (IbidException failure) {
                    throw placed(failure, at);
                }
            }
            case UNSET -> new Modification.Unset(path);
            case DEFAULT -> new Modification.Default(path);
            case INCREMENT -> new Modification.Increment(path, integer(value, at));
            case RESTART -> new Modification.Restart(path, operand == null ? 0 : integer(value, at));
            case PN_INCREMENT -> {
                if (!isFiniteNumber(value)) {
                    throw error("Expected " + shown(value) + " to be a number", at);
                }
                yield new Modification.PnIncrement(path, value);
            }
        };
    }

    private static boolean isArgument(Expression operand) {
        return switch (operand) {
            case Expression.Member member -> isArgument(member.base());
            case Expression.Keyed keyed -> isArgument(keyed.base());
            default -> operand instanceof Expression.Parameter;
        };
    }

    private static boolean isFiniteNumber(Value value) {
        return value instanceof Value.Int || (value instanceof Value.Float number && Double.isFinite(number.value()));
    }

    private long integer(Value value, int at) {
        if (Arithmetic.wholeAsInteger(value) instanceof Value.Int(long number)) {
            return number;
        }
        throw error("Expected " + shown(value) + " to be an integer value", at);
    }

    public Result remove(Program.Remove remove, Target target) {
        // A document that the schema hides still exists, so those that refer to it are no orphans.
        subqueries.runners().forEach(SubqueryRunner::keepIncomplete);
        Written removed = new Written(remove, remove.returning(), target);
        String collection = remove.target().collection();
        Source source = target.source();
        PendingWrites writes = writesTo(remove.target());
        // Naming an id gives up its refused changes, which ids that a subquery finds must not do.
        Plan.Ids named = remove.evict() && subqueries.runners().isEmpty()
                ? remove.rows().access().ids()
                : null;
        try (Cursor rows = open(remove, remove.rows(), source)) {
            while (rows.next()) {
                DocumentId id = current().documentId();
                Row row = remove.target().system() || remove.returning() != null ? current() : null;
                Runnable removal = () -> {
                    boolean done = profiler.change(() -> {
                        if (row != null && remove.target().system()) {
                            return removeSystemRow(collection, row, target);
                        }
                        return (named != null && target.giveUpRefused(collection, id))
                                || (remove.evict() ? target.evict(collection, id) : target.delete(collection, id));
                    });
                    if (done) {
                        removed.add(id, () -> row);
                    }
                };
                writes.submit(
                        removal, () -> PendingWrites.bytesOf(id, List.of()) + (row == null ? 0 : row.memoryBytes()));
            }
        }
        writes.flush();
        // A refused deletion or a hidden copy is not a row, so only a statement that merely names ids can select one.
        if (named != null
                && remove.rows().access().conditions().isEmpty()
                && remove.rows().bounds().areOpen()) {
            for (DocumentId id : Identifiers.withoutWarnings(named, scope)) {
                if (target.giveUpRefused(collection, id)) {
                    removed.add(id, () -> null);
                }
            }
        }
        return removed.result();
    }

    private static boolean removeSystemRow(String collection, Row row, Target target) {
        SystemTarget system = target.system();
        if (collection.equals(SystemTarget.LOSSES)) {
            return row.documentId().value() instanceof Value.Text(String id) && target.dismissLoss(id);
        }
        if (!collection.equals(SystemTarget.UNDELIVERED)) {
            return system.delete(collection, row.documentId());
        }
        Value.Struct work = row.document();
        if (!(work.get("collection") instanceof Value.Text(String name))) {
            return false;
        }
        DocumentId id = DocumentId.of(work.get("document_id"));
        String user = work.get("user_id") instanceof Value.Text(String text) ? text : null;
        return work.get("attachment_id") instanceof Value.Text(String content)
                ? target.giveUpContent(name, id, user, content)
                : target.giveUp(name, id, user);
    }

    private Row current() {
        Row row = scope.rows[0];
        if (row == null) {
            throw new AssertionError("a plan without a row");
        }
        return row;
    }

    /** Collects what a mutation returns: the ids of its documents, its warnings and the rows of RETURNING. */
    private final class Written {
        private final Program program;
        private final @Nullable Projector returning;
        private final Target target;
        private final WrittenIds ids = new WrittenIds();
        private final List<ResultRow> rows = new ArrayList<>();
        /** The aggregates of RETURNING; null if it has none. */
        private final @Nullable Totals totals;

        Written(Program program, @Nullable Plan returning, Target target) {
            this.program = program;
            this.target = target;
            this.returning = returning instanceof Plan.Project project ? project.projector() : null;
            this.totals = returning instanceof Plan.Project(Plan.Group group, Projector projector)
                    ? new Totals(group.aggregations(), scope)
                    : null;
        }

        /** @param document called only for RETURNING */
        void add(DocumentId id, Supplier<@Nullable Row> document) {
            scope.memory().grow(ids.append(id.value()), "The list of written ids", "narrow the WHERE clause");
            target.warnings().forEach(scope.warnings()::add);
            Row image = returning == null ? null : document.get();
            if (returning == null || image == null) {
                return;
            }
            // Evaluating RETURNING at once keeps only the returned fields in memory.
            Row current = scope.rows[0];
            scope.rows[0] = image;
            if (totals != null) {
                totals.add(scope);
            } else if (scope.admits(
                    image, image.violation(field -> FieldUse.of(returning).reads(field)))) {
                ResultRow row = returning.project(scope);
                long bytes = row.document() == null ? Sizes.of(row.value()) : image.memoryBytes();
                scope.memory().grow(bytes, "RETURNING", "narrow the WHERE clause");
                rows.add(row);
            }
            scope.rows[0] = current;
        }

        Result result() {
            if (returning != null && totals != null) {
                scope.aggregates = totals.results();
                rows.add(returning.project(scope));
            }
            ResultRow profile = profileRow(program, target.source(), rows.size());
            if (profile != null) {
                rows.add(profile);
            }
            return new FinishedResult(kind, rows, ids, scope.warnings());
        }
    }

    private QueryException error(String message, int at) {
        return QueryException.at(QUERY_EVALUATION, message, text, at);
    }

    /** Adds a position in the statement to an error that has none. */
    private QueryException placed(IbidException error, int at) {
        if (error instanceof QueryException query) {
            return query.place() != null ? query : QueryException.at(query.code(), query.bareText(), text, at, query);
        }
        return QueryException.at(error.code(), bareText(error), text, at, error);
    }

    private static String bareText(IbidException error) {
        return error.getMessage() == null ? error.code().text() : error.getMessage();
    }

    /**
     * Returns the error as the caller receives it: every evaluation error gets the standard prefix, wherever it was
     * thrown.
     */
    public RuntimeException withPrefix(RuntimeException failure) {
        return failure instanceof IbidException error
                        && error.code() == ErrorCode.QUERY_EVALUATION
                        && !(failure instanceof QueryException)
                ? QueryException.withoutPosition(ErrorCode.QUERY_EVALUATION, bareText(error), error)
                : failure;
    }

    /** The ids that one INSERT was given, packed and charged to the statement's memory. Confined to the statement. */
    private static final class DistinctIds {
        private final Scope scope;
        private final WrittenIds ids = new WrittenIds();
        private final SeenKeys<DocumentId> seen =
                new SeenKeys<>(position -> DocumentId.of(ids.get(position)), id -> SeenKeys.hash(0, id));

        DistinctIds(Scope scope) {
            this.scope = scope;
        }

        /** Adds an id, and returns false if it was added before. */
        boolean add(DocumentId id) {
            long tableBytes = seen.memoryBytes();
            boolean isNew = seen.put(id, ids.size()) < 0;
            long grown = ids.append(id.value()) + seen.memoryBytes() - tableBytes;
            if (grown > 0) {
                scope.memory().grow(grown, "The list of inserted ids", "insert fewer documents at a time");
            }
            return isNew;
        }
    }
}
