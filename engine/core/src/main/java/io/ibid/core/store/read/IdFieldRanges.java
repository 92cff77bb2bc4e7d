package io.ibid.core.store.read;

import io.ibid.core.query.Criterion;
import io.ibid.core.query.data.Span;
import io.ibid.core.store.record.DocumentEntries;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;

/**
 * Ranges of the values of {@code _id}, or of one of its fields. Immutable.
 *
 * @param ranges ascending and disjoint
 */
record IdFieldRanges(Path path, List<Closed> ranges) {

    /** A range that includes both bounds. */
    record Closed(Value low, Value high) {
        /** Returns a negative number for a value below the range, a positive one above it, and otherwise 0. */
        int locate(Value value) {
            return ValueOrder.compare(value, low) < 0 ? -1 : Math.max(0, ValueOrder.compare(value, high));
        }

        Span span() {
            return new Span(List.of(), new Span.Bound(low, true), new Span.Bound(high, true));
        }
    }

    /** Returns the union of those criteria that have the path. */
    static IdFieldRanges of(Path path, List<Criterion> criteria) {
        List<Closed> sorted = criteria.stream()
                .filter(criterion -> criterion.path().equals(path))
                .flatMap(criterion -> rangesOf(criterion).stream())
                .filter(range -> ValueOrder.compare(range.low, range.high) <= 0)
                .sorted((a, b) -> ValueOrder.compare(a.low, b.low))
                .toList();
        List<Closed> merged = new ArrayList<>();
        for (Closed range : sorted) {
            if (merged.isEmpty() || merged.getLast().locate(range.low) > 0) {
                merged.add(range);
            } else if (merged.getLast().locate(range.high) > 0) {
                merged.add(new Closed(merged.removeLast().low, range.high));
            }
        }
        return new IdFieldRanges(path, merged);
    }

    /** FALSE is the least value, and NULL is greater than every value in an id. */
    private static List<Closed> rangesOf(Criterion criterion) {
        return switch (criterion) {
            case Criterion.OneOf list ->
                list.values().stream().map(value -> new Closed(value, value)).toList();
            case Criterion.Within within ->
                List.of(new Closed(
                        Objects.requireNonNullElse(within.low(), Value.FALSE),
                        Objects.requireNonNullElse(within.high(), Value.NULL)));
        };
    }

    Value valueIn(DocumentId id) {
        return DocumentEntries.ofId(id.value(), path);
    }

    boolean contains(DocumentId id) {
        Value value = valueIn(id);
        for (int low = 0, high = ranges.size(); low < high; ) {
            int middle = (low + high) >>> 1;
            int side = ranges.get(middle).locate(value);
            if (side == 0) {
                return true;
            } else if (side < 0) {
                high = middle;
            } else {
                low = middle + 1;
            }
        }
        return false;
    }
}
