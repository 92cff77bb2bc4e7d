package io.ibid.peer.runtime.folder;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.disk.FolderFence;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.stream.Stream;

/** Creates and deletes directory trees. */
public final class FileTree {
    private FileTree() {}

    /** Deletes the tree, if there is one. */
    public static void delete(Path root) {
        if (!Files.exists(root)) {
            return;
        }
        try (Stream<Path> walk = Files.walk(root)) {
            FolderFence.check(root);
            List<Path> deepestFirst = walk.sorted(Comparator.reverseOrder()).toList();
            for (Path path : deepestFirst) {
                FileOperations.delete(path);
            }
        } catch (IOException | UncheckedIOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "Cannot delete " + root + ": " + e.getMessage(), e);
        }
    }

    /** Deletes a tree that does no harm if it stays. A failure is only logged. */
    public static void discard(Path root) {
        try {
            delete(root);
        } catch (IbidException e) {
            Logs.of(FileTree.class).warn("Files that are no longer needed stay on the disk: {}", e.getMessage());
        }
    }

    /**
     * Creates the directory, for its owner alone, and its parents, with durable names. Leaves an existing directory as
     * it is.
     */
    static void create(Path directory) {
        try {
            DurableDirectory.createPrivate(directory);
        } catch (FileAlreadyExistsException e) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND,
                    "Cannot create the directory " + directory + ": " + e.getMessage() + " is a file",
                    e);
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "Cannot create the directory " + directory + ": " + e, e);
        }
    }

    /** Creates a temporary directory for an in-memory database. */
    static Path temporary() {
        try {
            return Files.createTempDirectory("ibid-memory-");
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "Cannot create a temporary directory: " + e, e);
        }
    }
}
