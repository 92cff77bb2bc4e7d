package io.ibid.core.replication;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The version vector of a replica's store: for each term that has changed the store, the sequence number of the last
 * entry that did. It shows whether a checkpoint continues a store's history after the records between the two were
 * trimmed.
 *
 * <p>A leader ends each entry with the write that raises its term's number. So every replica keeps the vector, whatever
 * its release.
 */
public final class TermHistory {
    private TermHistory() {}

    private static byte[] prefix() {
        return Keys.meta(Keys.LOG_POSITION);
    }

    static Batch.Put mark(long claim, long sequence) {
        return new Batch.Put(
                new ByteWriter(16).bytes(prefix()).fixed64(claim).toByteArray(),
                new ByteWriter(8).fixed64(sequence).toByteArray());
    }

    public static boolean isMark(byte[] key) {
        return key.length == 2 + Long.BYTES && key[0] == Keys.META && key[1] == Keys.LOG_POSITION;
    }

    /** @throws DivergenceException if the store has an entry that the checkpoint lacks */
    public static void requireContinues(Snapshot checkpoint, Snapshot store) {
        try (Cursor marks = store.scan(prefix(), Keys.after(prefix()), false)) {
            while (marks.next()) {
                if (isMark(marks.key()) && !covers(checkpoint.get(marks.key()), marks.value())) {
                    throw new DivergenceException("this replica has writes that the checkpoint at offset "
                            + LogPosition.of(checkpoint).offset() + " lacks, so the log has lost records");
                }
            }
        }
    }

    /** Returns the XOR of the random ids of all terms that have changed a store. */
    public static long digest(Snapshot store) {
        long digest = 0;
        try (Cursor marks = store.scan(prefix(), Keys.after(prefix()), false)) {
            while (marks.next()) {
                byte[] key = marks.key();
                if (isMark(key)) {
                    digest ^= new ByteReader(Arrays.copyOfRange(key, key.length - Long.BYTES, key.length)).fixed64();
                }
            }
        }
        return digest;
    }

    private static boolean covers(byte @Nullable [] sequence, byte[] other) {
        return sequence != null && Arrays.compareUnsigned(sequence, other) >= 0;
    }
}
