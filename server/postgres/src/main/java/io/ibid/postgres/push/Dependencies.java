package io.ibid.postgres.push;

import io.ibid.core.store.image.ConnectorEvent;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.Value;
import io.ibid.postgres.change.ColumnValues;
import io.ibid.postgres.table.Column;
import java.sql.SQLException;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * Guesses from their values which refused steps need which others, so that a chain passes in one more attempt, and not
 * in one for each link. PostgreSQL still decides, so a wrong guess only costs time. Immutable.
 */
final class Dependencies {
    private record UniqueValue(List<Column> key, List<Value> values) {}

    private record ParentValue(Constraints.ParentKey key, List<Value> values) {}

    private record Visit(RowWrite step, Iterator<RowWrite> needs) {}

    private final Map<RowWrite, List<RowWrite>> needs = new HashMap<>();

    /** The steps that would free a unique value for another one, each with the keys of those values. */
    private final Map<RowWrite, Set<List<Column>>> holders = new HashMap<>();

    private final List<RowWrite> sorted = new ArrayList<>();
    private final Map<RowWrite, Set<List<Column>>> obstacles = new LinkedHashMap<>();

    /** @param failures has an entry for each of the steps that has been attempted alone */
    Dependencies(List<RowWrite> steps, Map<RowWrite, AttemptFailure> failures, Constraints constraints)
            throws SQLException {
        steps.forEach(step -> needs.put(step, new ArrayList<>()));
        addDocumentOrder(steps);
        addParents(steps, failures, constraints);
        addHolders(steps, failures, constraints);
        if (!steps.isEmpty()) {
            sort(steps);
        }
    }

    /** Returns the steps with each after those that it needs, and otherwise in the given order. */
    List<RowWrite> sorted() {
        return sorted;
    }

    /** Returns the steps whose rows must give up the values of unique keys early: one of each cycle, and deletions. */
    Map<RowWrite, Set<List<Column>>> obstacles() {
        return obstacles;
    }

    /** Returns the values with which a step's row may reference others. */
    static Set<Value> references(RowWrite step) {
        Set<Value> values =
                new LinkedHashSet<>(ColumnValues.partsOf(step.key().id().value()));
        Value.Struct document = documentOf(step);
        for (Column column : step.table().columns()) {
            values.add(document.get(column.name()));
        }
        return values;
    }

    private List<RowWrite> needsOf(RowWrite step) {
        return Objects.requireNonNull(needs.get(step));
    }

    private void addDocumentOrder(List<RowWrite> steps) {
        Map<DocumentKey, RowWrite> last = new HashMap<>();
        for (RowWrite step : steps.stream()
                .sorted(Comparator.comparingLong(RowWrite::sequence).thenComparingLong(RowWrite::time))
                .toList()) {
            RowWrite previous = last.put(step.key(), step);
            if (previous != null) {
                needsOf(step).add(previous);
            }
        }
    }

    /** An inserted parent precedes its children, and a deleted one follows them. */
    private void addParents(List<RowWrite> steps, Map<RowWrite, AttemptFailure> failures, Constraints constraints)
            throws SQLException {
        Map<ParentValue, List<RowWrite>> children = new HashMap<>();
        Set<Constraints.ParentKey> keys = new LinkedHashSet<>();
        for (RowWrite child : steps) {
            if (child.isDeletion() || lacksParent(failures.get(child))) {
                for (Constraints.ParentKey key : constraints.parentKeys(child.table())) {
                    keys.add(key);
                    children.computeIfAbsent(
                                    new ParentValue(key, valuesOf(child, key.childColumns())), any -> new ArrayList<>())
                            .add(child);
                }
            }
        }
        for (RowWrite parent : steps) {
            for (Constraints.ParentKey key : keys) {
                if (key.parent() == parent.table().oid() && (parent.isInsert() || parent.isDeletion())) {
                    List<Value> values = valuesOf(parent, key.parentColumns());
                    if (values.stream().noneMatch(ColumnValues::isNull)) {
                        addChildren(parent, children.getOrDefault(new ParentValue(key, values), List.of()));
                    }
                }
            }
        }
    }

    private static boolean lacksParent(@Nullable AttemptFailure failure) {
        return failure != null && failure.is("23503") && failure.kind() != AttemptFailure.Kind.DEFERRED;
    }

    private void addChildren(RowWrite parent, List<RowWrite> children) {
        for (RowWrite child : children) {
            if (!parent.key().equals(child.key()) && parent.isDeletion() == child.isDeletion()) {
                needsOf(child.isDeletion() ? parent : child).add(child.isDeletion() ? child : parent);
            }
        }
    }

    /** Returns what a step's row has in these columns. A value that the step lacks is missing. */
    private static List<Value> valuesOf(RowWrite step, List<String> columns) {
        List<Column> key = step.table().key();
        Value id = step.key().id().value();
        Value.Struct document = documentOf(step);
        List<Value> values = new ArrayList<>();
        for (String name : columns) {
            if (key.stream().noneMatch(column -> column.name().equals(name))) {
                values.add(document.get(name));
            } else {
                values.add(key.size() > 1 && id instanceof Value.Struct members ? members.get(name) : id);
            }
        }
        return values;
    }

    private static Value.Struct documentOf(RowWrite step) {
        ConnectorEvent event = step.change().withPresentNames().event();
        return Objects.requireNonNull(step.isDeletion() ? event.before() : event.after());
    }

    private void addHolders(List<RowWrite> steps, Map<RowWrite, AttemptFailure> failures, Constraints constraints)
            throws SQLException {
        List<RowWrite> duplicates = steps.stream()
                .filter(step -> isDuplicate(failures.get(step)))
                .filter(step -> !step.isDeletion())
                .toList();
        Map<UniqueValue, RowWrite> held = new HashMap<>();
        for (RowWrite step : duplicates.isEmpty() ? List.<RowWrite>of() : steps) {
            Value.Struct before = step.change().withPresentNames().event().before();
            for (List<Column> key : changedKeys(step, constraints)) {
                if (before != null) {
                    held.putIfAbsent(valueOf(key, before), step);
                }
            }
        }
        for (RowWrite step : duplicates) {
            Value.Struct after = Objects.requireNonNull(
                    step.change().withPresentNames().event().after());
            for (List<Column> key : changedKeys(step, constraints)) {
                RowWrite holder = held.get(valueOf(key, after));
                if (holder == null) {
                    // An insert that returns after a restore is an update whose old values are unknown.
                    holder = held.get(new UniqueValue(key, Collections.nCopies(key.size(), ColumnValues.UNKNOWN)));
                }
                if (holder != null && !holder.key().equals(step.key())) {
                    needsOf(step).add(holder);
                    holders.computeIfAbsent(holder, any -> new LinkedHashSet<>())
                            .add(key);
                }
            }
        }
    }

    private static boolean isDuplicate(@Nullable AttemptFailure failure) {
        return failure != null && failure.is("23505");
    }

    private static List<List<Column>> changedKeys(RowWrite step, Constraints constraints) throws SQLException {
        List<Column> changed =
                step.isDeletion() ? step.table().columns() : step.change().writtenColumns();
        return constraints.uniqueKeys(step.table()).stream()
                .filter(key -> key.stream().anyMatch(changed::contains))
                .toList();
    }

    private static UniqueValue valueOf(List<Column> key, Value.Struct document) {
        return new UniqueValue(
                key,
                key.stream()
                        .map(column -> ColumnValues.orNull(document.get(column.name())))
                        .toList());
    }

    /** A depth-first search without recursion, since a chain may be as long as the batch. */
    private void sort(List<RowWrite> steps) {
        Set<RowWrite> seen = new HashSet<>();
        Set<RowWrite> done = new HashSet<>();
        Deque<Visit> path = new ArrayDeque<>();
        path.push(new Visit(steps.getFirst(), steps.iterator()));
        while (path.size() > 1 || path.getFirst().needs.hasNext()) {
            if (!path.getFirst().needs.hasNext()) {
                RowWrite finished = path.pop().step;
                done.add(finished);
                sorted.add(finished);
                continue;
            }
            RowWrite next = path.getFirst().needs.next();
            boolean isNew = seen.add(next);
            if (isNew) {
                path.push(new Visit(next, needsOf(next).iterator()));
            }
            Set<List<Column>> keys = holders.get(next);
            if (keys != null && (next.isDeletion() || (!isNew && !done.contains(next)))) {
                obstacles.put(next, keys);
            }
        }
    }
}
