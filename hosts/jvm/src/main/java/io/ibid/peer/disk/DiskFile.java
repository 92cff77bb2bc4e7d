package io.ibid.peer.disk;

import io.ibid.core.storage.file.OpenFile;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Path;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A file on disk. It is opened twice, because each of Java's file APIs lacks something. A {@code FileChannel} is closed
 * when a thread that uses it is interrupted, which application threads can be. A {@link RandomAccessFile} also fsyncs
 * the file's timestamps. An asynchronous channel writes on a thread of its own.
 *
 * <p>A descriptor has one position. So a read that would wait for another one, and perhaps for the disk, opens the file
 * once more for itself.
 */
final class DiskFile implements OpenFile {
    /** Further concurrent reads wait for the shared descriptor. */
    private static final int READERS_MAX = 16;

    private final Path file;
    private final RandomAccessFile content;
    private final KnownFile known;
    private final Consumer<FilesLostException> onLost;
    private final AtomicInteger readers = new AtomicInteger();

    /** The channel that is used for fsync; null while the file is only read. */
    private @Nullable AsynchronousFileChannel disk;

    DiskFile(Path file, KnownFile known, Consumer<FilesLostException> onLost) throws IOException {
        this.file = file;
        this.known = known;
        this.onLost = onLost;
        content = FileOperations.openToWrite(file);
        try {
            known.onOpened();
        } catch (IOException e) {
            content.close();
            throw e;
        }
    }

    private synchronized AsynchronousFileChannel openChannel() throws IOException {
        if (disk == null) {
            disk = FileOperations.openToFsync(file);
        }
        return disk;
    }

    @Override
    public int read(long position, byte[] into, int length) throws IOException {
        int others = readers.getAndIncrement();
        try (RandomAccessFile own = others > 0 && others < READERS_MAX ? tryOpenAgain() : null) {
            if (own != null && known.isOpenAtItsPath()) {
                return readFrom(own, position, into, length);
            }
            synchronized (this) {
                return readFrom(content, position, into, length);
            }
        } finally {
            readers.decrementAndGet();
        }
    }

    /** Returns null if the process has no descriptor to spare, or the file has left its path. */
    private @Nullable RandomAccessFile tryOpenAgain() {
        try {
            return new RandomAccessFile(file.toFile(), "r");
        } catch (FileNotFoundException unavailable) {
            return null;
        }
    }

    private static int readFrom(RandomAccessFile content, long position, byte[] into, int length) throws IOException {
        content.seek(position);
        int read = 0;
        while (read < length) {
            int more = content.read(into, read, length - read);
            if (more < 0) {
                break;
            }
            read += more;
        }
        return read;
    }

    @Override
    public synchronized void write(long position, byte[] from, int length) throws IOException {
        openChannel(); // an fsync may miss the errors of writes from before its descriptor was opened
        if (!known.write(content, position, from, length)) {
            onLost.accept(known.lost("overwritten"));
        }
    }

    @Override
    public synchronized long length() throws IOException {
        return content.length();
    }

    @Override
    public void force() throws IOException {
        FileOperations.fsyncData(openChannel());
    }

    @Override
    public synchronized void close() throws IOException {
        known.onClosed();
        try (AsynchronousFileChannel channel = disk) {
            content.close();
        }
    }
}
