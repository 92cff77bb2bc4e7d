package io.ibid.core.live;

import io.ibid.core.query.Criterion;
import io.ibid.core.query.data.Navigation;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.query.function.Truth;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Makes a live query check its aliases again, when a collection that may have been empty gets a document without a
 * doubtful field. A condition with a forgotten alias rejects every document, so no other watcher would notice that.
 */
final class AliasWatcher implements Watcher {
    private final LiveQuery query;
    private final String collection;
    private final Path field;

    /** Whether the collection is known to have had a readable document. */
    private boolean hasSeenDocument;

    AliasWatcher(LiveQuery query, String collection, Path field) {
        this.query = query;
        this.collection = collection;
        this.field = field;
    }

    @Override
    public Typing typing() {
        return Typing.FLEXIBLE;
    }

    @Override
    public @Nullable List<Criterion> criteria() {
        return null;
    }

    @Override
    public void examine(long commit, long stamp, DocumentId id, @Nullable Row before, @Nullable Row after) {
        if (!hasSeenDocument && after != null && query.select().statement().mayRead(collection, after)) {
            hasSeenDocument = true;
            if (before == null && Truth.isMissing(Navigation.field(after, field))) {
                query.skip(commit);
            }
        }
    }

    @Override
    public void skip(long commit) {
        query.skip(commit);
    }
}
