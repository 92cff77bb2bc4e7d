package io.ibid.postgres.model;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.postgres.model.WriteOracle.Row;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * What PostgreSQL and the server hold, as a user can read it.
 *
 * @param history the committed versions of each row, in their order. A rollback takes them back with the rows
 */
record ModelOutcome(Map<Row, Value.Struct> rows, Map<Row, List<Version>> history, List<Value.Struct> rejections) {
    record Version(long position, Value.Struct fields) {}

    List<Version> versionsOf(Row row) {
        return history.getOrDefault(row, List.of());
    }

    List<Value.Struct> rejectionsOf(Row row) {
        return rejections.stream()
                .filter(rejection -> Row.of(rejection.get("_id")).equals(row))
                .toList();
    }

    /** Returns a column's values in one field of a row's rejections, which is {@code values} or {@code increments}. */
    Stream<Value> listed(Row row, String field, ModelColumn column) {
        return rejectionsOf(row).stream().flatMap(rejection -> column.valuesIn(rejection.get(field)).stream());
    }

    /** Whether a version after this position has the value. */
    boolean hasHad(Row row, ModelColumn column, Value value, long afterPosition) {
        return versionsOf(row).stream()
                .anyMatch(version -> version.position() > afterPosition
                        && column.valuesIn(version.fields()).contains(value));
    }

    /** Returns how often a column has changed to a value. */
    int arrivals(Row row, ModelColumn column, Value value) {
        int arrivals = 0;
        boolean hadValue = false;
        for (Version version : versionsOf(row)) {
            boolean hasValue = column.valuesIn(version.fields()).contains(value);
            arrivals += hasValue && !hadValue ? 1 : 0;
            hadValue = hasValue;
        }
        return arrivals;
    }

    String describe(Row row) {
        return "the row is " + (rows.containsKey(row) ? Json.write(rows.get(row)) : "absent") + ", its rejections are "
                + rejectionsOf(row).stream().map(Json::write).toList();
    }
}
