package io.ibid.peer.rocksdb;

import io.ibid.core.storage.file.FlippedBit;
import io.ibid.peer.disk.FileOperations;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.rocksdb.Options;
import org.rocksdb.ReadOptions;
import org.rocksdb.RocksDBException;
import org.rocksdb.SstFileReader;
import org.rocksdb.SstFileReaderIterator;

/**
 * Corrects one flipped bit in the footer, the index or another small block without which RocksDB reads nothing of an
 * SST file. It tries each bit on a copy, and lets RocksDB verify the result. Stateless.
 */
final class TableCorrection {
    private static final Pattern BLOCK = Pattern.compile("offset ([0-9]{1,18}) size ([0-9]{1,9})");
    private static final int FOOTER_BYTES = 53;
    private static final int TRAILER_BYTES = 5;

    /** Each bit costs one opening of the file. */
    private static final int BLOCK_BYTES_MAX = 4 << 10;

    private TableCorrection() {}

    /**
     * @param copy a free name for the trials
     * @return the offset of the byte that was corrected; -1 if the file opens, or its damage is of another kind
     */
    static long correct(Path file, Path copy, Options options) throws IOException {
        String failure = failureOfOpening(file, options);
        if (failure == null) {
            return -1;
        }
        Matcher block = BLOCK.matcher(failure);
        boolean isInBlock = block.find();
        long offset = isInBlock ? Long.parseLong(block.group(1)) : Files.size(file) - FOOTER_BYTES;
        int length = isInBlock ? Integer.parseInt(block.group(2)) + TRAILER_BYTES : FOOTER_BYTES;
        if (offset < 0 || length > BLOCK_BYTES_MAX || offset + length > Files.size(file)) {
            return -1;
        }
        byte[] bytes = new byte[length];
        int bit;
        FileOperations.delete(copy);
        Files.copy(file, copy);
        try (RandomAccessFile trial = FileOperations.openToWrite(copy)) {
            trial.seek(offset);
            trial.readFully(bytes);
            bit = FlippedBit.find(bytes, 0, length, () -> {
                try {
                    trial.seek(offset);
                    trial.write(bytes);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
                return failureOfOpening(copy, options) == null && isWhole(copy, options);
            });
        } catch (UncheckedIOException e) {
            throw e.getCause();
        } finally {
            FileOperations.discard(copy);
        }
        if (bit == FlippedBit.NONE) {
            return -1;
        }
        FlippedBit.flip(bytes, 0, bit);
        FileOperations.overwrite(file, offset, bytes);
        return offset + bit / Byte.SIZE;
    }

    private static @Nullable String failureOfOpening(Path file, Options options) {
        try (SstFileReader reader = new SstFileReader(options);
                ReadOptions reading = new ReadOptions()) {
            reader.open(file.toString());
            try (SstFileReaderIterator entries = reader.newIterator(reading)) {
                entries.seekToFirst();
                entries.status();
            }
            return null;
        } catch (RocksDBException failure) {
            return String.valueOf(failure.getMessage());
        }
    }

    private static boolean isWhole(Path file, Options options) {
        try (SstFileReader reader = new SstFileReader(options)) {
            reader.open(file.toString());
            reader.verifyChecksum();
            return true;
        } catch (RocksDBException stillDamaged) {
            return false;
        }
    }
}
