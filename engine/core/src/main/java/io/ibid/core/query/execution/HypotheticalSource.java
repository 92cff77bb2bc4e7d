package io.ibid.core.query.execution;

import io.ibid.core.query.access.IndexSpans;
import io.ibid.core.query.access.SearchPaths;
import io.ibid.core.query.data.IndexCatalogue;
import io.ibid.core.query.data.IndexRows;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Rows;
import io.ibid.core.query.data.Source;
import io.ibid.core.query.data.Span;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.data.WorkLimits;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A source with additional, hypothetical indexes, which can be planned with but not read. The entries of their spans
 * are estimated from a sample of the documents.
 */
final class HypotheticalSource implements Source {
    private final Source source;
    private final Scope scope;
    private final List<IndexShape> added;
    private final IndexCatalogue catalogue;
    private final Map<String, List<Row>> samples = new LinkedHashMap<>();

    HypotheticalSource(Source source, Scope scope, List<IndexShape> added) {
        this.source = source;
        this.scope = scope;
        this.added = List.copyOf(added);
        this.catalogue = new IndexCatalogue() {
            @Override
            public List<IndexShape> of(String collection) {
                return withAdded(source.indexes().of(collection), collection, false);
            }

            @Override
            public List<IndexShape> inverted(String collection) {
                return withAdded(source.indexes().inverted(collection), collection, true);
            }
        };
    }

    private List<IndexShape> withAdded(List<IndexShape> existing, String collection, boolean inverted) {
        List<IndexShape> all = new ArrayList<>(existing);
        added.stream()
                .filter(index -> index.collection().equals(collection) && index.isInverted() == inverted)
                .forEach(all::add);
        return all;
    }

    @Override
    public IndexCatalogue indexes() {
        return catalogue;
    }

    @Override
    public boolean hasOnlyOffset(IndexShape index, Span span, int minutes, WorkLimits limits) {
        return added.contains(index) || source.hasOnlyOffset(index, span, minutes, limits);
    }

    @Override
    public long estimate(IndexShape index, Span span) {
        if (!added.contains(index)) {
            return source.estimate(index, span);
        }
        if (index.isInverted()) {
            return (long) (estimate(index.collection()) * SearchPaths.NOMINAL_SHARE);
        }
        List<Row> sample = samples.computeIfAbsent(index.collection(), this::sample);
        if (sample.isEmpty()) {
            return 0;
        }
        long found = sample.stream()
                .filter(row -> IndexSpans.contains(span, index, row))
                .count();
        return found * estimate(index.collection()) / sample.size();
    }

    /**
     * Returns the first documents as a sample. They are as good as any, because their order depends only on their ids.
     */
    private List<Row> sample(String collection) {
        List<Row> sample = new ArrayList<>();
        long bytesLeft = scope.limits.availableBytes() / 4;
        try (Rows rows = source.scan(collection, Typing.FLEXIBLE)) {
            for (Row row = rows.next();
                    row != null && !QueryThreshold.ADVISE_SAMPLE_DOCUMENTS.isReachedBy(sample.size());
                    row = rows.next()) {
                scope.limits.check();
                scope.memory().grow(row.memoryBytes(), "ADVISE", "use a collection with smaller documents");
                sample.add(row);
                bytesLeft -= row.memoryBytes();
                if (bytesLeft < 0) {
                    break;
                }
            }
        }
        return sample;
    }

    @Override
    public IndexRows scanIndex(IndexShape index, Span span, boolean reverse, Typing typing, WorkLimits limits) {
        throw new AssertionError("an index that does not exist: " + index);
    }

    @Override
    public Rows scan(String collection, Span ids, boolean reverse, Typing typing) {
        return source.scan(collection, ids, reverse, typing);
    }

    @Override
    public long estimate(String collection, Span ids) {
        return source.estimate(collection, ids);
    }

    @Override
    public @Nullable Row find(String collection, DocumentId id, Typing typing) {
        return source.find(collection, id, typing);
    }

    @Override
    public long estimate(String collection) {
        return source.estimate(collection);
    }

    @Override
    public long count(String collection) {
        return source.count(collection);
    }

    @Override
    public @Nullable List<Value.Struct> system(String name) {
        return source.system(name);
    }

    @Override
    public List<String> systemNames() {
        return source.systemNames();
    }
}
