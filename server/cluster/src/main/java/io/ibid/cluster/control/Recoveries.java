package io.ibid.cluster.control;

import io.ibid.cluster.control.ControlRecord.Halt;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * The databases whose logs have lost records, and the recoveries so far. Immutable.
 *
 * @param halts the halts that no recovery has ended yet
 * @param successors for each topic that a recovery has replaced, the topic that took its place
 */
public record Recoveries(List<Halt> halts, Map<String, String> successors) {
    static final Recoveries NONE = new Recoveries(List.of(), Map.of());

    public List<Halt> halts(String topic) {
        return halts.stream().filter(halt -> halt.topic().equals(topic)).toList();
    }

    /** Returns all earlier topics of the database that now uses this topic. */
    public Set<String> predecessors(String topic) {
        Set<String> earlier = new HashSet<>();
        successors.forEach((replaced, successor) -> {
            if (successor.equals(topic)) {
                earlier.add(replaced);
                earlier.addAll(predecessors(replaced));
            }
        });
        return earlier;
    }

    Recoveries with(Halt halt) {
        return new Recoveries(
                Stream.concat(halts.stream(), Stream.of(halt)).distinct().toList(), successors);
    }

    Recoveries replacing(String topic, String successor) {
        Map<String, String> more = new HashMap<>(successors);
        more.put(topic, successor);
        return new Recoveries(
                halts.stream().filter(halt -> !halt.topic().equals(topic)).toList(), Map.copyOf(more));
    }
}
