package io.ibid.peer.runtime.statement;

import io.ibid.core.database.Database;
import io.ibid.core.database.StatementSettings;
import io.ibid.core.database.requests.Request;
import io.ibid.core.query.Statement;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.ParameterValues;
import io.ibid.core.settings.SyncScopes;
import io.ibid.peer.runtime.thread.StatementThread;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** What every run of a statement begins with: its preparation, its limits, as the caller and the parameters say. Any thread. */
final class Runs {
    private final Database database;
    private final Rights rights;
    private final StatementMemory memory;

    Runs(Database database, Rights rights) {
        this.database = database;
        this.rights = rights;
        this.memory = new StatementMemory(
                database.memory(), () -> bytes(database.parameters().current().get(Catalogue.DQL_TOTAL_MEMORY_MB)));
    }

    StatementOptions options(ExecuteOptions how) {
        StatementSettings settings = database.settings();
        return how.strict() == null ? settings.options() : settings.options(how.strict());
    }

    Statement prepare(String text, ExecuteOptions how) {
        Statement statement =
                StatementThread.prepare(text, () -> database.statements().prepare(text, options(how)));
        return authorize(statement, how);
    }

    Request begin(String text, ExecuteOptions how) {
        return database.requests().begin(text, how.caller().requestType());
    }

    Statement prepare(Request request, String text, ExecuteOptions how) {
        Statement statement =
                StatementThread.prepare(text, () -> database.statements().prepare(request, text, options(how)));
        return authorize(statement, how);
    }

    private Statement authorize(Statement statement, ExecuteOptions how) {
        Statement authorized = rights.authorize(statement, how);
        if (how.caller() != Caller.SMALL_PEER) {
            return authorized;
        }
        SyncScopes scopes = database.parameters().current().get(Catalogue.USER_COLLECTION_SYNC_SCOPES);
        return new SmallPeerAccess(scopes).restrict(authorized);
    }

    /** What the running statements have taken together, bytes. */
    long memoryBytes() {
        return memory.usedBytes();
    }

    /** @param request told of time that passes; null: nobody is */
    StatementLimits limits(ExecuteOptions how, @Nullable Request request) {
        ParameterValues values = database.parameters().current();
        long timeoutMs = how.timeoutMs() > 0
                ? how.timeoutMs()
                : TimeUnit.SECONDS.toMillis(values.get(Catalogue.DQL_REQUEST_TIMEOUT_SECONDS));
        long memoryBytesMax = bytes(values.get(Catalogue.DQL_STATEMENT_MEMORY_MB));
        return new StatementLimits(
                timeoutMs,
                memoryBytesMax,
                memory.within(how.share()),
                how.cancelled(),
                () -> origin(how, request),
                request);
    }

    private Limits.Origin origin(ExecuteOptions how, @Nullable Request request) {
        return new Limits.Origin(
                database.databaseId(),
                how.caller().requestType(),
                request == null ? "" : request.id(),
                request == null ? 0 : request.prepareNs());
    }

    private static long bytes(long mebibytes) {
        return Math.min(mebibytes, Long.MAX_VALUE >> 20) << 20;
    }
}
