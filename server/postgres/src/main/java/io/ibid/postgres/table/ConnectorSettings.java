package io.ibid.postgres.table;

import io.ibid.core.value.Value;
import io.ibid.server.http.Fields;
import java.sql.Connection;
import java.sql.SQLException;
import java.util.List;
import java.util.regex.Pattern;

/** What the user has chosen for a connector: its name, its database and its tables. Immutable. */
public final class ConnectorSettings {
    private static final Pattern NAME = Pattern.compile("[a-z][a-z0-9_]{0,39}");

    private final String name;
    private final Address address;
    private final List<TableChoice> tables;
    private final Value.Struct description;

    private ConnectorSettings(Fields fields) {
        name = requireName(fields.text("name"));
        address = new Address(fields);
        tables = TableChoice.parse(fields);
        Value.Struct.Builder shown = Value.Struct.builder().put("postgres", Value.of(address.url()));
        for (String list : TableChoice.FIELDS) {
            shown.put(
                    list,
                    fields.get(list) instanceof Value.Struct options
                            ? options
                            : TableOptions.texts(fields.texts(list)));
        }
        description = shown.build();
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
        return description;
    }

    /** Opens a connection with autocommit. */
    public Connection connect() throws SQLException {
        return address.connect(false);
    }

    public Connection connectForReplication() throws SQLException {
        return address.connect(true);
    }
}
