package io.ibid.runtime.statement;

import io.ibid.core.auth.Permissions;
import org.jspecify.annotations.Nullable;

/**
 * The requirement that a credential must meet for a route, a statement or a collection: a minimum role, and a condition
 * on its permissions. See {@link AccessRules}.
 */
public enum AccessRule {
    NONE,
    /** Any reader passes, and its permissions decide about each document. */
    READ,
    /** For data that belongs to no document, so that permissions cannot filter it. */
    READ_ALL,
    /**
     * For data that devices never sync: remote queries, logs, support bundles and reports. Every admin has these
     * permissions.
     */
    DIAGNOSTICS,
    /** Any writer passes, and its permissions decide about each document. */
    WRITE,
    /** For a request that stores data before any document is checked. */
    WRITE_SOME,
    /** Administration could bypass permissions, so it needs all of them. */
    ADMIN,
    OPERATOR;

    /** Returns the permission that is missing, worded as the object of "needs", or null if the permissions suffice. */
    public @Nullable String lackOf(Permissions held) {
        return switch (this) {
            case NONE, READ, WRITE -> null;
            case READ_ALL -> held.readsEverything() ? null : "a key that may read all documents";
            case DIAGNOSTICS ->
                held.remoteQuery() && held.readsEverything()
                        ? null
                        : "a key of the role admin, or the permissions remoteQuery and read.everything";
            case WRITE_SOME -> held.write().coversNothing() ? "a write permission for some collection" : null;
            case ADMIN, OPERATOR -> held.isRestricted() ? "a credential that may read and write everything" : null;
        };
    }

    public boolean isMetBy(Permissions held) {
        return lackOf(held) == null;
    }
}
