package io.ibid.postgres.table;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Value;
import io.ibid.server.feed.Connector;
import io.ibid.server.http.Fields;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A table as the user has chosen it. Two choices are equal if they mean the same.
 *
 * @param isLog whether documents are only inserted, and reach PostgreSQL one at a time
 * @param isShared whether a write may refer to a row of another tenant
 * @param id the columns of {@code _id}; none stands for the primary key
 * @param counters the columns to which devices add
 * @param listed the only columns that sync beside those of {@code _id}; none stands for all
 * @param omitted the columns that never sync
 * @param allowed the columns that sync although they are new, or look like secrets
 * @param authorColumns the read-only columns that the connector fills with who has written a row, and when
 * @param filter the DQL condition that the rows which sync meet; empty for all rows
 * @param otherDecimals applies to the columns that {@code decimals} lacks
 */
public record TableChoice(
        TableName name,
        String collection,
        boolean isReadOnly,
        boolean isLog,
        boolean isShared,
        Set<String> id,
        Set<String> counters,
        Set<String> listed,
        Set<String> omitted,
        Set<String> allowed,
        Set<String> readOnlyColumns,
        Map<AuthorField, String> authorColumns,
        String filter,
        Map<String, Decimals> decimals,
        Decimals otherDecimals) {
    static final int TABLES_MAX = 256;

    /** The fields of a request that choose tables. */
    public static final List<String> FIELDS = List.of("tables", "readOnly", "counters");

    /** The field that a stored configuration has since release 0.5.0, whose default for decimals differs. */
    public static final String MAPPING = "mapping";

    public Decimals decimalsOf(String column) {
        return decimals.getOrDefault(column, otherDecimals);
    }

    /** Whether the user has left out a column that is not in {@code _id}. */
    public boolean omits(String column) {
        return omitted.contains(column) || (!listed.isEmpty() && !listed.contains(column));
    }

    /** Whether an option names the column as one that syncs. */
    public boolean asksFor(String column) {
        return Stream.of(allowed, listed, id, counters, readOnlyColumns).anyMatch(names -> names.contains(column));
    }

    /** Returns this choice with further omitted columns, and without asking for dropped ones. */
    TableChoice restricted(List<String> heldBack, Set<String> dropped) {
        UnaryOperator<Set<String>> remaining = names ->
                names.stream().filter(column -> !dropped.contains(column)).collect(Collectors.toUnmodifiableSet());
        return new TableChoice(
                name,
                collection,
                isReadOnly,
                isLog,
                isShared,
                id,
                counters,
                dropped.containsAll(listed) ? listed : remaining.apply(listed), // an empty list would mean all columns
                Stream.concat(omitted.stream(), heldBack.stream()).collect(Collectors.toUnmodifiableSet()),
                remaining.apply(allowed),
                readOnlyColumns,
                authorColumns,
                filter,
                decimals,
                otherDecimals);
    }

    /** Returns this choice for a table whose columns were renamed, given the new name of each old one. */
    public TableChoice after(Map<String, String> renamed) {
        UnaryOperator<Set<String>> rename = names ->
                names.stream().map(old -> renamed.getOrDefault(old, old)).collect(Collectors.toUnmodifiableSet());
        Map<AuthorField, String> authors = new HashMap<>(authorColumns);
        authors.replaceAll((field, old) -> renamed.getOrDefault(old, old));
        Map<String, Decimals> byNewName = new HashMap<>();
        decimals.forEach((old, choice) -> byNewName.put(renamed.getOrDefault(old, old), choice));
        return new TableChoice(
                name,
                collection,
                isReadOnly,
                isLog,
                isShared,
                rename.apply(id),
                rename.apply(counters),
                rename.apply(listed),
                rename.apply(omitted),
                rename.apply(allowed),
                rename.apply(readOnlyColumns),
                Map.copyOf(authors),
                filter,
                Map.copyOf(byNewName),
                otherDecimals);
    }

    static List<TableChoice> parse(List<String> tables, List<String> readOnly, List<String> counters) {
        return parse(new Fields(Value.Struct.builder()
                .put("tables", TableOptions.texts(tables))
                .put("readOnly", TableOptions.texts(readOnly))
                .put("counters", TableOptions.texts(counters))
                .build()));
    }

    /**
     * Parses the {@link #FIELDS} of a request or of a stored configuration. {@code tables} is a list of names, or an
     * object with the options of each table. A read-only table may also stand among the others.
     *
     * @throws io.ibid.core.error.IbidException {@code validation/invalid}, with the path of the wrong value
     */
    public static List<TableChoice> parse(Fields request) {
        Map<TableName, TableOptions> tables = options(request);
        if (tables.isEmpty() || tables.size() > TABLES_MAX) {
            throw Fields.invalid("a connector needs 1 to " + TABLES_MAX + " tables");
        }
        Decimals otherDecimals = request.has(MAPPING) ? Decimals.DEFAULT : Decimals.LEGACY;
        List<TableChoice> choices = new ArrayList<>();
        Map<String, TableName> byCollection = new HashMap<>();
        tables.forEach((name, options) -> {
            TableChoice choice = options.choice(name, otherDecimals);
            choice.requireUnreserved();
            TableName other = byCollection.put(choice.collection, name);
            if (other != null) {
                throw Fields.invalid("the tables " + other + " and " + name + " would be the same collection");
            }
            choices.add(choice);
        });
        return List.copyOf(choices);
    }

    /** Returns the options of each table of a request, with those that its lists of names add. */
    static Map<TableName, TableOptions> options(Fields request) {
        Map<TableName, TableOptions> tables = new LinkedHashMap<>();
        if (request.get("tables") instanceof Value.Struct described) {
            for (int i = 0; i < described.size(); i++) {
                TableName name = TableName.parseExact(described.name(i));
                if (tables.put(name, TableOptions.of(described.name(i), described.value(i))) != null) {
                    throw Fields.invalid("tables names the table " + name + " twice");
                }
            }
        } else {
            names(request).forEach(name -> tables.put(name, TableOptions.none(name)));
        }
        for (String text : request.texts("readOnly")) {
            TableName name = TableName.parse(text);
            tables.put(name, tables.getOrDefault(name, TableOptions.none(name)).withReadOnly(true));
        }
        for (String counter : request.texts("counters")) {
            String column = TableName.split(counter).getLast();
            tables.computeIfPresent(
                    tableOf("counter", counter, tables.keySet()), (name, options) -> options.withCounter(column, true));
        }
        return tables;
    }

    private static List<TableName> names(Fields request) {
        if (request.get("tables") instanceof Value.Array(List<Value> entries)
                && entries.stream().anyMatch(Value.Struct.class::isInstance)) {
            throw Fields.invalid("tables must be a list of names, or map each name to its options without a list");
        }
        return request.texts("tables").stream().map(TableName::parse).toList();
    }

    private void requireUnreserved() {
        if (!DocumentKey.isOfUsers(collection)
                || collection.equals(Connector.REJECTIONS)
                || collection.equals(Connector.RETRIES)
                || name.equals(TableName.POSITIONS)
                || name.equals(TableName.REJECTIONS)) {
            String subject = collection.equals(name.table()) ? "table " + name : "collection " + collection;
            throw Fields.invalid("the name of the " + subject + " is reserved for Ibid");
        }
    }

    static TableName tableOf(String noun, String column, Set<TableName> names) {
        List<String> parts = TableName.split(column);
        List<TableName> matching = names.stream()
                .filter(name ->
                        parts.size() == 2 || (parts.size() == 3 && name.schema().equals(parts.getFirst())))
                .filter(name -> name.table().equals(parts.get(parts.size() - 2)))
                .toList();
        if (matching.size() > 1) {
            throw Fields.invalid("the " + noun + " " + column + " needs the schema of its table: " + matching);
        }
        if (matching.isEmpty()) {
            throw Fields.invalid("the " + noun + " " + column + " is not TABLE.COLUMN for a table of the connector");
        }
        return matching.getFirst();
    }
}
