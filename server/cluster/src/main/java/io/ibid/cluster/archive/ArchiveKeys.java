package io.ibid.cluster.archive;

import io.ibid.core.storage.Batch;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.Arrays;

/** The archive's entries in a store. Every release's check accepts them, because they lie among a replica's. */
final class ArchiveKeys {
    /** Each write ends by putting its {@link Position}, a reading of the monotonic clock, and since release 0.6.0 its time. Format 1 has only the write's number. */
    static final byte[] POSITION = Keys.archivePosition();

    static final byte[] LINEAGE = below('l');

    /** The {@link Abandonment}s, in the main database. */
    static final byte[] ABANDONED = below('b');

    /** The {@link ReplayPoints}, in a database of a cluster. */
    static final byte[] REPLAY_POINTS = below('r');

    /** What {@link DroppedArchives} has noticed, in the first database of a cluster. */
    static final byte[] DROPPED = below('d');

    private ArchiveKeys() {}

    private static byte[] below(char letter) {
        byte[] key = Arrays.copyOf(POSITION, POSITION.length + 1);
        key[POSITION.length] = (byte) letter;
        return key;
    }

    static void putPosition(Batch batch, Position position, long timeUs) {
        batch.put(
                POSITION,
                position.writeTo(new ByteWriter(32))
                        .fixed64(ArchiveClock.monotonicMs())
                        .fixed64(timeUs)
                        .toByteArray());
    }

    /** Decodes the value of {@link #POSITION}, which was put at a time. */
    static Stamp stampOf(byte[] value, long timeUs) {
        ByteReader in = new ByteReader(value);
        long write = in.varint();
        return in.remaining() == 0
                ? new Stamp(Position.ofFormat1(write), timeUs)
                : new Stamp(Position.readRest(write, in), timeUs, in.fixed64());
    }

    /** Decodes a value of {@link #POSITION} that has its time, as those in a cluster's log do. */
    static Stamp stampOf(byte[] value) {
        ByteReader in = new ByteReader(value);
        Position position = Position.read(in);
        long monotonicMs = in.fixed64();
        return new Stamp(position, in.fixed64(), monotonicMs);
    }
}
