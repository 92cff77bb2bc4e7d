package io.ibid.postgres;

import io.ibid.core.value.Value;
import io.ibid.postgres.push.StaleWrites;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Remembers the steps and the writes of {@link ConnectorModelTest}, and finds those that the outcome does not explain. */
final class WriteOracle {
    record Row(String table, int id) {
        @Override
        public String toString() {
            return table + " " + id;
        }
    }

    /** Whether PostgreSQL accepts a write, whatever the others do. */
    enum Validity {
        VALID,
        DEPENDS,
        INVALID
    }

    /**
     * A device's write of one field.
     *
     * @param column null for a deletion
     * @param position the last entry of the table {@code history} at that time
     */
    record Write(int step, Row row, @Nullable ModelColumn column, Value value, Validity validity, int position) {
        @Override
        public String toString() {
            return "step " + step + " (" + row + (column == null ? " deleted" : ", " + column + " = " + value) + ")";
        }
    }

    record Version(int position, Value.Struct fields) {}

    /** What PostgreSQL and the server hold. The versions of a row are in their order. */
    record Outcome(
            Map<Row, Value.Struct> rows, Map<Row, List<Version>> history, Map<Row, List<Value.Struct>> rejections) {}

    private record Field(Row row, ModelColumn column) {}

    private final List<String> steps = new ArrayList<>();
    private final List<Write> writes = new ArrayList<>();

    /** The backend's write counts from when the connector reads it. This has the step by which it certainly has. */
    private final Map<Field, Integer> backendWrites = new HashMap<>();

    /** The rows that a migration has rewritten. A deletion that has not seen the new values may be rejected. */
    private final Set<Row> rewritten = new HashSet<>();

    /** The rows that a TRUNCATE has removed, although only one device writes to them. */
    private final Set<Row> removed = new HashSet<>();

    private final Set<ModelColumn> dropped = new HashSet<>();
    private final Map<Row, Long> counters = new HashMap<>();
    private int position;

    /** The step by which the connector has certainly read the tables again after the last migration; 0 without one. */
    private int repairedStep;

    void onStep(String description) {
        steps.add(steps.size() + ": " + description);
    }

    String steps() {
        return String.join("\n", steps);
    }

    void onHistory(int lastPosition) {
        position = lastPosition;
    }

    void onWrite(Row row, @Nullable ModelColumn column, Value value, Validity validity) {
        writes.add(new Write(steps.size() - 1, row, column, value, validity, position));
    }

    void onIncrement(Row row, long amount) {
        counters.merge(row, amount, Long::sum);
    }

    void onBackendWrite(Row row, ModelColumn column) {
        backendWrites.put(new Field(row, column), Integer.MAX_VALUE);
    }

    void onRewrite(Row row, ModelColumn column) {
        onBackendWrite(row, column);
        rewritten.add(row);
    }

    void onRemoved(Row row) {
        removed.add(row);
    }

    /** Whether a row is deleted or may be. A device can still see a husk of it. */
    boolean isRemoved(Row row) {
        return removed.contains(row) || writesTo(row).anyMatch(write -> write.column() == null);
    }

    void onMigration() {
        repairedStep = Integer.MAX_VALUE;
    }

    void onDropped(ModelColumn column) {
        dropped.add(column);
    }

    /** Records that the connector has read all of the backend's writes. */
    void onCaughtUp() {
        backendWrites.replaceAll((field, step) -> Math.min(step, steps.size()));
        repairedStep = Math.min(repairedStep, steps.size());
    }

    /**
     * Returns the items with only valid writes that have no row. These must not need an operator, as for a late parent.
     * A parent with a contested write may itself wait for one, so only {@link #violations} checks its items.
     */
    List<Row> missingItems(Set<Row> rows) {
        return writes.stream()
                .map(Write::row)
                .distinct()
                .filter(row -> row.table().equals("items") && !rows.contains(row))
                .filter(row -> writesTo(row).allMatch(write -> isValid(write) && write.column() != null))
                .filter(row -> writesTo(row).noneMatch(this::choosesContestedParent))
                .toList();
    }

    private boolean choosesContestedParent(Write write) {
        return write.column().name().equals("list")
                && write.value() instanceof Value.Int(long id)
                && !writesTo(new Row("lists", (int) id)).allMatch(this::isValid);
    }

    List<String> violations(Outcome outcome, ModelColumn counter) {
        List<String> found = new ArrayList<>();
        for (Write write : writes) {
            String violation = write.column() == null ? checkDeletion(write, outcome) : checkAssignment(write, outcome);
            if (violation != null) {
                found.add(write + " " + violation + "; the row is "
                        + outcome.rows().get(write.row()) + ", its rejections are "
                        + outcome.rejections().get(write.row()));
            }
        }
        counters.forEach((row, total) -> {
            long listed = outcome.rejections().getOrDefault(row, List.of()).stream()
                    .mapToLong(rejection -> counter.valuesIn(rejection.get("increments")).stream()
                            .filter(Value.Int.class::isInstance)
                            .mapToLong(amount -> ((Value.Int) amount).value())
                            .findFirst()
                            .orElse(0))
                    .sum();
            Value shelf = outcome.rows().get(row).get(counter.name());
            if (!shelf.equals(Value.of(total - listed)) || (row.id() == ModelSchema.AMPLE && listed != 0)) {
                found.add(row + " has " + shelf + ", but the increments make " + total + ", and " + listed
                        + " are listed: " + outcome.rejections().get(row));
            }
        });
        return found;
    }

    private @Nullable String checkDeletion(Write write, Outcome outcome) {
        if (isListed(write, outcome, rejection -> rejection.get("operation").equals(Value.of("delete")))) {
            return isValid(write) && !rewritten.contains(write.row()) ? "is valid, but was rejected" : null;
        }
        return outcome.rows().containsKey(write.row()) ? "has not arrived, and is not listed" : null;
    }

    private @Nullable String checkAssignment(Write write, Outcome outcome) {
        ModelColumn column = write.column();
        boolean hasArrived = hasArrived(write, outcome);
        if (hasArrived && write.validity() == Validity.INVALID) {
            return "is invalid, but has arrived";
        }
        if (isListed(
                write,
                outcome,
                rejection -> column.valuesIn(rejection.get("values")).contains(write.value()))) {
            boolean isBlameless = writesTo(write.row())
                    .filter(other -> other.column() == column && other.value().equals(write.value()))
                    .allMatch(this::isValid);
            return isBlameless && !isAbandoned(write) && !isStale(write, outcome) ? "is valid, but was rejected" : null;
        }
        if (hasLaterWrite(write)) {
            return null;
        }
        if (!hasArrived) {
            return "has not arrived, has not lost to a later write, and is not listed";
        }
        Value.Struct row = outcome.rows().get(write.row());
        if (row == null) {
            return isValid(write) && isOwned(write.row()) ? "has lost its row, which nobody has deleted" : null;
        }
        return row.get(column.name()).equals(write.value()) ? null : "was overwritten by an earlier write";
    }

    /**
     * A write that reaches the server with one from before the repair of a migration is also rejected if it would
     * overwrite an unseen value of another device.
     */
    private boolean isStale(Write write, Outcome outcome) {
        return !isOwned(write.row())
                && writesTo(write.row()).anyMatch(other -> other.step() < repairedStep)
                && writesTo(write.row())
                        .anyMatch(other -> other.step() != write.step() && other.column() == write.column())
                && isListed(
                        write,
                        outcome,
                        rejection -> rejection.get("message").equals(Value.of(StaleWrites.STALE.message()))
                                && write.column()
                                        .valuesIn(rejection.get("values"))
                                        .contains(write.value()));
    }

    /** Whether the device has deleted the row after an invalid write, which is then listed without being divided. */
    private boolean isAbandoned(Write write) {
        return writesTo(write.row()).anyMatch(other -> other.column() == null && other.step() > write.step())
                && writesTo(write.row()).anyMatch(other -> other.validity() == Validity.INVALID);
    }

    private static boolean isOwned(Row row) {
        return row.id() >= ModelSchema.IDS_PER_OWNER;
    }

    /** After a migration, a write that would overwrite an unseen value of the backend is rejected. */
    private boolean isValid(Write write) {
        return write.validity() == Validity.VALID
                && !removed.contains(write.row())
                && !backendWrites.containsKey(new Field(write.row(), write.column()));
    }

    /** Whether the row has had the value at any time since the write. */
    private static boolean hasArrived(Write write, Outcome outcome) {
        List<Version> versions = outcome.history().getOrDefault(write.row(), List.of());
        long earlier = versions.stream()
                .filter(version -> version.position() <= write.position())
                .count();
        return versions.stream()
                .skip(Math.max(0, earlier - 1))
                .anyMatch(version -> write.column().valuesIn(version.fields()).contains(write.value()));
    }

    private static boolean isListed(Write write, Outcome outcome, Predicate<Value.Struct> holdsWrite) {
        return outcome.rejections().getOrDefault(write.row(), List.of()).stream()
                .anyMatch(holdsWrite);
    }

    /** Dropping a column counts as its last write. */
    private boolean hasLaterWrite(Write write) {
        return dropped.contains(write.column())
                || backendWrites.getOrDefault(new Field(write.row(), write.column()), -1) > write.step()
                || writesTo(write.row())
                        .anyMatch(other -> other.step() > write.step()
                                && (other.column() == null || other.column() == write.column()));
    }

    private Stream<Write> writesTo(Row row) {
        return writes.stream().filter(write -> write.row().equals(row));
    }
}
