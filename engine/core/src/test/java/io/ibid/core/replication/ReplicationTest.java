package io.ibid.core.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.env.Clock;
import io.ibid.core.env.Randomness;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;

class ReplicationTest {
    private static final byte[] KEY = {'x'};

    private final List<byte[]> log = new ArrayList<>();
    private final Server a = new Server("a");
    private final Server b = new Server("b");
    private long nowMs;
    private long claims;

    @Test
    void a_group_commit_reaches_the_store_only_when_it_is_read_back() {
        Term term = a.lead();
        term.write(put(1));
        term.write(put(2));
        long ticket = term.flush();
        assertThat(log).hasSize(2);
        assertThat(term.isDurable(ticket)).isFalse();
        assertThat(value(term.snapshot())).containsExactly(2);
        assertThat(value(a.store.snapshot())).isNull();

        a.read();
        assertThat(term.isDurable(ticket)).isTrue();
        assertThat(value(a.store.snapshot())).containsExactly(2);
    }

    @Test
    void a_batch_that_nobody_waits_for_is_sent_after_a_while() {
        a.lead().write(put(1));
        nowMs += 100;
        a.protocol.tick();
        b.read();
        assertThat(value(b.store.snapshot())).containsExactly(1);
    }

    @Test
    void a_barrier_needs_a_record_that_was_sent_after_its_mark() {
        Term term = a.lead();
        term.write(put(1));
        term.flush();
        long mark = term.mark();
        assertThat(term.passesBarrier(mark)).isFalse();
        a.read();
        assertThat(term.passesBarrier(mark)).isFalse();
        a.read();
        assertThat(term.passesBarrier(mark)).isTrue();
        assertThat(log).hasSize(3);
    }

    @Test
    void a_deposed_leader_keeps_only_what_was_confirmed_before_the_claim() {
        Term stale = a.lead();
        long mark = stale.mark();
        stale.write(put(1));
        long before = stale.flush();
        Term next = b.lead();
        stale.write(put(2));
        long behind = stale.flush();
        Batch other = new Batch();
        other.put(new byte[] {'y'}, new byte[0]);
        next.write(other);
        next.flush();

        a.read();
        assertThat(stale.isDurable(before)).isTrue();
        assertThat(stale.passesBarrier(mark)).isTrue();
        assertCode(() -> stale.isDurable(behind), ErrorCode.CLUSTER_OUTCOME_UNKNOWN);
        assertCode(() -> stale.passesBarrier(stale.mark()), ErrorCode.CLUSTER_UNAVAILABLE);
        assertCode(() -> stale.write(put(3)), ErrorCode.CLUSTER_UNAVAILABLE);
        try (Snapshot frozen = stale.snapshot()) {
            assertThat(frozen.get(new byte[] {'y'})).isNull();
        }
        assertThat(value(a.store.snapshot())).containsExactly(1);
        a.protocol.stepDown();
        a.store.close(); // fails if a snapshot is left open
    }

    @Test
    void a_leader_that_has_timed_out_claims_again_unless_it_has_a_successor() {
        timeOut(a.lead());
        a.read();
        assertThat(a.protocol.term().number()).isEqualTo(2);

        Term second = a.protocol.term();
        Term successor = b.lead();
        timeOut(second);
        a.read();
        a.protocol.tick();
        b.read();
        assertThat(a.protocol.isCandidate()).isFalse();
        assertThat(successor.endReason()).isNull();
    }

    private void timeOut(Term term) {
        term.passesBarrier(term.mark());
        nowMs += 10_000;
        a.protocol.tick();
        assertThat(term.endReason()).contains("confirmed nothing for 10000 ms");
        a.protocol.stepDown();
        a.protocol.tick();
    }

    @Test
    void a_claim_that_arrives_after_the_claimant_has_resigned_is_withdrawn() {
        a.protocol.lead();
        a.protocol.tick();
        a.protocol.resign();
        a.read();
        a.protocol.tick();
        b.read();
        assertThat(a.protocol.term()).isNull();
        assertThat(b.protocol.position().term()).isOne();
        assertThat(b.protocol.leader()).isNull();
    }

    @Test
    void a_lost_record_is_sent_again_with_backoff() {
        Term term = a.lead();
        a.appendedAtMs.clear();
        a.losesRecords = true;
        term.write(put(1));
        long ticket = term.flush();
        a.tickFor(7_000);
        a.losesRecords = false;
        a.tickFor(1_000);
        a.read();

        assertThat(a.appendedAtMs).containsExactly(0L, 500L, 1_500L, 3_500L, 7_500L);
        assertThat(term.isDurable(ticket)).isTrue();
    }

    @Test
    void a_record_that_is_on_its_way_to_the_log_or_back_is_not_sent_again() {
        Term term = a.lead();
        term.write(put(1));
        term.flush();
        a.isSending = true;
        a.tickFor(4_000);
        a.isSending = false;
        a.tickFor(4_000);

        assertThat(log).hasSize(2);
    }

    @Test
    void a_deposed_leader_drops_its_unsent_records() {
        a.lead();
        b.lead();
        assertThat(a.discards).isZero();
        a.read();
        assertThat(a.discards).isOne();
    }

    @Test
    void a_leader_a_claimant_and_a_follower_reconnect_after_ten_seconds_of_silence() {
        timeOut(a.lead());
        a.isSending = true;
        a.tickFor(9_900);
        a.protocol.logReaches(0);
        assertThat(a.reconnects).containsExactly("its log has confirmed nothing for 10000 ms");
        a.tickFor(100);
        assertThat(a.reconnects).last().isEqualTo("its log has not shown its CLAIM for 10000 ms");
        assertThat(a.appendedAtMs).last().isEqualTo(nowMs);

        b.read();
        b.tickFor(9_000);
        b.protocol.logReaches(log.size());
        b.tickFor(9_000);
        assertThat(b.reconnects).isEmpty();
        b.protocol.logReaches(log.size() + 1);
        b.tickFor(1_000);
        assertThat(b.reconnects).containsExactly("its log has not responded for 10000 ms");
        assertThat(b.protocol.isCutOff()).isTrue();
        b.protocol.logReaches(0);
        assertThat(b.protocol.isCutOff()).as("it still lags").isTrue();
        log.add(null);
        b.read();
        assertThat(b.protocol.isCutOff()).isFalse();
    }

    private static void assertCode(Runnable call, ErrorCode code) {
        assertThatThrownBy(call::run)
                .isInstanceOfSatisfying(
                        IbidException.class, e -> assertThat(e.code()).isEqualTo(code));
    }

    private static Batch put(int value) {
        Batch batch = new Batch();
        batch.put(KEY, new byte[] {(byte) value});
        return batch;
    }

    private static byte[] value(Snapshot snapshot) {
        try (snapshot) {
            return snapshot.get(KEY);
        }
    }

    private final class Server implements Clock, Randomness, LogClient {
        final MemoryStorage store = new MemoryStorage();
        final Replication protocol;
        final List<Long> appendedAtMs = new ArrayList<>();
        final List<String> reconnects = new ArrayList<>();
        boolean losesRecords;
        boolean isSending;
        int discards;
        private int appendedEnd;
        private int offset;

        Server(String address) {
            protocol = new Replication(address, this, this, this);
            protocol.attach(store, 0, 0);
        }

        Term lead() {
            read();
            protocol.lead();
            protocol.tick();
            read();
            return protocol.term();
        }

        /** Reads the records that the log holds now. */
        void read() {
            for (int end = log.size(); offset < end; offset++) {
                protocol.read(offset, log.get(offset));
            }
            store.write(protocol.takeWrites());
            protocol.applied();
        }

        void tickFor(long ms) {
            for (long end = nowMs + ms; nowMs < end; ) {
                nowMs += 100;
                protocol.tick();
            }
        }

        @Override
        public void append(byte[] record) {
            appendedAtMs.add(nowMs);
            if (!losesRecords) {
                log.add(record);
                appendedEnd = log.size();
            }
        }

        @Override
        public boolean isSettledBefore(long readOffset) {
            return !isSending && appendedEnd <= readOffset;
        }

        @Override
        public void discardUnsent() {
            discards++;
        }

        @Override
        public void reconnect(String reason) {
            reconnects.add(reason);
        }

        @Override
        public long wallMs() {
            return nowMs;
        }

        @Override
        public long monotonicMs() {
            return nowMs;
        }

        @Override
        public void fill(byte[] bytes) {
            throw new UnsupportedOperationException();
        }

        @Override
        public long below(long bound) {
            return claims++;
        }
    }
}
