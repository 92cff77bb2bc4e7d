package io.ibid.core.store;

import static io.ibid.core.store.TestStore.set;
import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.store.image.CommitChain;
import io.ibid.core.store.read.Published;
import java.util.ArrayList;
import java.util.List;
import java.util.OptionalInt;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

class CommitChainTest {

    @Test
    @Tag("slow")
    void every_commit_keeps_four_bytes_of_its_link_across_folded_blocks() {
        try (TestStore store = new TestStore(1)) {
            store.upsert("{\"_id\":\"x\",\"n\":0}");
            List<Integer> tails = new ArrayList<>(List.of(0));
            tails.add(CommitChain.tail(store.store.written().image().head().link()));
            for (int i = 2; i <= 3 * CommitChain.BLOCK + 5; i++) {
                store.update("x", set("n", "" + i));
                tails.add(CommitChain.tail(store.store.written().image().head().link()));
            }
            try (Published published = store.store.published()) {
                for (int i = 0; i < tails.size(); i++) {
                    assertThat(published.chainTail(i)).isEqualTo(OptionalInt.of(tails.get(i)));
                }
                assertThat(published.chainTail(tails.size())).isEmpty();
                assertThat(published.chainTail(-1)).isEmpty();
            }
            assertThat(tails).doesNotHaveDuplicates();
            assertThat(store.storage.size()).as("blocks, not entries").isLessThan(60);
        }
    }

    @Test
    void two_stores_that_part_differ_from_there_on() {
        try (TestStore store = new TestStore(1)) {
            store.upsert("{\"_id\":\"x\"}");
            try (TestStore copy = new TestStore(1, store.storage.fork())) {
                store.clock.nowMs += 5;
                store.upsert("{\"_id\":\"y\"}");
                copy.clock.nowMs += 9;
                copy.upsert("{\"_id\":\"y\"}");
                try (Published one = store.store.published();
                        Published two = copy.store.published()) {
                    assertThat(one.chainTail(1)).isEqualTo(two.chainTail(1));
                    assertThat(one.chainTail(2)).isNotEqualTo(two.chainTail(2));
                }
            }
        }
    }

    @Test
    void skipped_commit_numbers_get_the_link_of_the_next_commit() {
        byte[] link = new byte[CommitChain.LINK_BYTES];
        try (var storage = new io.ibid.core.storage.MemoryStorage()) {
            long[] commits = {1, 2, 5, 1023, 1024, 1030, 2047, 2049, 6144, 9000};
            int[] tails = new int[commits.length];
            long previous = 0;
            for (int i = 0; i < commits.length; i++) {
                byte[] next = CommitChain.next(link, commits[i], 77, 0);
                var batch = new io.ibid.core.storage.Batch();
                try (var snapshot = storage.snapshot()) {
                    CommitChain.append(batch, snapshot, previous, link, commits[i], next);
                }
                storage.write(batch);
                tails[i] = CommitChain.tail(next);
                link = next;
                previous = commits[i];
            }
            try (var snapshot = storage.snapshot()) {
                for (int i = 0; i < commits.length; i++) {
                    for (long number = i == 0 ? 1 : commits[i - 1] + 1; number <= commits[i]; number++) {
                        assertThat(CommitChain.tail(snapshot, number)).hasValue(tails[i]);
                    }
                }
                assertThat(CommitChain.tail(snapshot, previous + 1)).isEmpty();
            }
        }
    }
}
