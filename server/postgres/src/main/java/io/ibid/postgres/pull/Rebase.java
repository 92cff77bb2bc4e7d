package io.ibid.postgres.pull;

import io.ibid.core.value.Value;
import io.ibid.postgres.change.Patch;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * What a document must hold: its row, with the writes that PostgreSQL has not confirmed replayed on top.
 *
 * @param fields null if the document must be absent
 */
record Rebase(Value.@Nullable Struct fields, Rebase.Reason reason) {
    enum Reason {
        /** No unconfirmed write changes the row. An update cannot bring back a row that is gone. */
        EQUALS_ROW,
        UNCONFIRMED_INSERT,
        UNCONFIRMED_UPDATE,
        UNCONFIRMED_DELETION
    }

    /**
     * @param row null if PostgreSQL has none
     * @param unconfirmed the effects of the waiting writes and then of the pending events, in their order
     */
    static Rebase of(Value.@Nullable Struct row, List<Patch> unconfirmed) {
        Value replayed = row == null ? Value.MISSING : row;
        for (Patch patch : unconfirmed) {
            replayed = patch.applyTo(replayed);
        }
        if (!(replayed instanceof Value.Struct fields)) {
            return new Rebase(null, row == null ? Reason.EQUALS_ROW : Reason.UNCONFIRMED_DELETION);
        }
        if (row == null) {
            return new Rebase(fields, Reason.UNCONFIRMED_INSERT);
        }
        return new Rebase(
                fields, unconfirmed.isEmpty() || fields.equals(row) ? Reason.EQUALS_ROW : Reason.UNCONFIRMED_UPDATE);
    }
}
