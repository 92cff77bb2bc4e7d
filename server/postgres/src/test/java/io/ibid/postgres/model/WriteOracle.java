package io.ibid.postgres.model;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Remembers the steps and the writes of {@link ConnectorModelTest}, and finds those that the outcome does not explain. */
final class WriteOracle {
    record Row(String table, int id) implements Comparable<Row> {
        /** Reads the fields {@code collection} and {@code id}, as the id of a rejection has them. */
        static Row of(Value name) {
            Value.Struct fields = (Value.Struct) name;
            return new Row(
                    ((Value.Text) fields.get("collection")).value(), (int) ((Value.Int) fields.get("id")).value());
        }

        static Row of(String table, Value.Struct document) {
            return new Row(table, (int) ((Value.Int) document.get("_id")).value());
        }

        @Override
        public int compareTo(Row other) {
            return Comparator.comparing(Row::table).thenComparingInt(Row::id).compare(this, other);
        }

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
            return "step " + step + " (" + row
                    + (column == null ? " deleted" : ", " + column + " = " + Json.write(value)) + ")";
        }
    }

    private record Field(Row row, ModelColumn column) {}

    private final List<String> steps = new ArrayList<>();
    private final List<Write> writes = new ArrayList<>();

    /** The backend's write counts from when the connector reads it. This has the step by which it certainly has. */
    private final Map<Field, Integer> backendWrites = new HashMap<>();

    /** The rows that a migration has rewritten. A deletion that has not seen the new values may be rejected. */
    private final Set<Row> rewritten = new HashSet<>();

    /** The rows that a TRUNCATE has removed, although only one device writes to them. */
    private final Set<Row> removed = new HashSet<>();

    private final Set<String> truncated = new HashSet<>();
    private final Set<String> removedElements = new HashSet<>();
    private final Set<Row> retried = new HashSet<>();

    /** The rows that a mistake has updated or deleted. */
    private final Set<Row> mistaken = new HashSet<>();

    /** The rows whose documents the server has evicted. */
    private final Set<Row> evicted = new HashSet<>();

    /** The steps between a snapshot of PostgreSQL and the rollback to it. */
    private final Set<Integer> rolledBack = new HashSet<>();

    /** The writes that had arrived, and whose row was deleted, in a history that PostgreSQL has lost. */
    private final Set<Write> deletedBeforeRollback = new HashSet<>();

    private boolean hasKeptIbid;

    /** The step of the last restore of an older backup; 0 without one. */
    private int restoredStep;

    /** The step by which the last resync has certainly ended; 0 without one. */
    private int resyncedStep;

    private final Set<ModelColumn> dropped = new HashSet<>();
    private final Map<Row, Long> counters = new HashMap<>();
    private int position;

    /** The step by which the connector has certainly read the tables again after the last migration; 0 without one. */
    private int repairedStep;

    void onStep(String description) {
        steps.add(steps.size() + ": " + description.replace("long".repeat(100), "long..."));
    }

    String steps() {
        return String.join("\n", steps);
    }

    int step() {
        return steps.size() - 1;
    }

    void onRetry(Row row) {
        retried.add(row);
    }

    boolean isRetried(Row row) {
        return retried.contains(row);
    }

    void onMistake(Row row) {
        mistaken.add(row);
    }

    void onTruncation(String table) {
        truncated.add(table);
    }

    boolean wasTruncated(String table) {
        return truncated.contains(table);
    }

    void onEviction(Row row) {
        evicted.add(row);
    }

    boolean wasEvicted(Row row) {
        return evicted.contains(row);
    }

    /** @param lost the outcome just before the rollback */
    void onRollback(int snapshotStep, ModelOutcome lost) {
        writes.stream()
                .filter(write -> write.column() != null
                        && hasArrived(write, lost)
                        && !lost.rows().containsKey(write.row()))
                .forEach(deletedBeforeRollback::add);
        IntStream.rangeClosed(snapshotStep, step()).forEach(rolledBack::add);
    }

    boolean mayBeRolledBack(int step) {
        return rolledBack.contains(step);
    }

    void onRestoreOfBackup() {
        restoredStep = step();
    }

    boolean mayHaveLostBackendWrite(Row row, ModelColumn column) {
        return !rolledBack.isEmpty() && backendWrites.containsKey(new Field(row, column));
    }

    void onResync(boolean keepsIbid) {
        hasKeptIbid |= keepsIbid;
        resyncedStep = Integer.MAX_VALUE;
    }

    boolean hasKeptIbid() {
        return hasKeptIbid;
    }

    /** Whether PostgreSQL may have lost committed work, to a rollback or to the operator's choice of Ibid. */
    boolean mayPostgresHaveLost() {
        return hasKeptIbid || !rolledBack.isEmpty();
    }

    /** Whether the operator may have changed the row, so that a device cannot know which of its writes are valid. */
    boolean isContested(Row row) {
        return mayPostgresHaveLost() || retried.contains(row) || mistaken.contains(row);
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

    void onElementRemoved(String element) {
        removedElements.add(element);
    }

    /** Whether a device has removed an element of a list that a restored backup may lack, so that no event shows it. */
    boolean mayHideRemovalOf(String element) {
        return restoredStep > 0 && removedElements.contains(element);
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
        resyncedStep = Math.min(resyncedStep, steps.size());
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

    List<String> violations(ModelOutcome outcome, ModelColumn counter) {
        List<String> found = new ArrayList<>();
        for (Write write : writes) {
            String violation = write.column() == null ? checkDeletion(write, outcome) : checkAssignment(write, outcome);
            if (violation != null) {
                found.add(write + " " + violation + "; " + outcome.describe(write.row()));
            }
        }
        if (mayPostgresHaveLost()) {
            return found; // A sum cannot show which increments remain, but the digits of the products' counters do.
        }
        counters.forEach((row, total) -> {
            long listed = outcome.rejectionsOf(row).stream()
                    .mapToLong(rejection -> counter.valuesIn(rejection.get("increments")).stream()
                            .filter(Value.Int.class::isInstance)
                            .mapToLong(amount -> ((Value.Int) amount).value())
                            .findFirst()
                            .orElse(0))
                    .sum();
            Value shelf = outcome.rows().get(row).get(counter.name());
            if (!shelf.equals(Value.of(total - listed)) || (row.id() == ModelSchema.AMPLE && listed != 0)) {
                found.add(row + " has " + shelf + ", but the increments make " + total + ", and " + listed
                        + " are listed; " + outcome.describe(row));
            }
        });
        return found;
    }

    private @Nullable String checkDeletion(Write write, ModelOutcome outcome) {
        if (isListed(write, outcome, RejectionOracle::isDeletion)) {
            return isValid(write) && !rewritten.contains(write.row()) && !mayBeUnknownToBackup(write.row())
                    ? "is valid, but was rejected"
                    : null;
        }
        // The retry of an update inserts its document again.
        return outcome.rows().containsKey(write.row()) && !retried.contains(write.row())
                ? "has not arrived, and is not listed"
                : null;
    }

    /** A deletion is listed if the restored backup lacks its document, or if it has seen other values than the row's. */
    private boolean mayBeUnknownToBackup(Row row) {
        return writesTo(row).anyMatch(write -> write.step() < restoredStep);
    }

    private @Nullable String checkAssignment(Write write, ModelOutcome outcome) {
        ModelColumn column = write.column();
        boolean hasArrived = hasArrived(write, outcome);
        if (hasArrived && write.validity() == Validity.INVALID) {
            return "is invalid, but has arrived";
        }
        if (hasArrivedTwice(write, outcome)) {
            return "has arrived twice";
        }
        if (isListed(
                write,
                outcome,
                rejection -> column.valuesIn(rejection.get("values")).contains(write.value()))) {
            boolean isBlameless = writesTo(write.row())
                    .filter(other -> other.column() == column && other.value().equals(write.value()))
                    .allMatch(this::isValid);
            return isBlameless
                            && !isAbandoned(write)
                            && !hasTimedOut(write, outcome)
                            && !isOutdatedSwap(write)
                            && !isOutdatedMove(write)
                            && !isStale(write, outcome)
                            && !hasLostToRenewal(write, outcome)
                    ? "is valid, but was rejected"
                    : null;
        }
        if (hasLaterWrite(write) || hasComeWithDeletion(write, outcome) || deletedBeforeRollback.contains(write)) {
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
    private boolean isStale(Write write, ModelOutcome outcome) {
        return !isOwned(write.row())
                && writesTo(write.row()).anyMatch(other -> other.step() < repairedStep)
                && writesTo(write.row())
                        .anyMatch(other -> other.step() != write.step() && other.column() == write.column())
                && isListed(
                        write,
                        outcome,
                        rejection -> Json.write(rejection.get("message")).contains("was behind its row")
                                && write.column()
                                        .valuesIn(rejection.get("values"))
                                        .contains(write.value()));
    }

    /** A resync or an eviction gives old values a new time. An offline write that loses against them is listed, and so
     * is each loser of a conflict in the minutes after a table was read again. */
    private boolean hasLostToRenewal(Write write, ModelOutcome outcome) {
        boolean isLoserAfterReread =
                repairedStep + (long) resyncedStep > 0 && !isOwned(write.row()) && hasLaterWrite(write);
        return (isLoserAfterReread
                        || evicted.contains(write.row())
                        || writesTo(write.row()).anyMatch(other -> other.step() < resyncedStep))
                && isListed(
                        write,
                        outcome,
                        rejection -> rejection.get("sqlState").equals(Value.of("40001"))
                                && write.column()
                                        .valuesIn(rejection.get("values"))
                                        .contains(write.value()));
    }

    /**
     * An update may reach PostgreSQL together with the deletion of its row, if it has waited or if a resync finds both.
     * The row then ends as if the update had come first.
     */
    private boolean hasComeWithDeletion(Write write, ModelOutcome outcome) {
        Row row = write.row();
        boolean mayHaveWaited =
                writesTo(row).anyMatch(other -> other.validity() == Validity.INVALID || mayWaitForOtherRow(other))
                        && writesTo(row).anyMatch(other -> other.column() == null);
        boolean mayBeResynced = write.step() < resyncedStep
                && (!isOwned(row) || isRemoved(row))
                && !outcome.versionsOf(row).isEmpty();
        return (mayHaveWaited || mayBeResynced) && !outcome.rows().containsKey(row);
    }

    private static boolean mayWaitForOtherRow(Write write) {
        return write.validity() == Validity.DEPENDS
                && write.column() != null
                && List.of("list", "item", "name", "code")
                        .contains(write.column().name());
    }

    /** Only a fresh text shows which write it is from. An undo and the choice of Ibid bring values back on purpose. */
    private boolean hasArrivedTwice(Write write, ModelOutcome outcome) {
        return write.value() instanceof Value.Text(String text)
                && text.startsWith("v")
                && !hasKeptIbid
                && !mistaken.contains(write.row())
                && outcome.arrivals(write.row(), write.column(), write.value())
                        > writesOf(write.row(), write.column(), write.value()).size();
    }

    List<Write> writesOf(Row row, ModelColumn column, Value value) {
        return writesTo(row)
                .filter(write -> write.column() == column && write.value().equals(value))
                .toList();
    }

    /** An event whose statement is cancelled is not divided, since each part could take as long. */
    private static boolean hasTimedOut(Write write, ModelOutcome outcome) {
        return isListed(
                write,
                outcome,
                rejection -> rejection.get("sqlState").equals(Value.of("57014"))
                        && write.column().valuesIn(rejection.get("values")).contains(write.value()));
    }

    /** A swap waits if one of its rows does. If the device swaps again meanwhile, the earlier value may be listed. */
    private boolean isOutdatedSwap(Write write) {
        return List.of("name", "code").contains(write.column().name())
                && hasLaterWrite(write)
                && writes.stream()
                        .anyMatch(other -> other.validity() == Validity.INVALID
                                && other.row().table().equals("lists")
                                && other.column().name().equals("tag")
                                && other.row().id() / ModelSchema.IDS_PER_OWNER
                                        == write.row().id() / ModelSchema.IDS_PER_OWNER);
    }

    /** A move waits with an invalid write of its row. Its device may move the row on meanwhile, and delete that parent. */
    private boolean isOutdatedMove(Write write) {
        return write.column().name().equals("list")
                && write.value() instanceof Value.Int(long parent)
                && isRemoved(new Row("lists", (int) parent))
                && hasLaterWrite(write)
                && writesTo(write.row()).anyMatch(other -> other.validity() == Validity.INVALID);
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
                && !isContested(write.row())
                && !backendWrites.containsKey(new Field(write.row(), write.column()));
    }

    /** Whether the row has had the value at any time since the write. */
    private static boolean hasArrived(Write write, ModelOutcome outcome) {
        List<ModelOutcome.Version> versions = outcome.versionsOf(write.row());
        long earlier = versions.stream()
                .filter(version -> version.position() <= write.position())
                .count();
        return versions.stream()
                .skip(Math.max(0, earlier - 1))
                .anyMatch(version -> write.column().valuesIn(version.fields()).contains(write.value()));
    }

    private static boolean isListed(Write write, ModelOutcome outcome, Predicate<Value.Struct> holdsWrite) {
        return outcome.rejectionsOf(write.row()).stream().anyMatch(holdsWrite);
    }

    /** Dropping a column counts as its last write. */
    private boolean hasLaterWrite(Write write) {
        return dropped.contains(write.column())
                || backendWrites.getOrDefault(new Field(write.row(), write.column()), -1) > write.step()
                || writesTo(write.row())
                        .anyMatch(other -> other.step() > write.step()
                                && (other.column() == null || other.column() == write.column()));
    }

    Stream<Write> writesTo(Row row) {
        return writes.stream().filter(write -> write.row().equals(row));
    }
}
