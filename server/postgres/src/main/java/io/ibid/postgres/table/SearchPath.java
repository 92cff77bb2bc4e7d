package io.ibid.postgres.table;

import java.sql.Connection;
import java.sql.SQLException;

/**
 * The two search paths of a connection. With the database's usual one, whoever may create in {@code public} could
 * define a function, an operator or a type that a query then runs with the connector's rights (CVE-2018-1058). So every
 * connection starts with {@link #SAFE}, and its queries need not qualify what PostgreSQL itself defines.
 *
 * <p>Only the statements that fire the user's triggers run under {@link #USUAL}. They must qualify every name, also
 * operators. Rolling back a transaction or a savepoint restores the path that it began with.
 */
public final class SearchPath {
    public static final String SAFE = "SET search_path = pg_catalog, pg_temp";

    /** Switches from the safe path to that of the role and its database. */
    public static final String USUAL = "SELECT set_config('search_path', current_setting('ibid.usual_path'), false)";

    public static final String EQUALS = " OPERATOR(pg_catalog.=) ";
    public static final String PLUS = " OPERATOR(pg_catalog.+) ";

    /** For the role {@code ibid}, "$user" is the connector's own schema, which would hide a table such as a ledger. */
    static final String START = SAFE + """
            ; SELECT set_config('ibid.usual_path',
                CASE WHEN current_user = 'ibid' THEN replace(reset_val, '"$user"', '""') ELSE reset_val END, false)
              FROM pg_settings WHERE name = 'search_path'""";

    private static final int FIRST_VERSION_WITH_SAFE_INDEXES = 17;

    private SearchPath() {}

    /**
     * Lets the next query read a table under the safe path. The planner expands the SQL functions of all its indexes, whose
     * bodies may rely on the usual path, and keeps the result. If PostgreSQL drops that result in between, the query fails
     * and is retried.
     */
    public static void planIndexes(Connection sql, Table table) throws SQLException {
        if (sql.getMetaData().getDatabaseMajorVersion() < FIRST_VERSION_WITH_SAFE_INDEXES) {
            Sql.execute(sql, USUAL + "; SELECT FROM " + table.source() + " LIMIT 0; " + SAFE);
        }
    }
}
