package io.ibid.postgres.table;

import java.sql.Connection;
import java.sql.ResultSet;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads tables from PostgreSQL's catalog, and rejects those whose changes the connector could not follow. */
final class TableDefinitions {
    private static final String RELATION = """
            SELECT c.oid, relkind, relpersistence, relreplident,
                   row_security_active(c.oid) AND (
                     SELECT bool_and(polpermissive) AND bool_or(polcmd = '*' AND pg_get_expr(polqual, polrelid) = 'true')
                     FROM pg_policy, unnest(polroles) role
                     WHERE polrelid = c.oid AND CASE role WHEN 0 THEN true ELSE pg_has_role(role, 'USAGE') END
                   ) IS NOT TRUE AS is_secured,
                   relkind = 'r' AND EXISTS (SELECT FROM pg_inherits WHERE inhparent = c.oid) AS has_heirs,
                   k.conname AS key_name, r.oid AS membership, to_jsonb(r) ->> 'prqual' IS NOT NULL AS has_row_filter,
                   r.oid IS NOT NULL AND NOT relispartition OR EXISTS (SELECT FROM pg_publication_tables t
                           WHERE (t.pubname, schemaname, tablename) = (p.pubname, nspname, relname)) AS is_published
            FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
            LEFT JOIN pg_constraint k ON k.conrelid = c.oid AND contype = 'p'
            LEFT JOIN pg_publication p ON p.pubname = ?
            LEFT JOIN pg_publication_rel r ON r.prpubid = p.oid AND r.prrelid = c.oid
            WHERE nspname = ? AND relname = ?""";

    /**
     * Generated columns are published only from version 18 on, and only if they are stored. A publication has a list
     * of columns only from version 15 on.
     */
    private static final String ATTRIBUTES = """
            SELECT attname, attnum, atttypid, atttypmod, attgenerated <> '' OR attidentity = 'a' AS is_generated,
                   attgenerated = '' OR attgenerated = 's' AND current_setting('server_version_num')::int >= 180000
                     AND NOT EXISTS (SELECT FROM pg_publication p WHERE pubname = ? AND to_jsonb(p) ->> 'pubgencols' = 'n')
                     AS is_published,
                   EXISTS (SELECT FROM pg_publication_rel r WHERE r.oid = ?::oid
                           AND NOT to_jsonb(r) -> 'prattrs' @> to_jsonb(attnum)
                           AND to_jsonb(r) ->> 'prattrs' IS NOT NULL) AS is_unlisted,
                   atthasdef OR attidentity <> '' AS has_default, NOT collisdeterministic AS ignores_differences,
                   format_type(atttypid, atttypmod) AS type_name,
                   (SELECT min(seqrelid::bigint) FROM pg_sequence WHERE seqrelid IN (
                      SELECT refobjid FROM pg_attrdef a JOIN pg_depend ON classid = 'pg_attrdef'::regclass AND objid = a.oid
                      WHERE adrelid = attrelid AND adnum = attnum AND refclassid = 'pg_class'::regclass
                      UNION ALL
                      SELECT objid FROM pg_depend WHERE classid = 'pg_class'::regclass AND refclassid = classid
                        AND refobjid = attrelid AND refobjsubid = attnum AND deptype = 'i')) AS sequence
            FROM pg_attribute LEFT JOIN pg_collation c ON c.oid = attcollation
            WHERE attrelid = ?::oid AND attnum > 0 AND NOT attisdropped ORDER BY attnum""";

    private static final String RESTRICTIVE_POLICIES = """
            SELECT DISTINCT polname FROM pg_policy, unnest(polroles) role WHERE polrelid = ?::oid AND NOT polpermissive
              AND CASE role WHEN 0 THEN true ELSE pg_has_role(role, 'USAGE') END ORDER BY 1""";

    private static final String PARTITIONS = """
            SELECT relfilenode FROM pg_partition_tree(?::oid::regclass)
            JOIN pg_class c ON c.oid = relid WHERE isleaf ORDER BY 1""";

    private static final String UNLOGGED_PARTITIONS = """
            SELECT relid FROM pg_partition_tree(?::oid::regclass) JOIN pg_class c ON c.oid = relid
            WHERE isleaf AND relpersistence <> 'p' ORDER BY c.oid""";

    /** The table itself, and its partitions, unless they log the old values of these columns. */
    private static final String UNLOGGED_IDS = """
            SELECT c.oid::regclass FROM pg_class c
            WHERE (c.oid = ?::oid OR c.oid IN (SELECT relid FROM pg_partition_tree(?::oid::regclass) WHERE isleaf))
              AND relreplident <> 'f' AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid
                AND indimmediate AND (relreplident = 'd' AND indisprimary OR relreplident = 'i' AND indisreplident)
                AND ?::text[] <@ ARRAY(SELECT attname::text FROM pg_attribute
                                       WHERE attrelid = c.oid AND attnum = ANY (indkey[0:indnkeyatts - 1])))""";

    /** The table itself and its partitions, if they have the identity FULL. */
    private static final String FULL_PARTS = """
            SELECT c.oid::regclass FROM pg_class c WHERE relreplident = 'f'
              AND (c.oid = ?::oid OR c.oid IN (SELECT relid FROM pg_partition_tree(?::oid::regclass))) ORDER BY c.oid""";

    /** Has a row for each generated column: whether PostgreSQL rejects updates for it under the identity FULL. */
    private static final String GENERATED = """
            SELECT attgenerated = 'v' OR to_jsonb(p) @> '{"pubgencols": "n"}' FROM pg_attribute, pg_publication p
            WHERE attrelid = ?::oid AND pubname = ? AND attgenerated <> '' AND NOT attisdropped""";

    private static final String HAS_COLUMN_LIST =
            "SELECT FROM pg_publication_rel r WHERE oid = ?::oid AND to_jsonb(r) ->> 'prattrs' IS NOT NULL";

    /** What the catalog says about a table. */
    private record Relation(
            Table.Storage storage,
            @Nullable String keyName,
            String identity,
            boolean isSecured,
            boolean isPublished,
            boolean hasRowFilter) {}

    /**
     * What the catalog says about a column.
     *
     * @param isUnlisted whether the publication has a list of columns that lacks this one
     * @param sequence the oid of the sequence that gives the default, or 0
     */
    private record Attribute(
            String name,
            int number,
            DeclaredType type,
            String typeName,
            boolean isGenerated,
            boolean isPublished,
            boolean isUnlisted,
            boolean hasDefault,
            boolean ignoresDifferences,
            long sequence) {}

    private static final Logger LOG = LoggerFactory.getLogger(TableDefinitions.class);

    private final Connection connection;
    private final String publication;
    private final String user;
    private final Map<DeclaredType, DeclaredType.Resolved> types = new HashMap<>();

    TableDefinitions(Connection connection, ConnectorSettings settings) {
        this(connection, settings.publication(), settings.user());
    }

    TableDefinitions(Connection connection, String publication, String user) {
        this.connection = connection;
        this.publication = publication;
        this.user = user;
    }

    /** @throws Halt if the table is missing or unsuitable */
    Table read(TableChoice choice) throws SQLException {
        Relation relation = relation(choice.name());
        Table table = table(choice, relation);
        if (relation.isSecured) {
            throw hiddenRows(table);
        }
        requireLoggedIds(table);
        requireUpdatable(table);
        requirePublished(choice.name(), relation);
        return table;
    }

    private Halt hiddenRows(Table table) throws SQLException {
        String cause = "row-level security hides rows of the table " + table.name() + " from the connector";
        String setup = "repeat the SQL of `ibid connectors setup`";
        String policy = publication + " ON " + table.name();
        List<String> restrictive = Sql.strings(connection, RESTRICTIVE_POLICIES, table.oid());
        return restrictive.isEmpty()
                ? new Halt(
                        cause,
                        setup + ", or add just its policy as the table's owner; run DROP POLICY IF EXISTS " + policy
                                + "; CREATE POLICY " + policy + " TO " + Sql.identifier(user) + " USING (true)")
                : new Halt(
                        cause + ", through the restrictive policy " + quoted(restrictive),
                        "limit that policy to other roles and " + setup + "; or have an administrator run ALTER ROLE "
                                + Sql.identifier(user) + " BYPASSRLS");
    }

    /** Like {@link #read}, but requires nothing that the setup provides. */
    Table readBeforeSetup(TableChoice choice) throws SQLException {
        return table(choice, relation(choice.name()));
    }

    /** @throws Halt for a fault of the options that does not stop a running connector */
    void requireNewConnectable(Table table) throws SQLException {
        List<String> names =
                attributes(relation(table.name())).stream().map(Attribute::name).toList();
        requireColumns(table.choice(), "columns", table.choice().listed(), names);

        List<String> decimals =
                table.all().stream().filter(Column::isDecimal).map(Column::name).toList();
        requireColumns(table.choice(), "decimals", table.choice().decimals().keySet(), decimals);
    }

    private Relation relation(TableName name) throws SQLException {
        List<Relation> found = Sql.query(
                connection,
                RELATION,
                row -> {
                    requireSuitable(name, row);
                    return new Relation(
                            storage(row),
                            row.getString("key_name"),
                            row.getString("relreplident"),
                            row.getBoolean("is_secured"),
                            row.getBoolean("is_published"),
                            row.getBoolean("has_row_filter"));
                },
                publication,
                name.schema(),
                name.table());
        if (found.isEmpty()) {
            throw new Halt(
                    "the table " + name + " does not exist",
                    "create it, or correct its name; in a flag or a list, capitals count only within double quotes");
        }
        requireLoggedPartitions(name, found.getFirst().storage);
        return found.getFirst();
    }

    /** PostgreSQL publishes a table with unlogged partitions, and silently omits their changes. */
    private void requireLoggedPartitions(TableName name, Table.Storage storage) throws SQLException {
        List<String> unlogged =
                storage.isPartitioned() ? Sql.strings(connection, UNLOGGED_PARTITIONS, storage.oid()) : List.of();
        if (!unlogged.isEmpty()) {
            throw new Halt(
                    "the table " + name + " has a partition that is not logged",
                    unlogged.stream()
                            .map(partition -> "ALTER TABLE " + partition + " SET LOGGED")
                            .collect(Collectors.joining("; ", "run ", "")));
        }
    }

    private static void requireSuitable(TableName name, ResultSet row) throws SQLException {
        if (!List.of("r", "p").contains(row.getString("relkind"))) {
            throw new Halt(name + " is not a table", "name the tables from which it reads");
        }
        if (!row.getString("relpersistence").equals("p")) {
            throw new Halt("the table " + name + " is not logged", "run ALTER TABLE " + name + " SET LOGGED");
        }
        if (row.getBoolean("has_heirs")) {
            throw new Halt("other tables inherit from the table " + name, "name those tables, or use partitions");
        }
    }

    private Table.Storage storage(ResultSet row) throws SQLException {
        long oid = row.getLong("oid");
        boolean isPartitioned = row.getString("relkind").equals("p");
        List<Long> partitions =
                isPartitioned ? Sql.query(connection, PARTITIONS, part -> part.getLong(1), oid) : List.of();
        return new Table.Storage(oid, row.getLong("membership"), isPartitioned, partitions);
    }

    /** A deletion must log which document it concerns, and so must an update that changes the {@code _id}. */
    private void requireLoggedIds(Table table) throws SQLException {
        String[] logged = table.loggedColumns().stream().map(Column::name).toArray(String[]::new);
        List<String> unlogged = Sql.strings(connection, UNLOGGED_IDS, table.oid(), table.oid(), logged);
        if (!unlogged.isEmpty()) {
            throw new Halt(
                    "the table " + table.sqlName() + " does not log the ids of its old rows",
                    setIdentity(unlogged, hasLoggablePrimaryKey(table) ? "DEFAULT" : "FULL"));
        }
    }

    /** Finds the states in which the identity FULL makes the backend's own statements fail, now or after an upgrade. */
    private void requireUpdatable(Table table) throws SQLException {
        List<String> full = Sql.strings(connection, FULL_PARTS, table.oid(), table.oid());
        if (full.isEmpty()) {
            return;
        }
        List<Boolean> generated = Sql.query(connection, GENERATED, row -> row.getBoolean(1), table.oid(), publication);
        boolean hasList =
                Sql.exists(connection, HAS_COLUMN_LIST, table.storage().membership());
        if (generated.isEmpty() && !hasList) {
            return;
        }
        String remedy = hasLoggablePrimaryKey(table)
                ? setIdentity(full, "DEFAULT")
                : "give it a primary key or make the columns of its id NOT NULL, and run the SQL of `ibid connectors setup` again";
        if (hasList || generated.contains(true)) {
            throw new Halt(
                    "PostgreSQL rejects every UPDATE and DELETE of the table " + table.sqlName()
                            + ", also the backend's, because it has REPLICA IDENTITY FULL and "
                            + (hasList
                                    ? "the publication lists its columns"
                                    : "a generated column that is not published"),
                    remedy);
        }
        if (connection.getMetaData().getDatabaseMajorVersion() < 18) {
            LOG.warn(
                    "The table {} has REPLICA IDENTITY FULL and a generated column, so its updates will fail after an"
                            + " upgrade to PostgreSQL 18. Before that, {}",
                    table.sqlName(),
                    remedy);
        }
    }

    private boolean hasLoggablePrimaryKey(Table table) throws SQLException {
        return UniqueKey.of(connection, table.oid()).stream().anyMatch(key -> key.isPrimary() && key.isImmediate());
    }

    private static String setIdentity(List<String> tables, String identity) {
        return tables.stream()
                .map(table -> "ALTER TABLE " + table + " REPLICA IDENTITY " + identity)
                .collect(Collectors.joining("; ", "run ", ""));
    }

    private void requirePublished(TableName name, Relation relation) {
        String subject = "the publication " + publication;
        if (!relation.isPublished) {
            throw new Halt(
                    subject + " lacks the table " + name,
                    "run ALTER PUBLICATION " + publication + " ADD TABLE " + name);
        }
        if (relation.hasRowFilter) {
            throw new Halt(
                    subject + " has only some rows of the table " + name + "; choose rows with the option filter",
                    republish(name));
        }
    }

    private String republish(TableName name) {
        String alter = "ALTER PUBLICATION " + publication;
        return "run " + alter + " DROP TABLE " + name + "; " + alter + " ADD TABLE " + name;
    }

    private List<Attribute> attributes(Relation relation) throws SQLException {
        return Sql.query(
                connection,
                ATTRIBUTES,
                row -> new Attribute(
                        row.getString("attname"),
                        row.getInt("attnum"),
                        new DeclaredType(row.getLong("atttypid"), row.getInt("atttypmod")),
                        row.getString("type_name"),
                        row.getBoolean("is_generated"),
                        row.getBoolean("is_published"),
                        row.getBoolean("is_unlisted"),
                        row.getBoolean("has_default"),
                        row.getBoolean("ignores_differences"),
                        row.getLong("sequence")),
                publication,
                relation.storage.membership(),
                relation.storage.oid());
    }

    private Table table(TableChoice choice, Relation relation) throws SQLException {
        List<Attribute> attributes = attributes(relation);
        TableFilter filter = choice.filter().isEmpty() ? null : new TableFilter(choice.filter());
        Set<String> filtered = filter == null ? Set.of() : filter.columns();
        List<String> names = attributes.stream().map(Attribute::name).toList();
        requireColumns(choice, "id", choice.id(), names);
        // A secret would otherwise begin to sync when its column is renamed.
        requireColumns(choice, "omit", choice.omitted(), names);
        requireColumns(
                choice, "authorColumns", Set.copyOf(choice.authorColumns().values()), names);
        requireColumns(choice, "readOnlyColumns", choice.readOnlyColumns(), names);
        requireColumns(
                choice,
                "filter",
                filtered,
                attributes.stream()
                        .filter(attribute -> attribute.isPublished && !attribute.isUnlisted)
                        .map(Attribute::name)
                        .toList());

        List<UniqueKey> keys = UniqueKey.of(connection, relation.storage.oid());
        List<String> primary = keys.isEmpty() || !keys.getFirst().isPrimary()
                ? List.of()
                : keys.getFirst().columns();
        Set<String> id = choice.id().isEmpty() ? Set.copyOf(primary) : choice.id();
        UniqueKey uniqueKey = UniqueKey.within(keys, id);
        if (uniqueKey == null) {
            throw lacksKey(choice, relation);
        }
        List<String> locator = locator(relation, keys, id, attributes);
        List<Column> columns = new ArrayList<>();
        Set<String> omitted = new HashSet<>();
        for (Attribute attribute : attributes) {
            if (id.contains(attribute.name)) {
                columns.add(keyColumn(choice, attribute));
            } else if (choice.omits(attribute.name) || attribute.isUnlisted) {
                omitted.add(attribute.name);
                if (filtered.contains(attribute.name) || locator.contains(attribute.name)) {
                    columns.add(column(choice, attribute, Column.Role.OMITTED));
                }
            } else if (attribute.isPublished) {
                columns.add(fieldColumn(choice, attribute, primary.contains(attribute.name)));
            }
        }
        return new Table(
                choice,
                relation.storage,
                new Table.Selection(uniqueKey, filter, Set.copyOf(omitted), locator),
                columns);
    }

    /** See {@link Table#locator}. A new partition logs its primary key, whatever the identity of its parent. */
    private static List<String> locator(
            Relation relation, List<UniqueKey> keys, Set<String> id, List<Attribute> attributes) {
        List<String> published = attributes.stream()
                .filter(attribute -> attribute.isPublished && !attribute.isUnlisted)
                .map(Attribute::name)
                .toList();
        return keys.stream()
                .filter(key -> key.isImmediate()
                        && (relation.storage.isPartitioned() ? key.isPrimary() : key.isReplicaIdentity()))
                .map(UniqueKey::columns)
                .filter(logged -> !logged.containsAll(id) && published.containsAll(logged))
                .findAny()
                .orElse(List.of());
    }

    private static void requireColumns(
            TableChoice choice, String option, Collection<String> named, List<String> present) {
        for (String name : named) {
            if (!present.contains(name)) {
                throw new Halt(
                        "the table " + choice.name() + " has no column " + Sql.identifier(name) + " for its option "
                                + option,
                        "correct the option" + (present.isEmpty() ? "" : "; it may name " + quoted(present)));
            }
        }
    }

    private static String quoted(Collection<String> names) {
        return names.stream().map(Sql::identifier).collect(Collectors.joining(", "));
    }

    private static Halt lacksKey(TableChoice choice, Relation relation) {
        String table = "the table " + choice.name();
        String alter = "run ALTER TABLE " + choice.name();
        String consequence = relation.keyName == null && relation.isPublished && relation.identity.equals("d")
                ? ", so PostgreSQL rejects its updates unless you give it REPLICA IDENTITY FULL meanwhile"
                : "";
        if (!choice.id().isEmpty() && consequence.isEmpty()) {
            return new Halt(
                    "the id of " + table
                            + " includes neither its primary key nor a unique index that is not deferrable",
                    alter + " ADD UNIQUE (" + quoted(choice.id()) + ")");
        }
        if (relation.keyName == null) {
            return new Halt(
                    table + " has no primary key" + (choice.id().isEmpty() ? ", and no option id" : "") + consequence,
                    alter + " ADD PRIMARY KEY (...)");
        }
        return new Halt(
                "the primary key of " + table + " is deferrable",
                alter + " DROP CONSTRAINT " + Sql.identifier(relation.keyName) + ", ADD PRIMARY KEY (...)");
    }

    private Column fieldColumn(TableChoice choice, Attribute attribute, boolean isInPrimaryKey) throws SQLException {
        if (attribute.name.equals("_id")) {
            throw new Halt(
                    "the column \"_id\" of the table " + choice.name() + " is not its primary key",
                    "run ALTER TABLE " + choice.name() + " RENAME _id TO ...");
        }
        Column.Role role = Column.Role.REGISTER;
        if (choice.readOnlyColumns().contains(attribute.name) || (isInPrimaryKey && attribute.hasDefault)) {
            role = Column.Role.READ_ONLY;
        } else if (attribute.isGenerated) {
            role = Column.Role.GENERATED;
        } else if (choice.counters().contains(attribute.name)
                && resolve(attribute.type).conversion() == ScalarType.INTEGER) {
            role = Column.Role.COUNTER;
        }
        Column column = column(choice, attribute, role);
        for (Map.Entry<AuthorField, String> author : choice.authorColumns().entrySet()) {
            if (author.getValue().equals(attribute.name)
                    && (attribute.isGenerated || !author.getKey().fits(column))) {
                throw new Halt(
                        "the column " + column.sqlName() + " of the table " + choice.name() + " cannot hold "
                                + author.getKey().text(),
                        "in authorColumns, name a column that is not generated, of timestamptz for a time, or else of text");
            }
        }
        return column;
    }

    private Column column(TableChoice choice, Attribute attribute, Column.Role role) throws SQLException {
        return new Column(
                attribute.name,
                attribute.number,
                attribute.type,
                resolve(attribute.type).with(choice.decimalsOf(attribute.name)),
                role);
    }

    private Column keyColumn(TableChoice choice, Attribute attribute) throws SQLException {
        String subject = "the key column " + Sql.identifier(attribute.name) + " of the table " + choice.name();
        DeclaredType.Resolved type = resolve(attribute.type).with(choice.decimalsOf(attribute.name));
        ColumnType conversion = type.conversion().asKey();
        if (conversion == null) {
            throw new Halt(
                    subject + " has the type " + attribute.typeName + ", which _id cannot hold",
                    "use a primary key of integers, text, UUIDs, bytes, enums, decimals, booleans, dates or times");
        }
        if (attribute.ignoresDifferences) {
            throw new Halt(
                    subject + " has a collation in which different strings are equal",
                    "give it a deterministic collation");
        }
        if (!attribute.isPublished) {
            throw new Halt(subject + " is generated", "use a primary key that devices can choose");
        }
        if (attribute.isUnlisted
                || choice.omitted().contains(attribute.name)
                || choice.readOnlyColumns().contains(attribute.name)) {
            throw new Halt(
                    subject + " is left out or read-only", "let it sync, or choose other columns with the option id");
        }
        DeclaredType.Resolved keyType = new DeclaredType.Resolved(conversion, type.sqlName());
        return new Column(
                attribute.name, attribute.number, attribute.type, keyType, Column.Role.KEY, attribute.sequence);
    }

    private DeclaredType.Resolved resolve(DeclaredType declared) throws SQLException {
        DeclaredType.Resolved type = types.get(declared);
        if (type == null) {
            type = declared.resolve(connection);
            types.put(declared, type);
        }
        return type;
    }
}
