package io.ibid.acceptance.failover;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.testbed.Fields;
import io.ibid.testbed.LocalCluster;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The events that one feed has delivered about the documents of {@link io.ibid.testbed.Increments}. Thread-safe. */
final class FeedLog {
    private final String name;
    private final List<String> violations = new ArrayList<>();

    /** For each document, the event that gave it each total. */
    private final Map<Long, List<Value.Struct>> changes = new TreeMap<>();

    private int duplicates;

    FeedLog(String name) {
        this.name = name;
    }

    /** An event either continues from the last one of its document, or repeats an earlier one exactly. */
    synchronized void add(String json) {
        Value.Struct event = (Value.Struct) Json.parse(json);
        if (!(event.get("change") instanceof Value.Struct change
                && change.get("newValue") instanceof Value.Struct document)) {
            violations.add("unexpected " + json);
            return;
        }
        List<Value.Struct> earlier = changes.computeIfAbsent(Fields.number(document, "_id"), id -> new ArrayList<>());
        int total = (int) Fields.number(document, "total");
        Value previous = earlier.isEmpty() ? Value.NULL : newValue(earlier.getLast());
        if (total == earlier.size() && change.get("oldValue").equals(previous)) {
            earlier.add(event);
        } else if (total < earlier.size() && earlier.get(total).equals(event)) {
            duplicates++;
        } else {
            violations.add(json + " does not follow " + Json.write(previous));
        }
    }

    /** Waits until the events lead to exactly the stored documents. */
    void check(LocalCluster cluster, List<Value.Struct> stored, Runnable receive) {
        cluster.await(
                "the feed " + name,
                () -> {
                    receive.run();
                    return differences(stored);
                },
                List::isEmpty);
    }

    private synchronized List<String> differences(List<Value.Struct> stored) {
        assertThat(violations).as("the feed " + name).isEmpty();
        Map<Long, Value> delivered = new HashMap<>();
        changes.forEach((id, events) -> delivered.put(id, newValue(events.getLast())));
        List<String> differences = new ArrayList<>();
        for (Value.Struct document : stored) {
            if (!document.equals(delivered.remove(Fields.number(document, "_id")))) {
                differences.add("not delivered: " + Json.write(document));
            }
        }
        delivered.values().forEach(document -> differences.add("not stored: " + Json.write(document)));
        return differences;
    }

    private static Value newValue(Value.Struct event) {
        return ((Value.Struct) event.get("change")).get("newValue");
    }

    @Override
    public synchronized String toString() {
        int events = changes.values().stream().mapToInt(List::size).sum();
        return events + " events and " + duplicates + " duplicates by " + name;
    }
}
