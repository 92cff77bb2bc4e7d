package io.ibid.core.query.data;

import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A source that holds only husks, for the directive {@code #husks}. It offers no indexes, because their entries for
 * husks stand among those of all documents.
 *
 * @param all shows the husks beside the documents
 * @param limits checked while documents are skipped
 */
public record HuskSource(Source all, WorkLimits limits) implements Source {

    @Override
    public Rows scan(String collection, Span ids, boolean reverse, Typing typing) {
        Rows rows = all.scan(collection, ids, reverse, typing);
        return new Rows() {
            @Override
            public @Nullable Row next() {
                return all.mayHaveHusks(collection) ? rows.next(HuskSource.this::isHusk) : null;
            }

            @Override
            public void close() {
                rows.close();
            }
        };
    }

    private boolean isHusk(Row row) {
        limits.check();
        return row.isHusk();
    }

    @Override
    public @Nullable Row find(String collection, DocumentId id, Typing typing) {
        Row row = all.find(collection, id, typing);
        return row != null && row.isHusk() ? row : null;
    }

    @Override
    public long count(String collection) {
        long count = 0;
        try (Rows rows = scan(collection, Typing.FLEXIBLE)) {
            while (rows.next() != null) {
                count++;
            }
        }
        return count;
    }

    @Override
    public IndexCatalogue indexes() {
        return IndexCatalogue.EMPTY;
    }

    @Override
    public IndexRows scanIndex(IndexShape index, Span span, boolean reverse, Typing typing, WorkLimits limits) {
        throw new AssertionError("not an index of this source: " + index);
    }

    @Override
    public long estimate(String collection) {
        return all.estimate(collection);
    }

    @Override
    public long estimate(String collection, Span ids) {
        return all.estimate(collection, ids);
    }

    @Override
    public boolean hasOnlyOffset(IndexShape index, Span span, int minutes, WorkLimits limits) {
        return all.hasOnlyOffset(index, span, minutes, limits);
    }

    @Override
    public long estimate(IndexShape index, Span span) {
        return all.estimate(index, span);
    }

    @Override
    public @Nullable List<Value.Struct> system(String name) {
        return all.system(name);
    }

    @Override
    public List<String> systemNames() {
        return all.systemNames();
    }
}
