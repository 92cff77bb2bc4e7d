package io.ibid.core.sync.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Edit;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.crdt.Slots;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.threshold.Tuning;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Entries that name only their differences from what the lane has carried. */
class EntryDifferenceTest {
    private static final DocumentKey KEY = SampleMessages.key("totals", "all");
    private static final long HOUR_MS = 3_600_000;

    private final Document document = new Document();
    private long hlc = SampleMessages.HLC;
    private long commit;

    /** One end of a session. */
    private static final class SessionEnd {
        final FrameWriter out = new FrameWriter(SampleMessages.HLC);
        final FrameReader in;
        final BaseRetention retention;

        SessionEnd(BasePool pool, ParseBudget budget) {
            in = new FrameReader(budget);
            retention = new BaseRetention(pool, out, in);
            out.add(SampleMessages.hello());
            retention.enable(0);
        }

        List<Message.Entry> receiveFrom(SessionEnd other) {
            List<Message.Entry> entries = new ArrayList<>();
            if (other.out.size() > 0) {
                in.open(other.out.take());
                for (Message message = in.next(); message != null; message = in.next()) {
                    if (message instanceof Message.Chunk chunk) {
                        entries.addAll(chunk.entries());
                    }
                }
                retention.enforceLimits();
            }
            return entries;
        }
    }

    private record TestedLink(SessionEnd sender, SessionEnd receiver) {
        TestedLink(BasePool sending, BasePool receiving) {
            this(
                    new SessionEnd(sending, ParseBudget.unlimited()),
                    new SessionEnd(receiving, ParseBudget.upTo("one message", 32 << 20)));
            settle();
        }

        TestedLink() {
            this(largePool(), largePool());
        }

        List<Message.Entry> flush(int lane) {
            List<Message.Entry> entries = new ArrayList<>();
            while (sender.out.pending(lane) > 0) {
                sender.out.add(new Message.Chunk(lane, 1, 1, Message.NO_TAGS, 16 << 10, List.of()));
                entries.addAll(receiver.receiveFrom(sender));
            }
            return entries;
        }

        /** Returns the bytes of the entry, which must decode to the delta. */
        int send(int lane, DocumentKey key, Delta delta) {
            LaneWriter writer = sender.out.lane(lane);
            int bytes = delta.isDigest() ? writer.appendDigest(key, delta.vv()) : writer.append(key, delta);
            assertThat(flush(lane)).containsExactly(new Message.Entry(key, delta));
            return bytes;
        }

        int send(Delta delta) {
            int bytes = send(0, KEY, delta);
            settle();
            return bytes;
        }

        void cut(int backfill) {
            sender.out.add(new Message.Cut(1, 0, backfill, 1, 1, 0, 0, Message.NO_TAGS));
            settle();
        }

        void settle() {
            sender.receiveFrom(receiver);
            receiver.receiveFrom(sender);
        }
    }

    private static MemoryAccount share(long bytes) {
        return MemoryAccounts.ofHeap(16 * bytes).of(MemoryUse.SYNC_BASES);
    }

    private static BasePool largePool() {
        return new BasePool(share(1 << 30));
    }

    /** Gives a counter a share of each of so many further writers. */
    private void addWriters(String field, int count) {
        Actor[] actors = new Actor[count];
        long[] hlcs = new long[count];
        Dot[] dots = new Dot[count];
        Cell[] cells = new Cell[count];
        for (int i = 0; i < count; i++) {
            actors[i] = new Actor(100 + document.vv().size() + i, 1);
            hlcs[i] = hlc += HybridClock.at(1_000);
            dots[i] = new Dot(hlc, actors[i]);
            cells[i] = new Cell.Counter(Dot.ZERO, 0, i);
        }
        Slots slots = new Slots();
        slots.append(new SlotKey(Path.of(field), FieldType.COUNTER), Slot.ofSorted(dots, cells));
        document.merge(
                new Delta(
                        VersionVector.ofSorted(actors, hlcs),
                        VersionVector.EMPTY,
                        Delta.NO_EPOCHS,
                        slots,
                        false,
                        VersionVector.EMPTY,
                        null),
                ++commit);
    }

    private Delta write(Consumer<Edit> change) {
        hlc += HybridClock.at(60_000);
        change.accept(document.edit(new Dot(hlc, new Actor(7, 7))));
        document.stamp(++commit);
        return document.extract(new Known.ByCommit(commit - 1));
    }

    private Delta increment(String field) {
        return write(edit -> edit.increment(Path.of(field), 1));
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void every_entry_decodes_to_its_delta_whatever_the_link_has_carried(boolean isTiny) {
        Tuning tiny = Tuning.production()
                .with(SyncThreshold.LANE_BASES, 3)
                .with(SyncThreshold.LANE_BASES_BYTES, 8_000)
                .with(SyncThreshold.DICTIONARY_ITEMS, 3)
                .with(SyncThreshold.DICTIONARY_VECTOR_ACTORS, 2);
        try (Tuning.Scope scope = (isTiny ? tiny : Tuning.production()).install()) {
            for (int seed = 0; seed < (Boolean.getBoolean("ibid.long") ? 200 : 10); seed++) {
                sendRandomHistories(seed);
            }
        }
    }

    private static void sendRandomHistories(int seed) {
        SplittableRandom random = new SplittableRandom(seed);
        MemoryAccount memory = share(seed % 3 == 0 ? 32 << 10 : 1 << 30);
        BasePool pool = new BasePool(memory);
        TestedLink link = new TestedLink(pool, pool);
        List<Histories> histories = List.of(new Histories(seed, 3 + seed % 9), new Histories(-seed, 4));
        for (int i = 0; i < 300; i++) {
            Delta delta = histories.get(random.nextInt(10) / 9).next();
            link.send(
                    random.nextInt(4) / 3,
                    SampleMessages.key("c", "d" + random.nextInt(5)),
                    random.nextInt(8) == 0 ? Delta.digest(delta.vv()) : delta);
            switch (random.nextInt(20)) {
                case 0 -> link.cut(1);
                case 1 -> link.sender.out.resetDictionaries();
                case 2 -> link.sender.retention.tick(i * HOUR_MS);
                case 3 -> link.receiver.retention.tick(i * HOUR_MS);
                case 4, 5, 6 -> link.settle();
                default -> {}
            }
        }
        link.sender.retention.close();
        link.receiver.retention.close();
        assertThat(memory.usedBytes()).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 1_000, 65_534})
    void an_increment_costs_tens_of_bytes_also_after_the_dictionaries_are_reset(int writers) {
        TestedLink link = new TestedLink();
        addWriters("n", writers);
        assertThat(link.send(increment("n"))).isGreaterThan(16 * writers);
        link.sender.out.resetDictionaries();
        assertThat(link.send(increment("n"))).isLessThan(40);
    }

    @Test
    void counters_of_different_writers_and_other_fields_may_change_in_any_order() {
        TestedLink link = new TestedLink();
        List.of("a", "b", "c", "never sent").forEach(field -> addWriters(field, 100));
        List.of("a", "b", "c", "a", "b").forEach(field -> link.send(increment(field)));
        for (String field : List.of("b", "a", "c", "c", "a", "b")) {
            assertThat(link.send(increment(field))).isLessThan(40);
            assertThat(link.send(write(edit -> edit.set(Path.of("note"), Value.of(field)))))
                    .isLessThan(40);
            assertThat(link.send(Delta.digest(document.vv()))).isLessThan(10);
        }
        write(edit -> edit.restart(Path.of("a"), 0)); // which this link does not carry
        link.send(increment("b"));
        assertThat(link.send(increment("b"))).isLessThan(40);
    }

    @Test
    void a_skipped_entry_leaves_the_bases_in_step() {
        TestedLink link = new TestedLink(
                new SessionEnd(largePool(), ParseBudget.unlimited()),
                new SessionEnd(largePool(), ParseBudget.upTo("one message", 2_500)));
        Histories histories = new Histories(7, 5);
        List<Boolean> skipped = new ArrayList<>();
        for (int i = 0; i < 500; i++) {
            Delta delta = histories.next();
            link.sender.out.lane(0).append(KEY, delta);
            Message.Entry entry = link.flush(0).getFirst();
            skipped.add(entry.isSkipped());
            assertThat(entry.delta()).isEqualTo(entry.isSkipped() ? Delta.digest(delta.vv()) : delta);
        }
        assertThat(skipped).containsSubsequence(true, false, true, false);
    }

    @Test
    void a_chunk_cannot_expand_without_a_bound() {
        TestedLink link = new TestedLink();
        addWriters("n", 3_000);
        link.send(increment("n"));
        LaneWriter lane = link.sender.out.lane(0);
        for (int i = 0; i < 3; i++) {
            lane.append(KEY, increment("n"));
            assertThat(lane.lastStartsChunk()).isEqualTo(i == 2);
        }
        assertThatThrownBy(() -> link.flush(0)).hasMessageContaining("name bases of more than 1048576 bytes");
    }

    @ParameterizedTest
    @CsvSource({
        "03000200, against base 2 of 1",
        "03400100, unknown kind",
        "03030100, unknown kind",
        "03120100, digest that has content",
        "0302010216, beyond the 11 items",
        "03000100014401010b00, beyond the 11 items",
        "0300010001440100012d, beyond the 11 items",
        "03000100014401000101, out of order",
        "0310010000012d, beyond the 11 items",
        "03000102000144010000, not in its version vector"
    })
    void a_malformed_difference_is_rejected(String hex, String error) {
        TestedLink link = new TestedLink();
        addWriters("n", 10);
        link.send(increment("n"));
        byte[] entry = new ByteWriter().blob(HexFormat.of().parseHex(hex)).toByteArray();
        link.receiver.in.open(
                new ByteWriter().bytes(new byte[] {0, 0x10, 8, 0}).blob(entry).toByteArray());
        assertThatThrownBy(link.receiver.in::next)
                .isInstanceOf(ProtocolException.class)
                .hasMessageContaining(error);
    }

    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void an_observer_that_lacks_a_reused_piece_decodes_again_after_a_reset(int lane) {
        TestedLink link = new TestedLink();
        addWriters("n", 100);
        link.sender.out.lane(lane).append(KEY, increment("n"));
        link.sender.out.lane(lane).skip(200);
        link.sender.out.add(new Message.Reuse(lane, true, 0, 1));
        assertThat(link.flush(lane)).isEmpty();
        link.cut(lane);
        link.sender.out.resetDictionaries();
        link.send(increment("n"));
        assertThat(link.send(increment("n"))).isLessThan(40);
    }

    @Test
    void sessions_that_send_the_same_version_share_its_memory() {
        MemoryAccount memory = share(1 << 20);
        BasePool server = new BasePool(memory);
        addWriters("n", 500);
        List<TestedLink> links = IntStream.range(0, 50)
                .mapToObj(i -> new TestedLink(server, largePool()))
                .toList();
        Delta first = increment("n");
        links.forEach(link -> link.send(first));
        Delta second = increment("n");
        assertThat(links).allMatch(link -> link.send(second) < 40);
        assertThat(memory.usedBytes())
                .isLessThan(2 * links.getFirst().receiver.in.basesBytes());
    }

    @Test
    void a_reader_that_is_short_of_memory_limits_its_senders_until_memory_is_free() {
        MemoryAccount memory = share(100_000);
        BasePool server = new BasePool(memory);
        addWriters("n", 100);
        List<TestedLink> links = IntStream.range(0, 20)
                .mapToObj(i -> new TestedLink(largePool(), server))
                .toList();
        links.forEach(link -> link.send(increment("n")));
        assertThat(memory.usedBytes()).isLessThan(100_000);
        assertThat(links.getFirst().send(increment("n"))).isLessThan(40);
        TestedLink last = links.getLast();
        assertThat(last.send(increment("n"))).isGreaterThan(1_000);

        links.subList(0, 10).forEach(link -> link.receiver.retention.close());
        last.receiver.retention.tick(1);
        last.settle();
        last.send(increment("n"));
        assertThat(last.send(increment("n"))).isLessThan(40);
    }

    @Test
    void a_sender_that_ignores_its_limit_is_disconnected_when_the_memory_is_exhausted() {
        MemoryAccount memory = share(100_000);
        TestedLink link = new TestedLink(largePool(), new BasePool(memory));
        memory.reserve(200_000 + SyncThreshold.LANE_BASES_BYTES.value());
        addWriters("n", 10);
        assertThatThrownBy(() -> link.send(increment("n"))).hasMessageContaining("more memory than is free");
        TestedLink next = new TestedLink(largePool(), new BasePool(memory));
        next.send(increment("n"));
        assertThat(next.receiver.in.basesBytes()).isZero();
    }

    @Test
    void an_unused_base_expires_at_both_ends() {
        MemoryAccount memory = share(1 << 20);
        TestedLink link = new TestedLink(new BasePool(memory), new BasePool(memory));
        addWriters("n", 10);
        link.send(increment("n"));
        link.sender.retention.tick(7 * HOUR_MS);
        assertThat(link.send(increment("n"))).isLessThan(40);
        link.sender.retention.tick(14 * HOUR_MS);
        link.sender.retention.tick(21 * HOUR_MS);
        link.settle();
        assertThat(memory.usedBytes()).isZero();
    }

    @ParameterizedTest
    @CsvSource({
        "400, LOW, 90",
        "401, MODERATE, 90",
        "601, HIGH, 90",
        "701, FULL, 50",
        "801, OVERDRAWN, 50",
        "30000000, EXHAUSTED, 50"
    })
    void the_used_part_of_the_share_decides_the_limit(long usedBytes, BasePool.Pressure pressure, long limit) {
        assertThat(BasePool.Pressure.of(usedBytes, 800)).isEqualTo(pressure);
        assertThat(BaseRetention.limitAfterGrowth(pressure, 100, 90)).isEqualTo(limit);
    }
}
