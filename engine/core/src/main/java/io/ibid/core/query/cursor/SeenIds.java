package io.ibid.core.query.cursor;

import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.expression.Scope;
import io.ibid.core.value.DocumentId;
import java.util.LinkedHashSet;
import java.util.Set;

/** A set of ids that lets each document pass once. */
final class SeenIds implements IdFilter {
    private final Scope scope;
    private final Set<DocumentId> ids = new LinkedHashSet<>();
    private long bytes;

    SeenIds(Scope scope) {
        this.scope = scope;
    }

    @Override
    public boolean accepts(DocumentId id) {
        if (!ids.add(id)) {
            return false;
        }
        long more = 4 * Sizes.OBJECT + Sizes.of(id.value());
        bytes += more;
        scope.memory()
                .grow(
                        more,
                        "scanning several index ranges",
                        "narrow the WHERE clause or forbid indexes with #disable_index_scan");
        return true;
    }

    /** Empties the set and releases its memory, as the inner side of a join must for each outer row. */
    void clear() {
        ids.clear();
        if (bytes > 0) {
            scope.memory().shrink(bytes);
            bytes = 0;
        }
    }

    boolean contains(DocumentId id) {
        return ids.contains(id);
    }
}
