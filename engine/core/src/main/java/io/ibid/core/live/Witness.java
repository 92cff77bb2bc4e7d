package io.ibid.core.live;

import io.ibid.core.query.Criterion;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.value.DocumentId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Looks at the changes of one collection for a live query. Confinement: loop. */
interface Witness {

    /** How it reads documents; null: it cannot tell anything of them, so every change counts. */
    @Nullable
    Typing typing();

    /** The criteria of which a document meets one at least that counts; null when there are none. */
    @Nullable
    List<Criterion> criteria();

    /**
     * A document that may count was changed by a commit.
     *
     * @param stamp another one for each change: the index may find a witness twice
     */
    void examine(long commit, long stamp, DocumentId id, @Nullable Row before, @Nullable Row after);

    /** A commit was not examined document by document: anything may have changed. */
    void skip(long commit);
}
