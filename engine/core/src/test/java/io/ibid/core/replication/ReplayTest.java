package io.ibid.core.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.replication.LogRecord.Claim;
import io.ibid.core.replication.LogRecord.Fragment;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.change.PartCodec;
import io.ibid.core.store.record.Keys;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import org.junit.jupiter.api.Test;

/** Each log is replayed without a restart, and with a restart after every record. */
class ReplayTest {
    private static final Claim A = new Claim(7, 0, "a");
    private static final Claim B = new Claim(8, 7, "b");

    @Test
    void the_bytes_of_records_and_positions_are_fixed() {
        assertBytes(B, "01" + "0000000000000008" + "0000000000000007" + "0162");
        assertBytes(new Fragment(7, 300, false, new byte[] {9}), "02" + "0000000000000007" + "ac02" + "09");
        assertBytes(new Fragment(7, 0, true, put('x')), "03" + "0000000000000007" + "00" + "00017800");
        try (Snapshot store = replay(Arrays.asList(A, entry(A, 0, 'x')), false).snapshot()) {
            assertThat(store.get(Keys.meta(Keys.LOG_POSITION)))
                    .asHexString()
                    .isEqualTo("02" + "0000000000000008" + "00" + "0000000000000007" + "0161" + "01" + "02");
            assertThat(LogPosition.isReplica(store)).isTrue();
        }
    }

    private static void assertBytes(LogRecord record, String hex) {
        assertThat(HexFormat.of().formatHex(record.encode())).isEqualTo(hex);
        assertThat(LogRecord.decode(record.encode()).encode()).isEqualTo(record.encode());
    }

    @Test
    void a_deposed_leaders_records_are_skipped() {
        assertKeys("xz", A, entry(A, 0, 'x'), B, entry(A, 1, 'y'), entry(B, 0, 'z'));
    }

    @Test
    void a_repeated_or_outdated_claim_deposes_nobody() {
        assertKeys("xyz", A, entry(A, 0, 'x'), A, entry(A, 1, 'y'), B, new Claim(9, 7, "late"), entry(B, 0, 'z'));
    }

    @Test
    void nothing_behind_a_gap_counts_until_the_gap_is_sent_again() {
        assertKeys("x", A, entry(A, 0, 'x'), entry(A, 2, 'z'));
        assertKeys("xyz", A, entry(A, 0, 'x'), entry(A, 2, 'z'), entry(A, 1, 'y'), entry(A, 2, 'z'));
    }

    /** The storage in memory fails if a key is put twice or removed twice around a {@code removeOnce}. */
    @Test
    void duplicates_are_applied_once() {
        Batch batch = new Batch();
        batch.removeOnce(new byte[] {'x'});
        Fragment removal = new Fragment(A.id(), 1, true, PartCodec.write(batch));
        assertKeys("", A, entry(A, 0, 'x'), entry(A, 0, 'x'), removal, removal, entry(A, 0, 'x'));
    }

    @Test
    void an_entry_counts_with_its_last_fragment_unless_a_claim_comes_between() {
        Fragment head = new Fragment(A.id(), 0, false, Arrays.copyOf(put('x'), 2));
        Fragment tail = new Fragment(A.id(), 1, true, Arrays.copyOfRange(put('x'), 2, 4));
        assertKeys("", A, head);
        assertKeys("x", A, head, null, head, A, tail);
        assertKeys("z", A, head, B, tail, entry(B, 0, 'z'));
    }

    @Test
    void a_hole_in_the_offsets_is_an_error() {
        assertThatThrownBy(() -> new Replay(LogPosition.START).read(1, A)).hasMessageContaining("compacted");
    }

    private static void assertKeys(String expected, LogRecord... log) {
        for (boolean restarts : List.of(false, true)) {
            List<String> keys = new ArrayList<>();
            try (Snapshot store = replay(Arrays.asList(log), restarts).snapshot();
                    Cursor cursor = store.scan(new byte[] {'a'}, null, false)) {
                while (cursor.next()) {
                    keys.add(Character.toString(cursor.key()[0]));
                }
            }
            assertThat(String.join("", keys)).isEqualTo(expected);
        }
    }

    private static MemoryStorage replay(List<LogRecord> log, boolean restarts) {
        MemoryStorage store = new MemoryStorage();
        for (int end = restarts ? 1 : log.size(); end <= log.size(); end++) {
            try (Snapshot before = store.snapshot()) {
                LogPosition stored = LogPosition.of(before);
                Replay replay = new Replay(stored);
                for (int offset = (int) Math.max(0, stored.offset() - 1); offset < end; offset++) {
                    replay.read(offset, log.get(offset));
                }
                store.write(replay.take());
            }
        }
        return store;
    }

    private static Fragment entry(Claim term, long sequence, char key) {
        return new Fragment(term.id(), sequence, true, put(key));
    }

    private static byte[] put(char key) {
        Batch batch = new Batch();
        batch.put(new byte[] {(byte) key}, new byte[0]);
        return PartCodec.write(batch);
    }
}
