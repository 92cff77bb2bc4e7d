package io.ibid.postgres.table;

import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes the script that prepares a database for a connector. It is one transaction, and may be run again. */
public final class SetupSql {
    private static final String CHECKS = """
            -- Check the rights of the role that runs this script.
            FOR found_row IN SELECT oid::regclass AS name, relowner::regrole AS owner FROM pg_class
                WHERE oid = ANY (writable || read_only) AND NOT pg_has_role(relowner, 'USAGE') LOOP
              RAISE 'the table % belongs to the role %', found_row.name, found_row.owner
                USING HINT = 'Run this script as a role that owns all its tables, or that is a member of their owners.';
            END LOOP;
            IF NOT has_database_privilege(current_database(), 'CREATE') AND (to_regnamespace('ibid') IS NULL
                OR NOT EXISTS (SELECT FROM pg_publication WHERE pubname = publication)) THEN
              RAISE 'the role % may not create a schema or a publication in this database', current_user
                USING HINT = format('Have its owner run GRANT CREATE ON DATABASE %I TO %I.', current_database(), current_user);
            END IF;
            FOR found_row IN SELECT pubowner::regrole AS owner FROM pg_publication
                WHERE pubname = publication AND NOT pg_has_role(pubowner, 'USAGE') LOOP
              RAISE 'the publication % belongs to the role %', publication, found_row.owner USING HINT = format(
                'Name the connector differently, or have that role run ALTER PUBLICATION %I OWNER TO %I.', publication, current_user);
            END LOOP;
            -- Only its owner can publish a table of the schema ibid. That owner could also add triggers that run as the
            -- connector, so a superuser accepts only one whose rights an owner of the connected tables has.
            FOR found_row IN SELECT r.oid::regrole AS owner FROM pg_roles r
                WHERE r.oid IN (SELECT nspowner FROM pg_namespace WHERE nspname = 'ibid' UNION SELECT relowner FROM pg_class
                  WHERE relnamespace = to_regnamespace('ibid') AND relname IN ('positions', 'rejections', 'ledger'))
                AND NOT (pg_has_role(r.oid, 'USAGE') AND (rolsuper OR rolname IN (current_user, login) OR EXISTS (
                  SELECT FROM pg_class c WHERE c.oid = ANY (writable || read_only) AND pg_has_role(relowner, r.oid, 'USAGE')))) LOOP
              RAISE 'the schema ibid, which all connectors share, or one of its tables belongs to the role %', found_row.owner
                USING HINT = format('Have an administrator check the schema, and give it to a role that the owners of all '
                  'connected tables share: CREATE ROLE ibid_owner; GRANT ibid_owner TO %s, %I; ALTER SCHEMA ibid OWNER TO ibid_owner; '
                  'ALTER TABLE ibid.positions OWNER TO ibid_owner; ALTER TABLE ibid.rejections OWNER TO ibid_owner; '
                  'ALTER TABLE ibid.ledger OWNER TO ibid_owner;', found_row.owner, current_user);
            END LOOP;
            """;

    private static final String ROLE = """
            -- Create the connector's role, as far as this role may.
            IF NOT EXISTS (SELECT FROM pg_roles WHERE rolname = login) THEN
              BEGIN
                EXECUTE format('CREATE ROLE %I LOGIN', login);
              EXCEPTION WHEN insufficient_privilege THEN
                RAISE 'the role % does not exist, and the role % may not create it', login, current_user USING HINT = format(
                  'Have an administrator run CREATE ROLE %I LOGIN REPLICATION, or name an existing role with --user.', login);
              END;
              command := CASE WHEN to_regrole('rds_replication') IS NULL THEN format('ALTER ROLE %I REPLICATION', login)
                ELSE format('GRANT rds_replication TO %I', login) END;
              BEGIN
                EXECUTE command;
              EXCEPTION WHEN insufficient_privilege THEN
                RAISE WARNING 'the role % may not replicate yet; have an administrator run %', login, command;
              END;
              RAISE NOTICE 'created the role %; give it a password with ALTER ROLE', login;
            END IF;
            """;

    private static final String SCHEMA = """
            -- Create the tables for the connector's position.
            IF to_regnamespace('ibid') IS NULL THEN
              CREATE SCHEMA ibid;
            END IF;
            IF to_regclass('ibid.positions') IS NULL THEN
              CREATE TABLE ibid.positions (
                connector text PRIMARY KEY, generation text NOT NULL, sequence bigint NOT NULL,
                seen_at timestamptz NOT NULL DEFAULT now());
            END IF;
            IF to_regclass('ibid.rejections') IS NULL THEN
              CREATE TABLE ibid.rejections (
                connector text, generation text, sequence bigint, collection text NOT NULL, id text NOT NULL,
                sql_state text NOT NULL, constraint_name text, message text NOT NULL,
                rejected_at timestamptz NOT NULL DEFAULT now(), PRIMARY KEY (connector, generation, sequence));
            END IF;
            IF to_regclass('ibid.ledger') IS NULL THEN
              CREATE TABLE ibid.ledger (
                connector text, key uuid, hlc bigint NOT NULL, epoch bigint NOT NULL, total bigint NOT NULL,
                expires date, PRIMARY KEY (connector, key));
              CREATE INDEX ledger_expires ON ibid.ledger (expires);
            END IF;
            EXECUTE format('GRANT SELECT, INSERT, UPDATE, DELETE ON ibid.ledger TO %I', login);
            writable := writable || ARRAY[to_regclass('ibid.positions'), to_regclass('ibid.rejections')];
            """;

    private static final String TABLES = """
            -- Publish the tables, and let the connector use them.
            IF NOT EXISTS (SELECT FROM pg_publication WHERE pubname = publication) THEN
              EXECUTE format('CREATE PUBLICATION %I', publication);
            END IF;
            -- Setting an option makes a running connector read all tables again, so those that are right stay.
            IF EXISTS (SELECT FROM pg_publication WHERE pubname = publication
                AND NOT (pubinsert AND pubupdate AND pubdelete AND pubtruncate AND pubviaroot)) THEN
              EXECUTE format('ALTER PUBLICATION %I SET (publish = %L, publish_via_partition_root = true)',
                publication, 'insert, update, delete, truncate');
            END IF;
            IF EXISTS (SELECT FROM pg_publication p WHERE pubname = publication AND to_jsonb(p) ->> 'pubgencols' = 'n') THEN
              EXECUTE format('ALTER PUBLICATION %I SET (publish_generated_columns = stored)', publication);
            END IF;
            FOREACH t IN ARRAY writable || read_only LOOP
              SELECT relname, relrowsecurity, relowner, relforcerowsecurity, nspname, n.oid AS schema INTO found_row
                FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace WHERE c.oid = t;
              IF NOT EXISTS (SELECT FROM pg_publication_tables
                  WHERE (pubname, schemaname, tablename) = (publication, found_row.nspname, found_row.relname)) THEN
                EXECUTE format('ALTER PUBLICATION %I ADD TABLE ONLY %s', publication, t);
              END IF;
              command := format('GRANT USAGE ON SCHEMA %I TO %I', found_row.nspname, login);
              IF has_schema_privilege(found_row.schema, 'USAGE WITH GRANT OPTION') THEN
                EXECUTE command;
              ELSIF NOT has_schema_privilege(login, found_row.schema, 'USAGE') THEN
                RAISE WARNING 'have the owner of the schema run %', command;
              END IF;
              EXECUTE format('GRANT SELECT%s ON %s TO %I', CASE WHEN t = ANY (writable) THEN ', INSERT, UPDATE, DELETE' END, t, login);
              -- The connector moves a key's sequence past the keys that devices choose.
              FOR part IN SELECT seqrelid FROM pg_sequence JOIN pg_depend ON objid = seqrelid
                  WHERE classid = 'pg_class'::regclass AND refclassid = classid AND refobjid = t AND t = ANY (writable) LOOP
                EXECUTE format('GRANT SELECT, USAGE, UPDATE ON SEQUENCE %s TO %I', part, login);
              END LOOP;
              -- Row-level security must hide no row from the connector. The policy changes nothing for other roles.
              IF found_row.relrowsecurity AND NOT EXISTS (SELECT FROM pg_roles r WHERE rolname = login AND (rolsuper OR rolbypassrls
                  OR NOT found_row.relforcerowsecurity AND pg_has_role(r.oid, found_row.relowner, 'USAGE')
                  OR EXISTS (SELECT FROM pg_policy WHERE polrelid = t AND polname = publication AND r.oid = ANY (polroles)
                             AND pg_get_expr(polqual, polrelid) = 'true'))) THEN
                exclusive := exclusive || format('DROP POLICY IF EXISTS %1$I ON %2$s; '
                  'CREATE POLICY %1$I ON %2$s TO %3$I USING (true)', publication, t, login);
              END IF;
            END LOOP;
            """;

    /**
     * PostgreSQL rejects the updates of a published table under each identity in some state: under DEFAULT while it has no
     * primary key, under USING INDEX once that index is dropped, and under FULL with a list of columns or, from version 18
     * on, with a generated column that is not published. A missing key fails only the migration that drops it, while the
     * others fail the application afterwards.
     */
    private static final String IDENTITIES = """
            -- Choose the replica identity under which migrations and updates keep working.
            FOREACH t IN ARRAY writable || read_only LOOP
              FOR found_row IN SELECT c.oid::regclass AS name, relreplident AS present, k.index, p.*,
                  ARRAY(SELECT attgenerated::text FROM pg_attribute WHERE attrelid = c.oid AND attgenerated <> '') AS generated,
                  EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisreplident) AS has_chosen_index,
                  EXISTS (SELECT FROM pg_index WHERE indrelid = c.oid AND indisprimary AND indimmediate AND NOT EXISTS (
                    SELECT FROM pg_attribute WHERE attrelid = c.oid AND attnum = ANY (indkey) AND attgenerated <> '' AND ids -> t::text IS NOT NULL)) AS has_key
                FROM pg_class c LEFT JOIN LATERAL (
                  SELECT (SELECT relname FROM pg_class WHERE oid = indexrelid) AS index
                  FROM pg_index, LATERAL (SELECT array_agg(attname::text), bool_and(attnotnull AND attgenerated = '') FROM pg_attribute
                    WHERE attrelid = indrelid AND attnum = ANY (indkey[0:indnkeyatts - 1])) a (names, are_required)
                  WHERE indrelid = c.oid AND indisunique AND indisvalid AND indimmediate AND indpred IS NULL AND indexprs IS NULL
                    AND are_required AND to_jsonb(names) @> (ids -> t::text) ORDER BY indexrelid LIMIT 1) k ON true,
                  LATERAL (SELECT
                    EXISTS (SELECT FROM pg_publication_rel r
                      WHERE prrelid IN (t, c.oid) AND to_jsonb(r) ->> 'prattrs' IS NOT NULL) AS has_list,
                    EXISTS (SELECT FROM pg_publication u WHERE pubname !~ '^ibid_' AND (puballtables
                      OR EXISTS (SELECT FROM pg_publication_rel WHERE prpubid = u.oid AND prrelid IN (t, c.oid)))) AS is_shared) p
                WHERE c.oid = t OR c.oid IN (SELECT relid FROM pg_partition_tree(t))
              LOOP
                -- An identity that the owner has chosen, or that another subscriber may need, stays if it works.
                CONTINUE WHEN found_row.present = 'i' AND found_row.has_chosen_index OR found_row.present = 'f' AND found_row.is_shared
                  AND NOT found_row.has_list AND NOT 'v' = ANY (found_row.generated);
                command := CASE
                  WHEN found_row.generated = '{}' AND NOT found_row.has_list
                    AND (current_setting('server_version_num')::int < 180000 OR NOT found_row.has_key) THEN 'FULL'
                  WHEN found_row.has_key THEN 'DEFAULT'
                  WHEN found_row.index IS NOT NULL THEN format('USING INDEX %I', found_row.index)
                  ELSE 'FULL' END;
                IF command = 'FULL' AND (found_row.has_list OR 'v' = ANY (found_row.generated)) THEN
                  RAISE 'publishing % would make its updates fail, because it has a virtual generated column, or a publication lists its columns',
                    found_row.name USING HINT = 'Give it a primary key that is not deferrable, and run this script again.';
                END IF;
                IF command = 'DEFAULT' AND found_row.name = t THEN
                  keyed := keyed || t;
                END IF;
                IF found_row.present <> (CASE command WHEN 'FULL' THEN 'f' WHEN 'DEFAULT' THEN 'd' ELSE '-' END)::"char" THEN
                  exclusive := exclusive || format('ALTER TABLE %s REPLICA IDENTITY %s', found_row.name, command);
                  IF found_row.present = 'f' THEN
                    RAISE NOTICE '% gets REPLICA IDENTITY % in place of FULL, under which its updates could fail', found_row.name, command;
                  END IF;
                END IF;
              END LOOP;
            END LOOP;
            IF keyed <> '{}' THEN
              RAISE NOTICE 'PostgreSQL rejects UPDATE and DELETE while one of these tables has no primary key: %', array_to_string(keyed, ', ')
                USING HINT = 'A migration that changes rows between dropping and adding a key must set REPLICA IDENTITY FULL for that time.';
            END IF;
            IF current_setting('server_version_num')::int < 180000 THEN
              RAISE NOTICE 'run this script again right after an upgrade to PostgreSQL 18, which needs other replica identities';
            END IF;
            """;

    private static final String TRIGGERS =
            """
            -- Grant what the tables' triggers and defaults use, as far as their text shows it, and their owner may use it.
            FOR found_row IN
            %s
            LOOP
              command := format('GRANT %%s TO %%I', found_row.privilege, login);
              IF found_row.is_grantable THEN
                EXECUTE command;
                RAISE NOTICE 'for a trigger or default of %%: %%', found_row.source, command;
              ELSE
                RAISE WARNING 'a trigger or default of %% seems to need this, which its owner cannot give: %%', found_row.source, command;
              END IF;
            END LOOP;
            """.formatted(TriggerNeeds.MISSING.indent(2).stripTrailing());

    private static final String EXCLUSIVE = """
            -- Lock all tables at once or none. A busy table is locked first in the next attempt, so no other waits for it.
            SET LOCAL lock_timeout = '200ms';
            FOR attempt IN 1..15 LOOP
              BEGIN
                FOREACH command IN ARRAY exclusive LOOP
                  EXECUTE command;
                END LOOP;
                RETURN;
              EXCEPTION WHEN lock_not_available OR deadlock_detected THEN
                exclusive := command || array_remove(exclusive, command);
              END;
              PERFORM pg_sleep(0.4);
            END LOOP;
            RAISE lock_not_available USING MESSAGE = 'an open transaction uses the table, so this cannot run: ' || command,
              HINT = 'Nothing was changed. End that transaction, which pg_stat_activity lists, and run this script again.';
            """;

    private static final String STEPS = String.join("\n", CHECKS, ROLE, IDENTITIES, SCHEMA, TABLES, TRIGGERS, EXCLUSIVE)
            .replaceAll("(?m)^(?=.)", "  ")
            .stripTrailing();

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
        String writable =
                literals(choices.stream().filter(table -> !table.isReadOnly()).map(TableChoice::name));
        String others =
                literals(choices.stream().filter(TableChoice::isReadOnly).map(TableChoice::name));
        String ids = choices.stream()
                .filter(table -> !table.id().isEmpty())
                .map(table -> " || jsonb_build_object("
                        + Sql.literal(table.name().toString()) + "::regclass::text, ARRAY["
                        + table.id().stream().sorted().map(Sql::literal).collect(Collectors.joining(", ")) + "])")
                .collect(Collectors.joining());
        // No name may end the quotation of the block.
        String quote = "$setup$";
        for (int i = 1; (login + writable + others + ids).contains(quote); i++) {
            quote = "$setup" + i + "$";
        }
        return script(quote, login, Sql.literal(ConnectorSettings.publicationOf(name)), writable, others, ids);
    }

    private static String literals(Stream<TableName> names) {
        return names.map(name -> Sql.literal(name.toString())).collect(Collectors.joining(", "));
    }

    private static String script(
            String quote, String login, String publication, String writable, String readOnly, String ids) {
        return """
            -- Prepares this database for an Ibid connector. Run it as the tables' owner, who needs CREATE on the database.
            -- The server needs wal_level = logical, and the connector's role a password and the right to replicate.
            -- The connector also needs max_slot_wal_keep_size, such as 10GB: it is the most disk that the slot can fill.
            BEGIN;
            SET LOCAL search_path = pg_catalog, pg_temp;  -- so that no function or operator of another role is called
            SET LOCAL lock_timeout = '5s';
            SET LOCAL jit = off;

            DO %1$s
            DECLARE
              login text := %2$s;
              publication text := %3$s;
              writable regclass[] := ARRAY[%4$s]::regclass[];
              read_only regclass[] := ARRAY[%5$s]::regclass[];
              ids jsonb := '{}'::jsonb%7$s;  -- the columns of _id, where they are not the primary key
              keyed regclass[] := '{}';  -- the tables whose updates need their primary key
              t regclass;
              part regclass;
              found_row record;
              exclusive text[] := '{}';  -- the statements that block the readers of their table
              command text;
            BEGIN
            %6$s
            END
            %1$s;

            COMMIT;
            """.formatted(quote, login, publication, writable, readOnly, STEPS, ids);
    }
}
