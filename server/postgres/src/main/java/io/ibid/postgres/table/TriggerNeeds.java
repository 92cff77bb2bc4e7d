package io.ibid.postgres.table;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;

/**
 * Finds what the triggers and defaults of writable tables expect of the connector's role. PostgreSQL records no
 * dependencies of a function's body, so the queries read its text. They miss names that it builds at run time, and may
 * include a branch that the connector never takes. Stateless.
 */
final class TriggerNeeds {
    /** Follows triggers, defaults and calls from the tables {@code writable}. A definer's function needs no grants. */
    private static final String USES = """
            WITH RECURSIVE uses (root, class, object, privilege, is_named, is_caller) AS (
              SELECT root::oid, 'TABLE', root::oid, 'INSERT', false, true FROM unnest(writable) root
              UNION
              SELECT root, used.*, is_caller AND f.prosecdef IS NOT TRUE
              FROM uses LEFT JOIN pg_proc f ON class = 'FUNCTION' AND f.oid = object AND f.probin IS NULL, LATERAL (
                SELECT 'FUNCTION', tgfoid, NULL, false FROM pg_trigger
                WHERE class = 'TABLE' AND privilege <> 'SELECT' AND tgrelid = object
                  AND NOT tgisinternal AND tgenabled IN ('O', 'A')
                UNION ALL
                SELECT CASE relkind WHEN 'S' THEN 'SEQUENCE' ELSE 'FUNCTION' END, refobjid,
                  CASE relkind WHEN 'S' THEN 'USAGE' ELSE 'EXECUTE' END, false
                FROM pg_attrdef a JOIN pg_depend ON classid = 'pg_attrdef'::regclass AND objid = a.oid
                LEFT JOIN pg_class c ON refclassid = 'pg_class'::regclass AND c.oid = refobjid
                WHERE privilege = 'INSERT' AND adrelid = object AND (relkind = 'S' OR refclassid = 'pg_proc'::regclass)
                UNION ALL
                SELECT named.*, true
                FROM regexp_split_to_table(regexp_replace(regexp_replace(f.prosrc, $r$/\\*.*?\\*/$r$, '', 'g'),
                    $r$--[^\\n]*|\\mraise\\s+\\w*\\s*'([^']|'')*'$r$, '', 'gi'), ';') piece,
                  regexp_matches(piece,
                    $r$(\\m(?:insert\\s+into|update|delete\\s+from|from|join)\\s+(?:only\\s+)?|\\mnextval\\s*\\(\\s*')?$r$
                    || $r$((?:(?:"[^"]+"|[[:alpha:]_]\\w*)\\.)?(?:"[^"]+"|[[:alpha:]_]\\w*))(\\s*\\()?$r$, 'gi') m,
                  parse_ident(m[2]) parts,
                  LATERAL (SELECT CASE cardinality(parts) WHEN 2 THEN parts[1:1] ELSE regexp_split_to_array(coalesce(
                    (SELECT substr(c, 13) FROM unnest(f.proconfig) c WHERE starts_with(c, 'search_path=')),
                    (SELECT reset_val || ',public' FROM pg_settings WHERE name = 'search_path')), '[", ]+') END) s (path),
                  LATERAL (
                    SELECT 'FUNCTION', p.oid, 'EXECUTE' FROM pg_proc p JOIN pg_namespace n ON n.oid = p.pronamespace
                    WHERE m[3] IS NOT NULL AND p.proname = parts[cardinality(parts)]::name AND nspname = ANY (path)
                    UNION ALL
                    SELECT CASE relkind WHEN 'S' THEN 'SEQUENCE' ELSE 'TABLE' END, c.oid, needed
                    FROM (SELECT c.oid, relkind FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
                          WHERE m[1] IS NOT NULL AND relname = parts[cardinality(parts)]::name AND nspname = ANY (path)
                          ORDER BY array_position(path, nspname::text) LIMIT 1) c,
                      unnest(CASE WHEN relkind = 'S' THEN ARRAY['USAGE'] ELSE ARRAY[
                        CASE WHEN m[1] ~* '^insert' THEN 'INSERT' WHEN m[1] ~* '^delete' THEN 'DELETE' END,
                        CASE WHEN m[1] !~* '^insert' OR piece ~* 'returning|conflict' THEN 'SELECT' END,
                        CASE WHEN m[1] ~* '^update' OR m[1] ~* '^insert' AND piece ~* $r$do\\s+update$r$
                          OR m[1] ~* '^from' AND piece ~* $r$for\\s+(no|key|update|share)\\M$r$ THEN 'UPDATE' END] END) needed
                    WHERE needed IS NOT NULL) named
                WHERE coalesce(m[1], m[3]) IS NOT NULL) used)
            """;

    /**
     * Lists the privileges that the role {@code login} lacks. One is safe to grant if the table's owner, who can
     * rewrite the trigger, holds it already.
     */
    static final String MISSING = USES + """
            SELECT format('%s ON %s %s', need.privilege, CASE need.class WHEN 'FUNCTION' THEN 'ROUTINE' ELSE need.class END,
                name) AS privilege, min(root::regclass::text) AS source, bool_or(is_safe AND may_grant) AS is_grantable
            FROM uses JOIN pg_class source ON source.oid = root,
              LATERAL (SELECT class, object, privilege UNION ALL SELECT 'SCHEMA', CASE class
                WHEN 'FUNCTION' THEN (SELECT pronamespace FROM pg_proc WHERE oid = object)
                ELSE (SELECT relnamespace FROM pg_class WHERE oid = object) END, 'USAGE' WHERE is_named) need,
              LATERAL (SELECT CASE need.class WHEN 'SCHEMA' THEN need.object::regnamespace::text
                WHEN 'FUNCTION' THEN need.object::regprocedure::text ELSE need.object::regclass::text END) n (name),
              LATERAL (SELECT bool_or(holds) FILTER (WHERE i = 1), bool_or(holds) FILTER (WHERE i = 2),
                  bool_or(holds) FILTER (WHERE i = 3)
                FROM (VALUES (1, login::name, need.privilege), (2, pg_get_userbyid(source.relowner), need.privilege),
                  (3, current_user, need.privilege || ' WITH GRANT OPTION')) asked (i, who, what),
                LATERAL (SELECT CASE need.class WHEN 'SCHEMA' THEN has_schema_privilege(who, need.object, what)
                  WHEN 'FUNCTION' THEN has_function_privilege(who, need.object, what)
                  WHEN 'SEQUENCE' THEN has_sequence_privilege(who, need.object, what)
                  ELSE has_table_privilege(who, need.object, what) END) h (holds)) r (is_held, is_safe, may_grant)
            WHERE is_caller AND NOT is_held GROUP BY 1 ORDER BY 1""";

    private static final String IDENTITY = USES + """
            SELECT DISTINCT root::regclass::text, what FROM (
              SELECT root, 'the function ' || object::regprocedure, prosrc FROM uses JOIN pg_proc ON oid = object
              WHERE class = 'FUNCTION' AND probin IS NULL
              UNION ALL
              SELECT adrelid, 'a default', pg_get_expr(adbin, adrelid) FROM pg_attrdef WHERE adrelid = ANY (writable)
              UNION ALL
              SELECT polrelid, 'the policy ' || quote_ident(polname),
                concat(pg_get_expr(polqual, polrelid), ' ', pg_get_expr(polwithcheck, polrelid))
              FROM pg_policy JOIN pg_class c ON c.oid = polrelid WHERE relrowsecurity AND polrelid = ANY (writable)
            ) found (root, what, source)
            WHERE source ~* $r$\\m(auth\\.(uid|jwt|role|email)|current_setting|pg_has_role|(current|session)_(user|role))\\M$r$
            ORDER BY 1, 2""";

    private static final String WRITES = USES + """
            SELECT DISTINCT array_position(writable, root::regclass), array_position(writable, object::regclass) FROM uses
            WHERE class = 'TABLE' AND privilege <> 'SELECT' AND object <> root AND object::regclass = ANY (writable)
            ORDER BY 1, 2""";

    /** A trigger of one table writes to another. */
    record TriggeredWrite(TableChoice source, TableChoice target) {}

    private TriggerNeeds() {}

    /** Returns the writes among these tables. A table that does not exist has none. */
    static List<TriggeredWrite> writesAmong(Connection connection, List<TableChoice> tables) throws SQLException {
        List<TableChoice> present = new ArrayList<>();
        for (TableChoice table : tables) {
            if (Catalog.exists(connection, table.name())) {
                present.add(table);
            }
        }
        Sql.execute(connection, "SET jit = off");
        return Sql.query(
                connection,
                bound(WRITES, present),
                row -> new TriggeredWrite(present.get(row.getInt(1) - 1), present.get(row.getInt(2) - 1)));
    }

    /** Returns a warning for each missing privilege, and for each table that expects to know who writes. */
    static List<String> warnings(Connection connection, ConnectorSettings settings) throws SQLException {
        String role = Sql.identifier(settings.user());
        List<String> warnings = new ArrayList<>(Sql.query(
                connection,
                bound(MISSING, settings),
                row -> "a trigger or default of the table " + row.getString("source")
                        + " seems to need a privilege that the role " + role + " lacks; run GRANT "
                        + row.getString("privilege") + " TO " + role));
        String byTable = "SELECT source, string_agg(what, ', ') FROM (" + bound(IDENTITY, settings)
                + ") uses (source, what) GROUP BY 1 ORDER BY 1";
        warnings.addAll(Sql.query(
                connection,
                byTable,
                row -> "the table " + row.getString(1) + " depends on who writes, in " + row.getString(2)
                        + "; all devices write as the role " + role
                        + " and with no user, so enforce such rules with Ibid's permissions"));
        return warnings;
    }

    /** Gives a query the values that are variables in the setup's script. */
    private static String bound(String query, ConnectorSettings settings) {
        return bound(
                query,
                settings.tables().stream().filter(table -> !table.isReadOnly()).toList());
    }

    private static String bound(String query, List<TableChoice> writable) {
        List<String> names = writable.stream()
                .map(table -> Sql.literal(table.name().toString()))
                .toList();
        return "SELECT found.* FROM (SELECT current_user, ARRAY[" + String.join(", ", names)
                + "]::regclass[]) given (login, writable), LATERAL (" + query + ") found";
    }
}
