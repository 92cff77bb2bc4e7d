package io.ibid.cli.admin;

import io.ibid.cli.config.YamlFile;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.postgres.table.TableChoice;
import io.ibid.postgres.table.TablesEdit;
import io.ibid.server.http.Fields;
import io.ibid.transfer.message.CommandFailure;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code connectors} that choose tables: a file, or flags. */
final class ConnectorTables {
    @Option(
            names = "--config",
            paramLabel = "FILE",
            description =
                    "A YAML file with all tables and their options, instead of --table, --read-only and --counter.")
    private @Nullable Path file;

    @Option(
            names = "--table",
            paramLabel = "TABLE",
            description = "A table that syncs in both directions, as NAME or SCHEMA.NAME. update adds it. Repeatable.")
    private List<String> tables = new ArrayList<>();

    @Option(names = "--read-only", paramLabel = "TABLE", description = "A table that devices only read. Repeatable.")
    private List<String> readOnly = new ArrayList<>();

    @Option(
            names = "--counter",
            paramLabel = "TABLE.COLUMN",
            description = "An integer column whose concurrent changes add up. Repeatable.")
    private List<String> counters = new ArrayList<>();

    @Option(
            names = "--remove-table",
            paramLabel = "TABLE",
            description = "For update: a table that no longer syncs. Repeatable.")
    private List<String> removedTables = new ArrayList<>();

    @Option(
            names = "--remove-counter",
            paramLabel = "TABLE.COLUMN",
            description = "For update: a counter that becomes a plain field. Repeatable.")
    private List<String> removedCounters = new ArrayList<>();

    @Option(
            names = "--allow-column",
            paramLabel = "TABLE.COLUMN",
            description = "A column that syncs although it is new, or looks like a secret. Repeatable.")
    private List<String> allowedColumns = new ArrayList<>();

    @Option(
            names = "--omit-column",
            paramLabel = "TABLE.COLUMN",
            description = "A column that does not sync, and leaves the documents. Repeatable.")
    private List<String> omittedColumns = new ArrayList<>();

    boolean hasFile() {
        return file != null;
    }

    boolean hasFlags() {
        return Stream.of(tables, readOnly, counters, removedTables, removedCounters, allowedColumns, omittedColumns)
                .anyMatch(list -> !list.isEmpty());
    }

    boolean hasTables() {
        return hasFile() || !tables.isEmpty() || !readOnly.isEmpty();
    }

    /** Returns the fields of a request that choose all tables. */
    Value.Struct chosen() {
        if (file != null) {
            return read(file);
        }
        Value.Struct named = Value.Struct.builder()
                .put("tables", texts(tables))
                .put("readOnly", texts(readOnly))
                .put("counters", texts(counters))
                .build();
        return allowedColumns.isEmpty() && omittedColumns.isEmpty() ? named : changed(() -> named);
    }

    /** Returns the fields of an update. A file replaces the connector's tables, and flags change them. */
    Value.Struct changed(Supplier<Value.Struct> connector) {
        if (!hasFlags()) {
            return file == null
                    ? Value.Struct.EMPTY
                    : Value.Struct.EMPTY.with("tables", new TablesEdit(read(file)).tables());
        }
        if (!Collections.disjoint(allowedColumns, omittedColumns)) {
            throw CommandFailure.usage("--allow-column and --omit-column name the same column; choose one of them");
        }
        TablesEdit edit = new TablesEdit(connector.get());
        removedCounters.forEach(counter -> edit.setCounter(counter, false));
        removedTables.forEach(edit::remove);
        tables.forEach(table -> edit.put(table, false));
        readOnly.forEach(table -> edit.put(table, true));
        counters.forEach(counter -> edit.setCounter(counter, true));
        allowedColumns.forEach(column -> edit.setSynced(column, true));
        omittedColumns.forEach(column -> edit.setSynced(column, false));
        return Value.Struct.EMPTY.with("tables", edit.tables());
    }

    static Value.Struct read(Path file) {
        Value.Struct options = YamlFile.readMapping(file);
        try {
            new Fields(options).allowOnly("tables");
            TableChoice.parse(new Fields(options));
        } catch (IbidException invalid) {
            throw CommandFailure.usage(file + ": " + invalid.getMessage());
        }
        return options;
    }

    private static Value texts(List<String> texts) {
        return new Value.Array(texts.stream().<Value>map(Value::of).toList());
    }
}
