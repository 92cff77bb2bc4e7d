package io.ibid.postgres.pull;

import io.ibid.core.value.Value;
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
    /** Replays the document's events after one sequence number, up to and including another. */
    interface Events {
        Value replay(long after, long last, Value row);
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

    Value replay(Value row, long confirmed, Events events) {
        return replay(trees, row, confirmed, events);
    }

    private static Value replay(Iterable<Span> spans, Value row, long confirmed, Events events) {
        Value replayed = row;
        for (Span span : spans) {
            if (span.first() > confirmed) {
                replayed = span.patch().applyTo(replayed);
            } else if (span.last() > confirmed) {
                replayed = span.halves().isEmpty()
                        ? events.replay(confirmed, span.last(), replayed)
                        : replay(span.halves(), replayed, confirmed, events);
            }
        }
        return replayed;
    }
}
