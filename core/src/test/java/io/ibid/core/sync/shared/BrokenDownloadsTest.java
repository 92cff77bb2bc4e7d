package io.ibid.core.sync.shared;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.store.record.StoreId;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class BrokenDownloadsTest {
    private static final StoreId SUPPLIER = new StoreId(1, 2);

    private final List<Runnable> waiting = new ArrayList<>();
    private final Timers timers = (delayMs, task) -> {
        waiting.add(task);
        return () -> waiting.remove(task);
    };
    private final Scratch scratch = new Scratch(
            new MemoryStorage(),
            (work, done) -> {
                work.run();
                done.accept(null);
            },
            SyncConfig.of("t", PeerKey.of(new byte[PeerKey.LENGTH]), false),
            MemoryAccounts.ofHeap(1 << 30).of(MemoryUse.SYNC_STAGING));
    private final InterruptedBackfills broken = new InterruptedBackfills(scratch, timers);
    private final List<String> discarded = new ArrayList<>();

    /** A link that breaks every second would else fill the memory with what was staged each time. */
    @Test
    void what_was_taken_up_again_is_held_by_nothing() {
        for (int i = 0; i < 100; i++) {
            broken.leave(SUPPLIER, any -> discarded.add("download"));
            assertThat(broken.take(SUPPLIER)).hasSize(1);
        }
        assertThat(waiting).isEmpty();
        assertThat(discarded).isEmpty();
    }

    @Test
    void what_nobody_takes_up_is_discarded_after_a_day() {
        broken.leave(SUPPLIER, any -> discarded.add("download"));
        waiting.getFirst().run();
        assertThat(discarded).containsExactly("download");
        assertThat(broken.take(SUPPLIER)).isEmpty();
    }
}
