package io.ibid.postgres.table;

import io.ibid.core.error.IbidException;
import io.ibid.core.error.NearestName;
import io.ibid.core.query.syntax.QueryException;
import io.ibid.core.value.Value;
import io.ibid.server.http.Fields;
import java.util.Collection;
import java.util.Collections;
import java.util.EnumMap;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/**
 * The options of one table as a request has them. An error names the path of the wrong value.
 *
 * @param key the table's name as the request spells it
 */
record TableOptions(String key, Value.Struct values) {
    private static final String COLLECTION = "collection";
    private static final String READ_ONLY = "readOnly";
    private static final String LOG = "log";
    private static final String SHARED = "shared";
    private static final String ID = "id";
    private static final String COUNTERS = "counters";
    private static final String COLUMNS = "columns";
    private static final String OMIT = "omit";
    private static final String ALLOW = "allow";
    private static final String READ_ONLY_COLUMNS = "readOnlyColumns";
    private static final String AUTHOR_COLUMNS = "authorColumns";
    private static final String FILTER = "filter";
    private static final String DECIMALS = "decimals";
    private static final List<String> NAMES = List.of(
            COLLECTION,
            READ_ONLY,
            LOG,
            SHARED,
            ID,
            COUNTERS,
            COLUMNS,
            OMIT,
            ALLOW,
            READ_ONLY_COLUMNS,
            AUTHOR_COLUMNS,
            FILTER,
            DECIMALS);

    static TableOptions none(TableName name) {
        return new TableOptions(name.toExact(), Value.Struct.EMPTY);
    }

    static TableOptions of(String key, Value options) {
        if (!(options instanceof Value.Struct || options instanceof Value.Null)) {
            throw Fields.invalid("tables." + key + " must be empty, or map options to their values");
        }
        return new TableOptions(key, options instanceof Value.Struct values ? values : Value.Struct.EMPTY);
    }

    TableOptions withReadOnly(boolean isReadOnly) {
        return new TableOptions(key, values.with(READ_ONLY, isReadOnly ? Value.TRUE : Value.MISSING));
    }

    TableOptions withCounter(String column, boolean isCounter) {
        Set<String> counters = new LinkedHashSet<>(columns(COUNTERS));
        if (isCounter) {
            counters.add(column);
        } else if (!counters.remove(column)) {
            throw Fields.invalid("the column " + column + " of the table " + key + " is not a counter");
        }
        return new TableOptions(key, values.with(COUNTERS, counters.isEmpty() ? Value.MISSING : texts(counters)));
    }

    TableOptions withSynced(String column, boolean syncs) {
        return has(COLUMNS)
                ? with(COLUMNS, column, syncs)
                : with(ALLOW, column, syncs).with(OMIT, column, !syncs);
    }

    private TableOptions with(String option, String column, boolean isNamed) {
        Set<String> names = new LinkedHashSet<>(columns(option));
        boolean changes = isNamed ? names.add(column) : names.remove(column);
        return changes ? new TableOptions(key, values.with(option, texts(names))) : this;
    }

    /** Returns these options for a table whose columns were renamed, given the new name of each old one. */
    TableOptions after(Map<String, String> renamed) {
        Value.Struct result = values;
        for (String option : List.of(ID, COUNTERS, COLUMNS, OMIT, ALLOW, READ_ONLY_COLUMNS)) {
            if (columns(option).stream().anyMatch(renamed::containsKey)) {
                result = result.with(
                        option,
                        texts(columns(option).stream()
                                .map(old -> renamed.getOrDefault(old, old))
                                .distinct()
                                .toList()));
            }
        }
        if (has(AUTHOR_COLUMNS)) {
            Map<String, Value> authors = new HashMap<>();
            authorColumns()
                    .forEach((field, old) -> authors.put(field.text(), Value.of(renamed.getOrDefault(old, old))));
            result = result.with(AUTHOR_COLUMNS, Value.Struct.of(authors));
        }
        if (values.get(DECIMALS) instanceof Value.Struct decimals) {
            Map<String, Value> byNewName = new HashMap<>();
            for (int i = 0; i < decimals.size(); i++) {
                byNewName.put(renamed.getOrDefault(decimals.name(i), decimals.name(i)), decimals.value(i));
            }
            result = result.with(DECIMALS, Value.Struct.of(byNewName));
        }
        return new TableOptions(key, result);
    }

    static Value texts(Collection<String> texts) {
        return new Value.Array(texts.stream().<Value>map(Value::of).toList());
    }

    TableChoice choice(TableName name, Decimals otherDecimals) {
        for (int i = 0; i < values.size(); i++) {
            if (!NAMES.contains(values.name(i))) {
                throw invalid(
                        values.name(i),
                        "is unknown; the nearest option is " + NearestName.of(values.name(i), NAMES) + ", and all are "
                                + String.join(", ", NAMES));
            }
        }
        TableChoice choice = new TableChoice(
                name,
                collection(name),
                flag(READ_ONLY),
                flag(LOG),
                flag(SHARED),
                columns(ID),
                columns(COUNTERS),
                columns(COLUMNS),
                columns(OMIT),
                columns(ALLOW),
                readOnlyColumns(),
                authorColumns(),
                filter(),
                decimals(),
                otherDecimals);
        requireConsistent(choice);
        return choice;
    }

    private void requireConsistent(TableChoice choice) {
        if (!choice.listed().isEmpty() && !choice.omitted().isEmpty()) {
            throw invalid(
                    OMIT, "cannot be used with " + COLUMNS + "; name the columns that sync, or those that do not");
        }
        if (choice.isLog() && choice.isReadOnly()) {
            throw invalid(LOG, "cannot be used with " + READ_ONLY + ", since devices insert into a log");
        }
        requireDisjoint(ID, OMIT);
        requireDisjoint(ID, COUNTERS);
        requireDisjoint(ID, READ_ONLY_COLUMNS);
        requireDisjoint(COUNTERS, READ_ONLY_COLUMNS);
        for (String column : choice.authorColumns().values()) {
            if (choice.omits(column)
                    || choice.id().contains(column)
                    || choice.counters().contains(column)) {
                throw invalid(
                        AUTHOR_COLUMNS,
                        "has the column " + column + ", which is left out, a counter or part of the id");
            }
        }
        for (String option : List.of(COUNTERS, READ_ONLY_COLUMNS, ALLOW)) {
            for (String column : columns(option)) {
                if (choice.omits(column)) {
                    throw invalid(option, "has the column " + column + ", which is left out");
                }
            }
        }
    }

    private void requireDisjoint(String option, String other) {
        for (String column : columns(other)) {
            if (columns(option).contains(column)) {
                throw invalid(other, "has the column " + column + ", which " + option + " has too");
            }
        }
    }

    String collection(TableName table) {
        if (!has(COLLECTION)) {
            return table.table();
        }
        return text(COLLECTION);
    }

    private String filter() {
        if (!has(FILTER)) {
            return "";
        }
        try {
            if (new TableFilter(text(FILTER)).columns().isEmpty()) {
                throw invalid(FILTER, "must test a column by its name");
            }
        } catch (QueryException e) {
            throw invalid(FILTER, "is not a condition that a subscription could have: " + e.bareText());
        }
        return text(FILTER);
    }

    private Set<String> readOnlyColumns() {
        Set<String> names = new LinkedHashSet<>(columns(READ_ONLY_COLUMNS));
        names.addAll(authorColumns().values());
        return Collections.unmodifiableSet(names);
    }

    private Map<AuthorField, String> authorColumns() {
        if (!has(AUTHOR_COLUMNS)) {
            return Map.of();
        }
        Value.Struct given = values.get(AUTHOR_COLUMNS) instanceof Value.Struct fields ? fields : Value.Struct.EMPTY;
        Map<AuthorField, String> chosen = new EnumMap<>(AuthorField.class);
        for (AuthorField field : AuthorField.values()) {
            if (given.get(field.text()) instanceof Value.Text(String column) && !chosen.containsValue(column)) {
                chosen.put(field, column);
            }
        }
        if (chosen.isEmpty() || chosen.size() < given.size()) {
            throw invalid(
                    AUTHOR_COLUMNS,
                    "must map some of user, credential, authorship, receivedAt and writtenAt to a column each");
        }
        return Collections.unmodifiableMap(chosen);
    }

    private Map<String, Decimals> decimals() {
        if (!has(DECIMALS)) {
            return Map.of();
        }
        if (!(values.get(DECIMALS) instanceof Value.Struct columns)) {
            throw invalid(DECIMALS, "must map each column to number or string");
        }
        Map<String, Decimals> chosen = new HashMap<>();
        for (int i = 0; i < columns.size(); i++) {
            boolean isNumber = columns.value(i).equals(Value.of("number"));
            if (!isNumber && !columns.value(i).equals(Value.of("string"))) {
                throw invalid(DECIMALS + "." + columns.name(i), "must be number or string");
            }
            chosen.put(columns.name(i), isNumber ? Decimals.NUMBER : Decimals.STRING);
        }
        return Map.copyOf(chosen);
    }

    /** Null does not count as absent: an {@code omit} or a {@code filter} whose value was forgotten would sync too much. */
    private boolean has(String option) {
        return values.indexOf(option) >= 0;
    }

    private boolean flag(String option) {
        if (has(option) && !(values.get(option) instanceof Value.Bool)) {
            throw invalid(option, "must be true or false");
        }
        return values.get(option).equals(Value.TRUE);
    }

    private String text(String option) {
        if (values.get(option) instanceof Value.Text(String text) && !text.isBlank()) {
            return text;
        }
        throw invalid(option, "must be a string that is not empty");
    }

    /** Reads one name, or a list of names. */
    private Set<String> columns(String option) {
        if (!has(option)) {
            return Set.of();
        }
        Value given = values.get(option);
        List<Value> entries = given instanceof Value.Array(List<Value> list) ? list : List.of(given);
        if (entries.isEmpty() && (option.equals(ID) || option.equals(COLUMNS))) {
            throw invalid(option, "must have at least one column");
        }
        Set<String> names = new LinkedHashSet<>();
        for (Value entry : entries) {
            if (!(entry instanceof Value.Text(String name)) || name.isEmpty()) {
                throw invalid(option, "must be the name of a column, or a list of names");
            }
            if (!names.add(name)) {
                throw invalid(option, "has the column " + name + " twice");
            }
        }
        return Collections.unmodifiableSet(names);
    }

    private IbidException invalid(String option, String problem) {
        return Fields.invalid("tables." + key + "." + option + " " + problem);
    }
}
