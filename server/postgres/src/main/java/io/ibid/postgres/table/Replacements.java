package io.ibid.postgres.table;

import io.ibid.core.value.Value;
import java.sql.Connection;
import java.sql.SQLException;

/**
 * Publishes a table that a migration has created in the place of a connected one. That needs the rights of the owners of
 * both the table and the publication. Stateless.
 */
public final class Replacements {
    private static final String MAY_PUBLISH = """
            SELECT FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace, pg_publication p
            WHERE nspname = ? AND relname = ? AND pubname = ? AND relkind IN ('r', 'p') AND relpersistence = 'p'
              AND pg_has_role(relowner, 'USAGE') AND pg_has_role(pubowner, 'USAGE') AND has_schema_privilege(n.oid, 'USAGE')
              AND NOT relispartition AND NOT EXISTS (SELECT FROM pg_publication_tables t
                WHERE (t.pubname, schemaname, tablename) = (p.pubname, nspname, relname))""";

    private Replacements() {}

    /** Whether the table is not published, and the connector's role may change that. */
    public static boolean mayPublish(Connection sql, ConnectorSettings settings, TableName name) throws SQLException {
        return Sql.exists(sql, MAY_PUBLISH, name.schema(), name.table(), settings.publication());
    }

    /**
     * Publishes the table if the connector can then follow it, so never one whose updates PostgreSQL would reject
     * afterwards. Returns whether it has. The connection must have autocommit.
     *
     * @param stored the shape of the earlier table
     */
    public static boolean publish(Connection sql, ConnectorSettings settings, TableChoice choice, Value stored)
            throws SQLException {
        sql.setAutoCommit(false);
        try {
            Sql.execute(sql, "SET LOCAL lock_timeout = 100");
            Sql.execute(
                    sql,
                    "ALTER PUBLICATION " + Sql.identifier(settings.publication()) + " ADD TABLE ONLY " + choice.name());
            if (!TableShape.read(sql, settings, choice, stored).isFaithfulReplacement()) {
                return false;
            }
            sql.commit();
            return true;
        } catch (Halt unsuitable) {
            return false; // the table's pause names the cause
        } finally {
            if (!sql.isClosed()) {
                sql.rollback();
                sql.setAutoCommit(true);
            }
        }
    }
}
