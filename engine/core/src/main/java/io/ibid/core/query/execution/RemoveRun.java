package io.ibid.core.query.execution;

import io.ibid.core.query.cursor.Cursor;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.SystemTarget;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.query.function.Arithmetic;
import io.ibid.core.query.plan.Plan;
import io.ibid.core.query.preparation.Program;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** One execution of a DELETE or an EVICT. */
final class RemoveRun {
    private final Execution execution;
    private final Scope scope;
    private final Program.Remove remove;
    private final Target target;
    private final MutationOutcome outcome;
    private final String collection;

    RemoveRun(Execution execution, Program.Remove remove, Target target) {
        this.execution = execution;
        this.scope = execution.scope;
        this.remove = remove;
        this.target = target;
        this.outcome = new MutationOutcome(execution, remove, remove.returning(), target);
        this.collection = remove.target().collection();
    }

    Result run() {
        PendingWrites writes = execution.writesTo(remove.target());
        Plan.Bounds bounds = remove.rows().bounds();
        Source visible = target.source();
        boolean mayFindHusks = !remove.target().system() && visible.mayHaveHusks(collection);
        boolean readsHusks = mayFindHusks && bounds.areOpen();
        long selected = 0;
        try (Cursor rows = execution.open(remove, remove.rows(), readsHusks ? visible.withHusks() : visible)) {
            while (rows.next()) {
                DocumentId id = execution.current().documentId();
                if (readsHusks && isHiddenHusk(id)) {
                    writes.submit(() -> removeHusk(id), () -> PendingWrites.bytesOf(id, List.of()));
                    continue;
                }
                selected++;
                Row row = remove.target().system() || remove.returning() != null ? execution.current() : null;
                writes.submit(
                        () -> write(id, row),
                        () -> PendingWrites.bytesOf(id, List.of()) + (row == null ? 0 : row.memoryBytes()));
            }
        }
        writes.flush();
        if (mayFindHusks
                && bounds.limit() != null
                && bounds.offset() == null
                && Arithmetic.wholeAsInteger(bounds.limit().evaluate(scope)) instanceof Value.Int(long limit)
                && selected < limit) {
            removeHusks(limit - selected);
        }
        return outcome.result();
    }

    /** Gives husks the part of a LIMIT that the documents have left. So a husk never takes the place of a document. */
    private void removeHusks(long countMax) {
        long removed = 0;
        try (Cursor rows = execution.open(remove, remove.rows(), target.source().withHusks())) {
            while (removed < countMax && rows.next()) {
                DocumentId id = execution.current().documentId();
                if (isHiddenHusk(id) && removeHusk(id)) {
                    removed++;
                }
            }
        }
    }

    private boolean isHiddenHusk(DocumentId selected) {
        return target.source().find(collection, selected, Typing.FLEXIBLE) == null;
    }

    /** The caller cannot see the husk, so it gives no row of RETURNING, and a forbidden one fails no statement. */
    private boolean removeHusk(DocumentId id) {
        boolean isAllowed = remove.evict() ? target.mayEvict(collection, id) : target.mayDelete(collection, id);
        boolean isRemoved = isAllowed && execution.profiler.change(() -> removeDocument(id));
        if (isRemoved) {
            outcome.add(id, () -> null);
        }
        return isRemoved;
    }

    /** @param row null unless RETURNING or a system collection needs it */
    private void write(DocumentId id, @Nullable Row row) {
        boolean isRemoved = execution.profiler.change(
                () -> row != null && remove.target().system() ? removeSystemRow(row) : removeDocument(id));
        if (isRemoved) {
            outcome.add(id, () -> row);
        }
    }

    private boolean removeDocument(DocumentId id) {
        return remove.evict() ? target.evict(collection, id) : target.delete(collection, id);
    }

    private boolean removeSystemRow(Row row) {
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
        OtherUsersWork.requireMeant(
                work, remove.rows().access(), scope.limits.peer().userId());
        DocumentId id = DocumentId.of(work.get("document_id"));
        if (work.get(SystemTarget.CARRIED).equals(Value.TRUE)) {
            return OtherUsersWork.asksForCarried(remove.rows().access()) && target.giveUpCarried(name, id);
        }
        String user = work.get("user_id") instanceof Value.Text(String text) ? text : null;
        if (work.get("attachment_id") instanceof Value.Text(String content)) {
            return target.giveUpContent(name, id, user, content);
        }
        if (!remove.discardsCarried() && target.isMergedWithCarried(name, id, user)) {
            throw OtherUsersWork.mergedWithCarried(work);
        }
        return target.giveUp(name, id, user);
    }
}
