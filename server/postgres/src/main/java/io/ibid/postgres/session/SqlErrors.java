package io.ibid.postgres.session;

import io.ibid.postgres.table.Halt;
import java.sql.BatchUpdateException;
import java.sql.SQLException;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.PSQLException;
import org.postgresql.util.ServerErrorMessage;

/** Reads the driver's exceptions. Stateless. */
public final class SqlErrors {
    public static final String UNIQUE_VIOLATION = "23505";

    /** A serialization failure, a deadlock, and a lock timeout. */
    private static final Set<String> CONTENTION = Set.of("40001", "40P01", "55P03");

    /** An invalid sequence of bytes, and a character that Unicode lacks. */
    private static final Set<String> UNREADABLE_TEXT = Set.of("22021", "22P05");

    /** An unknown table, and an unknown schema. */
    private static final Set<String> UNDEFINED = Set.of("42P01", "3F000");

    private static final Pattern OWN_SCHEMA = Pattern.compile("\\bibid\\b");

    static final String SCHEMA_REMEDY =
            "Run the SQL of `ibid connectors setup` again, and then `ibid connectors resync` with --keep postgres or --keep ibid.";

    private SqlErrors() {}

    /** Returns the error that PostgreSQL has sent, or null if the driver has failed by itself. */
    public static @Nullable ServerErrorMessage ofServer(SQLException failure) {
        return unwrapped(failure) instanceof PSQLException known ? known.getServerErrorMessage() : null;
    }

    public static boolean isContention(SQLException failure) {
        return CONTENTION.contains(String.valueOf(unwrapped(failure).getSQLState()));
    }

    /** Returns the halt for text that PostgreSQL cannot send as UTF-8, or null. The stream would fail there for ever. */
    static @Nullable Halt haltOfEncoding(SQLException failure) {
        return UNREADABLE_TEXT.contains(String.valueOf(unwrapped(failure).getSQLState()))
                ? new Halt(
                        "a row has text that cannot be read as UTF-8. " + describe(failure),
                        "correct or delete the rows that have those bytes")
                : null;
    }

    /** Describes a failure without the statement and its values. */
    public static String describe(SQLException failure) {
        ServerErrorMessage error = ofServer(failure);
        return error == null
                ? "the connection to PostgreSQL has failed: "
                        + unwrapped(failure).getMessage()
                : "PostgreSQL reports: " + error.getMessage() + " (SQLSTATE " + error.getSQLState() + ")";
    }

    static String remedy(SQLException failure) {
        String state = String.valueOf(unwrapped(failure).getSQLState());
        if (state.startsWith("28")) {
            return "Check the role and pg_hba.conf, or give the new password with `ibid connectors update`.";
        }
        if (UNDEFINED.contains(state) && OWN_SCHEMA.matcher(describe(failure)).find()) {
            return SCHEMA_REMEDY;
        }
        if (state.equals("42501")) {
            return "Grant that privilege to the connector's role. The SQL of `ibid connectors setup` grants those it can find.";
        }
        return isContention(failure)
                ? "End the transaction that holds the lock; pg_stat_activity lists it."
                : "Check that PostgreSQL runs and can be reached, and read its log.";
    }

    private static SQLException unwrapped(SQLException failure) {
        return failure instanceof BatchUpdateException && failure.getNextException() != null
                ? failure.getNextException()
                : failure;
    }
}
