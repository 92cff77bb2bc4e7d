package io.ibid.core.query.preparation;

import static io.ibid.core.error.ErrorCode.QUERY_UNSUPPORTED;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.query.access.Access;
import io.ibid.core.query.access.FieldUse;
import io.ibid.core.query.access.RowRequirements;
import io.ibid.core.query.access.Selection;
import io.ibid.core.query.data.SystemTarget;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.plan.Directives;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.preparation.Program.ChangeKind;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Command.Assignment;
import io.ibid.core.query.syntax.Command.Step;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.query.syntax.Expression.Operator;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.query.syntax.Trees;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** Binds and plans the statements that write. Lives as long as the planning. */
final class MutationPlanner {
    /** The only system collection into which rows may be inserted. */
    private static final String SUBSCRIPTIONS = "sync_subscriptions";

    /** The system collections whose rows may be deleted. */
    private static final List<String> DELETABLE = List.of(
            "request_history", "completed_requests", SUBSCRIPTIONS, SystemTarget.UNDELIVERED, SystemTarget.LOSSES);

    private final Preparation preparation;

    MutationPlanner(Preparation preparation) {
        this.preparation = preparation;
    }

    private Term target(Command.FromTerm written, Command.@Nullable Directive comment) {
        Term term = preparation.term(written, comment);
        if (term.system()) {
            throw readOnly(term);
        }
        return term;
    }

    private QueryException readOnly(Term term) {
        return preparation.error(QUERY_UNSUPPORTED, "system: collections are read-only", term.at());
    }

    private Typing writeTyping(Term target) {
        return Term.writeTyping(target.typing(), preparation.options());
    }

    private DeclaredNames names(Term target) {
        return new DeclaredNames(preparation.text(), List.of(target));
    }

    private static @Nullable WriteCheck check(Term target) {
        FieldShape shape = target.typing().shape();
        return shape == null ? null : new WriteCheck(target.collection(), shape);
    }

    private @Nullable Plan returning(Command.@Nullable Returning returning, Term target) {
        return returning == null ? null : SelectPlanner.planReturning(preparation, returning, target);
    }

    Program.Insert insert(Command.Insert insert) {
        Term target = preparation.term(
                new Command.FromTerm(insert.at(), insert.collection(), null, List.of()), insert.directive());
        if (target.system()
                && (insert.initial()
                        || insert.returning() != null
                        || !target.collection().equals(SUBSCRIPTIONS))) {
            throw readOnly(target);
        }
        boolean restarts = preparation.directives(insert.directive(), null).restartCounters();
        Binder binder = preparation.binder(List.of());
        List<Compiled> documents = new ArrayList<>();
        for (Expression document : insert.documents()) {
            names(target).checkDocuments(document);
            documents.add(preparation.storedDocument(binder.bindDocument(document)));
        }
        int nullTests = preparation.nullTestCount();
        Program.Select select = insert.select() == null ? null : SelectPlanner.plan(preparation, insert.select());
        SelectionRisks risks = insert.select() == null || select == null
                ? SelectionRisks.NONE
                : risksOfCopy(insert.select(), select.selection(), nullTests);
        return new Program.Insert(
                target,
                restarts ? writeTyping(target).restartingCounters() : writeTyping(target),
                check(target),
                documents,
                select,
                risks,
                conflict(insert),
                insert.initial(),
                returning(insert.returning(), target));
    }

    /** Returns the risks of an INSERT's SELECT. Only rows that are documents can be examined. */
    private SelectionRisks risksOfCopy(Command.Select written, Selection selection, int nullTestsBefore) {
        if (selection.grouping() != null || selection.distinct() || written.from() == null) {
            return SelectionRisks.NONE;
        }
        Binder binder = preparation.binder(selection.terms());
        return new RiskFinder(preparation, selection.terms())
                .finish(written.where(), Command.Range.ALL, nullTestsOf(written.where(), binder, nullTestsBefore));
    }

    private @Nullable NullTests nullTestsOf(@Nullable Expression where, Binder binder, int countBefore) {
        return where == null ? null : preparation.nullTestsSince(countBefore, () -> binder.bind(where, "WHERE"));
    }

    private Target.Conflict conflict(Command.Insert insert) {
        if (insert.initial()) {
            return Target.Conflict.NOTHING;
        }
        if (insert.policy() == null) {
            return Target.Conflict.FAIL;
        }
        return switch (insert.policy().kind()) {
            case FAIL -> Target.Conflict.FAIL;
            case NOTHING -> Target.Conflict.NOTHING;
            case UPDATE -> Target.Conflict.UPDATE;
            case UPDATE_LOCAL_DIFF -> Target.Conflict.UPDATE_LOCAL_DIFF;
            case MERGE -> {
                preparation.warnings().add("DO MERGE is an old name of DO UPDATE");
                yield Target.Conflict.UPDATE;
            }
        };
    }

    Program.Update update(Command.Update update) {
        Term target = target(update.target(), update.directive());
        Binder binder = preparation.binder(List.of(target));
        List<Program.Change> changes = new ArrayList<>();
        AssignedPaths paths = new AssignedPaths(preparation.text());
        RiskFinder finder = new RiskFinder(preparation, List.of(target));
        for (Assignment assignment : update.assignments()) {
            List<Step> steps = assignment.steps();
            boolean qualified = steps.size() > 1 && steps.getFirst().equals(new Step.Name(target.alias()));
            add(assignment, qualified ? steps.subList(1, steps.size()) : steps, changes, paths, binder, target, finder);
        }
        List<Expression> read = new ArrayList<>();
        TreeSet<Path> changed = new TreeSet<>();
        for (Program.Change change : changes) {
            changed.add(change.path().prefix());
            finder.addAssigned(change.path().prefix());
            if (change.operand() != null) {
                read.add(change.operand().expression());
            }
        }
        Program.Copies copies = update.save() == null ? null : copies(update.save(), binder);
        if (copies != null) {
            changed.add(Path.ROOT);
            read.addAll(List.of(copies.read().expression(), copies.edited().expression()));
        }
        Directives directives = preparation.directives(update.directive(), target);
        int nullTests = preparation.nullTestCount();
        Selection rows =
                rows(target, binder, update.where(), update.range(), FieldUse.of(0, read), changed, directives);
        SelectionRisks risks =
                finder.finish(update.where(), update.range(), nullTestsOf(update.where(), binder, nullTests));
        if (copies != null) {
            preparation.compiler().beginResultOfSave();
        }
        Typing typing = directives.restartCounters() ? writeTyping(target).restartingCounters() : writeTyping(target);
        return new Program.Update(
                target, typing, check(target), rows, risks, copies, changes, returning(update.returning(), target));
    }

    private Program.Copies copies(Command.Save save, Binder binder) {
        return new Program.Copies(
                save.at(),
                preparation.compiled(binder.bind(save.read(), "APPLY CHANGES")),
                preparation.storedDocument(binder.bind(save.edited(), "APPLY CHANGES")));
    }

    private void add(
            Assignment assignment,
            List<Step> steps,
            List<Program.Change> changes,
            AssignedPaths paths,
            Binder binder,
            Term target,
            RiskFinder finder) {
        if (assignment instanceof Assignment.Nested nested) {
            for (Assignment operation : nested.operations()) {
                List<Step> inner = new ArrayList<>(steps);
                inner.addAll(operation.steps());
                add(operation, inner, changes, paths, binder, target, finder);
            }
            return;
        }
        int at = assignment.at();
        names(target).checkAssignment(steps, assignment instanceof Assignment.Set set ? set.value() : null, at);
        PathTemplate path = PathTemplate.of(steps);
        for (Step step : path.rest()) {
            if (step instanceof Expression.Parameter key) {
                preparation.compiler().compileKey(key);
            }
        }
        if (!path.hasParameters()) {
            paths.add(path.prefix(), at);
        }
        changes.add(
                switch (assignment) {
                    case Assignment.Set set -> {
                        requireNoJoinedAssignment(set.value());
                        warnAboutEmptyObject(set, path, writeTyping(target));
                        Compiled operand = assigned(set.value(), binder, finder);
                        Expression value = operand.expression();
                        ValueOrigins origins = ValueOrigins.of(value, preparation);
                        yield new Program.Change(at, ChangeKind.SET, path, operand, origins);
                    }
                    case Assignment.Increment increment ->
                        change(at, ChangeKind.INCREMENT, path, increment.amount(), binder, "INCREMENT BY");
                    case Assignment.Restart restart ->
                        change(at, ChangeKind.RESTART, path, restart.value(), binder, "RESTART WITH");
                    case Assignment.PnIncrement increment ->
                        change(at, ChangeKind.PN_INCREMENT, path, increment.amount(), binder, "PN_INCREMENT BY");
                    case Assignment.Unset unset -> new Program.Change(at, ChangeKind.UNSET, path, null);
                    case Assignment.Tombstone tombstone -> new Program.Change(at, ChangeKind.UNSET, path, null);
                    case Assignment.Default reset -> new Program.Change(at, ChangeKind.DEFAULT, path, null);
                    case Assignment.Nested nested -> throw new AssertionError(nested);
                });
    }

    /** Rejects {@code SET a = 1 AND b = 2}, which would assign the value of a condition to {@code a} alone. */
    private void requireNoJoinedAssignment(Expression value) {
        if (!(value instanceof Expression.And(int at, List<Expression> operands))) {
            return;
        }
        Expression first = operands.getFirst();
        boolean beginsWithValue = first instanceof Expression.Literal
                || first instanceof Expression.Parameter
                || (first instanceof Expression.Operation operation
                        && !operation.operator().isComparison());
        if (beginsWithValue
                && operands.get(1) instanceof Expression.Operation next
                && next.operator() == Operator.EQUAL
                && next.left() instanceof Expression.Names) {
            throw preparation.error(
                    ErrorCode.QUERY_INVALID,
                    "AND makes one condition of this value; separate assignments by commas, or begin the condition with"
                            + " its comparison",
                    next.left().at());
        }
    }

    private Compiled assigned(Expression written, Binder binder, RiskFinder finder) {
        int nullTests = preparation.nullTestCount();
        Compiled operand = preparation.storedField(binder.bind(written, "SET"));
        finder.addValue(written);
        // An author who also tests for MISSING knows the difference.
        NullTests tests = Trees.any(written, node -> node instanceof Expression.IsMissing)
                ? null
                : preparation.nullTestsSince(nullTests, () -> binder.bind(written, "SET"));
        if (tests != null) {
            finder.addOperand(new SelectionRisks.Operand(operand, tests));
        }
        return operand;
    }

    private Program.Change change(
            int at, ChangeKind kind, PathTemplate path, @Nullable Expression operand, Binder binder, String place) {
        Compiled compiled = operand == null ? null : preparation.compiled(binder.bind(operand, place));
        return new Program.Change(at, kind, path, compiled);
    }

    private void warnAboutEmptyObject(Assignment.Set set, PathTemplate path, Typing typing) {
        FieldType declared = path.hasParameters() ? null : typing.typeAt(path.prefix());
        boolean map = declared == null ? typing.objects() == FieldType.MAP : declared == FieldType.MAP;
        if (map
                && set.value() instanceof Expression.ObjectLiteral object
                && object.pairs().isEmpty()) {
            preparation
                    .warnings()
                    .add("SET " + path.prefix() + path.restText()
                            + " = {} leaves a MAP as it is; UNSET removes its fields");
        }
    }

    Program.Remove remove(Command.Remove remove) {
        Term target = preparation.term(remove.target(), remove.directive());
        if (target.system() && (remove.evict() || !DELETABLE.contains(target.collection()))) {
            throw readOnly(target);
        }
        Binder binder = preparation.binder(List.of(target));
        Directives directives = preparation.directives(remove.directive(), target);
        // RETURNING shows the document as it was read, so the whole document is needed.
        FieldUse use = remove.returning() == null ? FieldUse.NOTHING : FieldUse.WHOLE;
        int nullTests = preparation.nullTestCount();
        Selection rows = rows(target, binder, remove.where(), remove.range(), use, new TreeSet<>(), directives);
        SelectionRisks risks = new RiskFinder(preparation, List.of(target))
                .finish(remove.where(), remove.range(), nullTestsOf(remove.where(), binder, nullTests));
        return new Program.Remove(
                target,
                remove.evict(),
                directives.discardCarried(),
                rows,
                risks,
                returning(remove.returning(), target));
    }

    /** Returns the selection of the rows that a mutation applies to. */
    private Selection rows(
            Term target,
            Binder binder,
            @Nullable Expression where,
            Command.Range range,
            FieldUse use,
            TreeSet<Path> changed,
            Directives directives) {
        List<Expression> conditions = SourcePlanner.split(where == null ? null : binder.bind(where, "WHERE"));
        Access access = preparation.sourcePlanner(binder).access(target, 0, conditions, number -> false, directives);
        List<Plan.SortKey> keys = new ArrayList<>();
        List<Expression> read = new ArrayList<>();
        read.add(new Expression.Field(target.at(), 0, Term.ID));
        for (Command.OrderTerm order : range.order()) {
            Expression key = binder.bind(order.key(), "ORDER BY");
            KeyClauses.check("ORDER BY", key, preparation);
            read.add(key);
            keys.add(new Plan.SortKey(preparation.compiled(key), order.descending()));
        }
        Plan.Bounds bounds = preparation.bounds(range, binder);
        RowRequirements requirements =
                new RowRequirements(RowRequirements.order(keys, 0), use.and(FieldUse.of(0, read)), bounds, changed);
        return new Selection(access, requirements, List.of(), null, null, null, false, keys, bounds, null)
                .settledIfFixed();
    }
}
