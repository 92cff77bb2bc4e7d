package io.ibid.core.sync.send;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.wire.Message;
import java.util.List;
import java.util.stream.LongStream;
import org.junit.jupiter.api.Test;

/** The subscriptions 1, 2 and 3 have no lane, and the resume token is at commit 10. */
class ResumePlanTest {
    private static final RemotePeer REMOTE = new RemotePeer(
            PeerKey.of(new byte[PeerKey.LENGTH]), new StoreId(1, 2), Grant.UNRESTRICTED, false, 0, 0, false);
    private static final long INVALID = 99;

    private List<Long> completeInToken = List.of();
    private boolean wasReset;
    private boolean hasReopened;

    private boolean isFindingUnlisted;

    private static Message.BackfillOffer offer(long commit, Long... queries) {
        return new Message.BackfillOffer(
                List.of(queries), new Message.LaneCheckpoint(commit, null, commit, 0), Message.NO_TAGS, List.of());
    }

    private List<String> plan(Message.BackfillOffer... offers) {
        Message.Resume resume = new Message.Resume(
                new StoreId(3, 4), 10, 0, completeInToken, Message.NO_TAGS, List.of(), List.of(offers));
        List<RemoteSubscription> waiting = LongStream.rangeClosed(1, 3)
                .mapToObj(id -> new RemoteSubscription(REMOTE, id, null, 0, 20))
                .toList();
        return new ResumePlan(
                        resume,
                        List.of(),
                        waiting,
                        wasReset,
                        hasReopened,
                        isFindingUnlisted,
                        (offer, members) -> offer.checkpoint().commit() != INVALID)
                .lanes().stream()
                        .map(start -> start.lane() + " "
                                + start.joining().stream()
                                        .map(RemoteSubscription::id)
                                        .toList() + " " + start.reason() + " " + start.offer())
                        .toList();
    }

    @Test
    void the_live_lane_continues_only_from_a_valid_checkpoint_after_the_token() {
        assertThat(plan(offer(5, 1L), offer(11))).startsWith("LIVE [] CHECKPOINT 2");
        assertThat(plan(offer(10), offer(INVALID))).startsWith("LIVE [] NO_VALID_CHECKPOINT 0");
    }

    @Test
    void only_a_valid_backfill_gets_its_own_lane() {
        assertThat(plan(offer(5, 2L), offer(INVALID, 1L), offer(6, 2L), offer(7, 3L, 4L)))
                .containsExactly(
                        "LIVE [] NO_VALID_CHECKPOINT 0",
                        "BACKFILL [2] CHECKPOINT 1",
                        "BACKFILL [1, 3] NO_VALID_CHECKPOINT 0");
    }

    @Test
    void subscriptions_that_have_shared_a_backfill_stay_together() {
        assertThat(plan(offer(5, 1L), offer(INVALID, 1L, 2L, 3L)))
                .containsExactly("LIVE [] NO_VALID_CHECKPOINT 0", "BACKFILL [1, 2, 3] NO_VALID_CHECKPOINT 0");
        assertThat(plan(offer(5, 2L), offer(6, 2L, 3L)))
                .containsExactly(
                        "LIVE [] NO_VALID_CHECKPOINT 0",
                        "BACKFILL [2, 3] CHECKPOINT 2",
                        "BACKFILL [1] NO_VALID_CHECKPOINT 0");
    }

    @Test
    void a_cancelled_subscription_does_not_keep_a_backfill_from_resuming() {
        assertThat(plan(offer(5, 3L), offer(6, 3L, 4L))).contains("BACKFILL [3] CHECKPOINT 1");
    }

    @Test
    void an_opened_scope_puts_all_backfills_on_its_lane() {
        hasReopened = true;
        assertThat(plan(offer(11), offer(5, 1L)))
                .containsExactly("LIVE [] SCOPE_OPENED 0", "REOPENED [1, 2, 3] SCOPE_OPENED 0");
    }

    @Test
    void after_the_reset_of_a_complete_subscription_all_backfills_share_one_lane() {
        wasReset = true;
        completeInToken = List.of(1L);
        assertThat(plan(offer(11), offer(5, 2L)))
                .containsExactly("LIVE [] TOKEN_RESET 0", "BACKFILL [1, 2, 3] NO_VALID_CHECKPOINT 0");
        Message.BackfillOffer ofAll = offer(5, 1L, 2L, 3L);
        assertThat(plan(ofAll)).containsExactly("LIVE [] TOKEN_RESET 0", "BACKFILL [1, 2, 3] CHECKPOINT 1");
        isFindingUnlisted = true;
        assertThat(plan(ofAll)).endsWith("BACKFILL [1, 2, 3] MUST_RECONCILE 0");
    }
}
