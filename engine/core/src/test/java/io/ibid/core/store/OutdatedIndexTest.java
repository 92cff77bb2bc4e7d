package io.ibid.core.store;

import static io.ibid.core.query.data.IndexShape.Kind.FULLTEXT;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.index.Index;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.store.decision.IndexWork;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.record.Keys;
import java.util.List;
import org.junit.jupiter.api.Test;

/** A full-text index with the words of release 0.4.0. Closing a store checks its entries. */
class OutdatedIndexTest {

    private static MemoryStorage outdated() {
        try (SearchedStore old = new SearchedStore(1)) {
            old.run("INSERT INTO c DOCUMENTS ({'_id': 1, 'name': 'T-Shirt'}), ({'_id': 2, 'name': 'tea'})", "");
            old.index("words", FULLTEXT, "name");
            Index index = old.store.store.head().indexes().all().getFirst();
            byte[] definition = index.encode();
            definition[definition.length - 1] = Index.FIRST_WORDS_VERSION;
            Batch batch = new Batch();
            batch.put(Keys.meta(Keys.INDEXES, index.number()), definition);
            Metadata.putFormat(batch, Index.FIRST_WORDS_VERSION);
            MemoryStorage storage = old.store.storage.fork();
            storage.write(batch);
            return storage;
        }
    }

    private static List<Index.State> storedStates(MemoryStorage storage) {
        try (TestStore store = new TestStore(1, storage.fork())) {
            return store.store.head().indexes().all().stream().map(Index::state).toList();
        }
    }

    @Test
    void searches_and_joins_are_right_after_a_crash_at_each_step_of_the_rebuild() {
        MemoryStorage storage = outdated();
        for (int step = 0; step < 10; step++) {
            try (SearchedStore store = new SearchedStore(new TestStore(1, storage))) {
                assertThat(store.run("SELECT _id FROM c WHERE MATCH(name, :q)", "tshirt"))
                        .hasSize(1 + step % 2);
                assertThat(store.run("SELECT b._id FROM c a JOIN c b ON MATCH(b.name, a.name) WHERE a._id = 1", ""))
                        .hasSize(1 + step % 2);
                store.run("UPDATE c SET name = :q WHERE _id = 2", step % 2 == 0 ? "t-shirt" : "tea");
                if (step == 1) {
                    store.store.write(IndexWork.replaceOutdated(store.store.store.head()));
                } else {
                    store.store.work(1, 1);
                }
                storage = store.store.storage.fork();
            }
        }
        assertThat(storedStates(storage)).containsExactly(new Index.Ready());
    }
}
