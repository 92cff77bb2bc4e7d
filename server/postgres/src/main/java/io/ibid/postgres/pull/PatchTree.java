package io.ibid.postgres.pull;

import io.ibid.postgres.change.Patch;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * The combined effect of one document's many unconfirmed events. Runs of events are the leaves of binary trees, which
 * merge like the digits of a binary counter. A replay applies a logarithmic number of patches, and reads only the events
 * of the run that is partly confirmed. Used by one thread at a time.
 */
final class PatchTree {
    /** Reads the effect of the document's events after one sequence number, up to and including another. */
    interface Events {
        Patch read(long after, long last);
    }

    /** The events from one sequence number to another. A leaf has no halves. */
    private record Span(long first, long last, int height, Patch patch, List<Span> halves) {}

    private final List<String> columns;
    private final Deque<Span> trees = new ArrayDeque<>();

    /** @param columns the names of the columns for which the patches are made */
    PatchTree(List<String> columns) {
        this.columns = columns;
    }

    List<String> columns() {
        return columns;
    }

    /** Returns the sequence number of the last event that was added. The backlog must not be empty. */
    long last() {
        return trees.getLast().last();
    }

    /** Adds the run of events that follows the last one. */
    void add(long first, long last, Patch patch, long confirmed) {
        if (first <= confirmed || (!isEmpty() && first <= last())) {
            throw new AssertionError("the event " + first + " would be replayed twice");
        }
        Span span = new Span(first, last, 0, patch, List.of());
        // A partly confirmed tree does not grow, so that its memory is freed even if the backlog never ends.
        while (!trees.isEmpty()
                && trees.getLast().height() == span.height()
                && trees.getLast().first() > confirmed) {
            Span older = trees.removeLast();
            span = new Span(
                    older.first(), last, span.height() + 1, older.patch().then(span.patch()), List.of(older, span));
        }
        trees.addLast(span);
    }

    /** Removes the trees that are wholly confirmed. */
    void confirm(long confirmed) {
        while (!trees.isEmpty() && trees.getFirst().last() <= confirmed) {
            trees.removeFirst();
        }
    }

    boolean isEmpty() {
        return trees.isEmpty();
    }

    /** Adds the patches that together have the effect of the unconfirmed events, in their order. */
    void collect(long confirmed, Events events, List<Patch> patches) {
        collect(trees, confirmed, events, patches);
    }

    private static void collect(Iterable<Span> spans, long confirmed, Events events, List<Patch> patches) {
        for (Span span : spans) {
            if (span.first() > confirmed) {
                patches.add(span.patch());
            } else if (span.last() > confirmed && span.halves().isEmpty()) {
                patches.add(events.read(confirmed, span.last()));
            } else if (span.last() > confirmed) {
                collect(span.halves(), confirmed, events, patches);
            }
        }
    }
}
