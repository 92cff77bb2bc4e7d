package io.ibid.postgres.table;

import io.ibid.core.value.Value;
import io.ibid.server.feed.ConnectorStatus;
import io.ibid.server.http.Fields;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import java.util.regex.Pattern;

/** What the user has chosen for a connector: its name, its database and its tables. Immutable. */
public final class ConnectorSettings {
    /** The field of a description that has the options of each table, if the request had them. */
    static final String TABLE_OPTIONS = "tableOptions";

    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9_]{0,39}");

    private final String name;
    private final Address address;
    private final List<TableChoice> tables;
    private final Fields fields;

    private ConnectorSettings(Fields fields) {
        name = requireName(fields.text("name"));
        address = new Address(fields);
        tables = TableChoice.parse(fields);
        this.fields = fields;
    }

    /** The three lists are lists of names, also if the request had the options of each table. */
    private Value.Struct.Builder describeTables(Function<String, Value> shapes) {
        Value.Struct.Builder shown = Value.Struct.builder();
        if (!(fields.get("tables") instanceof Value.Struct)) {
            TableChoice.FIELDS.forEach(list -> shown.put(list, TableOptions.texts(fields.texts(list))));
            return shown;
        }
        List<String> writable = new ArrayList<>();
        List<String> readOnly = new ArrayList<>();
        List<String> counters = new ArrayList<>();
        Value.Struct.Builder options = Value.Struct.builder();
        Map<TableName, TableOptions> given = TableChoice.options(fields);
        for (TableChoice table : tables) {
            Map<String, String> renamed = TableShape.renamedIn(shapes.apply(table.collection()), table);
            TableOptions current =
                    Objects.requireNonNull(given.get(table.name())).after(renamed);
            options.put(current.key(), current.values());
            String name = table.name().toFlag();
            (table.isReadOnly() ? readOnly : writable).add(name);
            table.counters()
                    .forEach(column ->
                            counters.add(name + "." + TableName.flagPart(renamed.getOrDefault(column, column))));
        }
        return shown.put("tables", TableOptions.texts(writable))
                .put("readOnly", TableOptions.texts(readOnly))
                .put("counters", TableOptions.texts(counters))
                .put(TABLE_OPTIONS, options.build());
    }

    private ConnectorSettings(ConnectorSettings all, List<TableChoice> tables) {
        this.name = all.name;
        this.address = all.address;
        this.tables = tables;
        this.fields = all.fields;
    }

    /** Returns these settings for a check of some of the tables. */
    public ConnectorSettings only(List<TableChoice> some) {
        return new ConnectorSettings(this, some);
    }

    /**
     * Validates a request without contacting any host, and ignores the fields that it does not know.
     *
     * @throws io.ibid.core.error.IbidException {@code validation/invalid}, whose message quotes no secret
     */
    public static ConnectorSettings parse(Fields fields) {
        return new ConnectorSettings(fields);
    }

    private static String requireName(String name) {
        if (!NAME.matcher(name).matches()) {
            throw Fields.invalid("a connector's name has up to 40 lower-case letters, digits and underscores,"
                    + " and begins with a letter");
        }
        return name;
    }

    static String publicationOf(String name) {
        return "ibid_" + requireName(name);
    }

    public String name() {
        return name;
    }

    public String publication() {
        return publicationOf(name);
    }

    public String hostAndPort() {
        return address.hostAndPort();
    }

    /** Checks an address that the user has just given. */
    public void requireVerifiable() {
        address.requireVerifiable();
    }

    /** Returns the address to store for one that the user has just given. */
    public String urlWithSafeDefault() {
        return address.urlWithSafeDefault();
    }

    String user() {
        return address.user();
    }

    public List<TableChoice> tables() {
        return tables;
    }

    public List<String> collections() {
        return tables.stream().map(TableChoice::collection).toList();
    }

    public boolean isReadOnly(String collection) {
        return tables.stream()
                .anyMatch(table -> table.isReadOnly() && table.collection().equals(collection));
    }

    /** Returns the settings that may be shown. */
    public Value.Struct describe() {
        return describe(collection -> Value.MISSING);
    }

    /** Like {@link #describe()}, with what the stored shape of each collection knows about renamed and new columns. */
    public Value.Struct describe(Function<String, Value> shapes) {
        List<Value> newColumns = tables.stream()
                .flatMap(table -> NewColumn.in(shapes.apply(table.collection()), name, table).stream())
                .map(NewColumn::describe)
                .toList();
        return describeTables(shapes)
                .put("postgres", Value.of(address.url()))
                .put(ConnectorStatus.NEW_COLUMNS, newColumns.isEmpty() ? Value.MISSING : new Value.Array(newColumns))
                .build();
    }

    /** Opens a connection with autocommit. */
    public Connection connect() throws SQLException {
        return address.connect(false);
    }

    public Connection connectForReplication() throws SQLException {
        return address.connect(true);
    }
}
