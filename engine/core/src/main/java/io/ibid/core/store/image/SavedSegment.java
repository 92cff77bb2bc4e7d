package io.ibid.core.store.image;

import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The row that describes received changes which a peer has not applied yet, and keeps across a restart. Each of their
 * blocks has a row of its own.
 *
 * @param isPartialEntry whether the segment's one block is the beginning of an entry
 * @param baseline that of the sender's scan; 0 for none. It has an optional row beside those of the blocks
 */
@SuppressWarnings("ArrayRecordComponent")
public record SavedSegment(
        long id, StoreId sender, byte[] peerKey, boolean isPartialEntry, int blocks, long bytes, long baseline) {
    /** The block number under which the baseline is stored. */
    private static final int BASELINE_ROW = -1;

    private static final int LANE_ROW = -2;

    /**
     * The optional row of a segment from which a backfill resumes.
     *
     * @param ownCommit the evictions after this commit stay recorded, since they void the row
     * @param lane opaque to the store
     */
    public record LaneRow(long ownCommit, byte[] lane) {
        /** @throws MalformedException if the row is invalid */
        public static @Nullable LaneRow of(Snapshot snapshot, long segment) {
            byte[] row = snapshot.get(Keys.savedBlock(segment, LANE_ROW));
            if (row == null) {
                return null;
            }
            ByteReader in = afterCommit(row);
            return new LaneRow(in.varint(), in.bytes(in.remaining()));
        }

        /** Returns the least {@link #ownCommit} of all rows; {@code Long.MAX_VALUE} if there is none. */
        public static long leastOwnCommit(Snapshot snapshot) {
            long least = Long.MAX_VALUE;
            try (Cursor segments = snapshot.scan(Keys.savedSegments(), Keys.after(Keys.savedSegments()), false)) {
                while (segments.next()) {
                    LaneRow row = Corruption.read(segments.key(), () -> of(snapshot, idOf(segments.key())));
                    least = row == null ? least : Math.min(least, row.ownCommit);
                }
            }
            return least;
        }

        public SidePut put(long segment) {
            return new SidePut(
                    Keys.savedBlock(segment, LANE_ROW),
                    new ByteWriter().varint(ownCommit).bytes(lane).toByteArray());
        }
    }

    /** @throws MalformedException if the row is invalid */
    public static SavedSegment read(byte[] key, byte[] value) {
        ByteReader in = afterCommit(value);
        SavedSegment segment = new SavedSegment(
                idOf(key),
                StoreId.of(in.bytes(StoreId.LENGTH)),
                in.bytes(StoreIdentity.KEY_LENGTH),
                in.varint(1) == 1,
                in.varint(1 << 24),
                in.varint(Integer.MAX_VALUE),
                0);
        in.expectEnd();
        return segment;
    }

    /** @throws MalformedException if the baseline's row is invalid */
    public SavedSegment withBaselineFrom(Snapshot snapshot) {
        byte[] row = snapshot.get(Keys.savedBlock(id, BASELINE_ROW));
        return row == null
                ? this
                : new SavedSegment(
                        id,
                        sender,
                        peerKey,
                        isPartialEntry,
                        blocks,
                        bytes,
                        afterCommit(row).varint());
    }

    /** Returns the segment that the key of a segment or of a block names. */
    public static long idOf(byte[] key) {
        return new ByteReader(key, 2, key.length).fixed64();
    }

    public static byte[] readBlock(Snapshot snapshot, long id, int number) {
        ByteReader in = afterCommit(Objects.requireNonNull(
                snapshot.get(Keys.savedBlock(id, number)), "a saved block is missing in the store"));
        return in.bytes(in.remaining());
    }

    private static ByteReader afterCommit(byte[] value) {
        ByteReader in = new ByteReader(value);
        in.varint();
        return in;
    }

    /** Returns the writes that store this segment with these blocks. */
    public List<SidePut> puts(IntFunction<byte[]> block) {
        ByteWriter row = new ByteWriter()
                .bytes(sender.bytes())
                .bytes(peerKey)
                .u8(isPartialEntry ? 1 : 0)
                .varint(blocks)
                .varint(bytes);
        List<SidePut> puts = new ArrayList<>(List.of(new SidePut(Keys.savedSegment(id), row.toByteArray())));
        for (int number = 0; number < blocks; number++) {
            puts.add(new SidePut(Keys.savedBlock(id, number), block.apply(number)));
        }
        if (baseline != 0) {
            puts.add(new SidePut(
                    Keys.savedBlock(id, BASELINE_ROW),
                    new ByteWriter().varint(baseline).toByteArray()));
        }
        return puts;
    }

    public static List<SidePut> removals(long id, int blocks) {
        return Stream.concat(
                        Stream.of(Keys.savedSegment(id)),
                        IntStream.range(LANE_ROW, blocks).mapToObj(number -> Keys.savedBlock(id, number)))
                .map(key -> new SidePut(key, null))
                .toList();
    }
}
