package io.ibid.cluster.control;

import io.ibid.cluster.control.ControlRecord.Constant;
import io.ibid.cluster.control.ControlRecord.Create;
import io.ibid.cluster.control.ControlRecord.Drop;
import io.ibid.cluster.control.ControlRecord.Halt;
import io.ibid.cluster.control.ControlRecord.OperatorKey;
import io.ibid.cluster.control.ControlRecord.Replace;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The result of applying all records of the control topic in order. Of two records that conflict, the first wins.
 * Immutable.
 *
 * @param databases in the order of their creation
 * @param droppedTopics the topics of all databases that were ever dropped
 * @param drops how often each id, in lower case, was dropped
 */
public record ControlState(
        List<Create> databases,
        Set<String> droppedTopics,
        Map<String, Integer> drops,
        @Nullable OperatorKey operatorKey,
        Map<String, String> constants,
        Recoveries recoveries) {
    public static final ControlState EMPTY =
            new ControlState(List.of(), Set.of(), Map.of(), null, Map.of(), Recoveries.NONE);

    /**
     * Followed by a database id, this prefix names the constant that holds how often a single server had dropped that
     * database before it joined the cluster.
     */
    public static final String INHERITED_DROPS = "drops of ";

    /** Returns the database with this id, ignoring case, or null. */
    public @Nullable Create database(String id) {
        for (Create database : databases) {
            if (database.id().equalsIgnoreCase(id)) {
                return database;
            }
        }
        return null;
    }

    public List<String> topics() {
        return databases.stream().map(Create::topic).toList();
    }

    public boolean isHalted(String topic) {
        return !recoveries.halts().isEmpty() && !recoveries.halts(topic).isEmpty();
    }

    /** Returns whether a topic once held a database, and no longer does. */
    public boolean isRetired(String topic) {
        return droppedTopics.contains(topic) || recoveries.successors().containsKey(topic);
    }

    /** Returns the generation of the operator key, or 0 if there is no key yet. */
    public long operatorKeyGeneration() {
        return operatorKey == null ? 0 : operatorKey.generation();
    }

    public ControlState with(ControlRecord record) {
        return switch (record) {
            case Create create -> withDatabase(create);
            case Drop(String topic) -> without(topic);
            case Halt halt ->
                topics().contains(halt.topic())
                        ? new ControlState(
                                databases, droppedTopics, drops, operatorKey, constants, recoveries.with(halt))
                        : this;
            case Replace(String topic, String successor) ->
                topics().contains(topic) ? replacing(topic, successor) : this;
            case OperatorKey key ->
                key.generation() == operatorKeyGeneration() + 1
                        ? new ControlState(databases, droppedTopics, drops, key, constants, recoveries)
                        : this;
            case Constant(String name, String value) -> withConstant(name, value);
        };
    }

    private ControlState withDatabase(Create create) {
        if (database(create.id()) != null || droppedTopics.contains(create.topic())) {
            return this;
        }
        List<Create> more = Stream.concat(databases.stream(), Stream.of(create)).toList();
        return new ControlState(more, droppedTopics, drops, operatorKey, constants, recoveries);
    }

    private ControlState without(String topic) {
        Set<String> dropped = new HashSet<>(droppedTopics);
        dropped.add(topic);
        dropped.addAll(recoveries.predecessors(topic));
        List<Create> rest = databases.stream()
                .filter(database -> !database.topic().equals(topic))
                .toList();
        Map<String, Integer> counted = new HashMap<>(drops);
        databases.stream()
                .filter(database -> database.topic().equals(topic))
                .forEach(database -> counted.merge(database.id().toLowerCase(Locale.ROOT), 1, Integer::sum));
        return new ControlState(rest, Set.copyOf(dropped), Map.copyOf(counted), operatorKey, constants, recoveries);
    }

    private ControlState replacing(String topic, String successor) {
        List<Create> moved = databases.stream()
                .map(database -> database.topic().equals(topic)
                        ? new Create(database.id(), successor, database.keyFiles())
                        : database)
                .toList();
        return new ControlState(
                moved, droppedTopics, drops, operatorKey, constants, recoveries.replacing(topic, successor));
    }

    private ControlState withConstant(String name, String value) {
        Map<String, String> more = new HashMap<>(constants);
        Map<String, Integer> counted = new HashMap<>(drops);
        if (more.putIfAbsent(name, value) == null && name.startsWith(INHERITED_DROPS)) {
            String id = name.substring(INHERITED_DROPS.length());
            if (database(id) == null) { // the count of a database must not change while it exists
                counted.merge(id, Integer.parseInt(value), Integer::sum);
            }
        }
        return new ControlState(
                databases, droppedTopics, Map.copyOf(counted), operatorKey, Map.copyOf(more), recoveries);
    }
}
