package io.ibid.postgres.table;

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

    /** PostgreSQL 17 demands the same of every function in an index. */
    public static final String INDEX_REMEDY =
            "give the SQL function in the table's index its path, with ALTER FUNCTION ... SET search_path = public";

    private SearchPath() {}

    /** Whether the planner has expanded an index's function, and the safe path lacks a name in its body. */
    public static boolean hidesNameInIndex(SQLException failure) {
        return String.valueOf(failure.getSQLState()).startsWith("42")
                && String.valueOf(failure.getMessage()).contains("during inlining");
    }
}
