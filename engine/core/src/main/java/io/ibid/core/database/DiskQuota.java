package io.ibid.core.database;

import io.ibid.core.crdt.Document;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.Edited;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.decision.Head;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import java.util.Arrays;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.LongSupplier;
import java.util.stream.Stream;

/**
 * Rejects the writes that would take a database beyond its disk quota. A write that adds no data always passes, so a
 * full database can be emptied.
 *
 * <p>The usage is the last {@linkplain #measure measurement} plus an estimate for each write since. Deleted and
 * overwritten data counts until a compaction removes it, and {@link #needsCompaction} signals when to force one.
 * Thread-safe.
 */
public final class DiskQuota {
    public static final long UNLIMITED = Long.MAX_VALUE;

    private final String databaseId;
    private final AtomicLong usedBytes = new AtomicLong();
    private final AtomicLong rejections = new AtomicLong();
    private volatile long limitBytes = UNLIMITED;

    // Whether data may have been deleted or overwritten since the last forced compaction. An earlier process may have
    // left such data.
    private volatile boolean mayHaveDeadData = true;
    private volatile boolean hasRejected;
    private volatile long lowestBytes;

    DiskQuota(String databaseId) {
        this.databaseId = databaseId;
    }

    public void setLimit(long bytes) {
        limitBytes = bytes;
    }

    public long usedBytes() {
        return usedBytes.get();
    }

    public long rejections() {
        return rejections.get();
    }

    /**
     * Replaces the estimates with a measurement, but keeps the estimates of writes that happen during it. One caller at
     * a time.
     */
    public void measure(LongSupplier measuredBytes) {
        long before = usedBytes.get();
        lowestBytes = Math.min(lowestBytes, usedBytes.addAndGet(measuredBytes.getAsLong() - before));
    }

    /**
     * Whether dead data may be the cause of rejected writes, or has taken half of the space that was left. Returns true
     * once for each compaction.
     */
    public boolean needsCompaction() {
        long used = usedBytes.get();
        if (!mayHaveDeadData || (!hasRejected && used - lowestBytes < limitBytes - used)) {
            return false;
        }
        mayHaveDeadData = false;
        hasRejected = false;
        lowestBytes = used;
        return true;
    }

    /**
     * Counts bytes that are about to be written.
     *
     * @throws IbidException {@code store/quota-exceeded} if they do not fit
     */
    public void reserve(long bytes) {
        if (limitBytes != UNLIMITED && bytes > 0 && !tryReserve(bytes)) {
            throw rejection();
        }
    }

    /** Cancels a reservation for bytes that were not written. */
    public void release(long bytes) {
        usedBytes.updateAndGet(used -> Math.max(0, used - bytes));
    }

    /** Reserves the bytes that a transaction or a unit adds. Requires the write lock. */
    void admit(Change change, Head head) {
        if (limitBytes == UNLIMITED) {
            return;
        }
        if (change instanceof Change.Local local) {
            reserve(growth(local));
        } else if (change instanceof Change.Unit unit && unit.makesCommit()) {
            if (!tryReserve(unit.unit().stagedBytes())) {
                reserve(growth(unit, head));
            }
            if (!unit.absent().equals(unit.accepted())) {
                mayHaveDeadData = true;
            }
        }
    }

    private boolean tryReserve(long bytes) {
        long limit = limitBytes;
        return usedBytes.getAndUpdate(used -> bytes <= limit - used ? used + bytes : used) <= limit - bytes;
    }

    private long growth(Change.Local transaction) {
        long bytes = 0;
        boolean replaces = false;
        for (Change.DocumentChange document : transaction.documents()) {
            Edited edited = document instanceof Change.Write write ? write.edited() : null;
            Record before = edited == null ? null : edited.base();
            replaces |= edited == null || before != null;
            if (edited != null && !edited.encoded().isTombstone()) {
                bytes += edited.record().sizeBytes() - (before == null ? 0 : before.sizeBytes());
            }
        }
        if (replaces && bytes <= Math.max(0, limitBytes - usedBytes.get())) {
            mayHaveDeadData = true;
        }
        return bytes;
    }

    /**
     * Returns the bytes that a unit adds, less those that it deletes. A unit is atomic, so its deletions can arrive
     * only by making space for its other changes.
     */
    private static long growth(Change.Unit unit, Head head) {
        long bytes = 0;
        boolean deletes = deletes(unit);
        try (IncomingUnit.Deltas deltas = unit.unit().open()) {
            int position = 0;
            for (IncomingUnit.Staged staged = deltas.next(); staged != null; staged = deltas.next(), position++) {
                if (unit.accepted().get(position) && !unit.repeated().contains(position)) {
                    bytes += growth(staged.key(), Stream.of(staged), head);
                }
                if (bytes > 0 && !deletes) {
                    return unit.unit().stagedBytes(); // spares each retry the merging
                }
            }
            for (int[] chain : unit.repeated().chains()) {
                bytes += growth(
                        deltas.again(chain[0]).key(),
                        Arrays.stream(chain).filter(unit.accepted()::get).mapToObj(deltas::again),
                        head);
            }
        }
        return bytes;
    }

    private static boolean deletes(Change.Unit unit) {
        try (IncomingUnit.Deltas deltas = unit.unit().open()) {
            for (IncomingUnit.Staged staged = deltas.next(); staged != null; staged = deltas.next()) {
                if (staged.plain() == null && staged.delta().isTombstone()) {
                    return true;
                }
            }
            return false;
        }
    }

    /**
     * Returns a document's growth. A device's one report about itself counts as 0, because it must not hold up that
     * device's deletions.
     */
    private static long growth(DocumentKey key, Stream<IncomingUnit.Staged> changes, Head head) {
        if (key.collection().equals(DocumentKey.SMALL_PEER_INFO)) {
            return 0;
        }
        Record stored = head.record(key);
        Document document = stored == null ? new Document() : stored.document();
        long before = liveBytes(key, document);
        changes.forEach(change -> document.merge(change.delta(), 1));
        return liveBytes(key, document) - before;
    }

    private static long liveBytes(DocumentKey key, Document document) {
        return document.visible(false) ? Record.of(key, document).sizeBytes() : 0;
    }

    private IbidException rejection() {
        hasRejected = true;
        rejections.incrementAndGet();
        return new IbidException(
                ErrorCode.STORE_QUOTA,
                "The write would take the database " + databaseId + " beyond its disk quota of " + limitBytes
                        + " bytes, of which it uses " + usedBytes.get()
                        + "; delete or evict documents, or ask the operator to raise the quota");
    }
}
