package io.ibid.server.audit;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.core.query.syntax.Command;
import io.ibid.core.query.syntax.Parser;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.thread.StatementThread;
import io.ibid.server.audit.AuditLog.Outcome;
import io.ibid.server.http.Failure;
import io.ibid.server.routing.Role;
import java.util.Locale;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Records the administrative statements of one request, with their text but without their arguments.
 *
 * @param recordsExports false for a route that records its export as a whole
 */
public record StatementAudit(AuditLog log, Actor actor, boolean recordsExports) {
    /** {@code ibid export --url} reads each collection with a SELECT that has this column. */
    public static final String EXPORT_COLUMN = "~ibid_field_types";

    /** Matches the common statements, which are not administrative and so need no second parse. */
    private static final Pattern ORDINARY = Pattern.compile("(?i)\\s*(SELECT|INSERT|UPDATE|DELETE)\\b");

    public StatementAudit(AuditLog log, Actor actor) {
        this(log, actor, true);
    }

    /**
     * Records the statement if it is administrative.
     *
     * @param failure null if the statement has succeeded
     */
    public void onFinished(String statement, @Nullable Failure failure) {
        if (recordsExports && failure == null && statement.startsWith("SELECT ") && statement.contains(EXPORT_COLUMN)) {
            log.record(
                    actor,
                    "export",
                    Outcome.OK,
                    Value.Struct.builder().put("statement", Value.of(statement)).build());
        }
        StatementKind kind = ORDINARY.matcher(statement).lookingAt() ? null : administrativeKind(statement);
        if (kind == null) {
            return;
        }
        Value.Struct.Builder details = Value.Struct.builder().put("statement", Value.of(statement));
        Outcome outcome = Outcome.OK;
        if (failure != null) {
            details.put("error", Value.of(failure.description()));
            boolean isAllowed = actor.principal().role().includes(Role.ADMIN)
                    && !actor.principal().isRestricted();
            outcome = isAllowed ? Outcome.FAILED : Outcome.REFUSED;
        }
        log.record(actor, "statement." + kind.name().toLowerCase(Locale.ROOT), outcome, details.build());
    }

    /** Returns the kind of an administrative statement, or null for any other statement and for a syntax error. */
    private static @Nullable StatementKind administrativeKind(String statement) {
        Command command;
        try {
            command = StatementThread.prepare(statement, () -> Parser.parse(statement));
        } catch (IbidException invalid) {
            return null;
        }
        StatementKind written = StatementKind.of(command);
        // PROFILE runs the statement that it carries. EXPLAIN and ADVISE do not.
        StatementKind kind = written == StatementKind.PROFILE || written == StatementKind.PROFILED_MUTATION
                ? StatementKind.of(command.inner())
                : written;
        return switch (kind) {
            case EVICT, ALTER_SYSTEM, CREATE_INDEX, DROP_INDEX, ADVISE_AND_PROVISION, EXECUTE_FUNCTION -> kind;
            case SELECT, INSERT, UPDATE, DELETE, SHOW, EXPLAIN, PROFILE, PROFILED_MUTATION, ADVISE -> null;
        };
    }
}
