package io.ibid.peer.rocksdb;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.FileStamp;
import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The path by which RocksDB reaches its directory. RocksDB creates and deletes files by their path, on its own threads
 * and while it closes, so after a rename it would write into any directory that has taken the name. On Linux it
 * therefore gets the path of an open descriptor, which follows the directory.
 */
final class PinnedDirectory implements AutoCloseable {
    private static final Path DESCRIPTORS = Path.of("/proc/self/fd");
    private static final Pattern PINNED = Pattern.compile(Pattern.quote(DESCRIPTORS.toString()) + "/[0-9]+");

    /** The stores that this process has open. RocksDB detects them by their paths, but pinned paths always differ. */
    private static final Set<Object> OPEN = ConcurrentHashMap.newKeySet();

    private final Object identity;
    private final Path path;
    private final @Nullable AsynchronousFileChannel descriptor;

    private PinnedDirectory(Object identity, Path path, @Nullable AsynchronousFileChannel descriptor) {
        this.identity = identity;
        this.path = path;
        this.descriptor = descriptor;
    }

    /** @throws IbidException {@code store/persistence-directory-locked} if this process has the store open */
    static PinnedDirectory open(Path directory) throws IOException {
        Object identity =
                Objects.requireNonNullElse(FileStamp.require(directory).key(), directory);
        if (!OPEN.add(identity)) {
            throw new IbidException(
                    ErrorCode.STORE_DIRECTORY_LOCKED,
                    "cannot open the store " + directory + ": it is open elsewhere in this process");
        }
        try {
            return Files.isDirectory(DESCRIPTORS)
                    ? pin(identity, directory)
                    : new PinnedDirectory(identity, directory, null);
        } catch (IOException | RuntimeException e) {
            OPEN.remove(identity);
            throw e;
        }
    }

    /**
     * Opens the directory and searches for the descriptor's number, which Java does not expose. If another thread has
     * the directory open too, the number stays unknown.
     */
    private static PinnedDirectory pin(Object identity, Path directory) throws IOException {
        AsynchronousFileChannel descriptor = AsynchronousFileChannel.open(directory, StandardOpenOption.READ);
        Path found = null;
        int matches = 0;
        try (DirectoryStream<Path> links = Files.newDirectoryStream(DESCRIPTORS, link -> leadsTo(link, directory))) {
            for (Path link : links) {
                found = link;
                matches++;
            }
        } catch (IOException | DirectoryIteratorException notReadable) {
            matches = 0;
        }
        return new PinnedDirectory(identity, found != null && matches == 1 ? found : directory, descriptor);
    }

    private static boolean leadsTo(Path link, Path directory) {
        try {
            return Files.isSameFile(link, directory);
        } catch (IOException closedMeanwhile) {
            return false;
        }
    }

    /** Returns a message of RocksDB with the pinned path replaced by the one that the user knows. */
    static String unpinned(String message, Path directory) {
        return PINNED.matcher(message).replaceAll(Matcher.quoteReplacement(directory.toString()));
    }

    Path path() {
        return path;
    }

    boolean followsRenames() {
        return path.startsWith(DESCRIPTORS);
    }

    @Override
    public void close() {
        try (descriptor) {
            OPEN.remove(identity);
        } catch (IOException cause) {
            throw Failures.of(path, "close", cause);
        }
    }
}
