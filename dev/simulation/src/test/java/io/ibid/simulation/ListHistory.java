package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.crdt.Dot;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BinaryOperator;

/**
 * The edits of one list, and what a peer must show that has a given number of each writer's edits. It knows nothing of
 * positions: an insert or a move is a <i>placement</i>, and two placements have the same order wherever both are in
 * effect. So unmoved elements keep their order, and the later of two moves wins.
 */
final class ListHistory {
    enum Kind {
        INSERT,
        MOVE,
        EDIT,
        REMOVE,
        NOTHING
    }

    /** An EDIT sets the writer's own field to the number of its step, and adds 1 to the element's counter. */
    record Step(Kind kind, String id, Dot dot) {}

    private final Map<String, List<Step>> stepsByWriter = new TreeMap<>();
    private final Set<List<Step>> orderedPairs = new HashSet<>();

    /** Records a writer's step. If a power cut has taken an earlier one with this number, no other peer has seen that. */
    void record(String writer, int number, Step step) {
        List<Step> steps = stepsByWriter.computeIfAbsent(writer, any -> new ArrayList<>());
        steps.subList(number, steps.size()).clear();
        steps.add(step);
    }

    /** @param counts the number of each writer's steps that the list includes */
    void check(Value.Struct counts, List<Value> shown) {
        Map<String, Step> placements = new TreeMap<>();
        Map<String, Value.Struct> elements = new TreeMap<>();
        Set<String> removed = new HashSet<>();
        stepsByWriter.forEach((writer, steps) -> {
            for (int number = 0; number < count(counts, writer); number++) {
                Step step = steps.get(number);
                Value.Struct element =
                        elements.computeIfAbsent(step.id, id -> Value.Struct.EMPTY.with("_id", Value.of(id)));
                switch (step.kind) {
                    case INSERT, MOVE ->
                        placements.merge(step.id, step, BinaryOperator.maxBy(Comparator.comparing(Step::dot)));
                    case EDIT ->
                        elements.put(
                                step.id,
                                element.with(writer, Value.of(number)).with("n", Value.of(count(element, "n") + 1L)));
                    case REMOVE -> removed.add(step.id);
                    case NOTHING -> {}
                }
            }
        });
        elements.keySet().removeAll(removed);
        assertThat(shown).containsExactlyInAnyOrderElementsOf(elements.values());
        List<Step> order = ids(shown).stream().map(placements::get).toList();
        for (int i = 0; i < order.size(); i++) {
            for (Step earlier : order.subList(0, i)) {
                if (orderedPairs.add(List.of(earlier, order.get(i)))
                        && orderedPairs.contains(List.of(order.get(i), earlier))) {
                    throw new AssertionError(earlier + " and " + order.get(i) + " have changed their order");
                }
            }
        }
    }

    List<Step> included(Value.Struct counts, String writer) {
        return stepsByWriter.get(writer).subList(0, count(counts, writer));
    }

    static int count(Value.Struct fields, String name) {
        return fields.get(name) instanceof Value.Int(long count) ? (int) count : 0;
    }

    static List<String> ids(List<Value> elements) {
        return elements.stream()
                .map(element -> ((Value.Text) ((Value.Struct) element).get("_id")).value())
                .toList();
    }
}
