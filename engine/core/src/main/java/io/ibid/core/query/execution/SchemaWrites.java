package io.ibid.core.query.execution;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.Modification;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.preparation.Program;
import io.ibid.core.query.preparation.WriteCheck;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.List;

/** Applies a statement's {@link WriteCheck}, if it has one, and fails the statement at the first violation. */
final class SchemaWrites {
    private SchemaWrites() {}

    /** Returns the document to insert. */
    static Value.Struct checked(Program.Insert insert, Value.Struct document, Target target, Limits limits) {
        WriteCheck check = insert.check();
        if (check == null) {
            return document;
        }
        Value id = document.get("_id");
        boolean isUpsert =
                !insert.initial() && insert.policy() != Target.Conflict.FAIL && !(id instanceof Value.Missing);
        WriteCheck.Former former = isUpsert ? new FormerDocument(target, insert.target(), id) : WriteCheck.Former.NONE;
        boolean onlyChanges = insert.policy() == Target.Conflict.UPDATE_LOCAL_DIFF;
        return check.document(document, former, onlyChanges, limits, (path, message) -> {
            throw new IbidException(ErrorCode.QUERY_EVALUATION, message);
        });
    }

    /** Replaces each modification by the one to write. */
    static void check(
            Program.Update update,
            DocumentId id,
            List<Modification> modifications,
            Target target,
            Limits limits,
            String text) {
        WriteCheck check = update.check();
        if (check == null) {
            return;
        }
        WriteCheck.Former former = new FormerDocument(target, update.target(), id.value());
        for (int i = 0; i < modifications.size(); i++) {
            int at = update.changes().get(i).at();
            modifications.set(
                    i, check.modification(modifications.get(i), modifications, former, limits, (path, message) -> {
                        throw QueryException.at(ErrorCode.QUERY_EVALUATION, message, text, at);
                    }));
        }
    }

    private record FormerDocument(Target target, Term term, Value id) implements WriteCheck.Former {
        @Override
        public Value stored() {
            return read(Typing.FLEXIBLE);
        }

        @Override
        public Value shown() {
            return read(term.typing());
        }

        private Value read(Typing typing) {
            Row row = target.source().find(term.collection(), DocumentId.of(id), typing);
            return row == null ? Value.MISSING : row.document();
        }
    }
}
