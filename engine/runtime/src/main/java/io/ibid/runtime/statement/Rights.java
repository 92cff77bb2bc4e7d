package io.ibid.runtime.statement;

import io.ibid.core.auth.Permissions;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.Statement;
import io.ibid.core.query.plan.StatementKind;
import io.ibid.runtime.logging.LogLine;
import java.util.function.Supplier;

/**
 * Applies the {@link AccessRules} to statements, and rejects the statements that this kind of database does not
 * support.
 *
 * @param server whether this database is a server's
 * @param inMemory whether the database is gone once it is closed
 */
public record Rights(boolean server, boolean inMemory) {
    private static final String DATA_SYNC_INFO = "data_sync_info";
    private static final String SYSTEM_INFO = "system_info";
    private static final String NEEDS_ADMIN = " needs a key of the role admin";

    /**
     * Returns the statement, restricted to the documents that the caller may see.
     *
     * @throws IbidException {@code query/unsupported} or {@code query/permission-denied}. The message names the
     *     required role, or an alternative
     */
    Statement authorize(Statement statement, ExecuteOptions how) {
        Permissions permissions = how.permissions();
        switch (how.caller()) {
            case SDK -> {}
            case SERVER, SMALL_PEER -> requireRemoteQuery(statement);
            case HTTP_ADMIN, HTTP_READWRITE, HTTP_READONLY -> requireRules(statement, how);
        }
        requireAvailable(statement, how.caller());
        if (!permissions.isRestricted()) {
            boolean hidesErrors =
                    !permissions.remoteQuery() && statement.systemCollections().contains(SYSTEM_INFO);
            return hidesErrors ? statement.restrictedTo(permissions) : statement;
        }
        StatementKind.Needs needs = statement.kind().needs();
        // Settings, indexes and support bundles concern every user's documents.
        if (needs != StatementKind.Needs.SOURCE && needs != StatementKind.Needs.TARGET) {
            throw new IbidException(
                    ErrorCode.PERMISSION_DENIED,
                    statement.kind().text() + " needs " + AccessRule.ADMIN.lackOf(permissions));
        }
        return statement.restrictedTo(permissions);
    }

    private static void requireRemoteQuery(Statement statement) {
        StatementKind kind = decisiveKind(statement);
        if (kind != StatementKind.SELECT && kind != StatementKind.EXECUTE_FUNCTION) {
            throw statement.refusal(
                    "a remote query must be SELECT, EXPLAIN SELECT, PROFILE SELECT or EXECUTE FUNCTION");
        }
    }

    /**
     * Returns the kind that decides the rights. The statement inside PROFILE, EXPLAIN or ADVISE needs the same rights
     * as it would on its own.
     */
    private static StatementKind decisiveKind(Statement statement) {
        return AccessRules.of(statement.kind()) == AccessRule.READ ? statement.innerKind() : statement.kind();
    }

    private static void requireRules(Statement statement, ExecuteOptions how) {
        StatementKind kind = decisiveKind(statement);
        if (lacksAdmin(AccessRules.of(kind), how.caller())) {
            // For a key without the admin role, this kind of statement is unsupported, whatever the statement names.
            throw statement.refusal(kind.text() + NEEDS_ADMIN);
        }
        requireRole(AccessRules.of(kind), kind::text, how.caller());
        if (statement.changesSystemCollection()) {
            require(AccessRules.SYSTEM_CHANGE, () -> "changing a system: collection", how);
        }
        for (String name : statement.systemCollections()) {
            require(AccessRules.ofSystemCollection(name), () -> "system:" + name, how);
        }
        for (String name : statement.collections()) {
            require(AccessRules.ofCollection(name), () -> name, how);
        }
    }

    private static void require(AccessRule rule, Supplier<String> subject, ExecuteOptions how) {
        String lack = rule.lackOf(how.permissions());
        if (lack != null) {
            throw new IbidException(ErrorCode.PERMISSION_DENIED, subject.get() + " needs " + lack);
        }
        requireRole(rule, subject, how.caller());
    }

    private static boolean lacksAdmin(AccessRule rule, Caller caller) {
        return rule == AccessRule.ADMIN && caller != Caller.HTTP_ADMIN;
    }

    private static void requireRole(AccessRule rule, Supplier<String> subject, Caller caller) {
        if (lacksAdmin(rule, caller)) {
            throw new IbidException(ErrorCode.PERMISSION_DENIED, subject.get() + NEEDS_ADMIN);
        }
        if (rule == AccessRule.WRITE && caller == Caller.HTTP_READONLY) {
            throw new IbidException(
                    ErrorCode.PERMISSION_DENIED, subject.get() + " needs a key of the role write or admin");
        }
    }

    private void requireAvailable(Statement statement, Caller caller) {
        if (server && statement.systemCollections().contains(LogLine.COLLECTION)) {
            throw statement.refusal("system:logs is not available on a server, which logs to stderr");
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
}
