package io.ibid.core.crdt;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import org.junit.jupiter.api.Test;

final class ForkTest {
    private static final Actor ANN = new Actor(1, 1);

    private static void insert(Document document, long atMs) {
        Edit edit = document.edit(new Dot(HybridClock.at(atMs), ANN));
        edit.insert(/* hideHusks= */ true);
        edit.set(Path.of("role"), Value.of("admin"));
        document.stamp(atMs);
    }

    @Test
    void an_insert_after_an_undone_one_is_no_fork_for_a_peer_that_has_purged_the_undo() {
        Document server = new Document();
        insert(server, 1_000);
        Mistake mistake = new Mistake();
        mistake.add(new Document(), server.copy(), /* isLocal= */ false, server::vv);
        assertThat(mistake.undo(server, anyToken -> true)).isTrue();
        Document device = server.copy();
        assertThat(server.reapTombs(2_000, 0)).isPositive();
        insert(device, 3_000);

        MergeOutcome outcome = server.merge(device.extract(Known.NOTHING), 3_000);

        assertThat(outcome.isForked()).isFalse();
        assertThat(server.exists()).isTrue();
        assertThat(server.vv()).isEqualTo(device.vv());
    }
}
