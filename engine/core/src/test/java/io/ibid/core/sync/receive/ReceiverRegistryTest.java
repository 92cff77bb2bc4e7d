package io.ibid.core.sync.receive;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.Blobs;
import io.ibid.core.env.Clock;
import io.ibid.core.env.Env;
import io.ibid.core.env.Links;
import io.ibid.core.env.Offload;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Randomness;
import io.ibid.core.env.Signatures;
import io.ibid.core.env.Timers;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.store.Writer;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.context.SyncConfig;
import io.ibid.core.sync.progress.MergeDeferrals;
import io.ibid.core.sync.progress.ProgressiveSync;
import io.ibid.core.sync.progress.ResumeTokenCache;
import io.ibid.core.sync.subscription.QueryKey;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import java.lang.reflect.Proxy;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeSet;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReceiverRegistryTest {
    private static final StoreId SENDER = new StoreId(1, 2);
    private static final PeerKey PEER = PeerKey.of(new byte[PeerKey.LENGTH]);

    private final List<String> calls = new ArrayList<>();
    private final List<Runnable> runningTimers = new ArrayList<>();
    private boolean isHeapFull;
    private final Timers timers = (delayMs, task) -> {
        if (isHeapFull) {
            throw new OutOfMemoryError("injected");
        }
        runningTimers.add(task);
        return () -> runningTimers.remove(task);
    };
    private final MemoryAccounts memory = MemoryAccounts.ofHeap(1 << 30);
    private final MergeDeferrals merges = new MergeDeferrals(new MemoryStorage());
    private final ProgressiveSync progressive =
            new ProgressiveSync(timers, merges, () -> {}, () -> calls.add("progressive sync ended"));
    private final ReceiverRegistry registry = new ReceiverRegistry(
            new Env(
                    recording(Clock.class, "clock"),
                    recording(Randomness.class, "randomness"),
                    timers,
                    recording(Offload.class, "offload"),
                    recording(Offload.class, "transfers"),
                    recording(Offload.class, "fsync"),
                    recording(Links.class, "links"),
                    recording(Signatures.class, "signatures"),
                    recording(Blobs.class, "blobs"),
                    new MemoryStorage(),
                    new MemoryStorage(),
                    memory),
            SyncConfig.of("t", PEER, false),
            recording(Writer.class, "writer"),
            new ResumeTokenCache(),
            progressive,
            merges);
    private final SessionContext older = recording(SessionContext.class, "older");
    private final SessionContext newer = recording(SessionContext.class, "newer");

    private <T> T recording(Class<T> type, String name) {
        return type.cast(Proxy.newProxyInstance(
                type.getClassLoader(),
                new Class<?>[] {type},
                (self, method, arguments) -> method.getName().equals("equals")
                        ? self == arguments[0]
                        : calls.add(name + " " + method.getName())));
    }

    /** A transfer that holds 100 bytes of memory until it is discarded. */
    private InterruptedTransfer transfer() {
        Segment segment = new Segment(new Blocks(registry.staging().newAllowance()), false);
        segment.add(new byte[100], Batch::new);
        return new InterruptedTransfer(PEER, Grant.UNRESTRICTED, List.of(), List.of(segment));
    }

    private long stagedBytes() {
        return memory.of(MemoryUse.SYNC_STAGING).usedBytes();
    }

    @Test
    void a_large_transfer_shares_slabs_that_count_until_their_last_block_is_freed() {
        long slabBytes = SyncThreshold.STAGING_SLAB_BYTES.value();
        StagingStorage.Allowance allowance = registry.staging().newAllowance();
        Blocks first = new Blocks(allowance);
        Blocks last = new Blocks(allowance);
        Random random = new Random(1);
        List<byte[]> added = new ArrayList<>();
        while (first.bytes() < 20 * slabBytes) {
            byte[] block = new byte[added.size() == 200 ? (int) slabBytes + 1 : random.nextInt(32 << 10)];
            random.nextBytes(block);
            added.add(block);
            first.add(block, Batch::new);
        }
        last.add(new byte[] {7}, Batch::new);

        assertThat(stagedBytes()).isBetween(first.bytes(), first.bytes() * 11 / 10);
        for (int i = 0; i < added.size(); i++) {
            assertThat(first.read(i)).isEqualTo(added.get(i));
        }
        first.release();
        assertThat(stagedBytes()).isEqualTo(slabBytes);
        assertThat(last.read(0)).containsExactly(7);
        last.release();
        assertThat(stagedBytes()).isZero();
        new Blocks(allowance).add(new byte[100], Batch::new);
        assertThat(stagedBytes()).isEqualTo(100);
    }

    /** Two sessions with one sender exist while a link is half open, or when the sender has dialed twice. */
    @ParameterizedTest
    @Tag("slow")
    @ValueSource(booleans = {true, false})
    void the_sender_is_gone_only_when_both_of_its_sessions_have_ended(boolean olderFirst) {
        registry.sessionStarted(SENDER, older);
        progressive.start(SENDER, List.of());
        registry.sessionStarted(SENDER, newer);

        registry.sessionEnded(SENDER, olderFirst ? older : newer, transfer());
        assertThat(runningTimers).isEmpty();
        assertThat(stagedBytes()).isZero();

        registry.sessionEnded(
                SENDER,
                olderFirst ? newer : older,
                new InterruptedTransfer(PEER, Grant.UNRESTRICTED, List.of(), List.of()));
        runningTimers.getFirst().run();
        assertThat(calls).containsExactly("progressive sync ended");
    }

    @Test
    void the_wait_for_a_restored_sender_ends_if_its_new_store_stays_away() {
        progressive.start(SENDER, List.of());
        registry.onStoreReplaced(SENDER, new StoreId(3, 4));
        runningTimers.getFirst().run();
        assertThat(calls).containsExactly("progressive sync ended");
    }

    @Test
    void the_session_that_reports_what_is_held_ends_the_other() {
        registry.sessionStarted(SENDER, older);
        registry.sessionStarted(SENDER, newer);
        registry.endOtherSessions(SENDER, newer);
        assertThat(calls).containsExactly("older fail");
    }

    /** Otherwise a link that breaks every second would fill the memory with what was staged each time. */
    @Test
    void no_timer_holds_a_transfer_that_was_resumed() {
        InterruptedTransfer transfer = transfer();
        for (int i = 0; i < 100; i++) {
            registry.interrupted().keep(SENDER, transfer);
            assertThat(registry.interrupted().take(SENDER)).isSameAs(transfer);
        }
        assertThat(runningTimers).isEmpty();
        assertThat(stagedBytes()).isEqualTo(100);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void a_session_uses_the_scratch_storage_only_to_wait_for_a_write_in_flight(boolean isFlushed) {
        InterruptedTransfer transfer = transfer();
        transfer.reusable().getFirst().seal(1, null, () -> isFlushed);
        registry.interrupted().keep(SENDER, transfer);
        registry.afterFlush(SENDER, newer, () -> calls.add("continued"));
        assertThat(calls).containsExactly(isFlushed ? "continued" : "offload run");
    }

    @Test
    void a_transfer_that_is_not_resumed_is_discarded_after_a_day() {
        registry.interrupted().keep(SENDER, transfer());
        runningTimers.getFirst().run();
        assertThat(stagedBytes()).isZero();
        assertThat(registry.interrupted().take(SENDER)).isNull();
    }

    @Test
    void a_second_discard_does_not_free_the_share_of_another_owner() {
        Segment segment = transfer().reusable().getFirst();
        segment.seal(1, null, () -> true);
        Segment share = segment.share();
        share.discard();

        assertThatThrownBy(share::discard).isInstanceOf(AssertionError.class).hasMessageContaining("segment 1");
        assertThat(stagedBytes()).isEqualTo(100);
    }

    @Test
    void a_session_can_end_after_a_full_heap_has_aborted_its_start() {
        registry.sessionStarted(SENDER, older);
        registry.sessionEnded(SENDER, newer, transfer());
        assertThat(stagedBytes()).isZero();
    }

    @Test
    void a_session_can_end_after_a_full_heap_has_aborted_the_release_of_its_unit() {
        ReceiveLanes lanes = newLanes();
        ReceiveLane live = lanes.open(resumeOk(0), false);
        Segment segment = transfer().reusable().getFirst();
        segment.blocks().markSaved(); // so that its release needs a timer
        live.reuse(segment, 1);
        lanes.closeUnit(cut(0), Message.NO_TAGS);
        isHeapFull = true;
        assertThatThrownBy(lanes::discardUnit).isInstanceOf(OutOfMemoryError.class);
        isHeapFull = false;

        lanes.discardUnit();
        assertThat(stagedBytes()).isZero();
    }

    @Test
    void a_session_can_end_after_a_full_heap_has_aborted_the_cut_of_a_backfill() {
        ReceiveLane lane = newLanes().open(resumeOk(1), false);
        lane.staging().setCheckpoint(new Message.LaneCheckpoint(1, null, 1, 0));
        TreeSet<QueryKey> keys = new TreeSet<>(List.of(QueryKey.EVERYTHING));
        lane.complete(keys, cut(1), Message.NO_TAGS);

        assertThat(lane.interrupt(keys)).isNull();
    }

    private ReceiveLanes newLanes() {
        return new ReceiveLanes(
                new LocalSubscriptions(SyncConfig.of("t", PEER, false), false),
                1 << 20,
                credit -> new Staging(registry.staging().newAllowance(), credit, first -> 1, () -> {}, failure -> {}));
    }

    private static Message.ResumeOk resumeOk(int lane) {
        return new Message.ResumeOk(1, lane, List.of(), List.of(), 0, 0, 0, 0);
    }

    private static Message.Cut cut(int backfillLane) {
        return new Message.Cut(1, 0, backfillLane, 0, 0, 1, 0, Message.NO_TAGS);
    }
}
