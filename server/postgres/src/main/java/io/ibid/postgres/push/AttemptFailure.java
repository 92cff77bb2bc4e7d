package io.ibid.postgres.push;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.change.WaitingWrite;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Why an attempt has failed. It never leaves the push.
 *
 * @param table the name of the table whose constraint is violated, or empty
 * @param detail tells two violations of one constraint apart. It may quote a row that the device must not read
 * @param keptRow null unless a cascade has reached this row; see {@link KeptRows}
 */
record AttemptFailure(
        Refusal refusal,
        AttemptFailure.Kind kind,
        String table,
        String detail,
        @Nullable DocumentKey keptRow) {
    private static final Set<String> OWN_ROW_STATES = Set.of("23502", "23514");

    enum Kind {
        /** PostgreSQL itself has refused a statement, or the connector has. */
        IMMEDIATE,

        /** A trigger has raised an error, so the SQLSTATE does not tell on what it depends. */
        RAISED,

        /** The statements have passed, and a deferred constraint has not. */
        DEFERRED,

        LOCKED,
        TIMED_OUT
    }

    AttemptFailure(Refusal refusal) {
        this(refusal, Kind.IMMEDIATE, "", "", null);
    }

    boolean is(String sqlState) {
        return sqlState.equals(refusal.sqlState());
    }

    /** Whether another attempt would only lose time. */
    boolean isSlow() {
        return kind == Kind.LOCKED || kind == Kind.TIMED_OUT;
    }

    boolean mayDependOnOtherRows() {
        return kind == Kind.RAISED || kind == Kind.DEFERRED || (!isSlow() && refusal.mayDependOnOtherRows());
    }

    boolean mayDependOnOtherColumns() {
        return mayDependOnOtherRows() || OWN_ROW_STATES.contains(String.valueOf(refusal.sqlState()));
    }

    /** Whether the cause is a rule whose needs the catalog does not tell. */
    boolean isOfTrigger() {
        return mayDependOnOtherRows()
                && (kind == Kind.RAISED || refusal.constraint() == null)
                && keptRow == null
                && !refusal.equals(WaitingWrite.BEHIND);
    }
}
