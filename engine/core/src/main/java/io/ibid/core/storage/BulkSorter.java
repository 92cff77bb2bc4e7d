package io.ibid.core.storage;

import io.ibid.core.threshold.DiskThreshold;
import java.io.Closeable;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Turns the batches of a {@link BulkWrite} into sorted files, in bounded memory. A <em>key range</em> is the keys with
 * one first byte. While the keys of a range ascend, they stream into an open file. All others are buffered, and sorted
 * into one file whenever the buffer is full. Of two files with the same key, the one that was finished later has the
 * later operation. Confined to one thread at a time.
 */
public final class BulkSorter implements Closeable {
    /** A larger buffer would save few files. */
    public static final long BUFFER_BYTES_MAX = 32 << 20;

    /** A range whose order has broken must ascend this many times longer before it streams again. */
    private static final int DISORDER_FACTOR = 4;

    /** A range begins to stream once its ascending operations fill this fraction of the first buffer. */
    private static final int STREAM_DIVISOR = 16;

    /** Streamed files grow with the write, so that their number grows only with the logarithm of its size. */
    private static final int FILE_DIVISOR = 16;

    /** A new file. Closing it before {@link #finish} abandons it. */
    public interface SortedFile extends Closeable {
        /** Adds an operation whose key is above all earlier ones. */
        void add(Batch.Operation operation) throws IOException;

        /** Completes the file, which has an operation, and makes it durable. */
        void finish() throws IOException;
    }

    /** Creates the files in a storage's format. */
    public interface FileFactory {
        SortedFile create() throws IOException;
    }

    private final FileFactory files;
    private final long fileBytesMin;
    private final long bufferBytesMax;

    /** In the order of their first use. A store has about a dozen. */
    private final List<KeyRange> ranges = new ArrayList<>();

    private long addedBytes;
    private long sortedBytes;

    /** @param fileBytesMin the least size at which a streaming range continues in another file */
    public BulkSorter(FileFactory files, long fileBytesMin, long bufferBytesMax) {
        this.files = files;
        this.fileBytesMin = fileBytesMin;
        this.bufferBytesMax = bufferBytesMax;
    }

    /** Adds operations after the earlier ones. If this throws, only {@link #close} may follow. */
    public void add(Batch batch) throws IOException {
        addedBytes += batch.bytes();
        for (KeyRange range : ranges) {
            range.mayStream = range.isAscending && range.buffer.weight() >= range.streamAtBytes;
        }
        for (Batch.Operation operation : batch.operations()) {
            rangeOf(operation.key()).add(operation);
        }
        long bufferedBytes = 0;
        for (KeyRange range : ranges) {
            bufferedBytes += range.buffer.weight();
        }
        // The buffer grows with the sorted data, because each sorted file overlaps the others and must be merged.
        if (bufferedBytes >= bufferBytesMax
                || (DiskThreshold.BULK_SORT_BYTES.isReachedBy(bufferedBytes) && bufferedBytes >= sortedBytes / 2)) {
            sortedBytes += bufferedBytes;
            sortBuffers();
        }
    }

    private KeyRange rangeOf(byte[] key) {
        byte first = key.length == 0 ? 0 : key[0];
        for (int i = 0; i < ranges.size(); i++) {
            if (ranges.get(i).firstByte == first) {
                return ranges.get(i);
            }
        }
        KeyRange range = new KeyRange(first);
        ranges.add(range);
        return range;
    }

    /** Finishes the files of all operations so far. More may follow. */
    public void flush() throws IOException {
        for (KeyRange range : ranges) {
            range.finishFile();
        }
        sortBuffers();
        ranges.clear();
    }

    private void sortBuffers() throws IOException {
        List<Batch.Operation> operations = new ArrayList<>();
        for (KeyRange range : ranges) {
            if (!range.buffer.isEmpty()) {
                operations.addAll(range.restart());
            }
        }
        if (operations.isEmpty()) {
            return;
        }
        operations = KeySort.sorted(operations);
        try (SortedFile file = files.create()) {
            for (int i = 0; i < operations.size(); i++) {
                Batch.Operation operation = operations.get(i);
                if (i + 1 == operations.size()
                        || !Arrays.equals(operation.key(), operations.get(i + 1).key())) {
                    file.add(operation);
                }
            }
            file.finish();
        }
    }

    /** Abandons the unfinished files. */
    @Override
    public void close() throws IOException {
        if (!ranges.isEmpty()) {
            try (SortedFile abandoned = ranges.remove(ranges.size() - 1).file) {
                close();
            }
        }
    }

    private final class KeyRange {
        private final byte firstByte;

        /** The operations that follow those in the file. */
        private final Batch buffer = new Batch();

        private long streamAtBytes = DiskThreshold.BULK_SORT_BYTES.value() / STREAM_DIVISOR;

        /** Whether the keys have ascended since the last {@link #restart}, up to {@link #lastKey}. */
        private boolean isAscending = true;

        private byte @Nullable [] lastKey;

        /** Whether earlier batches have ascended for long enough. So a write of one batch stays one file. */
        private boolean mayStream;

        private @Nullable SortedFile file;
        private long fileBytes;

        KeyRange(byte firstByte) {
            this.firstByte = firstByte;
        }

        void add(Batch.Operation operation) throws IOException {
            isAscending = isAscending && (lastKey == null || Arrays.compareUnsigned(lastKey, operation.key()) < 0);
            lastKey = operation.key();
            if (!isAscending || (file == null && !mayStream)) {
                buffer.add(operation);
                return;
            }
            if (!buffer.isEmpty()) {
                for (Batch.Operation earlier : buffer.take()) {
                    stream(earlier);
                }
            }
            stream(operation);
        }

        private void stream(Batch.Operation operation) throws IOException {
            if (fileBytes >= fileBytesMin && fileBytes >= DiskThreshold.SST_FILE_BYTES.cap(addedBytes / FILE_DIVISOR)) {
                finishFile();
            }
            if (file == null) {
                file = files.create();
            }
            file.add(operation);
            fileBytes += operation.key().length + (operation instanceof Batch.Put put ? put.value().length : 0);
        }

        void finishFile() throws IOException {
            try (SortedFile finished = file) {
                file = null;
                fileBytes = 0;
                if (finished != null) {
                    finished.finish();
                }
            }
        }

        /** Ends the stream, and returns the buffered operations. Any key may begin the next stream. */
        List<Batch.Operation> restart() throws IOException {
            if (file != null) {
                streamAtBytes *= DISORDER_FACTOR;
            }
            finishFile();
            isAscending = true;
            lastKey = null;
            return buffer.take();
        }
    }
}
