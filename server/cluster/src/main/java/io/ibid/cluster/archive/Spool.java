package io.ibid.cluster.archive;

import io.ibid.core.error.HeapWait;
import io.ibid.core.storage.Batch;
import io.ibid.core.store.change.PartCodec;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.disk.FreeSpace;
import io.ibid.peer.runtime.folder.FileTree;
import io.ibid.runtime.encryption.DataCipher;
import java.io.DataInputStream;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.concurrent.ConcurrentLinkedDeque;
import java.util.concurrent.atomic.AtomicLong;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The local files with the writes that are not archived yet. They are never fsynced: they survive a kill, and if a power
 * cut shortens them, the archiver finds a gap. A failure never reaches the writer; it only stops the spooling until the
 * next base. The lock of {@link RecordingStorage} guards it.
 */
final class Spool {
    private static final Logger LOG = LoggerFactory.getLogger(Spool.class);

    private static final Pattern FILE_NAME = Pattern.compile("(\\d{1,18})-(\\d{1,18})");
    private static final String SHIPPED = "shipped";
    private static final String BULK = "bulk";
    private static final int PIECE_BYTES = 256 << 10;
    private static final int FILE_BYTES = 16 << 20;

    /**
     * The last write that the archive has.
     *
     * @param timeUs when the store reached that state
     * @param segment the name of the segment that ends with that write; empty if this folder has not uploaded it
     */
    record Shipped(String generation, Position position, long timeUs, String segment) {
        Shipped(String generation, Position position, long timeUs) {
            this(generation, position, timeUs, "");
        }

        long write() {
            return position.write();
        }
    }

    private final Path folder;
    private final DataCipher cipher;
    private final long limitBytes;
    private final ArchiveClock clock;
    private final Deque<SpoolFile> closed = new ConcurrentLinkedDeque<>(); // a full heap corrupts an ArrayDeque
    private final AtomicLong bytes = new AtomicLong();

    private @Nullable Output open;
    private boolean isStopped;

    /** The bound of {@link #bytes}. The spool leaves as much of the disk free as it takes. */
    private long capacity;

    Spool(Path folder, DataCipher cipher, long limitBytes, ArchiveClock clock) {
        this.clock = clock;
        this.folder = folder;
        this.cipher = cipher;
        this.limitBytes = limitBytes;
    }

    /**
     * Finds the files of an earlier process.
     *
     * @param written the number of the store's last write
     * @return how far that process has archived; null if a base is needed
     */
    @Nullable
    Shipped recover(long written) {
        try {
            Shipped shipped = readShipped();
            if (shipped != null && shipped.write() <= written) {
                findFiles(written);
                return shipped;
            }
        } catch (IOException | MalformedException e) {
            LOG.warn("Cannot read the spool {}, so the archive gets a new base: {}", folder, e.toString());
        }
        closed.clear();
        bytes.set(0);
        FileTree.delete(folder);
        return null;
    }

    private @Nullable Shipped readShipped() throws IOException {
        try (DataInputStream file = new DataInputStream(Files.newInputStream(folder.resolve(SHIPPED)))) {
            ByteReader in = new ByteReader(SpoolFile.readFrame(file, cipher));
            String generation = in.text();
            long write = in.varint();
            long timeUs = in.fixed64();
            String segment = in.remaining() == 0 ? "" : in.text();
            Position position = in.remaining() == 0 ? Position.ofFormat1(write) : Position.read(in);
            return new Shipped(generation, position, timeUs, segment);
        } catch (NoSuchFileException absent) {
            return null;
        }
    }

    private void findFiles(long written) throws IOException {
        FileOperations.delete(folder.resolve(BULK));
        List<SpoolFile> found = new ArrayList<>();
        try (DirectoryStream<Path> paths = Files.newDirectoryStream(folder)) {
            for (Path path : paths) {
                Matcher name = FILE_NAME.matcher(path.getFileName().toString());
                if (name.matches()) {
                    found.add(new SpoolFile(
                            path,
                            Long.parseLong(name.group(1)),
                            0,
                            Long.parseLong(name.group(2)),
                            Files.size(path),
                            null));
                }
            }
        }
        found.sort(Comparator.comparingLong(SpoolFile::first).thenComparingLong(SpoolFile::timeUs));
        long last = written;
        for (SpoolFile file : found.reversed()) {
            if (file.first() > last) {
                FileOperations.delete(file.path());
            } else {
                closed.addFirst(new SpoolFile(file.path(), file.first(), last, file.timeUs(), file.bytes(), null));
                bytes.addAndGet(file.bytes());
                last = file.first() - 1;
            }
        }
        DurableDirectory.sync(folder); // the numbers of the deleted files are used again
    }

    /**
     * Records the archiver's progress. Only the archiver calls this, and needs no lock.
     *
     * @param isDurable whether to fsync it. Otherwise a power cut can make the next process continue an earlier write,
     *     whose file is gone, so that it needs a new base
     */
    void saveShipped(Shipped shipped, boolean isDurable) {
        ByteWriter content = new ByteWriter()
                .text(shipped.generation())
                .varint(shipped.write())
                .fixed64(shipped.timeUs())
                .text(shipped.segment());
        byte[] frame = SpoolFile.frame(shipped.position().writeTo(content).toByteArray(), cipher);
        try {
            DurableDirectory.createPrivate(folder);
            if (isDurable) {
                DurableFile.write(folder.resolve(SHIPPED), frame, false);
            } else {
                Path next = Files.write(folder.resolve(SHIPPED + ".new"), frame);
                FileOperations.rename(next, folder.resolve(SHIPPED));
            }
        } catch (IOException e) {
            LOG.warn(
                    "Cannot record the archive's progress in {}, so a restart may need a new base: {}",
                    folder,
                    e.toString());
        }
    }

    /** Returns the time for a write that is made now. */
    long nowUs() {
        return clock.nowUs();
    }

    /** Adds a write, before the store gets it. If the store then fails, {@link #cut} must follow. */
    void append(Position before, Batch batch, long timeUs) {
        // The times within a file never go back, so that a segment's name has its earliest one.
        if (open != null && (open.length >= FILE_BYTES || timeUs < open.lastUs)) {
            cut(before);
        }
        if (isStopped) {
            return;
        }
        long write = before.write() + 1;
        try {
            if (open == null) {
                open = new Output(fileOf(write, timeUs), write, timeUs);
            }
            open.add(batch, timeUs, true);
        } catch (IOException e) {
            cut(before);
            stop(e);
        }
    }

    private Path fileOf(long first, long timeUs) {
        return folder.resolve(first + "-" + timeUs);
    }

    /** Closes the open file after this write. Waits if the heap is full. */
    void cut(Position last) {
        while (open != null) {
            try {
                open.close(last);
                open = null;
            } catch (OutOfMemoryError full) {
                HeapWait.after(full);
            }
        }
    }

    private void stop(IOException cause) {
        if (!isStopped) {
            LOG.warn(
                    "Cannot keep further writes in {}, so the archive will have a gap until its next base: {}",
                    folder,
                    cause.getMessage());
        }
        isStopped = true;
    }

    /** Deletes the closed files, and spools nothing more until {@link #resume}. */
    void abandon() {
        isStopped = true;
        List.copyOf(closed).forEach(this::remove);
    }

    void resume() {
        isStopped = false;
    }

    boolean isStopped() {
        return isStopped;
    }

    /** Returns an empty spool for the writes that precede this one's. Needs no lock. */
    Spool forEarlierWrites() {
        Path earlier = folder.resolve("earlier");
        FileTree.delete(earlier);
        return new Spool(earlier, cipher, limitBytes, clock);
    }

    /** Takes over the closed files of a spool {@link #forEarlierWrites}. */
    void prepend(Spool earlier) {
        earlier.closed.reversed().forEach(closed::addFirst);
        bytes.addAndGet(earlier.bytes());
    }

    @Nullable
    SpoolFile oldest() {
        return closed.peekFirst();
    }

    void remove(SpoolFile file) {
        if (closed.remove(file)) {
            delete(file.path(), file.bytes());
        }
    }

    private void delete(Path path, long length) {
        FileOperations.discard(path);
        bytes.addAndGet(-length);
    }

    /** Returns the size of the files. Needs no lock. */
    long bytes() {
        return bytes.get();
    }

    /** A bulk write. It has a file of its own, so that earlier writes are archived while it runs. */
    final class Bulk {
        private @Nullable Output file;
        private boolean isWhole = true;

        void add(Batch batch) {
            try {
                isWhole &= !isStopped;
                if (isWhole) {
                    output().add(batch, clock.nowUs(), false);
                }
            } catch (IOException e) {
                discard();
                stop(e);
            }
        }

        private Output output() throws IOException {
            if (file == null) {
                file = new Output(folder.resolve(BULK), 0, 0);
            }
            return file;
        }

        /** Makes its file the open one, which must have been cut. As after {@link #append}, the store comes next. */
        void finish(long write, Batch last, long timeUs) {
            try {
                if (!isWhole || isStopped) {
                    throw new IOException("a part of a large write was not kept");
                }
                Output whole = output();
                whole.add(last, timeUs, true);
                whole.rename(write, timeUs);
                open = whole;
                file = null;
            } catch (IOException e) {
                discard();
                stop(e);
            }
        }

        void discard() {
            isWhole = false;
            if (file != null) {
                file.close(Position.ofFormat1(-1));
                file = null;
            }
        }
    }

    /** A file that is being written. Unlike a channel, its stream survives the interrupt of a writer. */
    private final class Output {
        private FileOutputStream out;
        private Path path;
        private long first;
        private long firstUs;
        private long lastUs;
        private long length;

        Output(Path path, long first, long firstUs) throws IOException {
            DurableDirectory.createPrivate(folder);
            capacity = Math.min(limitBytes, FreeSpace.of(folder) / 2 + bytes.get() / 2);
            this.out = new FileOutputStream(path.toFile());
            this.path = path;
            this.first = first;
            this.firstUs = firstUs;
        }

        void add(Batch batch, long timeUs, boolean endsWrite) throws IOException {
            lastUs = timeUs;
            ByteWriter operations = new ByteWriter((int) Math.min(PIECE_BYTES, batch.bytes() + 128));
            for (Batch.Operation operation : batch.operations()) {
                if (operations.size() >= PIECE_BYTES) {
                    write(new Piece(false, timeUs, operations.toByteArray()));
                    operations.clear();
                }
                PartCodec.append(List.of(operation), operations);
            }
            write(new Piece(endsWrite, timeUs, operations.toByteArray()));
        }

        private void write(Piece piece) throws IOException {
            byte[] frame = SpoolFile.frame(piece.encode(), cipher);
            if (bytes.get() + frame.length > capacity) {
                throw new IOException("more than " + capacity + " bytes would wait for the archive");
            }
            out.write(frame);
            length += frame.length;
            bytes.addAndGet(frame.length);
        }

        /** Renames the file while it is closed, as Windows demands. */
        void rename(long write, long timeUs) throws IOException {
            out.close();
            Path renamed = fileOf(write, timeUs);
            FileOperations.rename(path, renamed);
            path = renamed;
            out = new FileOutputStream(path.toFile(), true);
            first = write;
            firstUs = timeUs;
        }

        void close(Position last) {
            try {
                out.close();
            } catch (IOException e) {
                stop(e);
            }
            if (last.write() < first) {
                delete(path, length);
            } else {
                closed.add(new SpoolFile(path, first, last.write(), firstUs, length, last));
            }
        }
    }
}
