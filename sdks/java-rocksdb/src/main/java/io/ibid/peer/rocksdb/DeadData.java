package io.ibid.peer.rocksdb;

import io.ibid.core.threshold.DiskThreshold;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import org.rocksdb.Range;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDB;
import org.rocksdb.RocksDBException;
import org.rocksdb.RocksIterator;
import org.rocksdb.SizeApproximationFlag;
import org.rocksdb.Slice;

/**
 * Finds where SST files hold values that were removed or overwritten. Used once.
 *
 * <p>RocksDB counts entries, not the bytes that they hide, and cannot know that 6,000 small tombstones cover 120 MB.
 * This class cuts the key space into slices of about equal size on disk, reads a sample at the start of each, and
 * compares the live bytes with the bytes on disk. That takes a bounded number of live reads whatever the store's size,
 * and needs no bookkeeping by writers or across restarts.
 */
final class DeadData {
    /** The resolution of the estimate: no slice is larger than the store divided by this. */
    private static final int SLICES = 32;

    private static final int PARTS_OF_SLICE = 4;

    private static final KeyNumbers KEYS = new KeyNumbers(64);

    /** The bytes that an SST file adds to a key and its value: sequence number, kind and lengths. */
    private static final int ENTRY_OVERHEAD_BYTES = 12;

    private static final byte[] NO_BYTES = {};

    /** The keys from {@code from} up to {@code to}, with estimates of their bytes on disk. */
    record Span(BigInteger from, BigInteger to, long bytes, long deadBytes) {
        byte[] fromKey() {
            return KEYS.key(from);
        }

        byte[] toKey() {
            return KEYS.key(to);
        }
    }

    private final RocksDB database;
    private final long sliceBytes;
    private final List<Span> slices = new ArrayList<>();

    private DeadData(RocksDB database, long sliceBytes) {
        this.database = database;
        this.sliceBytes = sliceBytes;
    }

    /** Returns the spans in which a compaction is worthwhile, in key order. */
    static List<Span> find(RocksDB database, long storeBytes) throws RocksDBException {
        long sampleBytes = DiskThreshold.RECLAIM_SAMPLE_BYTES.value();
        long sliceBytes = Math.max(storeBytes / SLICES, 4 * sampleBytes);
        List<Span> slices =
                new DeadData(database, sliceBytes).measure(new Span(BigInteger.ZERO, KEYS.last(), storeBytes, 0));
        List<Span> dead = new ArrayList<>();
        for (int i = 0; i < slices.size(); i++) {
            Span slice = slices.get(i);
            // Dead data that begins in the middle of a slice lies behind the sample, so that slice is cut finer.
            boolean precedesDeadData = slice.deadBytes == 0 && i + 1 < slices.size() && slices.get(i + 1).deadBytes > 0;
            List<Span> parts = precedesDeadData
                    ? new DeadData(database, sliceBytes / PARTS_OF_SLICE).measure(slice)
                    : List.of(slice);
            for (Span part : parts) {
                if (part.deadBytes > 0) {
                    boolean isAdjacent = !dead.isEmpty() && dead.getLast().to.equals(part.from);
                    dead.add(isAdjacent ? join(dead.removeLast(), part) : part);
                }
            }
        }
        return dead;
    }

    /** Cuts the range into slices. A slice with too little dead data for a compaction counts as having none. */
    private List<Span> measure(Span range) throws RocksDBException {
        split(range.from, range.to, range.bytes);
        List<Span> measured = new ArrayList<>();
        for (Span slice : slices) {
            int percent = deadPercent(slice);
            long deadBytes = DiskThreshold.RECLAIM_DEAD_PERCENT.isReachedBy(percent) ? slice.bytes * percent / 100 : 0;
            measured.add(new Span(slice.from, slice.to, slice.bytes, deadBytes));
        }
        return measured;
    }

    private static Span join(Span left, Span right) {
        return new Span(left.from, right.to, left.bytes + right.bytes, left.deadBytes + right.deadBytes);
    }

    /** Bisects until the pieces are small enough, and joins neighbours that are small enough together. */
    private void split(BigInteger from, BigInteger to, long bytes) {
        BigInteger middle = KeyNumbers.middle(from, to);
        if (bytes > sliceBytes && !middle.equals(from)) {
            long left = Math.min(bytes, bytesOnDisk(KEYS.key(from), KEYS.key(middle)));
            split(from, middle, left);
            split(middle, to, bytes - left);
        } else {
            Span piece = new Span(from, to, bytes, 0);
            boolean fits = !slices.isEmpty() && (bytes == 0 || slices.getLast().bytes + bytes <= sliceBytes);
            slices.add(fits ? join(slices.removeLast(), piece) : piece);
        }
    }

    private int deadPercent(Span slice) throws RocksDBException {
        byte[] end = slice.toKey();
        long liveBytes = 0;
        try (Slice upperBound = new Slice(end);
                ReadOptions options = new ReadOptions().setIterateUpperBound(upperBound);
                RocksIterator entries = database.newIterator(options)) {
            for (entries.seek(slice.fromKey()); entries.isValid(); entries.next()) {
                if (DiskThreshold.RECLAIM_SAMPLE_BYTES.isReachedBy(liveBytes)) {
                    end = entries.key();
                    break;
                }
                // Given an empty array, these calls return the length and copy nothing.
                liveBytes += entries.key(NO_BYTES) + entries.value(NO_BYTES) + ENTRY_OVERHEAD_BYTES;
            }
            entries.status();
        }
        long bytes = bytesOnDisk(slice.fromKey(), end);
        return bytes <= liveBytes ? 0 : (int) (100 * (bytes - liveBytes) / bytes);
    }

    private long bytesOnDisk(byte[] from, byte[] to) {
        try (Slice first = new Slice(from);
                Slice after = new Slice(to)) {
            return database.getApproximateSizes(List.of(new Range(first, after)), SizeApproximationFlag.INCLUDE_FILES)[
                    0];
        }
    }
}
