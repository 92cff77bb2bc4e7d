package io.ibid.postgres.table;

import io.ibid.core.value.Value;
import io.ibid.server.http.Fields;
import java.util.List;
import java.util.Map;

/** Changes the tables of a connector one by one, and keeps the options of the others. Names are spelled as in flags. */
public final class TablesEdit {
    private final Map<TableName, TableOptions> tables;

    /** @param described a connector as the server shows it */
    public TablesEdit(Value.Struct described) {
        Value options = described.get(ConnectorSettings.TABLE_OPTIONS);
        tables = TableChoice.options(
                new Fields(options instanceof Value.Struct ? Value.Struct.EMPTY.with("tables", options) : described));
    }

    /** Adds a table, or changes the direction in which it syncs. */
    public void put(String table, boolean isReadOnly) {
        TableName name = TableName.parse(table);
        tables.put(name, tables.getOrDefault(name, TableOptions.none(name)).withReadOnly(isReadOnly));
    }

    public void remove(String table) {
        TableName name = TableName.parse(table);
        if (tables.remove(name) == null) {
            throw Fields.invalid("the connector has no table " + name + "; it has " + tables.keySet());
        }
    }

    /** Removes the tables of all other collections. */
    public void retain(List<String> collections) {
        tables.entrySet()
                .removeIf(table -> !collections.contains(table.getValue().collection(table.getKey())));
    }

    /** @param counter {@code TABLE.COLUMN} */
    public void setCounter(String counter, boolean isCounter) {
        String column = TableName.split(counter).getLast();
        tables.computeIfPresent(
                TableChoice.tableOf("counter", counter, tables.keySet()),
                (name, options) -> options.withCounter(column, isCounter));
    }

    /** @param qualified {@code TABLE.COLUMN} */
    public void setSynced(String qualified, boolean syncs) {
        String column = TableName.split(qualified).getLast();
        tables.computeIfPresent(
                TableChoice.tableOf("column", qualified, tables.keySet()),
                (name, options) -> options.withSynced(column, syncs));
    }

    /** Returns the field {@code tables} of a request. */
    public Value.Struct tables() {
        Value.Struct.Builder all = Value.Struct.builder();
        tables.values().forEach(options -> all.put(options.key(), options.values()));
        return all.build();
    }
}
