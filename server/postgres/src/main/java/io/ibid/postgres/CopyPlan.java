package io.ibid.postgres;

import io.ibid.core.value.Value;
import io.ibid.postgres.table.Table;
import io.ibid.server.http.Fields;
import java.util.List;

/**
 * Decides whether the row or the document wins in a copy. The plan is stored, so an interrupted copy starts again with
 * the same plan.
 *
 * @param uploads in a first copy, the collections whose documents become rows
 * @param startedMs tells the rejections of this resync from those of others
 */
record CopyPlan(Kind kind, List<String> uploads, long startedMs) {

    enum Kind {
        FIRST,
        KEEP_POSTGRES,
        KEEP_IBID
    }

    boolean documentWins(Table table, boolean hasRow) {
        return !table.isReadOnly() && (kind == Kind.KEEP_IBID || (!hasRow && uploads.contains(table.collection())));
    }

    /** Whether a document can win, so that the copy may add events. */
    boolean mayUpload() {
        return kind == Kind.KEEP_IBID || !uploads.isEmpty();
    }

    /** Whether the losing values are listed. A first copy has none, since one side starts empty. */
    boolean listsLosses() {
        return kind != Kind.FIRST;
    }

    Value encode() {
        return Value.Struct.builder()
                .put("kind", Value.of(kind.name()))
                .put(
                        "uploads",
                        new Value.Array(uploads.stream().<Value>map(Value::of).toList()))
                .put("startedMs", Value.of(startedMs))
                .build();
    }

    static CopyPlan decode(Fields fields) {
        return new CopyPlan(
                Kind.valueOf(fields.text("kind")),
                fields.texts("uploads"),
                fields.number("startedMs", 0, Long.MAX_VALUE, 0));
    }
}
