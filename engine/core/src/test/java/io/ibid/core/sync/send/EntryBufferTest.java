package io.ibid.core.sync.send;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.send.EntryBuffer.ScanProgress;
import io.ibid.core.sync.wire.ContentHash;
import io.ibid.core.sync.wire.FrameWriter;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class EntryBufferTest {
    private static final byte[] UNSIGNED = {};
    private static final Delta DELTA = Delta.digest(VersionVector.EMPTY.with(new Dot(1, Actor.ZERO)));

    private final RemoteStaging remote = new RemoteStaging();
    private final MemoryAccount memory = MemoryAccounts.ofHeap(1 << 20).of(MemoryUse.SYNC_STAGING);
    private final EntryBuffer buffer = new EntryBuffer(0, new FrameWriter(0), remote, memory);

    private static DocumentKey key(String id) {
        return new DocumentKey("cars", DocumentId.of(Value.of(id)));
    }

    private void offer(String... ids) {
        remote.on(new Message.Staged(List.of(run(ids)), List.of(), 0));
    }

    private static Message.Run run(String... ids) {
        ContentHash.OfEntries hash = new ContentHash.OfEntries();
        Stream.of(ids).forEach(id -> hash.add(key(id), DELTA, false));
        return new Message.Run(ContentHash.ofVersion(key(ids[0]), DELTA.vv()), ids.length, hash.finish());
    }

    private void scan(String... ids) {
        for (String id : ids) {
            buffer.append(key(id), DELTA, UNSIGNED);
            buffer.checkpoint(new ScanProgress(1, key(id), null));
        }
    }

    /** Otherwise a run that never matches, and that is longer than a session, stops the transfer. */
    @Test
    void entries_that_were_compared_in_vain_keep_their_checkpoints() {
        offer("a", "b", "other");
        scan("a", "b", "c");
        assertThat(buffer.hasReference()).isFalse();
        buffer.onTaken(buffer.sendableBytes() - 1);
        assertThat(buffer.takeCheckpoint()).isEqualTo(new ScanProgress(1, key("b"), null));
    }

    @Test
    void a_checkpoint_passes_a_run_only_after_its_reuse() {
        offer("b", "c");
        scan("a", "b", "c");
        buffer.onTaken(buffer.sendableBytes());
        assertThat(buffer.takeCheckpoint()).isEqualTo(new ScanProgress(1, key("a"), null));
        assertThat(buffer.isEmpty()).isFalse();
        assertThat(buffer.takeReference().isPiece()).isFalse();
        assertThat(buffer.takeCheckpoint()).isEqualTo(new ScanProgress(1, key("c"), null));
        assertThat(buffer.isEmpty()).isTrue();
    }

    @Test
    void runs_that_begin_alike_are_each_reused() {
        remote.on(new Message.Staged(List.of(run("a"), run("a", "b"), run("a", "c")), List.of(), 0));
        scan("a", "b", "a", "c", "a");
        buffer.releaseHeld();
        assertThat(Stream.generate(() -> buffer.takeReference().index()).limit(3))
                .containsExactly(1, 2, 0);
        assertThat(buffer.isEmpty()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"false, 2, 0, true", "false, 2, 1, false", "true, 64, 0, true", "true, 64, 1, false"})
    void a_run_is_compared_only_within_the_limit_which_is_lower_without_memory(
            boolean isExhausted, int entries, int shortBy, boolean isReused) {
        offer("a", "b", "c");
        scan("a");
        long entryBytes = memory.usedBytes();
        long others = isExhausted ? memory.freeBytes() : 0;
        memory.reserve(others);
        try (Tuning.Scope scope = Tuning.production()
                .with(SyncThreshold.COMPARED_RUN_BYTES, entries * entryBytes - shortBy)
                .install()) {
            scan("b", "c");
        }
        assertThat(buffer.hasReference()).isEqualTo(isReused);
        assertThat(memory.usedBytes()).isEqualTo(others);
    }

    @Test
    void the_end_of_the_session_frees_the_entries_that_are_being_compared() {
        offer("a", "b", "c");
        scan("a", "b");
        assertThat(memory.usedBytes()).isPositive();
        buffer.close();
        assertThat(memory.usedBytes()).isZero();
    }

    @Test
    void a_rewind_voids_the_checkpoints_of_entries_that_are_being_compared() {
        offer("a", "b", "c");
        scan("a", "b");
        buffer.discardCheckpoints();
        buffer.releaseHeld();
        buffer.onTaken(buffer.sendableBytes());
        assertThat(buffer.takeCheckpoint()).isNull();
    }

    @Test
    void using_a_spent_or_suspended_run_fails_an_assertion() {
        offer("a");
        RemoteStaging.OfferedRun run = remote.runsFrom(key("a"), DELTA.vv()).getFirst();
        remote.onCut(false);
        assertThatThrownBy(() -> remote.use(run))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("SUSPENDED");
        remote.onNeed();
        remote.use(run);
        assertThatThrownBy(() -> remote.use(run))
                .isInstanceOf(AssertionError.class)
                .hasMessageContaining("twice");
    }
}
