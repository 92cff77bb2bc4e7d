package io.ibid.postgres.session;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Savepoint;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.postgresql.PGConnection;

/**
 * Inserts rows that are probably new by {@code COPY}. PostgreSQL then logs whole pages, which cost less to write and to
 * decode than an upsert for each row. Used once, in an open transaction.
 */
public final class BulkInsert {
    /** From this number of rows on, {@code COPY} saves more than its savepoint costs. */
    public static final int ROWS_MIN = 64;

    /** The SQLSTATE with which row-level security forbids {@code COPY}. */
    private static final String UNSUPPORTED = "0A000";

    private final String target;
    private final StringBuilder rows = new StringBuilder();

    /** @param target the quoted name of a table, followed by its columns in parentheses */
    public BulkInsert(String target) {
        this.target = target;
    }

    /** @param values in PostgreSQL's input syntax */
    public void add(List<? extends @Nullable String> values) {
        for (int i = 0; i < values.size(); i++) {
            append(values.get(i));
            rows.append(i + 1 < values.size() ? '\t' : '\n');
        }
    }

    private void append(@Nullable String value) {
        if (value == null) {
            rows.append("\\N");
        } else {
            rows.append(value.replace("\\", "\\\\")
                    .replace("\t", "\\t")
                    .replace("\n", "\\n")
                    .replace("\r", "\\r"));
        }
    }

    /** Inserts all rows, or else none and returns false: if one violates a unique index, or if a policy applies. */
    public boolean tryExecute(Connection sql) throws SQLException {
        Savepoint savepoint = sql.setSavepoint();
        boolean isInserted = true;
        try {
            sql.unwrap(PGConnection.class)
                    .getCopyAPI()
                    .copyIn(
                            "COPY " + target + " FROM STDIN",
                            new ByteArrayInputStream(rows.toString().getBytes(UTF_8)));
        } catch (IOException e) {
            throw new AssertionError("an array cannot fail to be read", e);
        } catch (SQLException e) {
            if (!SqlErrors.UNIQUE_VIOLATION.equals(e.getSQLState()) && !UNSUPPORTED.equals(e.getSQLState())) {
                throw e;
            }
            sql.rollback(savepoint);
            isInserted = false;
        }
        sql.releaseSavepoint(savepoint);
        return isInserted;
    }
}
