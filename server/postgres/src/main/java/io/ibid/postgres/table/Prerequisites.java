package io.ibid.postgres.table;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;

/** Finds everything that keeps a new connector from working, so that the user can fix it all at once. */
final class Prerequisites {
    private static final int VERSION_MIN = 13;

    /** Amazon RDS grants replication through a role. */
    private static final String MAY_REPLICATE = """
            SELECT FROM pg_catalog.pg_roles WHERE rolname = current_user AND (rolsuper OR rolreplication)
              OR rolname = 'rds_replication' AND pg_catalog.pg_has_role(oid, 'USAGE')""";

    /** A slot of this connector is replaced, and so needs no further one. */
    private static final String HAS_FREE_SLOT = """
            SELECT FROM pg_catalog.pg_replication_slots WHERE slot_name !~ ('^' || ? || '_[0-9a-f]{8}$')
            HAVING count(*) < current_setting('max_replication_slots')::int""";

    private static final String MISSING_PRIVILEGES = """
            SELECT privilege FROM pg_catalog.pg_class c JOIN pg_catalog.pg_namespace n ON n.oid = relnamespace,
              unnest(?::text[]) privilege
            WHERE nspname = ? AND relname = ? AND NOT pg_catalog.has_table_privilege(c.oid, privilege)""";

    private static final String FORBIDDEN_SEQUENCES = """
            SELECT s.oid::regclass FROM pg_catalog.pg_attrdef a
            JOIN pg_catalog.pg_depend d ON d.classid = 'pg_catalog.pg_attrdef'::regclass AND d.objid = a.oid
            JOIN pg_catalog.pg_class s ON s.oid = d.refobjid
            WHERE a.adrelid = ?::oid
              AND CASE WHEN s.relkind = 'S' THEN NOT pg_catalog.has_sequence_privilege(s.oid, 'USAGE, UPDATE') END""";

    private static final String FULL_WITH_GENERATED = """
            SELECT c.oid::regclass FROM pg_publication_tables t JOIN pg_namespace n ON nspname = schemaname
            JOIN pg_class c ON relnamespace = n.oid AND relname = tablename
            WHERE pubname = ? AND relreplident = 'f' AND schemaname <> 'ibid' AND (current_setting('server_version_num')::int >= 180000
              OR EXISTS (SELECT FROM pg_attribute WHERE attrelid = c.oid AND attgenerated <> '')) ORDER BY 1""";

    private static final String PARTITIONED_WITHOUT_KEY = """
            SELECT c.oid::regclass FROM pg_publication p JOIN pg_publication_rel ON prpubid = p.oid JOIN pg_class c ON c.oid = prrelid
            WHERE pubname = ? AND relkind = 'p'
              AND NOT EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary AND indimmediate) ORDER BY 1""";

    /** The foreign keys from these tables to one table that lack one of these columns of it. */
    private static final String REFERENCES_WITHOUT = """
            SELECT format('%I of %s', conname, conrelid::regclass) FROM pg_constraint
            JOIN pg_class c ON c.oid = conrelid JOIN pg_namespace n ON n.oid = relnamespace
            WHERE contype = 'f' AND confrelid = ?::oid
              AND format('"%s"."%s"', replace(nspname, '"', '""'), replace(relname, '"', '""')) = ANY (?::text[])
              AND NOT ?::text[] <@ ARRAY(SELECT attname::text FROM pg_attribute WHERE attrelid = confrelid AND attnum = ANY (confkey))
            ORDER BY 1""";

    private final Connection connection;
    private final ConnectorSettings settings;
    private final String role;
    private final List<String> problems = new ArrayList<>();

    private Prerequisites(Connection connection, ConnectorSettings settings) {
        this.connection = connection;
        this.settings = settings;
        this.role = Sql.identifier(settings.user());
    }

    /** Returns each problem with its remedy. */
    static List<String> unmet(Connection connection, ConnectorSettings settings, boolean needsWalLimit)
            throws SQLException {
        int version = connection.getMetaData().getDatabaseMajorVersion();
        if (version < VERSION_MIN) {
            return List.of("PostgreSQL has version " + version + "; upgrade it to " + VERSION_MIN + " or newer");
        }
        Prerequisites prerequisites = new Prerequisites(connection, settings);
        prerequisites.checkServer();
        if (needsWalLimit) {
            prerequisites.checkWalLimit();
        }
        prerequisites.checkTables();
        return prerequisites.problems;
    }

    /** Returns what may go wrong with a connector that has passed the checks. */
    static List<String> warnings(Connection connection, ConnectorSettings settings) throws SQLException {
        List<String> warnings = new ArrayList<>();

        for (String table : Sql.strings(connection, FULL_WITH_GENERATED, settings.publication())) {
            warnings.add("the table " + table
                    + " has REPLICA IDENTITY FULL, so PostgreSQL 18 rejects its updates once it"
                    + " has a generated column that is virtual or from before an upgrade; if it has a primary key,"
                    + " run ALTER TABLE " + table + " REPLICA IDENTITY DEFAULT");
        }
        for (String table : Sql.strings(connection, PARTITIONED_WITHOUT_KEY, settings.publication())) {
            warnings.add("the table " + table + " has no primary key, so PostgreSQL rejects the updates of each new"
                    + " partition until you give it one, or run the setup again");
        }
        warnings.addAll(crossTenantReferences(connection, settings));
        Sql.execute(connection, "SET jit = off"); // compiling the large queries would take longer than running them
        warnings.addAll(TriggerNeeds.warnings(connection, settings));
        return warnings;
    }

    private static List<String> crossTenantReferences(Connection connection, ConnectorSettings settings)
            throws SQLException {
        TableDefinitions definitions = new TableDefinitions(connection, settings);
        List<Table> tables = new ArrayList<>();
        for (TableChoice choice : settings.tables()) {
            try {
                tables.add(definitions.readBeforeSetup(choice));
            } catch (Halt paused) {
                // The connector's state reports this table.
            }
        }
        List<String> warnings = new ArrayList<>();
        for (Table table : tables) {
            String[] scope = table.scope().stream().map(Column::name).toArray(String[]::new);
            // The push checks the references of the other children.
            String[] withoutTenant = tables.stream()
                    .filter(child -> !child.isReadOnly() && !table.choice().isShared())
                    .filter(child -> !Stream.of(scope).allMatch(child::hasKeyColumn))
                    .map(Table::sqlName)
                    .toArray(String[]::new);
            for (String key : Sql.strings(connection, REFERENCES_WITHOUT, table.oid(), withoutTenant, scope)) {
                warnings.add("the foreign key " + key + " lacks " + String.join(", ", scope)
                        + ", so a device can refer to another tenant's row of " + table.sqlName()
                        + "; add that column to the option id of the referring table");
            }
        }
        return warnings;
    }

    private void checkServer() throws SQLException {
        if (!Sql.exists(connection, "SELECT WHERE current_setting('wal_level') = 'logical'")) {
            add("wal_level is not logical", walLevelRemedy());
        }
        if (Sql.exists(connection, "SELECT WHERE pg_catalog.pg_is_in_recovery()")) {
            add("the server is a standby", "connect to the primary");
        }
        if (!Sql.exists(connection, MAY_REPLICATE)) {
            boolean isAmazon = Sql.exists(connection, "SELECT FROM pg_roles WHERE rolname = 'rds_replication'");
            add(
                    "the role " + role + " may not replicate, which the server's administrator can allow",
                    isAmazon ? "run GRANT rds_replication TO " + role : "run ALTER ROLE " + role + " REPLICATION");
        } else if (problems.isEmpty()) {
            checkReplication();
        }
        if (SynchronousStandbys.includeConnector(connection)) {
            add(SynchronousStandbys.CAUSE, SynchronousStandbys.REMEDY);
        }
        if (!Sql.exists(connection, HAS_FREE_SLOT, settings.publication())) {
            add(
                    "all replication slots are in use",
                    "drop an unused one, or raise max_replication_slots in the server's settings and restart it");
        }
    }

    private void checkWalLimit() throws SQLException {
        if (Sql.exists(connection, "SELECT WHERE current_setting('max_slot_wal_keep_size') = '-1'")) {
            add(
                    "max_slot_wal_keep_size is unlimited, so PostgreSQL's disk can fill while the connector is down",
                    "accept that with --unlimited-wal, or set it to what the disk can spare: in your host's settings, or as a superuser"
                            + " run ALTER SYSTEM SET max_slot_wal_keep_size = '10GB', and then SELECT pg_reload_conf()");
        }
    }

    /** A managed host has no superuser, and so no ALTER SYSTEM. Some have a setting of their own. */
    private String walLevelRemedy() throws SQLException {
        String hasSetting = "SELECT WHERE current_setting(?, true) IS NOT NULL";
        if (Sql.exists(connection, hasSetting, "rds.logical_replication")) {
            return "set rds.logical_replication to 1 in the parameter group, and reboot the instance";
        }
        if (Sql.exists(connection, hasSetting, "cloudsql.logical_decoding")) {
            return "set the flag cloudsql.logical_decoding to on, and restart the instance";
        }
        return "turn logical replication on in your host's settings, or as a superuser"
                + " run ALTER SYSTEM SET wal_level = logical, and restart PostgreSQL";
    }

    /** A pooler may pass all other checks. */
    private void checkReplication() {
        try (Connection replication = settings.connectForReplication()) {
            Sql.execute(replication, "IDENTIFY_SYSTEM");
        } catch (SQLException e) {
            add(
                    "a connection for replication has failed: "
                            + String.valueOf(e.getMessage()).replace('\n', ' '),
                    "use the database's direct address and not a pooler's, and check max_wal_senders");
        }
    }

    private void checkTables() throws SQLException {
        try {
            Catalog.requirePublication(connection, settings);
        } catch (Halt e) {
            // Before the setup, every table would repeat this problem.
            add(e);
            return;
        }
        checkPrivileges(TableName.POSITIONS, false);
        checkPrivileges(TableName.REJECTIONS, false);
        TableDefinitions definitions = new TableDefinitions(connection, settings);
        for (TableChoice choice : settings.tables()) {
            checkPrivileges(choice.name(), choice.isReadOnly());
            try {
                Table table = definitions.read(choice);
                checkTable(table, choice);
                problems.addAll(SecretColumns.undecided(table));
                definitions.requireNewConnectable(table);
            } catch (Halt e) {
                add(e);
            }
        }
    }

    private void checkPrivileges(TableName name, boolean isReadOnly) throws SQLException {
        String forbidden =
                "SELECT FROM pg_catalog.pg_namespace WHERE nspname = ? AND NOT has_schema_privilege(oid, 'USAGE')";
        if (Sql.exists(connection, forbidden, name.schema())) {
            addGrant("USAGE ON SCHEMA " + Sql.identifier(name.schema()));
        }
        String[] needed = isReadOnly ? new String[] {"SELECT"} : new String[] {"SELECT", "INSERT", "UPDATE", "DELETE"};
        List<String> missing = Sql.strings(connection, MISSING_PRIVILEGES, needed, name.schema(), name.table());
        if (!missing.isEmpty()) {
            addGrant(String.join(", ", missing) + " ON " + name);
        }
    }

    private void checkTable(Table table, TableChoice choice) throws SQLException {
        for (String counter : choice.counters()) {
            Column column = table.column(counter);
            if (column == null || !column.isCounter()) {
                add(
                        "the table " + table.name() + " has no column " + Sql.identifier(counter) + " that can count",
                        "name a column of integers that is neither generated nor in the primary key");
            }
        }
        if (!table.isReadOnly()) {
            for (Column column : table.key()) {
                String forbidden =
                        "SELECT seqrelid::regclass FROM pg_sequence WHERE seqrelid = ?::oid AND NOT has_sequence_privilege(seqrelid, 'USAGE')";
                Sql.strings(connection, forbidden, column.sequence())
                        .forEach(name -> addGrant("USAGE ON SEQUENCE " + name));
            }
            for (String sequence : Sql.strings(connection, FORBIDDEN_SEQUENCES, table.oid())) {
                addGrant("USAGE ON SEQUENCE " + sequence);
            }
        }
    }

    private void addGrant(String privilege) {
        add("the role " + role + " lacks a privilege", "run GRANT " + privilege + " TO " + role);
    }

    private void add(Halt problem) {
        add(String.valueOf(problem.getMessage()), problem.remedy());
    }

    private void add(String cause, String remedy) {
        String problem = cause + "; " + remedy;
        if (!problems.contains(problem)) {
            problems.add(problem);
        }
    }
}
