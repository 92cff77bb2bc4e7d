package io.ibid.postgres.table;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Reads tables from PostgreSQL's catalog, and rejects those whose changes the connector could not follow. */
final class TableDefinitions {
    private static final String RELATION = """
            SELECT c.oid, relkind, relpersistence, relreplident, pg_catalog.row_security_active(c.oid) AS is_filtered,
                   relkind = 'r' AND EXISTS (SELECT FROM pg_catalog.pg_inherits WHERE inhparent = c.oid) AS has_heirs,
                   k.conname AS key_name, k.condeferrable, r.oid AS membership,
                   coalesce(to_jsonb(r) ->> 'prqual', to_jsonb(r) ->> 'prattrs') IS NOT NULL AS is_partial,
                   EXISTS (SELECT FROM pg_catalog.pg_publication_tables t
                           WHERE (t.pubname, schemaname, tablename) = (p.pubname, nspname, relname)) AS is_published
            FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace
            LEFT JOIN pg_catalog.pg_constraint k ON k.conrelid = c.oid AND contype = 'p'
            LEFT JOIN pg_catalog.pg_publication p ON p.pubname = ?
            LEFT JOIN pg_catalog.pg_publication_rel r ON r.prpubid = p.oid AND r.prrelid = c.oid
            WHERE nspname = ? AND relname = ?""";

    /** Generated columns are published only from version 18 on, and only if they are stored. */
    private static final String ATTRIBUTES = """
            SELECT attname, attnum, atttypid, atttypmod, attgenerated <> '' OR attidentity = 'a' AS is_generated,
                   attgenerated = '' OR attgenerated = 's' AND current_setting('server_version_num')::int >= 180000
                     AS is_published,
                   attnum = ANY (conkey) AS is_key, NOT collisdeterministic AS ignores_differences,
                   pg_catalog.format_type(atttypid, atttypmod) AS type_name
            FROM pg_catalog.pg_attribute
            JOIN pg_catalog.pg_constraint ON conrelid = attrelid AND contype = 'p'
            LEFT JOIN pg_catalog.pg_collation c ON c.oid = attcollation
            WHERE attrelid = ?::oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum""";

    private static final String PARTITIONS = """
            SELECT relfilenode FROM pg_catalog.pg_partition_tree(?::oid::regclass)
            JOIN pg_catalog.pg_class c ON c.oid = relid WHERE isleaf ORDER BY 1""";

    private final Connection connection;
    private final ConnectorSettings settings;
    private final Map<DeclaredType, DeclaredType.Resolved> types = new HashMap<>();

    TableDefinitions(Connection connection, ConnectorSettings settings) {
        this.connection = connection;
        this.settings = settings;
    }

    /** @throws Halt if the table is missing or unsuitable */
    Table read(TableChoice choice) throws SQLException {
        TableName name = choice.name();
        List<Table.Storage> found = Sql.query(
                connection,
                RELATION,
                row -> {
                    requireSuitable(name, row);
                    requirePublished(name, row);
                    return storage(row);
                },
                settings.publication(),
                name.schema(),
                name.table());
        if (found.isEmpty()) {
            throw new Halt(
                    "the table " + name + " does not exist",
                    "create it, or correct its name; capitals count only within double quotes");
        }
        Table.Storage storage = found.getFirst();
        List<Column> columns = new ArrayList<>();
        Sql.query(connection, ATTRIBUTES, row -> columns(choice, row), storage.oid())
                .forEach(columns::addAll);
        return new Table(choice, storage, columns);
    }

    private void requireSuitable(TableName name, ResultSet row) throws SQLException {
        String table = "the table " + name;
        String alter = "run ALTER TABLE " + name;
        if (!List.of("r", "p").contains(row.getString("relkind"))) {
            throw new Halt(name + " is not a table", "name the tables from which it reads");
        }
        if (!row.getString("relpersistence").equals("p")) {
            throw new Halt(table + " is not logged", alter + " SET LOGGED");
        }
        if (row.getBoolean("has_heirs")) {
            throw new Halt("other tables inherit from " + table, "name those tables, or use partitions");
        }
        if (row.getString("key_name") == null) {
            throw new Halt(table + " has no primary key", alter + " ADD PRIMARY KEY (...)");
        }
        if (row.getBoolean("condeferrable")) {
            throw new Halt(
                    "the primary key of " + table + " is deferrable",
                    alter + " DROP CONSTRAINT " + Sql.identifier(row.getString("key_name"))
                            + ", ADD PRIMARY KEY (...)");
        }
        if (row.getBoolean("is_filtered")) {
            throw new Halt(
                    "row-level security hides rows of " + table + " from the connector",
                    "run ALTER ROLE " + Sql.identifier(settings.user()) + " BYPASSRLS");
        }
        if (!row.getString("relreplident").equals("f")) {
            throw Catalog.lacksFullIdentity(name.toString());
        }
    }

    private void requirePublished(TableName name, ResultSet row) throws SQLException {
        String publication = "the publication " + settings.publication();
        String alter = "ALTER PUBLICATION " + settings.publication();
        if (!row.getBoolean("is_published")) {
            throw new Halt(publication + " lacks the table " + name, "run " + alter + " ADD TABLE " + name);
        }
        if (row.getBoolean("is_partial")) {
            throw new Halt(
                    publication + " has only some rows or columns of the table " + name,
                    "run " + alter + " DROP TABLE " + name + "; " + alter + " ADD TABLE " + name);
        }
    }

    private Table.Storage storage(ResultSet row) throws SQLException {
        long oid = row.getLong("oid");
        boolean isPartitioned = row.getString("relkind").equals("p");
        List<Long> partitions =
                isPartitioned ? Sql.query(connection, PARTITIONS, part -> part.getLong(1), oid) : List.of();
        return new Table.Storage(oid, row.getLong("membership"), isPartitioned, partitions);
    }

    /** Returns the column of an attribute, or none if PostgreSQL does not publish its changes. */
    private List<Column> columns(TableChoice choice, ResultSet row) throws SQLException {
        String name = row.getString("attname");
        String subject = "column " + Sql.identifier(name) + " of the table " + choice.name();
        DeclaredType declared = new DeclaredType(row.getLong("atttypid"), row.getInt("atttypmod"));
        DeclaredType.Resolved type = resolve(declared).with(choice.decimalsOf(name));
        Column.Role role = row.getBoolean("is_generated") ? Column.Role.GENERATED : Column.Role.REGISTER;
        if (row.getBoolean("is_key")) {
            role = Column.Role.KEY;
            type = keyType(subject, type, row);
        } else if (!row.getBoolean("is_published")) {
            return List.of();
        } else if (name.equals("_id")) {
            throw new Halt(
                    "the " + subject + " is not its primary key",
                    "run ALTER TABLE " + choice.name() + " RENAME _id TO ...");
        } else if (role == Column.Role.REGISTER
                && type.conversion() == ScalarType.INTEGER
                && choice.counters().contains(name)) {
            role = Column.Role.COUNTER;
        }
        return List.of(new Column(name, row.getInt("attnum"), declared, type, role));
    }

    private static DeclaredType.Resolved keyType(String subject, DeclaredType.Resolved type, ResultSet row)
            throws SQLException {
        ColumnType conversion = type.conversion().asKey();
        String remedy = "use a primary key of integers, text, UUIDs, bytes, enums, decimals, booleans, dates or times";
        if (conversion == null) {
            throw new Halt(
                    "the key " + subject + " has the type " + row.getString("type_name") + ", which _id cannot hold",
                    remedy);
        }
        if (row.getBoolean("ignores_differences")) {
            throw new Halt(
                    "the key " + subject + " has a collation in which different strings are equal",
                    "give it a deterministic collation");
        }
        if (!row.getBoolean("is_published")) {
            throw new Halt("the key " + subject + " is generated", "use a primary key that devices can choose");
        }
        return new DeclaredType.Resolved(conversion, type.sqlName());
    }

    DeclaredType.Resolved resolve(DeclaredType declared) throws SQLException {
        DeclaredType.Resolved type = types.get(declared);
        if (type == null) {
            type = declared.resolve(connection);
            types.put(declared, type);
        }
        return type;
    }
}
