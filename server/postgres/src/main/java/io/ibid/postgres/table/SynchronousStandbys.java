package io.ibid.postgres.table;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.regex.Pattern;

/**
 * Tells whether PostgreSQL could choose the connector's stream as a synchronous standby. The stream confirms a commit only
 * when another follows, and is no copy that could take over. Stateless.
 */
public final class SynchronousStandbys {
    public static final String CAUSE = "synchronous_standby_names matches the connector, which would delay PostgreSQL's"
            + " commits, and confirm them in the place of a standby";

    public static final String REMEDY =
            "list your standbys by name in that setting, without * and without the connector's application_name";

    /** The method and the number, as in {@code ANY 2 (a, b)}. */
    private static final Pattern PREFIX = Pattern.compile("^\\s*((?i:first|any)\\s+)?\\d+\\s*\\(");

    private static final Pattern NAME = Pattern.compile("\"((?:[^\"]|\"\")*)\"|[^\\s,()\"]+");

    private SynchronousStandbys() {}

    /** Any connection of the connector will do, since all have the same {@code application_name}. */
    public static boolean includeConnector(Connection sql) throws SQLException {
        return Sql.query(
                        sql,
                        "SELECT current_setting('synchronous_standby_names'), current_setting('application_name')",
                        row -> include(row.getString(1), row.getString(2)))
                .getFirst();
    }

    static boolean include(String setting, String applicationName) {
        return NAME.matcher(PREFIX.matcher(setting).replaceFirst(""))
                .results()
                .map(name ->
                        name.group(1) == null ? name.group() : name.group(1).replace("\"\"", "\""))
                .anyMatch(name -> name.equals("*") || name.equalsIgnoreCase(applicationName));
    }
}
