package io.ibid.server.admission;

import io.ibid.core.auth.Permissions;

/**
 * The holder of a resource: one credential in one database.
 *
 * @param credential the name of a key or a user
 */
public record Client(String databaseId, String credential, Kind kind) {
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

    /** Returns the name under which this client is counted together with the database's other credentials. */
    String tenant() {
        return kind == Kind.OPERATOR ? operatorTenant(databaseId) : databaseId;
    }

    static String operatorTenant(String databaseId) {
        return databaseId + "/operator";
    }
}
