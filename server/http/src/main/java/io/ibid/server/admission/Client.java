package io.ibid.server.admission;

import io.ibid.core.auth.Permissions;

/**
 * The holder of a resource: one credential in one database.
 *
 * @param credential the name of a key or a user
 * @param tenant the name under which the client shares a resource. The operator is a tenant beside each database
 */
public record Client(String databaseId, String credential, Kind kind, String tenant) {
    public Client(String databaseId, String credential, Kind kind) {
        this(databaseId, credential, kind, kind == Kind.OPERATOR ? operatorTenant(databaseId) : databaseId);
    }

    /** How far a credential is trusted. */
    public enum Kind {
        /**
         * A credential whose permissions exclude some documents. Many such credentials share a database, and they are
         * the least trusted.
         */
        RESTRICTED,
        UNRESTRICTED,
        /** The operator has a separate share beside each database's, so that no tenant can use it up. */
        OPERATOR;

        public static Kind of(Permissions permissions) {
            return permissions.isRestricted() ? RESTRICTED : UNRESTRICTED;
        }
    }

    static String operatorTenant(String databaseId) {
        return databaseId + "/operator";
    }
}
