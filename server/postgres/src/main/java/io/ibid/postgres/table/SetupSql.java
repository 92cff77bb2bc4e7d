package io.ibid.postgres.table;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the script that prepares a database for a connector. It is one transaction, and may be run again. */
public final class SetupSql {
    private SetupSql() {}

    /**
     * Returns the script for a connector that logs in as the user.
     *
     * @throws io.ibid.core.error.IbidException {@code validation/invalid} for a malformed name
     */
    public static String of(String name, String user, List<String> tables, List<String> readOnly) {
        return of(name, user, TableChoice.parse(tables, readOnly, List.of()));
    }

    public static String of(String name, String user, List<TableChoice> choices) {
        String login = Sql.literal(user);
        String writable = literals(Stream.concat(
                choices.stream().filter(table -> !table.isReadOnly()).map(TableChoice::name),
                Stream.of(TableName.POSITIONS, TableName.REJECTIONS)));
        String others =
                literals(choices.stream().filter(TableChoice::isReadOnly).map(TableChoice::name));
        // No name may end the quotation of the block.
        String quote = "$setup$";
        for (int i = 1; (login + writable + others).contains(quote); i++) {
            quote = "$setup" + i + "$";
        }
        return script(quote, login, Sql.literal(ConnectorSettings.publicationOf(name)), writable, others);
    }

    private static String literals(Stream<TableName> names) {
        return names.map(name -> Sql.literal(name.toString())).collect(Collectors.joining(", "));
    }

    private static String script(String quote, String login, String publication, String writable, String readOnly) {
        return """
            -- Prepares this database for an Ibid connector. Run it as a superuser, or as the tables' owner if the
            -- connector's role exists and has REPLICATION. Give a new role a password with psql's command \\password.
            -- The server needs these settings too, and a restart after the first:
            --   ALTER SYSTEM SET wal_level = logical;
            --   ALTER SYSTEM SET max_slot_wal_keep_size = '10GB';  -- the most disk that a stopped connector can fill
            BEGIN;

            CREATE SCHEMA IF NOT EXISTS ibid;
            CREATE TABLE IF NOT EXISTS ibid.positions (
              connector text PRIMARY KEY, generation text NOT NULL, sequence bigint NOT NULL,
              seen_at timestamptz NOT NULL DEFAULT now());
            CREATE TABLE IF NOT EXISTS ibid.rejections (
              connector text, generation text, sequence bigint, collection text NOT NULL, id text NOT NULL,
              sql_state text NOT NULL, constraint_name text, message text NOT NULL,
              rejected_at timestamptz NOT NULL DEFAULT now(), PRIMARY KEY (connector, generation, sequence));
            CREATE TABLE IF NOT EXISTS ibid.ledger (
              connector text, key uuid, hlc bigint NOT NULL, epoch bigint NOT NULL, total bigint NOT NULL,
              expires date, PRIMARY KEY (connector, key));
            CREATE INDEX IF NOT EXISTS ledger_expires ON ibid.ledger (expires);

            DO %1$s
            DECLARE
              login text := %2$s;
              publication text := %3$s;
              writable regclass[] := ARRAY[%4$s]::regclass[];
              read_only regclass[] := ARRAY[%5$s]::regclass[];
              t regclass;
              part regclass;
            BEGIN
              IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = login) THEN
                EXECUTE format('CREATE ROLE %%I LOGIN REPLICATION', login);
              END IF;
              IF NOT EXISTS (SELECT FROM pg_publication WHERE pubname = publication) THEN
                EXECUTE format('CREATE PUBLICATION %%I', publication);
              END IF;
              EXECUTE format('ALTER PUBLICATION %%I SET (publish = %%L, publish_via_partition_root = true)',
                publication, 'insert, update, delete, truncate');
              IF current_setting('server_version_num')::int >= 180000 THEN
                EXECUTE format('ALTER PUBLICATION %%I SET (publish_generated_columns = stored)', publication);
              END IF;

              FOREACH t IN ARRAY writable || read_only LOOP
                IF EXISTS (SELECT FROM pg_attribute WHERE attrelid = t AND attgenerated = 'v') THEN
                  RAISE 'publishing %% would make its updates fail, because it has a virtual generated column', t;
                END IF;
                -- The connector needs the whole old row of each change, also from partitions.
                FOR part IN SELECT oid FROM pg_class WHERE relreplident <> 'f'
                    AND (oid = t OR oid IN (SELECT relid FROM pg_partition_tree(t))) LOOP
                  EXECUTE format('ALTER TABLE %%s REPLICA IDENTITY FULL', part);
                END LOOP;
                IF NOT EXISTS (SELECT FROM pg_publication_tables
                    WHERE pubname = publication AND format('%%I.%%I', schemaname, tablename)::regclass = t) THEN
                  EXECUTE format('ALTER PUBLICATION %%I ADD TABLE ONLY %%s', publication, t);
                END IF;
                EXECUTE format('GRANT USAGE ON SCHEMA %%s TO %%I',
                  (SELECT relnamespace::regnamespace FROM pg_class WHERE oid = t), login);
                EXECUTE format('GRANT SELECT ON %%s TO %%I', t, login);
              END LOOP;

              EXECUTE format('GRANT SELECT, INSERT, UPDATE, DELETE ON ibid.ledger TO %%I', login);
              FOREACH t IN ARRAY writable LOOP
                EXECUTE format('GRANT INSERT, UPDATE, DELETE ON %%s TO %%I', t, login);
                FOR part IN SELECT s.oid FROM pg_attrdef a
                    JOIN pg_depend d ON d.classid = 'pg_attrdef'::regclass AND d.objid = a.oid
                    JOIN pg_class s ON s.oid = d.refobjid AND s.relkind = 'S' WHERE a.adrelid = t LOOP
                  EXECUTE format('GRANT USAGE ON SEQUENCE %%s TO %%I', part, login);
                END LOOP;
                -- The connector moves a key's sequence past the keys that devices choose.
                FOR part IN SELECT seqrelid FROM pg_sequence JOIN pg_depend ON objid = seqrelid
                    WHERE classid = 'pg_class'::regclass AND refclassid = classid AND refobjid = t LOOP
                  EXECUTE format('GRANT USAGE, UPDATE ON SEQUENCE %%s TO %%I', part, login);
                END LOOP;
              END LOOP;
            END
            %1$s;

            COMMIT;
            """.formatted(quote, login, publication, writable, readOnly);
    }
}
