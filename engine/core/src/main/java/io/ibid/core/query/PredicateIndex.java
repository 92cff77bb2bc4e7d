package io.ibid.core.query;

import io.ibid.core.query.data.Navigation;
import io.ibid.core.query.data.Row;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueKey;
import io.ibid.core.value.ValueOrder;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Finds which of many queries may select a document: those with a criterion that the document meets, and those without
 * criteria. It may report a query several times, or one whose condition the document does not meet, but it omits none.
 * Its cost grows with the paths in the criteria and with the hits, not with the number of queries. Loop only.
 */
public final class PredicateIndex<T> {

    /** A value whose equality is that of the total order. */
    private record Key(Value value) implements ValueKey {
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key(Value that) && ValueOrder.compare(value, that) == 0;
        }

        @Override
        public int hashCode() {
            return ValueOrder.hash(value);
        }
    }

    /** The criteria on one path. */
    private static final class Field<T> {
        final Path path;
        final Map<Key, List<T>> byValue = new LinkedHashMap<>();
        final Intervals<T> ranges = new Intervals<>();

        Field(Path path) {
            this.path = path;
        }

        long entriesSharing(Criterion criterion) {
            return switch (criterion) {
                case Criterion.OneOf oneOf ->
                    oneOf.values().stream()
                            .mapToLong(value -> byValue.getOrDefault(new Key(value), List.of())
                                    .size())
                            .sum();
                case Criterion.Within range -> ranges.overlapping(range.low(), range.high());
            };
        }
    }

    private final List<Field<T>> fields = new ArrayList<>();
    private final Set<T> always = new LinkedHashSet<>();

    public boolean isEmpty() {
        return fields.isEmpty() && always.isEmpty();
    }

    /**
     * Returns the alternative of a query that the fewest other queries share, and the first among equals. So queries
     * for {@code tenant = 1 AND shop = n} are indexed by their shops. Returns null if there is no alternative.
     */
    public @Nullable List<Criterion> leastShared(List<List<Criterion>> alternatives) {
        return alternatives.stream()
                .min(Comparator.comparingLong(this::entriesSharing))
                .orElse(null);
    }

    /** Returns the number of indexed criteria that share a value with these, or whose ranges overlap them. */
    public long entriesSharing(List<Criterion> criteria) {
        long entriesSharing = 0;
        for (Criterion criterion : criteria) {
            for (Field<T> field : fields) {
                if (field.path.equals(criterion.path())) {
                    entriesSharing += field.entriesSharing(criterion);
                }
            }
        }
        return entriesSharing;
    }

    /** @param criteria null if the query may select any document */
    public void add(T query, @Nullable List<Criterion> criteria) {
        if (criteria == null) {
            always.add(query);
            return;
        }
        for (Criterion criterion : criteria) {
            Field<T> field = field(criterion.path());
            switch (criterion) {
                case Criterion.OneOf(Path path, List<Value> values) -> {
                    for (Value value : values) {
                        field.byValue
                                .computeIfAbsent(new Key(value), unused -> new ArrayList<>(1))
                                .add(query);
                    }
                }
                case Criterion.Within(Path path, Value low, Value high) -> field.ranges.add(low, high, query);
            }
        }
    }

    private Field<T> field(Path path) {
        for (Field<T> field : fields) {
            if (field.path.equals(path)) {
                return field;
            }
        }
        Field<T> field = new Field<>(path);
        fields.add(field);
        return field;
    }

    /** Removes a query that {@link #add} has added with the same criteria. */
    public void remove(T query, @Nullable List<Criterion> criteria) {
        if (criteria == null) {
            always.remove(query);
            return;
        }
        for (Criterion criterion : criteria) {
            Field<T> field = field(criterion.path());
            switch (criterion) {
                case Criterion.OneOf(Path path, List<Value> values) -> {
                    for (Value value : values) {
                        List<T> queries = field.byValue.get(new Key(value));
                        if (queries != null && queries.remove(query) && queries.isEmpty()) {
                            field.byValue.remove(new Key(value));
                        }
                    }
                }
                case Criterion.Within within -> field.ranges.remove(query);
            }
            if (field.byValue.isEmpty() && field.ranges.isEmpty()) {
                fields.remove(field);
            }
        }
    }

    /**
     * Visits the queries that may select the document before or after its change. A null row means that the document
     * does not exist in that state.
     *
     * @return the number of visits
     */
    public int find(@Nullable Row before, @Nullable Row after, Consumer<T> found) {
        if (before == null && after == null) {
            return 0;
        }
        always.forEach(found);
        int count = always.size();
        for (Field<T> field : fields) {
            Value was = before == null ? null : Navigation.field(before, field.path);
            Value is = after == null ? null : Navigation.field(after, field.path);
            if (was != null) {
                count += find(field, was, found);
            }
            if (is != null && !is.equals(was)) {
                count += find(field, is, found);
            }
        }
        return count;
    }

    private int find(Field<T> field, Value value, Consumer<T> found) {
        int count = 0;
        List<T> equal = field.byValue.get(new Key(value));
        if (equal != null) {
            equal.forEach(found);
            count += equal.size();
        }
        return value instanceof Value.Missing || value instanceof Value.Null
                ? count
                : count + field.ranges.find(value, found);
    }
}
