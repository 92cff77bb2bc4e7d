package io.ibid.server.admission;

import io.ibid.core.auth.Permissions;

/**
 * Who holds a resource.
 *
 * @param credential the name of a key or a user
 */
public record Client(String databaseId, String credential, Kind kind) {
    /** How far a credential is trusted. */
    public enum Kind {
        /**
         * Has permissions that exclude some documents. Many such credentials share a database, and their holders are
         * the least trusted.
         */
        RESTRICTED,
        UNRESTRICTED,
        /** Has a share of its own beside each database's, so that no tenant can use it up. */
        OPERATOR;

        public static Kind of(Permissions permissions) {
            return permissions.isRestricted() ? RESTRICTED : UNRESTRICTED;
        }
    }

    /** The name under which its requests and those of the database's other credentials are counted together. */
    String tenant() {
        return kind == Kind.OPERATOR ? operatorTenant(databaseId) : databaseId;
    }

    static String operatorTenant(String databaseId) {
        return databaseId + "/operator";
    }
}
