package io.ibid.postgres.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.postgres.model.WriteOracle.Row;
import io.ibid.postgres.model.WriteOracle.Validity;
import io.ibid.postgres.model.WriteOracle.Write;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Watches {@code connector_rejections}. Each new rejection must list a lost write, and each retry is a new write. */
final class RejectionOracle {
    /** Selects the listings of the values that PostgreSQL had before a rollback. They explain no lost write of a device. */
    private static final String ROLLED_BACK = "message LIKE '%it had these before its rollback%'";

    static final String REJECTED = "SELECT * FROM connector_rejections WHERE state = 'rejected' AND NOT (" + ROLLED_BACK
            + ") AND " + ModelEpisodes.ELSEWHERE + " ORDER BY _id";

    private final ModelWorld world;
    private final WriteOracle oracle;
    private final ModelStore server;

    /** The ids and times of the rejections that were checked. A restore brings old ones back. */
    private final Set<List<Value>> checked = new HashSet<>();

    RejectionOracle(ModelWorld world, ModelStore server) {
        this.world = world;
        this.oracle = world.oracle();
        this.server = server;
    }

    List<Value.Struct> rejections() {
        return server.query(REJECTED);
    }

    ModelOutcome outcome() throws SQLException {
        return new ModelOutcome(world.postgres().rows(), world.postgres().history(), rejections());
    }

    /** Returns the rejections whose retry an app has requested. */
    List<Value.Struct> requested() {
        List<Value> ids = server.documents("connector_retries").stream()
                .map(request -> request.get("_id"))
                .toList();
        return ids.isEmpty()
                ? List.of()
                : rejections().stream()
                        .filter(rejection -> ids.contains(rejection.get("_id")))
                        .toList();
    }

    /** Records the writes of those rejections that a retry has just removed. They must arrive or be listed again. */
    void recordRetries(List<Value.Struct> attempted) {
        for (Value.Struct rejection : attempted) {
            if (rejections().stream().anyMatch(left -> left.get("_id").equals(rejection.get("_id")))) {
                continue;
            }
            Row row = Row.of(rejection.get("_id"));
            oracle.onStep("  retried: " + summary(rejection));
            oracle.onRetry(row);
            if (isDeletion(rejection)) {
                oracle.onWrite(row, null, Value.MISSING, Validity.DEPENDS);
            }
            assignments(rejection).forEach((column, value) -> oracle.onWrite(row, column, value, Validity.DEPENDS));
        }
    }

    void checkNew() throws SQLException {
        if (!oracle.mayPostgresHaveLost()) {
            assertThat(server.query("SELECT _id FROM connector_rejections WHERE " + ROLLED_BACK))
                    .as("the listings of a rollback")
                    .isEmpty();
        }
        List<Value.Struct> added = new ArrayList<>();
        for (Value.Struct rejection : rejections()) {
            if (checked.add(List.of(rejection.get("_id"), rejection.get("rejectedAt")))) {
                added.add(rejection);
                oracle.onStep("  listed: " + summary(rejection));
            }
        }
        if (!added.isEmpty()) {
            ModelOutcome outcome = outcome();
            ModelRun.requireNone(added.stream()
                    .filter(rejection -> !isLostWork(rejection, outcome))
                    .map(rejection -> "nobody has lost the work of the rejection " + summary(rejection))
                    .toList());
        }
    }

    static boolean isDeletion(Value.Struct rejection) {
        return rejection.get("operation").equals(Value.of("delete"))
                || (rejection.get("operation").equals(Value.of("resync"))
                        && rejection.get("values").equals(Value.Struct.EMPTY));
    }

    private boolean isLostWork(Value.Struct rejection, ModelOutcome outcome) {
        Row row = Row.of(rejection.get("_id"));
        boolean isOfResync = rejection.get("operation").equals(Value.of("resync"));
        if (oracle.hasKeptIbid()) {
            // The operator has chosen to overwrite the backend's work. The first value of one field is nobody's work,
            // but a rollback that has lost the backend's later value makes it look like that.
            return !isOfResync
                    || assignments(rejection).keySet().stream()
                            .anyMatch(column -> oracle.mayHaveLostBackendWrite(row, column))
                    || !List.copyOf(assignments(rejection).values()).equals(List.of(Value.of("first")));
        }
        if (rejection.get("message") instanceof Value.Text(String message) && message.contains("truncated")) {
            return oracle.wasTruncated(row.table())
                    && (oracle.isContested(row)
                            || oracle.writesTo(row).findAny().isPresent());
        }
        if (isDeletion(rejection)) {
            return oracle.isContested(row) || oracle.writesTo(row).anyMatch(write -> write.column() == null);
        }
        List<Boolean> losses = new ArrayList<>();
        assignments(rejection).forEach((column, value) -> losses.add(isLost(row, column, value, outcome)));
        if (losses.isEmpty()) {
            // It has a counter or a list, whose retry the workload checks.
            return !isOfResync
                    || oracle.mayPostgresHaveLost()
                    || isLostRemoval(rejection, outcome.rows().get(row));
        }
        if (!isOfResync
                && Stream.of(world.schema().sold, world.schema().parts)
                        .anyMatch(column ->
                                !column.valuesIn(rejection.get("values")).contains(Value.MISSING))) {
            return true;
        }
        // A retry would write each value over the row's.
        return isOfResync && outcome.rows().containsKey(row) ? !losses.contains(false) : losses.contains(true);
    }

    /** Whether the listed list lacks elements of the row, and only such as a device has removed. */
    private boolean isLostRemoval(Value.Struct rejection, Value.Struct row) {
        List<String> missing = new ArrayList<>(elementsIn(row));
        missing.removeAll(elementsIn(rejection.get("values")));
        return !missing.isEmpty() && missing.stream().allMatch(oracle::mayHideRemovalOf);
    }

    private List<String> elementsIn(Value fields) {
        return world.schema().parts.valuesIn(fields).stream()
                .flatMap(list -> ProductWorkload.elementsOf(list).stream())
                .toList();
    }

    /** Of several writes of one value, the history cannot show which one has arrived. */
    private boolean isLost(Row row, ModelColumn column, Value value, ModelOutcome outcome) {
        List<Write> writes = oracle.writesOf(row, column, value);
        if (writes.isEmpty()) {
            return oracle.isContested(row) && !outcome.hasHad(row, column, value, 0);
        }
        boolean isAmbiguous = writes.size() > 1 || !(value instanceof Value.Text(String text) && text.startsWith("v"));
        return isAmbiguous
                || !outcome.hasHad(row, column, value, writes.getFirst().position());
    }

    private Map<ModelColumn, Value> assignments(Value.Struct rejection) {
        Map<ModelColumn, Value> values = new LinkedHashMap<>();
        for (ModelColumn column : world.schema().registers()) {
            column.valuesIn(rejection.get("values")).stream()
                    .filter(value -> !(value instanceof Value.Missing || value instanceof Value.Null))
                    .forEach(value -> values.put(column, value));
        }
        return values;
    }

    private static String summary(Value.Struct rejection) {
        return Row.of(rejection.get("_id")) + " #" + Json.write(((Value.Struct) rejection.get("_id")).get("sequence"))
                + Stream.of("operation", "sqlState", "values", "increments")
                        .map(rejection::get)
                        .filter(value -> !(value instanceof Value.Missing))
                        .map(value -> " " + Json.write(value))
                        .collect(Collectors.joining());
    }
}
