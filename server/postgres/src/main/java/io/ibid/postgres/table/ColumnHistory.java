package io.ibid.postgres.table;

import io.ibid.core.value.Value;
import io.ibid.postgres.table.Exposure.State;
import io.ibid.server.http.Fields;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The columns that a connected table has or has had. A column keeps its identity by its number, and by its name if the
 * column or its table was replaced, as in a restored dump. Immutable.
 *
 * @param table the oid of the table at the last reading
 * @param lastNumber the highest number that this table has given to a column
 * @param columns invariant: their names differ
 */
record ColumnHistory(long table, int lastNumber, List<KnownColumn> columns) {
    static final ColumnHistory NONE = new ColumnHistory(0, 0, List.of());

    /** The field of a stored {@link TableShape} that has the history. */
    static final String FIELD = "history";

    ColumnHistory {
        if (columns.stream().map(KnownColumn::name).distinct().count() != columns.size()) {
            throw new AssertionError("two columns have one name: " + columns);
        }
    }

    /** Returns the history after a reading of the catalog, with the {@link Exposure} of each column. */
    ColumnHistory next(TableChoice options, List<CatalogColumn> present) {
        if (present.isEmpty()) {
            return this;
        }
        boolean keepsNumbers = keepsNumbers(present);
        List<KnownColumn> gone = new ArrayList<>(columns);
        Map<String, List<KnownColumn>> origins = new HashMap<>();
        for (CatalogColumn column : present) {
            origins.put(column.name(), take(gone, known -> keepsNumbers && known.number() == column.number()));
        }
        origins.forEach(
                (name, found) -> found.addAll(take(gone, known -> known.name().equals(name))));
        origins.forEach((name, found) -> found.addAll(
                take(gone, known -> !keepsNumbers && known.formerNames().contains(name))));

        Map<String, String> renamed = new TreeMap<>();
        origins.forEach(
                (name, found) -> found.stream().flatMap(KnownColumn::names).forEach(old -> renamed.put(old, name)));
        renamed.keySet().removeAll(origins.keySet());
        ExposureRule rule = new ExposureRule(options.after(renamed), columns);

        List<KnownColumn> next = new ArrayList<>();
        for (CatalogColumn column : present) {
            List<KnownColumn> found = origins.getOrDefault(column.name(), List.of());
            Exposure exposure = rule.decide(column, found.isEmpty() ? null : found.getFirst());
            List<String> formerNames = renamed.keySet().stream()
                    .filter(old -> column.name().equals(renamed.get(old)))
                    .toList();
            boolean hasSynced =
                    exposure.syncs() || found.stream().anyMatch(KnownColumn::hasSynced) || hasFilled(column.name());
            next.add(new KnownColumn(column.name(), column.number(), formerNames, exposure, hasSynced));
        }
        for (KnownColumn known : gone) {
            List<String> formerNames = known.formerNames().stream()
                    .filter(old -> !origins.containsKey(old))
                    .toList();
            next.add(new KnownColumn(
                    known.name(), KnownColumn.DROPPED, formerNames, known.exposure(), known.hasSynced()));
        }
        CatalogColumn last = present.getLast();
        return new ColumnHistory(
                last.table(), Math.max(keepsNumbers ? lastNumber : 0, last.number()), List.copyOf(next));
    }

    /** A table never reuses the number of a dropped column. A restored dump does, and may have the same oid. */
    private boolean keepsNumbers(List<CatalogColumn> present) {
        Set<Integer> numbers = columns.stream().map(KnownColumn::number).collect(Collectors.toSet());
        return present.stream()
                .allMatch(column ->
                        column.table() == table && (column.number() > lastNumber || numbers.contains(column.number())));
    }

    private boolean hasFilled(String field) {
        return columns.stream()
                .anyMatch(known -> known.hasSynced() && known.names().anyMatch(field::equals));
    }

    private static List<KnownColumn> take(List<KnownColumn> from, Predicate<KnownColumn> isWanted) {
        List<KnownColumn> taken = new ArrayList<>(from.stream().filter(isWanted).toList());
        taken.forEach(from::remove);
        return taken;
    }

    Stream<KnownColumn> present() {
        return columns.stream().filter(known -> !known.isDropped());
    }

    /** Returns the present name of a column for each of its former names. */
    Map<String, String> renamed() {
        Map<String, String> renamed = new HashMap<>();
        present().forEach(known -> known.formerNames().forEach(old -> renamed.put(old, known.name())));
        return renamed;
    }

    /** Returns the options in effect: they follow renames, ignore dropped columns where that is safe, and hold columns back. */
    TableChoice applyTo(TableChoice options) {
        return options.after(renamed())
                .restricted(
                        present()
                                .filter(known -> known.is(State.HELD_BACK))
                                .map(KnownColumn::name)
                                .toList(),
                        names(KnownColumn::isDropped));
    }

    /** Returns the fields that no device may write. */
    Set<String> hiddenFields() {
        return names(known -> known.isHidden() && (!known.isDropped() || known.hasSynced()));
    }

    /** Returns the hidden fields that have had a column's values. */
    Set<String> withdrawnFields() {
        return names(known -> known.isHidden() && known.hasSynced());
    }

    /** Returns the names of the dropped columns, or none if a hidden column may have had such a name for a time. */
    Set<String> droppedFields() {
        return columns.stream().anyMatch(KnownColumn::isHidden) ? Set.of() : names(KnownColumn::isDropped);
    }

    /** See {@link Table#heldFields}. */
    Set<String> heldFields() {
        return names(known ->
                (known.is(State.HELD_BACK) || known.is(State.UNLISTED)) && !known.isDropped() && !known.hasSynced());
    }

    private Set<String> names(Predicate<KnownColumn> isWanted) {
        return columns.stream().filter(isWanted).flatMap(KnownColumn::names).collect(Collectors.toUnmodifiableSet());
    }

    Value encode() {
        return Value.Struct.builder()
                .put("table", Value.of(table))
                .put("lastNumber", Value.of(lastNumber))
                .put(
                        "columns",
                        new Value.Array(
                                columns.stream().map(KnownColumn::encode).toList()))
                .build();
    }

    /** Returns the history in a stored {@link TableShape}, which may be missing. */
    static ColumnHistory of(Value shape, TableChoice options, List<CatalogColumn> present) {
        if (!(shape instanceof Value.Struct stored)) {
            return NONE;
        }
        if (!(stored.get(FIELD) instanceof Value.Struct history)) {
            return ofOlderRelease(new Fields(stored), options, present);
        }
        return new ColumnHistory(
                integer(history.get("table")),
                (int) integer(history.get("lastNumber")),
                ((Value.Array) history.get("columns"))
                        .elements().stream().map(KnownColumn::decode).toList());
    }

    /** Release 0.4.0 has stored the columns that have synced, and 0.5.0 also the number of each name. */
    private static ColumnHistory ofOlderRelease(Fields shape, TableChoice options, List<CatalogColumn> present) {
        Value.Struct synced = shape.object("columns");
        Value.Struct numbers = TableShape.namesIn(shape);
        List<String> formerNames = shape.texts("formerNames");
        Map<Long, List<String>> byNumber = new TreeMap<>();
        for (int i = 0; i < numbers.size(); i++) {
            List<String> names = byNumber.computeIfAbsent(integer(numbers.value(i)), any -> new ArrayList<>());
            names.add(formerNames.contains(numbers.name(i)) ? names.size() : 0, numbers.name(i));
        }
        List<KnownColumn> columns = new ArrayList<>();
        byNumber.forEach((number, names) -> {
            boolean hasSynced = names.stream().anyMatch(name -> synced.indexOf(name) >= 0);
            boolean isGenerated =
                    present.stream().anyMatch(column -> column.isGenerated() && names.contains(column.name()));
            boolean isOmitted = names.stream().anyMatch(options.omitted()::contains)
                    || (!hasSynced && names.stream().allMatch(options::omits));
            State state = isOmitted ? State.OMITTED : hasSynced || isGenerated ? State.SYNCS : State.UNPUBLISHED;
            // These releases have not marked dropped columns, so a column that is absent now may be long gone.
            boolean isDropped = !present.isEmpty()
                    && present.stream().noneMatch(column -> column.number() == number || names.contains(column.name()));
            columns.add(new KnownColumn(
                    names.getFirst(),
                    isDropped ? KnownColumn.DROPPED : number.intValue(),
                    List.copyOf(names.subList(1, names.size())),
                    new Exposure(state, ""),
                    hasSynced));
        });
        return new ColumnHistory(integer(shape.get("oid")), 0, List.copyOf(columns));
    }

    private static long integer(Value stored) {
        return ((Value.Int) stored).value();
    }
}
