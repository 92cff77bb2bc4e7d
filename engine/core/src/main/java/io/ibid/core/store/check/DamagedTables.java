package io.ibid.core.store.check;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.DamageReport;
import io.ibid.core.storage.file.DamagedFileException;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.LossTable;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.threshold.DiskThreshold;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/**
 * The tables of a store during a {@link Rebuild}. A <i>step</i> reads one snapshot, and its writes become visible with
 * {@link #endStep}. A loss is written in the same batch as the removals that were made with it, so a crash drops
 * nothing unlisted. Confined to one thread.
 */
public final class DamagedTables implements AutoCloseable {
    private final Storage storage;
    private final DamageReport damage;
    private final SalvageReport report;
    private final long nowMs;
    private final List<Loss> losses = new ArrayList<>();
    private Batch batch = new Batch();
    private Snapshot snapshot;

    public DamagedTables(Storage storage, DamageReport damage, SalvageReport report, long nowMs) {
        this.storage = storage;
        this.damage = damage;
        this.report = report;
        this.nowMs = nowMs;
        this.snapshot = storage.snapshot();
    }

    public Storage storage() {
        return storage;
    }

    /** Returns the state at the start of the step. */
    public Snapshot snapshot() {
        return snapshot;
    }

    long nowMs() {
        return nowMs;
    }

    SalvageReport report() {
        return report;
    }

    /** Whether entries of the table may be missing or outdated. */
    public boolean mayHaveLost(byte table) {
        return damage.mayHaveLost(table);
    }

    /** Visits the entries with a prefix. One that the visitor cannot decode is dropped. */
    public void forEach(byte[] prefix, BiConsumer<byte[], byte[]> entry) {
        try (Cursor cursor = snapshot.scan(prefix, Keys.after(prefix), false)) {
            while (cursor.next()) {
                byte[] key = cursor.key();
                byte[] value = cursor.value();
                String problem = problemOf(() -> entry.accept(key, value));
                if (problem != null) {
                    drop(key, problem);
                }
                writeIfFull();
            }
        }
    }

    public Batch batch() {
        return batch;
    }

    /** Puts an entry, unless the store already has the same value. */
    public void ensure(byte[] key, byte[] value) {
        byte[] stored = snapshot.get(key);
        if (!Arrays.equals(stored, value)) {
            if (stored != null) {
                batch.remove(key); // some keys may be put only while they are absent
            }
            batch.put(key, value);
        }
    }

    /** As {@link #ensure(byte[], byte[])}, for the puts of a batch. */
    public void ensure(Batch puts) {
        for (Batch.Operation operation : puts.operations()) {
            if (operation instanceof Batch.Put put) {
                ensure(put.key(), put.value());
            }
        }
    }

    /** Removes all entries with a prefix, without reporting a loss. */
    public void clear(byte... prefix) {
        forEach(prefix, (key, value) -> batch.remove(key));
    }

    /** Removes an entry that cannot be kept. */
    void drop(byte[] key, String problem) {
        batch.remove(key);
        if (!isDerived(key)) {
            lose(new Loss(Loss.DAMAGED, "dropped the entry " + Corruption.name(key) + ": " + problem));
        }
    }

    private static boolean isDerived(byte[] key) {
        byte table = key.length == 0 ? 0 : key[0];
        return table == Keys.CHANGES
                || table == Keys.TOMBSTONES
                || table == Keys.INDEX_ENTRIES
                || table == HiddenKeys.TABLE
                || (table == Keys.ATTACHMENTS && key.length > 1 && key[1] == Keys.REFERENCE);
    }

    /**
     * Records a loss.
     *
     * @param loss a loss whose detail is a clause, such as "lost the document 5 of cars"
     */
    public void lose(Loss loss) {
        report.loss(loss.detail());
        losses.add(loss);
    }

    void writeIfFull() {
        if (DiskThreshold.SALVAGE_BATCH_BYTES.isReachedBy(batch.weight())) {
            write();
        }
    }

    private void write() {
        if (!losses.isEmpty()) {
            try (Snapshot newest = storage.snapshot()) {
                LossTable.additions(newest, losses, nowMs).forEach(put -> put.writeTo(batch, 0));
            }
            losses.clear();
        }
        if (!batch.isEmpty()) {
            storage.write(batch);
            storage.sync();
            batch = new Batch();
        }
    }

    /** Makes the step's writes durable, and begins the next step. */
    public void endStep() {
        write();
        snapshot.close();
        snapshot = storage.snapshot();
    }

    /** Returns why stored bytes cannot be decoded, or null if they can. A failure of the storage itself is thrown. */
    static @Nullable String problemOf(Runnable reading) {
        try {
            reading.run();
            return null;
        } catch (IbidException | IllegalArgumentException e) {
            if (e instanceof IbidException failure && isOfStorage(failure)) {
                throw failure;
            }
            return String.valueOf(e.getMessage());
        }
    }

    /**
     * Whether the storage itself has failed. Such a failure may be transient, and implies nothing about the entry that
     * was being read.
     */
    static boolean isOfStorage(IbidException failure) {
        return failure.code() == ErrorCode.STORE_BACKEND
                || failure.code() == ErrorCode.STORE_CLOSED
                || failure instanceof DamagedFileException;
    }

    @Override
    public void close() {
        snapshot.close();
    }
}
