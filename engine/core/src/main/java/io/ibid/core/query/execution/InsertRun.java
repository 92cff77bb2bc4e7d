package io.ibid.core.query.execution;

import static io.ibid.core.error.ErrorCode.QUERY_EVALUATION;
import static io.ibid.core.query.preparation.WriteCheck.shown;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.access.Selection;
import io.ibid.core.query.cursor.Cursor;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.expression.Compiled;
import io.ibid.core.query.expression.Omissions;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.preparation.Program;
import io.ibid.core.query.preparation.WriteCheck;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.SeenKeys;
import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One execution of an INSERT. */
final class InsertRun {
    /**
     * The number of documents that an INSERT looks up together. It is small, because all found documents are then in
     * memory.
     */
    private static final int EXPECTED = 16;

    private final Execution execution;
    private final Scope scope;
    private final Program.Insert insert;
    private final Target target;
    private final MutationOutcome outcome;
    private final DistinctIds seen;
    private final LostValues losses;

    InsertRun(Execution execution, Program.Insert insert, Target target) {
        this.execution = execution;
        this.scope = execution.scope;
        this.insert = insert;
        this.target = target;
        this.outcome = new MutationOutcome(execution, insert, insert.returning(), target);
        this.seen = new DistinctIds(scope);
        this.losses = new LostValues(insert.typing(), scope);
    }

    Result run() {
        requireUnreservedName(insert.target());
        PendingWrites writes = execution.writesTo(insert.target());
        if (insert.select() == null) {
            execution.reportPlan(insert, null);
        } else {
            addSelected(insert.select().selection(), writes);
        }
        for (Compiled document : insert.documents()) {
            losses.beginValue();
            Value value = document.evaluate(scope);
            if (losses.hasOmissions() && !Omissions.areAskedFor(document.expression())) {
                requireNothingLost(value, document.at());
            }
            writes.submit(() -> addAll(value, document.at()), () -> Sizes.of(value));
        }
        writes.flush();
        return outcome.result();
    }

    /**
     * Rejects a new collection whose name begins with {@code system:}. Earlier releases accepted such names, so a
     * collection that has documents stays usable.
     */
    private void requireUnreservedName(Term into) {
        String name = into.collection();
        if (!into.system() && name.startsWith("system:") && target.source().count(name) == 0) {
            throw QueryException.at(
                    ErrorCode.QUERY_INVALID,
                    "cannot create the collection " + name + ": names that begin with system: are reserved",
                    execution.text,
                    into.at());
        }
    }

    /**
     * Inserts the rows of a SELECT. One that reads the target collection is read to its end first, or it would see its
     * own inserts.
     */
    private void addSelected(Selection selection, PendingWrites pending) {
        boolean own = selection.terms().stream()
                .anyMatch(term -> !term.system()
                        && term.collection().equals(insert.target().collection()));
        PendingWrites writes = own ? new PendingWrites(scope, true, "INSERT of a SELECT") : pending;
        Source source = target.source();
        try (Cursor rows = execution.open(insert, selection, source)) {
            while (rows.next()) {
                ResultRow row = scope.output;
                if (row == null) {
                    throw new AssertionError("a plan without a projection");
                }
                Value document = row.value();
                if (losses.hasOmissions()) {
                    requireNothingLost(document, insert.target().at());
                    losses.beginValue();
                }
                writes.submit(() -> add(document, insert.target().at()), () -> Sizes.of(document));
            }
        }
        writes.flush();
    }

    /** Checks a computed document, or each element of an array, if it is going to update a stored one. */
    private void requireNothingLost(Value value, int at) {
        if (insert.policy() != Target.Conflict.UPDATE && insert.policy() != Target.Conflict.UPDATE_LOCAL_DIFF) {
            return;
        }
        Term into = insert.target();
        try {
            for (Value element : value instanceof Value.Array(List<Value> all) ? all : List.of(value)) {
                if (element instanceof Value.Struct document && !(document.get("_id") instanceof Value.Missing)) {
                    losses.checkUpsert(
                            document,
                            target.source().find(into.collection(), DocumentId.of(document.get("_id")), into.typing()));
                }
            }
        } catch (IbidException failure) {
            throw execution.placed(failure, at);
        }
    }

    /** Inserts a document, or each element of an array. */
    private void addAll(Value value, int at) {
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

    private void add(Value value, int at) {
        scope.limits.check();
        try {
            if (!(Storable.of(value, null) instanceof Value.Struct document)) {
                throw new IbidException(
                        QUERY_EVALUATION, "Expected an object or an array of objects, found " + shown(value));
            }
            Value given = document.get("_id");
            if (!(given instanceof Value.Missing) && !seen.add(DocumentId.of(given))) {
                throw new IbidException(QUERY_EVALUATION, "Expected unique document identifiers");
            }
            DocumentId id = insert(checked(document));
            if (id != null) {
                outcome.add(
                        id,
                        () -> target.source()
                                .find(
                                        insert.target().collection(),
                                        id,
                                        insert.target().typing()));
            }
        } catch (IbidException failure) {
            throw execution.placed(failure, at);
        }
    }

    private @Nullable DocumentId insert(Value.Struct document) {
        String collection = insert.target().collection();
        return execution.profiler.change(() -> insert.target().system()
                ? target.system().insert(collection, document, insert.policy())
                : target.insert(collection, document, insert.typing(), insert.policy(), insert.initial()));
    }

    /** Returns the document to insert, and fails at its first violation of the schema. */
    private Value.Struct checked(Value.Struct document) {
        WriteCheck check = insert.check();
        if (check == null) {
            return document;
        }
        Value id = document.get("_id");
        boolean isUpsert =
                !insert.initial() && insert.policy() != Target.Conflict.FAIL && !(id instanceof Value.Missing);
        WriteCheck.Former former = isUpsert ? new FormerDocument(target, insert.target(), id) : WriteCheck.Former.NONE;
        boolean onlyChanges = insert.policy() == Target.Conflict.UPDATE_LOCAL_DIFF;
        return check.document(document, former, onlyChanges, scope.limits, (path, message) -> {
            throw new IbidException(QUERY_EVALUATION, message);
        });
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
