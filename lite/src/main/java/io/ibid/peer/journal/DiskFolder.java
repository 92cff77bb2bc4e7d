package io.ibid.peer.journal;

import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.disk.FreeSpace;
import java.io.IOException;
import java.io.RandomAccessFile;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** A real directory, shared with files of others. */
record DiskFolder(Path directory) implements Folder {

    /** Earlier versions wrote {@code .log}, which invites log cleaners. */
    private static final Pattern NAME = Pattern.compile("journal-[0-9]+\\.(wal|log)");

    @Override
    public List<String> names() throws IOException {
        try (Stream<Path> files = Files.list(directory)) {
            return files.map(file -> file.getFileName().toString())
                    .filter(NAME.asMatchPredicate())
                    .toList();
        }
    }

    @Override
    public Sheet open(String name) throws IOException {
        return new DiskSheet(directory.resolve(name));
    }

    @Override
    public void delete(String name) throws IOException {
        Files.delete(directory.resolve(name));
    }

    @Override
    public void force() throws IOException {
        DurableDirectory.sync(directory);
    }

    @Override
    public long freeBytes() {
        return FreeSpace.of(directory);
    }

    @Override
    public String toString() {
        return directory.toString();
    }

    /**
     * Open twice, because each of Java's ways to a file lacks something: a {@code FileChannel} is closed when a thread is interrupted that
     * uses it, and threads of the application do; a {@link RandomAccessFile} forces the file's times to the disk as well, and the
     * asynchronous channel writes on a thread of its own.
     */
    private static final class DiskSheet implements Sheet {
        private final RandomAccessFile content;
        private final AsynchronousFileChannel disk;

        DiskSheet(Path file) throws IOException {
            content = new RandomAccessFile(file.toFile(), "rw");
            try {
                disk = AsynchronousFileChannel.open(file, StandardOpenOption.WRITE);
            } catch (IOException | RuntimeException cause) {
                content.close();
                throw cause;
            }
        }

        @Override
        public int read(long position, byte[] into) throws IOException {
            content.seek(position);
            int read = 0;
            while (read < into.length) {
                int more = content.read(into, read, into.length - read);
                if (more < 0) {
                    break;
                }
                read += more;
            }
            return read;
        }

        @Override
        public void write(long position, byte[] from, int length) throws IOException {
            content.seek(position);
            content.write(from, 0, length);
        }

        @Override
        public void force() throws IOException {
            disk.force(false);
        }

        @Override
        public void close() throws IOException {
            try (disk) {
                content.close();
            }
        }
    }
}
