package io.ibid.postgres.table;

import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.http.Fields;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Writes a first file of options from a database that has not been set up. It reads only the catalog. Used once. */
public final class OptionsDraft {
    private static final String TABLES = """
            SELECT nspname, relname FROM pg_class c JOIN pg_namespace n ON n.oid = relnamespace
            WHERE relkind IN ('r', 'p') AND NOT relispartition
              AND nspname !~ '^pg_' AND nspname NOT IN ('information_schema', 'ibid')
              AND NOT EXISTS (SELECT FROM pg_depend WHERE classid = 'pg_class'::regclass AND objid = c.oid AND deptype = 'e')
            ORDER BY nspname <> 'public', nspname, relname""";

    private static final String IS_REQUIRED =
            "SELECT FROM pg_attribute WHERE attrelid = ?::oid AND attname = ? AND attnotnull AND NOT atthasdef";

    private static final Pattern TENANT = Pattern.compile(
            "(tenant|shop|store|branch|org|organi[sz]ation|account|team|company|workspace|owner|user)(_?id)?");
    private static final Pattern PLAIN = Pattern.compile("(?!(?i:true|false|null)$)[A-Za-z_][A-Za-z0-9_.]*");
    private static final Pattern UNPRINTABLE = Pattern.compile("[\\p{Cc}\\p{Zl}\\p{Zp}\\uFEFF\\uFFFE\\uFFFF]");

    /** The file's text, and what its reader should know. */
    public record Result(String yaml, List<String> warnings) {}

    private final Connection connection;
    private final TableDefinitions definitions;
    private final List<String> lines = new ArrayList<>(List.of("tables:"));
    private final List<String> warnings = new ArrayList<>();
    private final Set<String> collections = new HashSet<>();

    private OptionsDraft(Connection connection, Fields request) {
        this.connection = connection;
        this.definitions = definitions(connection, request);
    }

    private static Connection connect(Fields request) throws SQLException {
        Value.Struct address = Value.Struct.builder()
                .put("postgres", Value.of(new Address(request).urlWithSafeDefault()))
                .put("password", request.get("password"))
                .put("ca", request.get("ca"))
                .build();
        return new Address(new Fields(address)).connect(false);
    }

    private static TableDefinitions definitions(Connection connection, Fields request) {
        String publication = ConnectorSettings.publicationOf(request.text("name"));
        return new TableDefinitions(connection, publication, new Address(request).user());
    }

    /** @param request has a connector's name and address. If it has no tables, the draft has all of the database */
    public static Result write(Fields request) throws SQLException {
        try (Connection connection = connect(request)) {
            OptionsDraft draft = new OptionsDraft(connection, request);
            Map<TableName, TableOptions> chosen = TableChoice.options(request);
            if (chosen.isEmpty()) {
                for (TableName name :
                        Sql.query(connection, TABLES, row -> new TableName(row.getString(1), row.getString(2)))) {
                    chosen.put(name, TableOptions.none(name));
                }
            }
            for (Map.Entry<TableName, TableOptions> table : chosen.entrySet()) {
                draft.add(table.getKey(), table.getValue());
            }
            if (draft.collections.isEmpty()) {
                throw Fields.invalid(String.join(
                        "\n",
                        Stream.concat(
                                        Stream.of("the database has no table that can be connected"),
                                        draft.warnings.stream())
                                .toList()));
            }
            return new Result(String.join("\n", draft.lines) + "\n", draft.warnings);
        }
    }

    /** Returns what is wrong with the tables of a request, and their columns that look like secrets. */
    public static List<String> review(Fields request) throws SQLException {
        try (Connection connection = connect(request)) {
            return SecretColumns.review(definitions(connection, request), TableChoice.parse(request));
        }
    }

    private void add(TableName name, TableOptions options) throws SQLException {
        String collection = collections.contains(name.table()) ? name.schema() + "_" + name.table() : name.table();
        try {
            Value.Struct alone = Value.Struct.EMPTY.with(options.key(), options.values());
            Table table =
                    definitions.readBeforeSetup(TableChoice.parse(new Fields(Value.Struct.EMPTY.with("tables", alone)))
                            .getFirst());
            if (collections.size() == TableChoice.TABLES_MAX) {
                leaveOut(name, "a connector has at most " + TableChoice.TABLES_MAX + " tables");
            } else if (!collections.add(collection)) {
                leaveOut(name, "another table has its name; choose one with the option collection");
            } else {
                describe(table, collection);
            }
        } catch (Halt e) {
            leaveOut(name, e.getMessage() + "; " + e.remedy());
        } catch (IbidException e) {
            leaveOut(name, String.valueOf(e.getMessage()));
        }
    }

    private void leaveOut(TableName name, String reason) {
        comment("  ", name.toExact() + " is left out: " + reason);
        warnings.add(name.toExact() + " is left out: " + reason);
    }

    private void describe(Table table, String collection) throws SQLException {
        lines.add("  " + scalar(table.name().toExact()) + ":");
        if (!collection.equals(table.collection())) {
            lines.add("    collection: " + scalar(collection));
        }
        if (table.isReadOnly()) {
            lines.add("    readOnly: true");
        }
        List<Column> secrets = SecretColumns.of(table);
        if (!secrets.isEmpty()) {
            lines.add("    columns: "
                    + list(table.all().stream()
                            .filter(column -> !secrets.contains(column))
                            .map(Column::name)));
            comment(
                    "    ",
                    "These columns stay out, because they look like secrets: "
                            + list(secrets.stream().map(Column::name)));
        }
        for (Column secret : secrets) {
            boolean isRequired = Sql.exists(connection, IS_REQUIRED, table.oid(), secret.name());
            warnings.add("the column " + secret.sqlName() + " of the table " + table.name()
                    + " looks like a secret, so the file leaves it out"
                    + (isRequired ? "; it needs a value, so devices cannot insert rows" : ""));
        }
        warnings.addAll(SecretColumns.undecided(table.narrowedTo(List.of())));
        suggestIds(table, secrets);
    }

    private void suggestIds(Table table, List<Column> secrets) throws SQLException {
        List<String> key = table.key().stream().map(Column::name).toList();
        List<Column> candidates = table.columns().stream()
                .filter(column -> column.conversion().asKey() != null && !secrets.contains(column))
                .toList();
        if (table.hasSequenceKey() && !table.isReadOnly()) {
            List<UniqueKey> keys = UniqueKey.of(connection, table.oid());
            Column uuid = candidates.stream()
                    .filter(column -> column.conversion() == ScalarType.UUID)
                    .filter(column -> UniqueKey.within(keys, Set.of(column.name())) != null)
                    .findFirst()
                    .orElse(null);
            comment(
                    "    ",
                    "The key is a sequence, so let devices choose random keys above its range; see docs/guide/postgres-writes.md");
            if (uuid != null) {
                key = List.of(uuid.name());
                comment(
                        "    ",
                        "id: " + list(key.stream())
                                + "  # also avoids collisions, but children must wait for the key, and no DELETE can be undone");
            }
        }
        for (Column column : candidates) {
            if (TENANT.matcher(column.name().toLowerCase(Locale.ROOT)).matches()) {
                String id = list(Stream.concat(Stream.of(column.name()), key.stream()));
                comment("    ", "id: " + id + "  # lets permissions test _id." + column.name());
            }
        }
    }

    private void comment(String indent, String text) {
        lines.add(indent + "# " + UNPRINTABLE.matcher(text).replaceAll("?"));
    }

    private static String list(Stream<String> names) {
        return names.map(OptionsDraft::scalar).collect(Collectors.joining(", ", "[", "]"));
    }

    private static String scalar(String name) {
        return PLAIN.matcher(name).matches()
                ? name
                : UNPRINTABLE
                        .matcher(Json.write(Value.of(name)))
                        .replaceAll(found ->
                                "\\\\u%04x".formatted((int) found.group().charAt(0)));
    }
}
