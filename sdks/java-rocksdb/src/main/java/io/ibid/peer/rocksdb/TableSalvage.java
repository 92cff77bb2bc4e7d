package io.ibid.peer.rocksdb;

import java.math.BigInteger;
import java.nio.file.Path;
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;
import org.rocksdb.Status;

/**
 * Reads the entries of one SST file, around blocks that are damaged. RocksDB's reader does not show removals. Used
 * once.
 */
final class TableSalvage {
    /** How far beyond the length of the last key the search for the next readable block distinguishes keys. */
    private static final int SEARCH_BYTES = 64;

    private final SstFileReader reader;
    private final ReadOptions reading;

    private TableSalvage(SstFileReader reader, ReadOptions reading) {
        this.reader = reader;
        this.reading = reading;
    }

    /**
     * Passes each readable key and its value to the consumer, in order.
     *
     * @param gap gets a key before or in each damaged block, and one after it; empty at the ends of the file
     * @throws RocksDBException when the file is missing or its index is unreadable
     */
    static void read(Path file, Options options, BiConsumer<byte[], byte[]> entry, BiConsumer<byte[], byte[]> gap)
            throws RocksDBException {
        try (SstFileReader reader = new SstFileReader(options);
                ReadOptions reading = new ReadOptions()) {
            reader.open(file.toString());
            new TableSalvage(reader, reading).readAll(entry, gap);
        }
    }

    private void readAll(BiConsumer<byte[], byte[]> entry, BiConsumer<byte[], byte[]> gap) throws RocksDBException {
        byte[] reached = {};
        while (reached != null) {
            String failure;
            try (SstFileReaderIterator entries = iteratorAt(reached)) {
                for (; entries.isValid(); entries.next()) {
                    reached = entries.key();
                    entry.accept(reached, entries.value());
                }
                failure = failureOf(entries);
                throwUnlessDamage(entries);
            }
            if (failure == null) {
                break;
            }
            byte[] before = reached;
            reached = keyAfter(failure, before);
            gap.accept(before, reached == null ? new byte[0] : firstKeyFrom(reached));
        }
    }

    private byte[] firstKeyFrom(byte[] key) {
        try (SstFileReaderIterator entries = iteratorAt(key)) {
            return entries.isValid() ? entries.key() : key;
        }
    }

    /** Throws for an I/O error, which may be transient and must not cost a block. */
    private static void throwUnlessDamage(SstFileReaderIterator entries) throws RocksDBException {
        try {
            entries.status();
        } catch (RocksDBException failure) {
            if (failure.getStatus() != null && failure.getStatus().getCode() == Status.Code.IOError) {
                throw failure;
            }
        }
    }

    /**
     * Returns the first key after a damaged block; null when it is the last block. RocksDB does not report where the
     * block ends, but its error names the block's offset: so this bisects for the first key whose seek does not fail
     * with that same error.
     *
     * @param reached a key before the block or in it
     */
    private byte @Nullable [] keyAfter(String failure, byte[] reached) {
        KeyNumbers keys = new KeyNumbers(reached.length + SEARCH_BYTES);
        BigInteger inside = keys.number(reached);
        BigInteger after = keys.last();
        for (BigInteger middle = KeyNumbers.middle(inside, after);
                !middle.equals(inside);
                middle = KeyNumbers.middle(inside, after)) {
            try (SstFileReaderIterator entries = iteratorAt(keys.key(middle))) {
                if (failure.equals(failureOf(entries))) {
                    inside = middle;
                } else {
                    after = middle;
                }
            }
        }
        return after.equals(keys.last()) ? null : keys.key(after);
    }

    /**
     * Returns a new iterator for each seek, because an iterator that has failed once can report that failure again at
     * an intact block.
     */
    private SstFileReaderIterator iteratorAt(byte[] key) {
        SstFileReaderIterator entries = reader.newIterator(reading);
        entries.seek(key);
        return entries;
    }

    /** Returns why the last move failed; null if it did not. */
    private static @Nullable String failureOf(SstFileReaderIterator entries) {
        try {
            entries.status();
            return null;
        } catch (RocksDBException damaged) {
            return String.valueOf(damaged.getMessage());
        }
    }
}
