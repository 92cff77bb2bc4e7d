package io.ibid.core.live;

import io.ibid.core.query.Criterion;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.value.DocumentId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Watches the changes of one collection for a live query. Loop only. */
interface Watcher {

    /**
     * Returns the typing with which the watcher reads documents, or null if it cannot test them, so that every change
     * affects it.
     */
    @Nullable
    Typing typing();

    /** Returns criteria of which every relevant document meets at least one, or null if there are none. */
    @Nullable
    List<Criterion> criteria();

    /**
     * Examines a changed document that may be relevant.
     *
     * @param stamp identifies the change, because the predicate index may find a watcher twice
     */
    void examine(long commit, long stamp, DocumentId id, @Nullable Row before, @Nullable Row after);

    /** Handles a commit that was not examined document by document, and so may have changed any document. */
    void skip(long commit);
}
