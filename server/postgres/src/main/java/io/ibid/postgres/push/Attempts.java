package io.ibid.postgres.push;

import static io.ibid.postgres.store.ConnectorThreshold.CONNECTOR_STATEMENT_MS;
import static java.util.concurrent.TimeUnit.MILLISECONDS;
import static java.util.concurrent.TimeUnit.NANOSECONDS;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.Refusal;
import io.ibid.postgres.session.SqlErrors;
import io.ibid.postgres.table.HiddenValues;
import io.ibid.postgres.table.SearchPath;
import io.ibid.postgres.table.Sql;
import io.ibid.postgres.table.Table;
import java.sql.Connection;
import java.sql.PreparedStatement;
import java.sql.SQLException;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import org.postgresql.util.ServerErrorMessage;

/**
 * Applies steps under a savepoint, all or none, and limits the time that this takes. Only a failure of the connection or
 * of the whole database is thrown. It serves one SQL transaction.
 */
final class Attempts {
    /** Below PostgreSQL's default deadlock timeout, so that in a deadlock the push usually yields, and not the application. */
    static final long LOCK_TIMEOUT_MS = 250;

    /**
     * The application looks for a deadlock once, a second after it has begun to wait for the push, and fails if the push
     * is waiting for it just then. So a transaction of this age waits only briefly.
     */
    private static final long OLD_TRANSACTION_MS = 1_000 - 2 * LOCK_TIMEOUT_MS;

    private static final long OLD_LOCK_TIMEOUT_MS = 10;

    private static final String LIMIT_AND_AGE = """
            SELECT extract(epoch FROM current_setting('statement_timeout')::interval) * 1000,
                extract(epoch FROM clock_timestamp() - transaction_timestamp()) * 1000""";

    private static final long STATEMENT_MS_MIN = 50;

    /** A full disk, and a database that has become read-only. */
    private static final Set<String> OF_DATABASE = Set.of("53100", "25006");

    /** Runs after the statements of an attempt, and may still fail it. */
    interface Check {
        @Nullable
        AttemptFailure run() throws SQLException;
    }

    /** Runs before the statements of an attempt that deletes. */
    interface Guard {
        Check begin() throws SQLException;
    }

    private final Connection sql;
    private final StatementSender sender;

    /** Shrinks with each timeout, so that the search for a locked row costs little more than the first wait for it. */
    private long lockMs = LOCK_TIMEOUT_MS;

    /** The limit of a statement: the role's own, if it has one. It is 0 until the first attempt. */
    private long statementMs;

    /** Since when the transaction may hold rows, by {@link System#nanoTime}. It is set by the first attempt. */
    private long holdsSinceNs;

    /** The shorter limits of the tables whose statements have timed out. */
    private final Map<Table, Long> slowTables = new HashMap<>();

    private final Set<RowWrite> withoutRow = new HashSet<>();

    Attempts(Connection sql, Constraints constraints) {
        this.sql = sql;
        this.sender = new StatementSender(sql, constraints);
    }

    /** Whether the last successful attempt has found no row for a step that needs one. */
    boolean hasFoundNoRow(RowWrite step) {
        return withoutRow.contains(step);
    }

    /** Returns null if the steps are applied. Deferred constraints are checked here, since a failed COMMIT names no step. */
    @Nullable
    AttemptFailure attempt(List<RowWrite> steps, Guard guard) throws SQLException {
        readSettingsOnce();
        boolean isOld = NANOSECONDS.toMillis(System.nanoTime() - holdsSinceNs) >= OLD_TRANSACTION_MS;
        return attempt(steps, guard, isOld ? Math.min(lockMs, OLD_LOCK_TIMEOUT_MS) : lockMs);
    }

    /** Attempts the transaction's first step. It holds no row yet, so it may wait long. */
    @Nullable
    AttemptFailure attemptFirst(RowWrite step, Guard guard, long lockTimeoutMs) throws SQLException {
        readSettingsOnce();
        AttemptFailure failure = attempt(List.of(step), guard, lockTimeoutMs);
        holdsSinceNs = System.nanoTime();
        return failure;
    }

    private void readSettingsOnce() throws SQLException {
        if (statementMs == 0) {
            record Settings(long statementMs, long ageMs) {}
            Settings own = Sql.query(
                            sql, LIMIT_AND_AGE, row -> new Settings((long) row.getDouble(1), (long) row.getDouble(2)))
                    .getFirst();
            statementMs = own.statementMs > 0 ? own.statementMs : CONNECTOR_STATEMENT_MS.value();
            holdsSinceNs = System.nanoTime() - MILLISECONDS.toNanos(own.ageMs);
        }
    }

    private @Nullable AttemptFailure attempt(List<RowWrite> steps, Guard guard, long lockTimeoutMs)
            throws SQLException {
        for (RowWrite step : steps) {
            Refusal unfit = step.unfit();
            if (unfit != null) {
                return new AttemptFailure(unfit);
            }
        }
        withoutRow.clear();
        String limits =
                "SET LOCAL lock_timeout = " + lockTimeoutMs + "; SET LOCAL statement_timeout = " + limitOf(steps);
        boolean deletes = steps.stream().anyMatch(RowWrite::isDeletion);
        Sql.execute(
                sql,
                "SAVEPOINT attempt; SET CONSTRAINTS ALL DEFERRED; " + limits
                        + (deletes ? "" : "; " + SearchPath.USUAL));
        boolean hasExecuted = false;
        AttemptFailure failure;
        try {
            Check check = () -> null;
            if (deletes) {
                check = guard.begin();
                Sql.execute(sql, SearchPath.USUAL);
            }
            sender.send(steps, withoutRow);
            hasExecuted = true;
            Sql.execute(
                    sql,
                    "SET CONSTRAINTS ALL IMMEDIATE; SET LOCAL statement_timeout TO DEFAULT; SET LOCAL lock_timeout = "
                            + LOCK_TIMEOUT_MS + "; " + SearchPath.SAFE);
            // The later parts of an insert that has not happened may have changed a row with the same key.
            boolean lacksInsert = withoutRow.stream().anyMatch(step -> !step.isWhole() && step.isInsert());
            failure = lacksInsert ? new AttemptFailure(Refusal.NO_ROW) : check.run();
        } catch (SQLException e) {
            failure = explain(steps, e, hasExecuted);
        }
        Sql.execute(sql, (failure == null ? "" : "ROLLBACK TO SAVEPOINT attempt; ") + "RELEASE SAVEPOINT attempt");
        return failure;
    }

    private long limitOf(List<RowWrite> steps) {
        long limit = statementMs;
        for (RowWrite step : slowTables.isEmpty() ? List.<RowWrite>of() : steps) {
            limit = Math.min(limit, slowTables.getOrDefault(step.table(), limit));
        }
        return limit;
    }

    private AttemptFailure explain(List<RowWrite> steps, SQLException e, boolean isDeferred) throws SQLException {
        ServerErrorMessage error = SqlErrors.ofServer(e);
        boolean isRaised = error != null && Refusal.isRaised(error);
        try {
            Sql.execute(sql, "ROLLBACK TO SAVEPOINT attempt");
        } catch (SQLException connectionLost) {
            e.addSuppressed(connectionLost);
            throw e;
        }
        if (error == null) {
            // The connection works, so the driver has refused a statement or its result.
            return new AttemptFailure(new Refusal(
                    "0A000", null, "the driver cannot run the statement (SQLSTATE " + e.getSQLState() + ")", true));
        }
        if (!isRaised && OF_DATABASE.contains(String.valueOf(error.getSQLState()))) {
            throw e;
        }
        Refusal refusal = Refusal.of(error);
        AttemptFailure.Kind kind = isDeferred
                ? AttemptFailure.Kind.DEFERRED
                : isRaised ? AttemptFailure.Kind.RAISED : AttemptFailure.Kind.IMMEDIATE;
        if (!isRaised && SqlErrors.isContention(e)) {
            kind = AttemptFailure.Kind.LOCKED;
            lockMs = Math.max(1, lockMs / 8);
        } else if (!isRaised && "57014".equals(error.getSQLState())) {
            kind = AttemptFailure.Kind.TIMED_OUT;
            shortenLimit(steps);
        } else if (!isRaised && refusal.mayPassLater() && steps.size() == 1 && isMalformed(steps.getFirst(), error)) {
            refusal = Refusal.ofSyntax(error);
        }
        if (kind != AttemptFailure.Kind.LOCKED
                && kind != AttemptFailure.Kind.TIMED_OUT
                && HiddenValues.mayBeQuotedBy(error)) {
            refusal = new Refusal(
                    refusal.sqlState(),
                    refusal.constraint(),
                    redacted(steps, String.valueOf(error.getMessage())),
                    refusal.mayPassLater());
        }
        return new AttemptFailure(
                refusal,
                kind,
                Objects.requireNonNullElse(error.getTable(), ""),
                String.valueOf(error.getDetail()),
                null);
    }

    /** A group of writes is bisected before one is rejected, so only the message of a single write reaches a device. */
    private String redacted(List<RowWrite> steps, String message) throws SQLException {
        if (steps.size() != 1) {
            return message;
        }
        ConnectorEvent event = steps.getFirst().change().event();
        try {
            return HiddenValues.redact(
                    sql,
                    steps.getFirst().table(),
                    event.key().id().value(),
                    Objects.requireNonNullElse(event.after(), Value.NULL),
                    message);
        } catch (SQLException unread) {
            Sql.execute(sql, "ROLLBACK TO SAVEPOINT attempt");
            return "the message may quote a hidden column, and could not be checked (SQLSTATE " + unread.getSQLState()
                    + "); PostgreSQL's log has it";
        }
    }

    /** A table whose trigger never returns would otherwise cost the full limit for each of its writes. */
    private void shortenLimit(List<RowWrite> steps) {
        if (steps.size() == 1) {
            Table table = steps.getFirst().table();
            long shorter = slowTables.getOrDefault(table, statementMs) / 4;
            slowTables.put(table, Math.max(STATEMENT_MS_MIN, shorter));
        }
    }

    /**
     * Whether parsing the values of a step repeats its error. The SQLSTATE cannot tell a malformed {@code tsquery} from
     * an error in the schema or in a trigger.
     */
    private boolean isMalformed(RowWrite step, ServerErrorMessage error) throws SQLException {
        RowStatement statement = step.statement();
        RowStatement parsing = statement == null ? null : statement.parsing();
        return parsing != null
                && Objects.equals(sqlStateOf(parsing), error.getSQLState())
                && sqlStateOf(parsing.withNullArguments()) == null;
    }

    /** Returns null if the query succeeds. */
    private @Nullable String sqlStateOf(RowStatement query) throws SQLException {
        Sql.execute(sql, SearchPath.USUAL);
        String state = null;
        try (PreparedStatement prepared = sql.prepareStatement(query.text())) {
            query.bind(prepared, 0);
            prepared.execute();
        } catch (SQLException e) {
            state = String.valueOf(e.getSQLState());
        }
        Sql.execute(sql, "ROLLBACK TO SAVEPOINT attempt");
        return state;
    }
}
