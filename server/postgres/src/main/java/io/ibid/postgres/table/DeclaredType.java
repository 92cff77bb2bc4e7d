package io.ibid.postgres.table;

import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;

/**
 * A type as PostgreSQL's catalog and its replication stream name it.
 *
 * @param modifier the typmod, such as the length of a {@code varchar}; -1 if there is none
 */
public record DeclaredType(long oid, int modifier) {
    /** PostgreSQL adds this to the modifiers of strings and of {@code numeric}. */
    private static final int MODIFIER_HEADER = 4;

    /** An array of the types of which the row {@code t} of pg_type is made. Version 13 has no multiranges. */
    static final String PARTS = """
            ARRAY[typbasetype, typelem] || ARRAY(SELECT atttypid FROM pg_attribute WHERE attrelid = typrelid AND attnum > 0)
            || ARRAY(SELECT rngsubtype FROM pg_range r
                     WHERE typtype IN ('r', 'm') AND t.oid IN (rngtypid, (to_jsonb(r) ->> 'rngmultitypid')::oid))""";

    private static final String QUERY = """
            SELECT typtype, typbasetype, typtypmod, typelem, typdelim, typname, nspname,
                   typinput = 'pg_catalog.array_in'::regproc AS is_array
            FROM pg_catalog.pg_type JOIN pg_catalog.pg_namespace n ON n.oid = typnamespace
            WHERE pg_type.oid = ?::oid""";

    /**
     * A type whose domains are resolved.
     *
     * @param sqlName quoted, with its schema and without a modifier, so that a cast to it cuts nothing
     */
    record Resolved(ColumnType conversion, String sqlName) {
        Resolved with(Decimals chosen) {
            return new Resolved(conversion.with(chosen), sqlName);
        }
    }

    private record Entry(
            String kind,
            DeclaredType base,
            long element,
            char delimiter,
            String schema,
            String name,
            boolean isArray) {}

    Resolved resolve(Connection connection) throws SQLException {
        List<Entry> entries = Sql.query(
                connection,
                QUERY,
                row -> new Entry(
                        row.getString("typtype"),
                        new DeclaredType(row.getLong("typbasetype"), row.getInt("typtypmod")),
                        row.getLong("typelem"),
                        row.getString("typdelim").charAt(0),
                        row.getString("nspname"),
                        row.getString("typname"),
                        row.getBoolean("is_array")),
                oid);
        if (entries.isEmpty()) {
            // The replication stream can name a type that has been dropped since.
            return new Resolved(ScalarType.OTHER, "text");
        }
        Entry entry = entries.getFirst();
        if (entry.kind.equals("d")) {
            return entry.base.resolve(connection);
        }
        ColumnType conversion;
        if (entry.isArray) {
            Resolved element = new DeclaredType(entry.element, modifier).resolve(connection);
            conversion = new ArrayType(element.conversion, entry.delimiter);
        } else if (entry.kind.equals("e")) {
            conversion = CharacterType.TEXT;
        } else {
            conversion = entry.schema.equals("pg_catalog") ? builtIn(entry.name) : ScalarType.OTHER;
        }
        return new Resolved(conversion, Sql.identifier(entry.schema) + "." + Sql.identifier(entry.name));
    }

    private ColumnType builtIn(String name) {
        int lengthMax = modifier < 0 ? Integer.MAX_VALUE : modifier - MODIFIER_HEADER;
        return switch (name) {
            case "bool" -> ScalarType.BOOLEAN;
            case "int2", "int4", "int8" -> ScalarType.INTEGER;
            case "float4" -> ScalarType.REAL;
            case "float8" -> ScalarType.DOUBLE;
            case "bytea" -> ScalarType.BYTES;
            case "uuid" -> ScalarType.UUID;
            case "text", "varchar" -> new CharacterType(lengthMax, false);
            case "bpchar" -> new CharacterType(lengthMax, true);
            case "name" -> ScalarType.NAME;
            case "char" -> ScalarType.CHAR;
            case "numeric" -> NumericType.of(modifier - MODIFIER_HEADER);
            case "json", "jsonb" -> new JsonType();
            case "timestamptz" -> TimeType.of(TimeType.Kind.INSTANT, modifier);
            case "timestamp" -> TimeType.of(TimeType.Kind.TIMESTAMP, modifier);
            case "date" -> TimeType.of(TimeType.Kind.DATE, modifier);
            case "time" -> TimeType.of(TimeType.Kind.TIME, modifier);
            case "regclass", "regtype", "regproc", "regprocedure", "regconfig", "regdictionary", "regcollation" ->
                ScalarType.OBJECT_NAME;
            default -> ScalarType.OTHER;
        };
    }
}
