package io.ibid.core.query.execution;

import static io.ibid.core.query.preparation.WriteCheck.shown;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.list.ListIntent;
import io.ibid.core.query.cursor.Cursor;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.RefusedModification;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.data.Warning;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.Arithmetic;
import io.ibid.core.query.function.ElementNotes;
import io.ibid.core.query.preparation.AssignedPaths;
import io.ibid.core.query.preparation.Program;
import io.ibid.core.query.preparation.WriteCheck;
import io.ibid.core.query.save.SavedChanges;
import io.ibid.core.query.syntax.Expression;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.NavigableSet;
import java.util.Objects;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** One execution of an UPDATE. */
final class UpdateRun {
    private final Execution execution;
    private final Scope scope;
    private final Program.Update update;
    private final Target target;
    private final MutationOutcome outcome;
    private final Source source;
    private final ListAssignments lists;
    private final ElementNotes notesOutsideLists = new ElementNotes(null);
    private final CounterAssignments counters;
    private final LostValues losses;

    UpdateRun(Execution execution, Program.Update update, Target target) {
        this.execution = execution;
        this.scope = execution.scope;
        this.update = update;
        this.target = target;
        this.outcome = new MutationOutcome(execution, update, update.returning(), target);
        this.source = target.source();
        this.losses = new LostValues(update.typing(), scope);
        this.lists = new ListAssignments(update, source, scope);
        this.counters = new CounterAssignments(update.typing(), execution.arguments, scope);
    }

    /**
     * The modifications of one document, and the position in the statement that has caused each.
     *
     * @param unsaved the edits that a save could not apply
     */
    private record DocumentUpdate(
            DocumentId id, Typing typing, Value.Array unsaved, List<Modification> modifications, List<Integer> causes) {
        DocumentUpdate(DocumentId id, Typing typing, Value.Array unsaved) {
            this(id, typing, unsaved, new ArrayList<>(), new ArrayList<>());
        }

        void add(Modification modification, int at) {
            modifications.add(modification);
            causes.add(at);
        }
    }

    Result run() {
        if (update.hasKeyParameters()) {
            assignedPaths();
        }
        boolean isFound = false;
        PendingWrites writes = execution.writesTo(update.target());
        try (Cursor rows = execution.open(update, update.rows(), source)) {
            while (rows.next()) {
                isFound = true;
                scope.elementNotes = notesOutsideLists;
                DocumentUpdate document = evaluate(execution.current());
                scope.elementNotes = null;
                check(document);
                writes.submit(() -> write(document), () -> PendingWrites.bytesOf(document.id, document.modifications));
            }
        }
        writes.flush();
        Program.Copies copies = update.copies();
        if (copies != null && !isFound) {
            String message =
                    "APPLY CHANGES found no document in " + update.target().collection()
                            + ", and has saved nothing. The document may have been deleted or evicted."
                            + " To keep the edited copy, insert it";
            throw execution.placed(new IbidException(ErrorCode.STORE_DOCUMENT_NOT_FOUND, message), copies.at());
        }
        return outcome.result();
    }

    /** Throws if two assignments overlap, now that the arguments have supplied their keys. */
    private AssignedPaths assignedPaths() {
        AssignedPaths paths = new AssignedPaths(execution.text);
        update.changes().forEach(change -> paths.add(pathOf(change), change.at()));
        return paths;
    }

    private Path pathOf(Program.Change change) {
        return change.path().resolve(execution.arguments, execution.text);
    }

    private DocumentUpdate evaluate(Row row) {
        Program.Copies copies = update.copies();
        DocumentUpdate document = copies == null
                ? new DocumentUpdate(row.documentId(), update.typing(), Value.Array.EMPTY)
                : save(copies, row.documentId());
        for (Program.Change change : update.changes()) {
            Path path = pathOf(change);
            Compiled operand = change.operand();
            Modification modification;
            if (path.depth() > 1 && change.kind() != Program.ChangeKind.UNSET) {
                requireMapsAround(path, row, change.at());
            }
            losses.beginValue();
            if (operand == null
                    || change.kind() != Program.ChangeKind.SET
                    || operand.expression() instanceof Expression.Literal) {
                modification = modification(change, path, operand == null ? Value.MISSING : operand.evaluate(scope));
            } else if (update.typing().isList(path) && ListAssignments.isComputed(operand.expression())) {
                modification = computedList(path, operand, row);
            } else if (lists.computesUndeclaredList(path, operand.expression(), () -> whole(row))) {
                modification = computedList(
                        path,
                        operand,
                        Objects.requireNonNull(whole(row))
                                .withTyping(update.typing().declaringList(path)));
            } else {
                Value value = counters.evaluate(path, operand, () -> find(document.id));
                lists.requireNoListRemoved(document.id, path, operand.expression(), value);
                if (staysMissing(document.id, path, value)) {
                    scope.warnings().count("SET " + path + " to MISSING changed nothing");
                    continue;
                }
                requireNothingLost(row, path, operand, value);
                modification = modification(change, path, value);
            }
            if (modification instanceof Modification.Set set) {
                counters.of(set, change, row, () -> whole(row)).forEach(meant -> document.add(meant, change.at()));
            } else if (modification != null) {
                document.add(inStoredType(modification, row, change.at()), change.at());
            }
        }
        return document;
    }

    private Modification inStoredType(Modification modification, Row row, int at) {
        try {
            return counters.inStoredType(modification, () -> whole(row));
        } catch (IbidException failure) {
            throw execution.placed(failure, at);
        }
    }

    /** Returns the stored document of a row, which may have come from an index. */
    private @Nullable Row whole(Row row) {
        return row.collection() == null ? find(row.documentId()) : row;
    }

    private DocumentUpdate save(Program.Copies copies, DocumentId id) {
        SavedChanges changes;
        try {
            Row stored = Objects.requireNonNull(find(id));
            changes = SavedChanges.of(copy(copies.read()), copy(copies.edited()), stored, update.typing());
        } catch (IbidException failure) {
            throw execution.placed(failure, copies.at());
        }
        for (String conflict : changes.report().warnings()) {
            scope.warnings()
                    .add(new Warning(id.value(), "Document `_id = " + Json.write(id.value()) + "`: " + conflict, true));
        }
        AssignedPaths assigned = assignedPaths();
        DocumentUpdate document =
                new DocumentUpdate(id, changes.typing(), changes.report().unsaved());
        for (Modification modification : changes.modifications()) {
            assigned.requireSeparate(modification.path(), copies.at());
            document.add(modification, copies.at());
        }
        return document;
    }

    private Value.Struct copy(Compiled operand) {
        Value value = Storable.of(operand.evaluate(scope), null);
        if (value instanceof Value.Struct copy) {
            return copy;
        }
        throw execution.error("APPLY CHANGES takes two copies of a document, not " + shown(value), operand.at());
    }

    private @Nullable Modification computedList(Path path, Compiled operand, Row row) {
        try {
            Modification modification = lists.toList(path, operand, row);
            if (modification instanceof Modification.Set set && !ListIntent.APPEND.equals(set.intent())) {
                losses.checkAssignment(path, operand.expression(), set.value(), () -> whole(row));
            }
            return modification;
        } catch (IbidException failure) {
            throw execution.placed(failure, operand.at());
        }
    }

    private void requireMapsAround(Path path, Row row, int at) {
        try {
            losses.checkParents(path, () -> whole(row));
        } catch (IbidException failure) {
            throw execution.placed(failure, at);
        }
    }

    private void requireNothingLost(Row row, Path path, Compiled operand, Value value) {
        try {
            losses.checkAssignment(path, operand.expression(), value, () -> whole(row));
        } catch (IbidException failure) {
            throw execution.placed(failure, operand.at());
        }
    }

    /**
     * Returns whether a field is MISSING before and after. A declaration or strict mode may hide a value, which
     * {@code SET n = n + 1} must not remove.
     */
    private boolean staysMissing(DocumentId id, Path path, Value computed) {
        if (!(computed instanceof Value.Missing)) {
            return false;
        }
        Row whole = find(id);
        return whole != null && whole.field(path) instanceof Value.Missing;
    }

    private Modification modification(Program.Change change, Path path, Value value) {
        Compiled operand = change.operand();
        int at = operand == null ? change.at() : operand.at();
        return switch (change.kind()) {
            case SET -> {
                if (value instanceof Value.Missing) {
                    yield new Modification.Unset(path);
                }
                try {
                    boolean isArgument = operand != null && isArgument(operand.expression());
                    yield new Modification.Set(path, Storable.of(value, path), isArgument);
                } catch (IbidException failure) {
                    throw execution.placed(failure, at);
                }
            }
            case UNSET -> new Modification.Unset(path);
            case DEFAULT -> new Modification.Default(path);
            case INCREMENT -> new Modification.Increment(path, integer(value, at));
            case RESTART -> new Modification.Restart(path, operand == null ? 0 : integer(value, at));
            case PN_INCREMENT -> {
                if (!isFiniteNumber(value)) {
                    throw execution.error("Expected " + shown(value) + " to be a number", at);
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

    static boolean isFiniteNumber(Value value) {
        return value instanceof Value.Int || (value instanceof Value.Float number && Double.isFinite(number.value()));
    }

    private long integer(Value value, int at) {
        if (Arithmetic.wholeAsInteger(value) instanceof Value.Int(long number)) {
            return number;
        }
        throw execution.error("Expected " + shown(value) + " to be an integer value", at);
    }

    /** Replaces each modification by the one to write, and fails at the first violation of the schema. */
    private void check(DocumentUpdate document) {
        WriteCheck check = update.check();
        if (check == null) {
            return;
        }
        WriteCheck.Former former = new FormerDocument(target, update.target(), document.id.value());
        List<Modification> all = document.modifications;
        NavigableSet<Path> written = new TreeSet<>();
        for (Modification modification : all) {
            if (!(modification instanceof Modification.Unset)) {
                written.add(modification.path());
            }
        }
        for (int i = 0; i < all.size(); i++) {
            int at = document.causes.get(i);
            all.set(i, check.modification(all.get(i), written, former, scope.limits, (path, message) -> {
                throw execution.error(message, at);
            }));
        }
    }

    private void write(DocumentUpdate document) {
        String collection = update.target().collection();
        boolean changed;
        try {
            changed = execution.profiler.change(
                    () -> target.update(collection, document.id, document.modifications, document.typing));
        } catch (IbidException failure) {
            int index = failure instanceof RefusedModification refused ? refused.index() : 0;
            throw execution.placed(
                    failure, document.causes.isEmpty() ? update.target().at() : document.causes.get(index));
        }
        if (changed) {
            scope.unsaved = document.unsaved;
            outcome.add(document.id, () -> find(document.id));
        }
    }

    private @Nullable Row find(DocumentId id) {
        return source.find(update.target().collection(), id, update.target().typing());
    }
}
