package io.ibid.core.database;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.store.Decided;
import io.ibid.core.value.Path;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Tests the result of {@code CREATE INDEX} when its leader's term ends. */
class IndexingTermTest {
    private static final Decided DURABLE = new Decided.NothingToDo(0);
    private static final Decided DEPOSED =
            new Decided.Failed(new IbidException(ErrorCode.CLUSTER_UNAVAILABLE, "deposed"));

    @Test
    void only_an_index_whose_definition_was_refused_is_said_to_have_had_no_effect() {
        assertThat(failuresOfCreate(DEPOSED)).containsExactly(ErrorCode.CLUSTER_UNAVAILABLE);
        assertThat(failuresOfCreate(DURABLE, DEPOSED)).containsExactly(ErrorCode.CLUSTER_OUTCOME_UNKNOWN);
    }

    private static List<ErrorCode> failuresOfCreate(Decided... outcomes) {
        Iterator<Decided> writes = List.of(outcomes).iterator();
        List<ErrorCode> failures = new ArrayList<>();
        new Indexing((decision, done) -> done.accept(writes.next()), (delayMs, task) -> () -> {})
                .create(
                        new IndexShape("things", "by_n", List.of(new IndexShape.Key(Path.of("n"), false)), true),
                        false,
                        failure -> failures.add(((IbidException) failure).code()));
        return failures;
    }
}
