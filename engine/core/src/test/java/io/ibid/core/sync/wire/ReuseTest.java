package io.ibid.core.sync.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HexFormat;
import java.util.List;
import java.util.SplittableRandom;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ReuseTest {
    private static byte[] entry(int bytes, long seed) {
        byte[] body = new byte[bytes];
        new SplittableRandom(seed).nextBytes(body);
        return new ByteWriter().blob(body).toByteArray();
    }

    private static List<ContentHash> hashes(byte[] bytes, int end) {
        return Piece.cut(bytes, 0, end).stream().map(Piece::hash).toList();
    }

    @ParameterizedTest
    @Tag("slow")
    @ValueSource(ints = {40_000, 1_500_000, 16_000_000})
    void the_start_of_an_entry_has_the_first_pieces_of_the_whole(int bytes) {
        byte[] entry = entry(bytes, 1);
        List<ContentHash> whole = hashes(entry, entry.length);
        List<ContentHash> half = hashes(entry, entry.length / 2);
        assertThat(whole).hasSizeBetween(50, 256).startsWith(half.toArray(ContentHash[]::new));
    }

    @Test
    void bytes_that_are_inserted_change_few_pieces() {
        byte[] entry = entry(1_500_000, 2);
        byte[] longer = new ByteWriter()
                .bytes(entry, 0, 10)
                .text("a new field")
                .bytes(entry, 10, entry.length - 10)
                .toByteArray();
        List<ContentHash> changed = new ArrayList<>(hashes(longer, longer.length));
        changed.removeAll(hashes(entry, entry.length));
        assertThat(changed).hasSizeBetween(1, 3);
    }

    @Test
    void the_bytes_of_the_messages_are_fixed() {
        ContentHash hash = new ContentHash(1, 2);
        List<Message> messages = List.of(
                new Message.Staged(List.of(new Message.Run(3, 4, hash)), List.of(hash), 0),
                new Message.Reuse(1, true, 5, 6));
        String hex = "00000000000000010000000000000002";
        String frame = "0010" + "8a27" + "01" + "00000003" + "04" + hex + "01" + hex + "8b03" + "090506";
        FrameWriter writer = FrameTest.greeting();
        messages.forEach(writer::add);
        assertThat(HexFormat.of().formatHex(writer.take())).isEqualTo(frame);
        assertThat(FrameTest.read(FrameTest.greeted(), HexFormat.of().parseHex(frame)))
                .isEqualTo(messages);
    }

    private static List<Message> readStaged(int runs, int pieces) {
        ContentHash hash = new ContentHash(1, 2);
        FrameWriter writer = FrameTest.greeting();
        writer.add(new Message.Staged(
                Collections.nCopies(runs, new Message.Run(3, 4, hash)), Collections.nCopies(pieces, hash), 0));
        return FrameTest.read(FrameTest.greeted(), writer.take());
    }

    @Test
    void staged_may_name_runs_and_pieces_up_to_their_limits() {
        int runs = SyncThreshold.REUSABLE_SEGMENTS.intValue();
        assertThat(readStaged(runs, Limits.STAGED_PIECES)).hasSize(1);
        assertThatThrownBy(() -> readStaged(runs + 1, 0)).hasMessageContaining("2049 runs, and the limit is 2048");
        assertThatThrownBy(() -> readStaged(0, Limits.STAGED_PIECES + 1))
                .hasMessageContaining("2049 pieces, and the limit is 2048");
    }

    @Test
    void a_run_of_no_entries_is_rejected() {
        FrameWriter writer = FrameTest.greeting();
        writer.add(new Message.Staged(List.of(new Message.Run(3, 0, new ContentHash(1, 2))), List.of(), 0));
        assertThatThrownBy(() -> FrameTest.read(FrameTest.greeted(), writer.take()))
                .hasMessageContaining("a run of no entries");
    }

    private static Message.Chunk chunkWithBaseline(long baseline, long checkedAt) {
        DocumentKey key = new DocumentKey("c", DocumentId.of(Value.of("a")));
        Message.LaneCheckpoint checkpoint =
                new Message.LaneCheckpoint(5, key, 9, 7, new Message.ScanPosition(checkedAt, key), baseline);
        return new Message.Chunk(1, 1, 9, Message.NO_TAGS, 0, List.of(), checkpoint);
    }

    @Test
    void the_bytes_of_a_baseline_are_fixed() {
        Message.Chunk chunk = chunkWithBaseline(2, 3);
        Message.BackfillOffer offer =
                new Message.BackfillOffer(List.of(1L), chunk.checkpoint(), Message.NO_TAGS, List.of());
        List<Message> messages = List.of(
                chunk,
                new Message.Staged(List.of(), List.of(), 2),
                new Message.Resume(
                        StoreId.of(new byte[StoreId.LENGTH]),
                        1,
                        2,
                        List.of(),
                        Message.NO_TAGS,
                        List.of(),
                        List.of(offer)));
        FrameWriter writer = FrameTest.greeting();
        messages.forEach(writer::add);
        byte[] frame = writer.take();
        assertThat(FrameTest.read(FrameTest.greeted(), frame)).isEqualTo(messages);
        assertThat(HexFormat.of().formatHex(frame))
                .startsWith("0010" + "08f1911304000001630261610000000702010300" + "8a03000002")
                .endsWith("050701" + "0900000007" + "0201" + "03" + "0000");
    }

    @Test
    void a_position_before_the_baseline_is_rejected() {
        FrameWriter writer = FrameTest.greeting();
        writer.add(chunkWithBaseline(4, 3));
        assertThatThrownBy(() -> FrameTest.read(FrameTest.greeted(), writer.take()))
                .hasMessageContaining("checked at 3, before its baseline 4");
    }

    @Test
    void the_bytes_of_a_checked_position_are_fixed() {
        Message.ScanPosition checked = new Message.ScanPosition(3, new DocumentKey("c", DocumentId.of(Value.of("a"))));
        Message.LaneCheckpoint checkpoint =
                new Message.LaneCheckpoint(5, new DocumentKey("c", DocumentId.of(Value.of("b"))), 9, 7, checked, 0);
        List<Message> messages = List.of(
                new Message.Chunk(1, 1, 9, Message.NO_TAGS, 0, List.of(), checkpoint),
                new Message.Resume(
                        StoreId.of(new byte[StoreId.LENGTH]),
                        1,
                        2,
                        List.of(),
                        Message.NO_TAGS,
                        List.of(),
                        List.of(new Message.BackfillOffer(List.of(1L), checkpoint, Message.NO_TAGS, List.of()))));
        FrameWriter writer = FrameTest.greeting();
        messages.forEach(writer::add);
        byte[] frame = writer.take();
        assertThat(FrameTest.read(FrameTest.greeted(), frame)).isEqualTo(messages);
        assertThat(HexFormat.of().formatHex(frame))
                .isEqualTo(
                        "00100871911304000001630261620000000702000102616100030900000000000000000000000000000000010000000200010101050301090000000702020000");
    }
}
