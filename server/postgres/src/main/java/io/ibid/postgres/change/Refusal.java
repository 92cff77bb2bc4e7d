package io.ibid.postgres.change;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Cbor;
import io.ibid.core.value.Value;
import java.util.Base64;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.ServerErrorMessage;

/**
 * Why a change was not accepted.
 *
 * @param mayPassLater whether waiting can help: the change lacks a parent, needs a row that stays locked, or has met an
 *     error that does not blame its values. {@code ibid.rejections} does not store this
 * @param part null if the whole change is refused. Otherwise it has the refused columns, each with the refused increment
 *     or with null if it is assigned
 */
public record Refusal(
        @Nullable String sqlState,
        @Nullable String constraint,
        String message,
        boolean mayPassLater,
        Value.@Nullable Struct part) {
    public static final Refusal NO_ROW = new Refusal("02000", null, "the row does not exist");
    public static final Refusal READ_ONLY = new Refusal("25006", null, "the table is read-only");
    public static final Refusal LOST = new Refusal(
            "40001",
            null,
            "the write was made around a resync or an eviction on the server, and a value with a later time has won");

    public static final Refusal LOG =
            new Refusal("IB005", null, "the table is a log, whose documents are only inserted");

    /** The SQLSTATE of a write that means the row of a rejected insert. */
    public static final String ORPHANED = "IB007";

    /** The SQLSTATE of a write that refers to a row of another tenant. */
    public static final String FOREIGN_TENANT = "IB009";

    /** Separates a stored message from the part that follows it. No message contains it. */
    private static final char SEPARATOR = '\u001e';

    private static final int MESSAGE_CHARS_MAX = 1_000;

    /** The classes of SQLSTATE that blame the values: data, integrity, triggers, check options, limits and PL/pgSQL. */
    private static final Set<String> VALUE_CLASSES = Set.of("22", "23", "27", "44", "54", "P0");

    /** The classes with which a trigger asks for another attempt. */
    private static final Set<String> TRANSIENT_CLASSES = Set.of("08", "40", "53", "55", "57");

    public Refusal {
        message = message.codePoints()
                .filter(character -> character != 0 && character != SEPARATOR)
                .limit(MESSAGE_CHARS_MAX)
                .collect(StringBuilder::new, StringBuilder::appendCodePoint, StringBuilder::append)
                .toString();
    }

    /** Creates a final refusal. */
    public Refusal(@Nullable String sqlState, @Nullable String constraint, String message) {
        this(sqlState, constraint, message, false);
    }

    public Refusal(@Nullable String sqlState, @Nullable String constraint, String message, boolean mayPassLater) {
        this(sqlState, constraint, message, mayPassLater, null);
    }

    /** Reads a final refusal from {@code ibid.rejections}. */
    public static Refusal stored(String sqlState, @Nullable String constraint, String storedMessage) {
        int end = storedMessage.indexOf(SEPARATOR);
        if (end < 0) {
            return new Refusal(sqlState, constraint, storedMessage);
        }
        Value part = Cbor.decode(Base64.getDecoder().decode(storedMessage.substring(end + 1)));
        return new Refusal(sqlState, constraint, storedMessage.substring(0, end), false, (Value.Struct) part);
    }

    /** Returns the message with the part, for which {@code ibid.rejections} has no column. */
    public String storedMessage() {
        return part == null
                ? message
                : message + SEPARATOR + Base64.getEncoder().encodeToString(Cbor.encode(part));
    }

    /** Writes the SQLSTATE, the constraint and the message. */
    void write(ByteWriter out) {
        Cbor.write(out, ColumnValues.text(sqlState));
        Cbor.write(out, ColumnValues.text(constraint));
        out.text(message);
    }

    static Refusal read(ByteReader in) {
        return new Refusal(readText(in), readText(in), in.text());
    }

    private static @Nullable String readText(ByteReader in) {
        return Cbor.read(in) instanceof Value.Text(String text) ? text : null;
    }

    public Refusal ofPart(Value.Struct refused) {
        return new Refusal(sqlState, constraint, message, mayPassLater, refused);
    }

    public Refusal withMayPassLater(boolean mayPass) {
        return new Refusal(sqlState, constraint, message, mayPass, part);
    }

    /** Returns as much of an event as is refused. */
    public ConnectorEvent refusedOf(ConnectorEvent event) {
        return part == null ? event : ConnectorEvents.narrow(event, part);
    }

    /** Returns what lets the change pass. It depends on the SQLSTATE alone, so a stored refusal has the same remedy. */
    String remedy() {
        if (sqlState == null) {
            return "Retry the write if it should still apply, or else dismiss it.";
        }
        String state = sqlState;
        return switch (state) {
            case "23503" -> "Create the row that this one references, or first remove the rows that reference it.";
            case "23505" ->
                "Choose a value that no other row has. If the key is taken, insert the document with a new id.";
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
            case "IB005" -> "Insert another document that corrects this one.";
            case ORPHANED ->
                "Retry the rejected insert, and then this write. If another row has its key, write both again with a new key.";
            case FOREIGN_TENANT -> "Refer to a row of the same tenant, or give the referenced table the option shared.";
            case "0A000" -> "Remove the rule or the trigger that the message names, or make the table read-only.";
            default ->
                state.startsWith("22") || state.startsWith("23")
                        ? "Correct the values, or change the column, the constraint or the trigger that refuses them."
                        : "Change the write, or the trigger, rule or policy that fails for it; PostgreSQL's log names it.";
        };
    }

    /** Whether the change has waited in vain for a lock. */
    public boolean isOfLock() {
        return "55P03".equals(sqlState);
    }

    /** Whether other changes could lift this refusal. They cannot for a bad value, NOT NULL, CHECK or a missing row. */
    public boolean mayDependOnOtherRows() {
        return sqlState == null
                || !(sqlState.startsWith("22")
                        || Set.of("23502", "23514", "02000", "25006", "40001", "IB005", ORPHANED, FOREIGN_TENANT)
                                .contains(sqlState));
    }

    /** Returns the refusal of a value that its type cannot parse, with the SQLSTATE that most types report for that. */
    public static Refusal ofSyntax(ServerErrorMessage error) {
        return new Refusal("22P02", null, String.valueOf(error.getMessage()));
    }

    /** Whether a trigger has chosen the error's SQLSTATE. */
    public static boolean isRaised(ServerErrorMessage error) {
        return "exec_stmt_raise".equals(error.getRoutine());
    }

    public static Refusal of(ServerErrorMessage error) {
        String state = String.valueOf(error.getSQLState());
        String errorClass = state.substring(0, 2);
        boolean violatesPolicy = "ExecWithCheckOptions".equals(error.getRoutine());
        boolean isFinal = VALUE_CLASSES.contains(errorClass)
                || violatesPolicy
                || (isRaised(error) && !TRANSIENT_CLASSES.contains(errorClass));
        // The detail is left out, because it may quote a row that the device must not read.
        return new Refusal(
                state, error.getConstraint(), String.valueOf(error.getMessage()), !isFinal || state.equals("23503"));
    }
}
