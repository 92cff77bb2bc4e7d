package io.ibid.core.live;

import io.ibid.core.query.Criterion;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.value.DocumentId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Watches the only collection of a live query, or a collection whose documents the query cannot test. */
record ObservedCollection(LiveQuery query) implements Watcher {

    @Override
    public @Nullable Typing typing() {
        return query.select().isTestable() ? query.select().typing() : null;
    }

    @Override
    public @Nullable List<Criterion> criteria() {
        return query.select().criteria();
    }

    @Override
    public void examine(long commit, long stamp, DocumentId id, @Nullable Row before, @Nullable Row after) {
        query.examine(commit, stamp, id, before, after);
    }

    @Override
    public void skip(long commit) {
        query.skip(commit);
    }
}
