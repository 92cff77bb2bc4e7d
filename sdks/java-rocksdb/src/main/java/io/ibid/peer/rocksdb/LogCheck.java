package io.ibid.peer.rocksdb;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.file.Damage;
import io.ibid.peer.disk.FileOperations;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import java.util.zip.CRC32C;

/**
 * Checks the log files of a store before RocksDB reads them, because RocksDB cannot always distinguish a damaged log
 * from an unfinished one.
 *
 * <p>A log is a sequence of blocks of 32 KiB, each a sequence of records: checksum (4 bytes), length (2), type (1),
 * content. The checksum covers the type and the content, but not the length. When a flipped bit makes a record in the
 * last block seem longer than the file, RocksDB mistakes it for an append that a crash interrupted, and drops it and
 * all later records, even acknowledged ones. The same happens when a flipped type makes a record seem to belong to an
 * older file. (In a trial, one flip in 400 did that.) This class detects such a record: either its checksum matches
 * once one bit of the length is flipped back, or intact records follow it.
 *
 * <p>RocksDB also makes the opposite mistake. A power cut may leave the end of an append as zeros, because a file's
 * length can reach the disk before its content, and RocksDB rejects such a log as damaged. The lost data was never
 * acknowledged, so this class truncates the log before the unfinished record.
 *
 * <p>Format: https://github.com/facebook/rocksdb/wiki/Write-Ahead-Log-File-Format
 */
final class LogCheck {

    private static final int BLOCK_BYTES = 32 << 10;
    private static final int HEADER_BYTES = 7;

    /** The unit that a disk writes atomically. */
    private static final int SECTOR_BYTES = 512;

    /** The types are full, first, middle and last part. No others occur without recycled or compressed logs. */
    private static final int TYPE_MAX = 4;

    private static final Pattern LOG = Pattern.compile("[0-9]+\\.log");
    private static final Pattern MANIFEST = Pattern.compile("MANIFEST-[0-9]+");

    private final Path file;
    /** Not a {@code FileChannel}, which an interrupt of the opening thread would close. */
    private final RandomAccessFile content;

    private final long fileBytes;
    private final LogChecksum checksum = new LogChecksum();
    private final ByteBuffer block = ByteBuffer.allocate(BLOCK_BYTES).order(ByteOrder.LITTLE_ENDIAN);
    private long blockStart;

    private LogCheck(Path file, RandomAccessFile content) throws IOException {
        this.file = file;
        this.content = content;
        fileBytes = content.length();
    }

    /**
     * Checks the logs and the manifest of the store in {@code directory}; does nothing when there is none.
     *
     * @throws IbidException {@code store/corrupt}, naming file and position
     */
    static void check(Path directory) {
        try {
            if (Files.exists(directory.resolve("CURRENT"))) {
                String manifest = FileLengths.currentManifest(directory);
                if (!MANIFEST.matcher(manifest).matches()) {
                    throw Damage.atOpening(directory, "the file CURRENT is damaged");
                }
                if (!Files.isRegularFile(directory.resolve(manifest))) {
                    throw Damage.atOpening(directory, "the file " + manifest + " is missing");
                }
                checkFile(directory.resolve(manifest));
            }
            try (Stream<Path> files = Files.list(directory)) {
                List<Path> logs = files.filter(file ->
                                LOG.matcher(file.getFileName().toString()).matches())
                        .toList();
                for (Path log : logs) {
                    checkFile(log);
                }
            }
        } catch (IOException | IllegalArgumentException cause) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND, "cannot read the store " + directory + ": " + cause, cause);
        }
    }

    private static void checkFile(Path log) throws IOException {
        try (RandomAccessFile content = FileOperations.openToWrite(log)) {
            new LogCheck(log, content).checkBlocks();
        }
    }

    private void checkBlocks() throws IOException {
        for (blockStart = 0; blockStart < fileBytes; blockStart += BLOCK_BYTES) {
            block.clear();
            read(block, blockStart);
            block.flip();
            int position = 0;
            while (block.limit() - position >= HEADER_BYTES) {
                int length = length(position);
                boolean fits = position + HEADER_BYTES + length <= block.limit();
                if (!fits && isLastAndPartial() && isUnfinished(position)) {
                    return;
                }
                if (!fits || type(position) > TYPE_MAX || !isIntact(position, length)) {
                    if (endsInZeros(position, length)) {
                        content.setLength(blockStart + position);
                        FileOperations.fsync(file, content.getFD());
                        return;
                    }
                    throw damaged(position);
                }
                position += HEADER_BYTES + length;
            }
        }
    }

    private boolean isLastAndPartial() {
        return block.limit() < BLOCK_BYTES;
    }

    /**
     * Returns whether the record that reaches beyond the end of the file is the trace of an interrupted append, and not
     * of a flipped bit.
     */
    private boolean isUnfinished(int position) {
        if (isLengthFlipped(position)) {
            return false;
        }
        for (int next = position + 1; next <= block.limit() - HEADER_BYTES; next++) {
            if (isRecord(next, length(next))) {
                return false;
            }
        }
        return true;
    }

    private boolean isLengthFlipped(int position) {
        for (int bit = 0; bit < Short.SIZE; bit++) {
            if (isRecord(position, length(position) ^ 1 << bit)) {
                return true;
            }
        }
        return false;
    }

    private boolean isRecord(int position, int length) {
        return type(position) >= 1
                && type(position) <= TYPE_MAX
                && position + HEADER_BYTES + length <= block.limit()
                && isIntact(position, length);
    }

    private boolean isIntact(int position, int length) {
        return checksum.fits(block.getInt(position), block.array(), position + HEADER_BYTES - 1, length + 1);
    }

    private int length(int position) {
        return Short.toUnsignedInt(block.getShort(position + 4));
    }

    private int type(int position) {
        return Byte.toUnsignedInt(block.get(position + 6));
    }

    /**
     * Returns whether the file is zeros from {@code position} to its end, or from a sector inside the record there that
     * no flipped bit explains.
     */
    private boolean endsInZeros(int position, int length) throws IOException {
        long start = blockStart + position;
        long zerosFrom = zerosFrom(start);
        if (zerosFrom == start) {
            return true;
        }
        int fitting = Math.min(length, block.limit() - position - HEADER_BYTES);
        long sector = (zerosFrom + SECTOR_BYTES - 1) / SECTOR_BYTES * SECTOR_BYTES;
        return sector < start + HEADER_BYTES + fitting
                && !isLengthFlipped(position)
                && !checksum.isOneBitOff(
                        block.getInt(position), block.array(), position + HEADER_BYTES - 1, fitting + 1);
    }

    /** Returns the first position at or after {@code start} that is followed only by zeros. */
    private long zerosFrom(long start) throws IOException {
        ByteBuffer chunk = ByteBuffer.allocate(BLOCK_BYTES);
        long zerosFrom = start;
        for (long at = start; at < fileBytes; at += chunk.limit()) {
            chunk.clear();
            read(chunk, at);
            chunk.flip();
            for (int i = chunk.limit() - 1; i >= 0; i--) {
                if (chunk.get(i) != 0) {
                    zerosFrom = at + i + 1;
                    break;
                }
            }
        }
        return zerosFrom;
    }

    private void read(ByteBuffer buffer, long from) throws IOException {
        int length = (int) Math.min(buffer.remaining(), fileBytes - from);
        content.seek(from);
        content.readFully(buffer.array(), buffer.arrayOffset(), length);
        buffer.position(length);
    }

    private IbidException damaged(int position) {
        return Damage.atOpening(
                String.valueOf(file.getParent()),
                "the file " + file.getFileName() + " is damaged at byte " + (blockStart + position));
    }

    /** The checksum of a log record, a CRC-32C with RocksDB's masking. Confined to one thread. */
    private static final class LogChecksum {

        private static final int POLYNOMIAL_REVERSED = 0x82f63b78;
        private static final int MASK = 0xa282ead8;

        private final CRC32C crc = new CRC32C();

        /** Returns whether {@code stored} is the checksum of the bytes. */
        boolean fits(int stored, byte[] bytes, int offset, int length) {
            return stored == masked(of(bytes, offset, length));
        }

        /**
         * Returns whether one flipped bit, in the bytes or in {@code stored}, explains why the two do not match. Decay
         * of a disk causes that, but an append that a power cut interrupted does not.
         *
         * <p>CRC is linear: a flipped bit changes the checksum by an amount that depends only on its distance from the
         * end. So one scan from the last byte to the first tries all bits.
         */
        boolean isOneBitOff(int stored, byte[] bytes, int offset, int length) {
            int actual = of(bytes, offset, length);
            if (Integer.bitCount(stored ^ masked(actual)) == 1) {
                return true;
            }
            int difference = actual ^ unmasked(stored);
            int[] changeByBit = new int[Byte.SIZE];
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                changeByBit[bit] = afterByte(1 << bit);
            }
            for (int distance = 0; distance < length; distance++) {
                for (int bit = 0; bit < Byte.SIZE; bit++) {
                    if (changeByBit[bit] == difference) {
                        return true;
                    }
                    changeByBit[bit] = afterByte(changeByBit[bit]);
                }
            }
            return false;
        }

        private int of(byte[] bytes, int offset, int length) {
            crc.reset();
            crc.update(bytes, offset, length);
            return (int) crc.getValue();
        }

        /** Returns how a difference in the CRC register changes when one more byte is processed. */
        private static int afterByte(int change) {
            int shifted = change;
            for (int bit = 0; bit < Byte.SIZE; bit++) {
                shifted = shifted >>> 1 ^ ((shifted & 1) == 0 ? 0 : POLYNOMIAL_REVERSED);
            }
            return shifted;
        }

        private static int masked(int plain) {
            return (plain >>> 15 | plain << 17) + MASK;
        }

        private static int unmasked(int masked) {
            int rotated = masked - MASK;
            return rotated >>> 17 | rotated << 15;
        }
    }
}
