package io.ibid.peer.runtime.statement;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.Statement;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.peer.logging.LogCollection;

/**
 * Which statements are served to whom, here.
 *
 * @param server whether this database is a server's
 * @param inMemory whether it is gone when it is closed
 */
public record Rights(boolean server, boolean inMemory) {
    private static final String DATA_SYNC_INFO = "data_sync_info";
    private static final String SUBSCRIPTIONS = "sync_subscriptions";

    /**
     * Returns the statement as this caller may run it.
     *
     * @throws IbidException {@code query/unsupported} or {@code query/permission-denied}, saying who may, or what to use instead
     */
    Statement authorize(Statement statement, ExecuteOptions how) {
        require(statement, how.caller());
        if (!how.permissions().isRestricted()) {
            return statement;
        }
        StatementKind.Needs needs = statement.kind().needs();
        // Settings, indexes and support bundles concern every user's documents.
        if (needs != StatementKind.Needs.SOURCE && needs != StatementKind.Needs.TARGET) {
            throw new IbidException(
                    ErrorCode.PERMISSION_DENIED,
                    statement.kind().text() + " needs a credential that may read and write everything");
        }
        return statement.restrictedTo(how.permissions());
    }

    private void require(Statement statement, Caller caller) {
        requireRole(statement, caller);
        if (statement.carries().isMutation()
                && statement.systemCollections().contains(SUBSCRIPTIONS)
                && (caller == Caller.HTTP_READWRITE || caller == Caller.HTTP_READONLY)) {
            throw statement.refusal("changing this peer's subscriptions needs a key of the role admin");
        }
        if (statement.systemCollections().contains(LogCollection.NAME)) {
            if (server) {
                throw statement.refusal("system:logs is not available on a server, which logs to stderr");
            }
            if (caller == Caller.HTTP_READWRITE || caller == Caller.HTTP_READONLY) {
                throw statement.refusal("system:logs needs a key of the role admin");
            }
        }
        if (statement.isForServers() && !server) {
            throw statement.refusal("TOMBSTONE FROM is a statement of the Big Peer; use DELETE FROM");
        }
        if (statement.systemCollections().contains(DATA_SYNC_INFO)) {
            if (inMemory) {
                throw statement.refusal("system:data_sync_info is not available in an in-memory database");
            }
            if (server && caller.isRemote()) {
                throw statement.refusal("system:data_sync_info is not available on a server; use system:sync_peers");
            }
        }
    }

    private static void requireRole(Statement statement, Caller caller) {
        // What a PROFILE, EXPLAIN or ADVISE carries needs the same rights as alone.
        StatementKind kind = isForAdministrators(statement.kind()) ? statement.kind() : statement.carries();
        switch (caller) {
            case SDK, HTTP_ADMIN -> {}
            case HTTP_READWRITE -> {
                if (isForAdministrators(kind)) {
                    throw statement.refusal(kind.text() + " needs a key of the role admin");
                }
            }
            case HTTP_READONLY -> {
                if (isForAdministrators(kind)) {
                    throw statement.refusal(kind.text() + " needs a key of the role admin");
                }
                if (kind.isMutation()) {
                    throw new IbidException(
                            ErrorCode.PERMISSION_DENIED, kind.text() + " needs a key of the role write or admin");
                }
            }
            case SERVER, SMALL_PEER -> {
                if (kind != StatementKind.SELECT && kind != StatementKind.EXECUTE_FUNCTION) {
                    throw statement.refusal(
                            "a remote query must be SELECT, EXPLAIN SELECT, PROFILE SELECT or EXECUTE FUNCTION");
                }
            }
        }
    }

    private static boolean isForAdministrators(StatementKind kind) {
        return switch (kind) {
            case EVICT, SHOW, ALTER_SYSTEM, CREATE_INDEX, DROP_INDEX, ADVISE_AND_PROVISION, EXECUTE_FUNCTION -> true;
            case SELECT, INSERT, UPDATE, DELETE, EXPLAIN, PROFILE, PROFILED_MUTATION, ADVISE -> false;
        };
    }
}
