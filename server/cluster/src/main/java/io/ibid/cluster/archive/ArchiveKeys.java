package io.ibid.cluster.archive;

import io.ibid.core.storage.Batch;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.Arrays;

/** The archive's entries in a store. Every release's check accepts them, because they lie among a replica's. */
final class ArchiveKeys {
    /** Each write puts its {@link Position} and a reading of the monotonic clock. Format 1 has only the write's number. */
    static final byte[] POSITION = Keys.archivePosition();

    static final byte[] LINEAGE = below('l');

    /** The {@link Abandonment}s, in the main database. */
    static final byte[] ABANDONED = below('b');

    private ArchiveKeys() {}

    private static byte[] below(char letter) {
        byte[] key = Arrays.copyOf(POSITION, POSITION.length + 1);
        key[POSITION.length] = (byte) letter;
        return key;
    }

    static void putPosition(Batch batch, Position position) {
        batch.put(
                POSITION,
                position.writeTo(new ByteWriter(32))
                        .fixed64(ArchiveClock.monotonicMs())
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
}
