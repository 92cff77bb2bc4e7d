package io.ibid.postgres.retry;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.value.DocumentId;
import io.ibid.postgres.change.RejectionListing;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;

/** Orders retries as their writes were made, except that a parent precedes its children. Stateless. */
final class RetryOrder {
    /** @param parents the rejections of the inserts that the write references */
    record Write(DocumentId rejection, DocumentKey document, long hlc, List<DocumentId> parents) {}

    private RetryOrder() {}

    static List<DocumentId> of(List<Write> writes) {
        // The writes of one document keep the order in which the server has merged them.
        Map<DocumentKey, Long> latest = new HashMap<>();
        List<Write> timed = new ArrayList<>(writes);
        timed.sort(Comparator.comparingLong(write -> RejectionListing.sequenceOf(write.rejection)));
        timed.replaceAll(write -> new Write(
                write.rejection, write.document, latest.merge(write.document, write.hlc, Math::max), write.parents));
        timed.sort(Comparator.comparingLong(Write::hlc));

        Map<DocumentId, Write> unvisited = new HashMap<>();
        timed.forEach(write -> unvisited.put(write.rejection, write));
        Set<DocumentId> ordered = new LinkedHashSet<>();
        Deque<DocumentId> stack =
                new ArrayDeque<>(timed.stream().map(Write::rejection).toList());
        while (!stack.isEmpty()) {
            Write write = unvisited.remove(stack.getFirst());
            if (write == null) {
                ordered.add(stack.removeFirst());
            } else {
                write.parents.stream().filter(unvisited::containsKey).forEach(stack::addFirst);
            }
        }
        return List.copyOf(ordered);
    }
}
