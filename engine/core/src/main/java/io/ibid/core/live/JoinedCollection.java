package io.ibid.core.live;

import io.ibid.core.error.IbidException;
import io.ibid.core.query.Criterion;
import io.ibid.core.query.LiveTerm;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Typing;
import io.ibid.core.value.DocumentId;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Watches one collection for a live query that joins it with others. */
final class JoinedCollection implements Watcher {
    private final LiveQuery join;
    private final LiveTerm term;
    private final Predicate<Row> test;

    JoinedCollection(LiveQuery join, LiveTerm term) {
        this.join = join;
        this.term = term;
        this.test = term.test();
    }

    @Override
    public Typing typing() {
        return term.typing();
    }

    @Override
    public @Nullable List<Criterion> criteria() {
        return term.criteria();
    }

    @Override
    public void examine(long commit, long stamp, DocumentId id, @Nullable Row before, @Nullable Row after) {
        if (counts(after) || counts(before)) {
            join.skip(commit);
        }
    }

    private boolean counts(@Nullable Row row) {
        try {
            return row != null && test.test(row);
        } catch (IbidException failure) { // running the query will tell what is wrong
            return true;
        }
    }

    @Override
    public void skip(long commit) {
        join.skip(commit);
    }
}
