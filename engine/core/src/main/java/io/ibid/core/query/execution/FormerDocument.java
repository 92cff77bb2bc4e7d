package io.ibid.core.query.execution;

import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.plan.Term;
import io.ibid.core.query.preparation.WriteCheck;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;

/** The document that a checked write changes. It is read only on demand. */
record FormerDocument(Target target, Term term, Value id) implements WriteCheck.Former {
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
