package io.ibid.core.sync.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.send.RemoteSubscription.Phase;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * An illegal move of our own is an {@link AssertionError}; only one of the remote peer is a {@link ProtocolException}.
 */
class SendPhasesTest {
    private static final RemotePeer REMOTE = new RemotePeer(
            PeerKey.of(new byte[PeerKey.LENGTH]), new StoreId(1, 2), Grant.UNRESTRICTED, false, 0, 0, false);

    private final SendUnit unit = new SendUnit();

    private void cut(long commit, int backfillLane) {
        unit.onCut(new Message.Cut(commit, 0, backfillLane, 0, 0, 1, 0, Message.NO_TAGS), false, 0);
    }

    @Test
    void a_cut_or_an_ack_out_of_order_is_rejected() {
        unit.start(7, 0);
        cut(7, 0);
        assertThatThrownBy(() -> cut(8, 0))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("unit=AWAITING_RESPONSE cut=7 acked=0 head=7");

        unit.on(new Message.Ack(7));
        assertThatThrownBy(() -> cut(6, 0)).isInstanceOf(AssertionError.class);
        assertThatThrownBy(() -> unit.on(new Message.Ack(7))).isInstanceOf(ProtocolException.class);
    }

    @Test
    void a_backfill_is_not_synced_until_the_ack_even_if_its_cut_is_repeated_after_need() {
        unit.start(7, 0);
        unit.resumeAt(5);
        assertThat(unit.syncedUpTo()).isEqualTo(5);

        cut(7, 1);
        unit.on(new Message.Need(List.of()), 0);
        cut(7, 0);
        assertThat(unit.syncedUpTo()).isZero();

        unit.on(new Message.Ack(7));
        assertThat(unit.syncedUpTo()).isEqualTo(7);
    }

    @Test
    @Tag("slow")
    void no_cut_completes_a_subscription_that_is_reconciling() {
        RemoteSubscription subscription = new RemoteSubscription(REMOTE, 0, null, 0, 7);
        assertThat(subscription.startBackfill(7)).isTrue();
        assertThatThrownBy(() -> subscription.onCut(7))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("RECONCILING");

        subscription.finishReconciliation(7);
        assertThat(subscription.startBackfill(8)).as("reconciled a second time").isFalse();
        subscription.onCut(8);
        assertThat(subscription.phase()).isEqualTo(Phase.LIVE);
    }

    /** The publisher repeats a commit after a full heap. */
    @Test
    void the_head_may_repeat_but_never_goes_back() {
        unit.start(7, 0);
        unit.onCommit(7, true);
        assertThatThrownBy(() -> unit.onCommit(6, true))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("head=7");
        assertThatThrownBy(() -> unit.resumeAt(8)).isInstanceOf(AssertionError.class);
    }
}
