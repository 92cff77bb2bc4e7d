package io.ibid.runtime.statement;

import io.ibid.core.database.Database;
import io.ibid.core.database.StatementSettings;
import io.ibid.core.database.requests.Request;
import io.ibid.core.database.requests.StatementUsage;
import io.ibid.core.query.LiveSelect;
import io.ibid.core.query.Statement;
import io.ibid.core.query.data.PeerContext;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.settings.ParameterValues;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.value.Value;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Prepares and authorizes statements, and gives each run its limits. It starts no thread and never waits. Any thread.
 */
public final class StatementRunner {

    private final Database database;
    private final Rights rights;
    private final StatementHost host;
    private final StatementMemory memory;

    public StatementRunner(Database database, Rights rights, StatementHost host) {
        this.database = database;
        this.rights = rights;
        this.host = host;
        this.memory = new StatementMemory(
                database.memory(),
                () -> bytes(database.parameters().current().get(Catalogue.DQL_TOTAL_MEMORY_MB)),
                host.heapOption());
    }

    public Database database() {
        return database;
    }

    StatementHost host() {
        return host;
    }

    private StatementOptions options(ExecuteOptions how) {
        StatementSettings settings = database.settings();
        return how.strict() == null ? settings.options() : settings.options(how.strict());
    }

    public Statement prepare(String text, ExecuteOptions how) {
        return authorize(lookUp(text, options(how)).statement(), how);
    }

    /** A cached statement bypasses the host, which would parse it again to find out how much stack it needs. */
    private StatementUsage lookUp(String text, StatementOptions options) {
        StatementUsage cached = database.statements().find(text, options);
        return cached != null
                ? cached
                : host.prepare(text, () -> database.statements().lookUp(text, options));
    }

    /** Prepares a SELECT for an observer. */
    public LiveSelect prepareLive(String text, Value.Struct arguments, ExecuteOptions how) {
        return host.prepare(text, () -> new LiveSelect(prepare(text, how), arguments));
    }

    /** Returns whether the schema has changed since an observer's SELECT was prepared. */
    public boolean isOutdated(LiveSelect select) {
        return !select.statement()
                .options()
                .schema()
                .equals(database.settings().options().schema());
    }

    /** Prepares an observer's SELECT under the present schema. Its other options stay. */
    public LiveSelect prepareAgain(LiveSelect select, ExecuteOptions how) {
        String text = select.statement().text();
        StatementOptions options = select.statement()
                .options()
                .withSchema(database.settings().options().schema());
        return host.prepare(
                text, () -> new LiveSelect(authorize(lookUp(text, options).statement(), how), select.arguments()));
    }

    /** Begins a run, which the caller must end. */
    public StatementRun begin(String text, Value.Struct arguments, ExecuteOptions how) {
        Request request = database.requests().begin(text, how.caller().requestType());
        try {
            StatementUsage usage = lookUp(text, options(how));
            Statement statement = usage.statement();
            request.prepared(statement.kind().queryType(), usage);
            return new StatementRun(this, authorize(statement, how), arguments, how, request);
        } catch (Throwable e) {
            request.end(e);
            throw e;
        }
    }

    /** Begins a run of a prepared statement, as an observer needs it. The history of requests leaves it out. */
    public StatementRun rerun(Statement prepared, Value.Struct arguments, ExecuteOptions how) {
        return new StatementRun(this, prepared, arguments, how, null);
    }

    private Statement authorize(Statement statement, ExecuteOptions how) {
        Statement authorized = rights.authorize(statement, how);
        if (how.caller() != Caller.SMALL_PEER) {
            return authorized;
        }
        SyncScopes scopes = database.parameters().current().get(Catalogue.USER_COLLECTION_SYNC_SCOPES);
        return new SmallPeerAccess(scopes).restrict(authorized);
    }

    /** Returns the memory that all running statements hold. */
    public long memoryBytes() {
        return memory.usedBytes();
    }

    RunContext context(ExecuteOptions how) {
        return new RunContext(database, rights.server(), how);
    }

    /** @param request the statement's entry in {@code system:active_requests}, or null if it has none */
    StatementLimits limits(ExecuteOptions how, @Nullable Request request, Supplier<PeerContext> peer) {
        ParameterValues values = database.parameters().current();
        long timeoutMs = how.timeoutMs() > 0
                ? how.timeoutMs()
                : TimeUnit.SECONDS.toMillis(values.get(Catalogue.DQL_REQUEST_TIMEOUT_SECONDS));
        long memoryBytesMax = bytes(values.get(Catalogue.DQL_STATEMENT_MEMORY_MB));
        return new StatementLimits(
                database.clock(),
                timeoutMs,
                memoryBytesMax,
                memory.within(how.share()),
                how.cancelled(),
                () -> origin(how, request),
                request,
                peer);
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
