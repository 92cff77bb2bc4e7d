package io.ibid.postgres;

import java.sql.SQLException;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.ServerErrorMessage;

/**
 * Why a change was not accepted.
 *
 * @param mayPassLater whether waiting can help: the change lacks a parent, needs a row that stays locked, or has met an
 *     error that does not blame its values. {@code ibid.rejections} does not store this
 */
record Refusal(@Nullable String sqlState, @Nullable String constraint, String message, boolean mayPassLater) {
    static final Refusal NO_ROW = new Refusal("02000", null, "the row does not exist");
    static final Refusal READ_ONLY = new Refusal("25006", null, "the table is read-only");
    static final Refusal LOST = new Refusal(
            "40001", null, "the write was made before or shortly after a resync, and a later value has won");

    private static final int MESSAGE_CHARS_MAX = 1_000;

    /** The classes of SQLSTATE that blame the values: data, integrity, triggers, check options, limits and PL/pgSQL. */
    private static final Set<String> VALUE_CLASSES = Set.of("22", "23", "27", "44", "54", "P0");

    /** The classes with which a trigger asks for another attempt. */
    private static final Set<String> TRANSIENT_CLASSES = Set.of("08", "40", "53", "55", "57");

    /** PostgreSQL's routines that report a trigger's own error code, and a violation of row-level security. */
    private static final Set<String> REFUSING_ROUTINES = Set.of("exec_stmt_raise", "ExecWithCheckOptions");

    Refusal {
        message = message.codePoints()
                .filter(character -> character != 0)
                .limit(MESSAGE_CHARS_MAX)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    /** Creates a final refusal. */
    Refusal(@Nullable String sqlState, @Nullable String constraint, String message) {
        this(sqlState, constraint, message, false);
    }

    /** Returns what lets the change pass. It depends on the SQLSTATE alone, so a stored refusal has the same remedy. */
    String remedy() {
        String state = String.valueOf(sqlState);
        return switch (state) {
            case "23503" -> "Create the row that this one references, or first remove the rows that reference it.";
            case "23001" -> "First move or delete the rows that reference this one.";
            case "02000" -> "Insert the document again, if its row should exist.";
            case "25006" -> "Write to this table in PostgreSQL, or make it writable with `ibid connectors update`.";
            case "40001" -> "Write the value again, if it should still win.";
            case "40P01", "55P03" -> "End the transaction that holds the lock; pg_stat_activity lists it.";
            case "57014" -> "Make the table's triggers faster, or raise statement_timeout for the connector's role.";
            case "42501" ->
                "Grant the connector's role the privilege that the message names, or let the policy or the trigger accept"
                        + " the write. A trigger runs with that role's rights unless its function is SECURITY DEFINER.";
            case "42704" ->
                "Define what the message names. A setting that a trigger reads can be given to the connector's role with"
                        + " ALTER ROLE ... SET.";
            case "0A000" -> "Remove the rule or the trigger that the message names, or make the table read-only.";
            default ->
                state.startsWith("22") || state.startsWith("23")
                        ? "Correct the values, or change the column, the constraint or the trigger that refuses them."
                        : "Change the write, or the trigger, rule or policy that fails for it; PostgreSQL's log names it.";
        };
    }

    /** Whether other changes could lift this refusal. They cannot for a bad value, NOT NULL, CHECK or a missing row. */
    boolean mayDependOnOtherRows() {
        return sqlState == null
                || !(sqlState.startsWith("22")
                        || Set.of("23502", "23514", "02000", "25006", "40001").contains(sqlState));
    }

    /** Whether an error may come from a type's input function, as 42601 does for a malformed {@code tsquery}. */
    static boolean mayBlameSyntax(ServerErrorMessage error) {
        String state = error.getSQLState();
        return state != null && !TRANSIENT_CLASSES.contains(state.substring(0, 2));
    }

    /** Returns the refusal of a value that its type cannot parse, with the SQLSTATE that most types report for that. */
    static Refusal ofSyntax(ServerErrorMessage error) {
        return new Refusal("22P02", null, String.valueOf(error.getMessage()));
    }

    /** Returns the refusal that an error is, or null if the error alone does not blame the change. */
    static @Nullable Refusal of(SQLException failure) {
        ServerErrorMessage error = SqlErrors.ofServer(failure);
        String state = error == null ? null : error.getSQLState();
        if (error == null || state == null) {
            return null;
        }
        String errorClass = state.substring(0, 2);
        boolean isRefusal = VALUE_CLASSES.contains(errorClass)
                || (REFUSING_ROUTINES.contains(String.valueOf(error.getRoutine()))
                        && !TRANSIENT_CLASSES.contains(errorClass));
        // The detail is left out, because it may quote a row that the device must not read.
        return isRefusal ? new Refusal(state, error.getConstraint(), String.valueOf(error.getMessage())) : null;
    }
}
