package io.ibid.postgres.table;

import io.ibid.core.value.Value;
import io.ibid.server.http.Fields;
import java.util.List;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * What the connector remembers about a column.
 *
 * @param number PostgreSQL's attnum, or {@link #DROPPED}
 * @param formerNames sorted. Invariant: no column of the table has one of these names now
 * @param hasSynced whether documents have ever received the column's values
 */
record KnownColumn(String name, int number, List<String> formerNames, Exposure exposure, boolean hasSynced) {
    static final int DROPPED = 0;

    Stream<String> names() {
        return Stream.concat(Stream.of(name), formerNames.stream());
    }

    boolean isDropped() {
        return number == DROPPED;
    }

    boolean isHidden() {
        return !exposure.syncs();
    }

    boolean is(Exposure.State state) {
        return exposure.state() == state;
    }

    Value encode() {
        return Value.Struct.builder()
                .put("name", Value.of(name))
                .put("number", Value.of(number))
                .put("formerNames", formerNames.isEmpty() ? Value.MISSING : TableOptions.texts(formerNames))
                .put("state", Value.of(exposure.state().name()))
                .put("suspicion", exposure.isSuspect() ? Value.of(exposure.suspicion()) : Value.MISSING)
                .put("hasSynced", Value.of(hasSynced))
                .build();
    }

    static KnownColumn decode(Value stored) {
        Fields fields = new Fields((Value.Struct) stored);
        return new KnownColumn(
                fields.text("name"),
                (int) fields.number("number", 0, Short.MAX_VALUE, DROPPED),
                fields.texts("formerNames"),
                new Exposure(
                        Exposure.State.valueOf(fields.text("state")),
                        Objects.requireNonNullElse(fields.optionalText("suspicion"), "")),
                fields.get("hasSynced").equals(Value.TRUE));
    }
}
