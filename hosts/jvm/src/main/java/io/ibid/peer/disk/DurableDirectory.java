package io.ibid.peer.disk;

import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Makes the entries of a directory durable. Without that, a crash can lose a file's name although its content is on
 * disk.
 */
public final class DurableDirectory {
    private DurableDirectory() {}

    /**
     * Fsyncs the directory. Does nothing on Windows, where directories cannot be opened and the file system makes names
     * durable itself. Safe on an interrupted thread, unlike a {@code FileChannel}.
     */
    public static void sync(Path directory) throws IOException {
        if (isPosix(directory)) {
            try (AsynchronousFileChannel names = AsynchronousFileChannel.open(directory, StandardOpenOption.READ)) {
                names.force(true);
            }
        }
    }

    /** Makes the name of a file or directory durable. */
    public static void syncName(Path file) throws IOException {
        Path parent = file.toAbsolutePath().getParent();
        if (parent != null) {
            sync(parent);
        }
    }

    /** Creates the directory and its missing parents, and makes each name durable. */
    public static void create(Path directory) throws IOException {
        create(directory, new FileAttribute<?>[0]);
    }

    /**
     * Works like {@link #create(Path)}, but closes a newly created directory to other users. Its parents get the
     * default permissions.
     */
    public static void createPrivate(Path directory) throws IOException {
        if (isPosix(directory)) {
            create(directory, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwx------")));
        } else {
            create(directory);
        }
    }

    private static void create(Path directory, FileAttribute<?>... attributes) throws IOException {
        FolderFence.check(directory);
        Path parent = directory.toAbsolutePath().getParent();
        if (Files.isDirectory(directory) || parent == null) {
            return;
        }
        create(parent);
        Files.createDirectories(directory, attributes);
        sync(parent);
    }

    private static boolean isPosix(Path directory) {
        return directory.getFileSystem().supportedFileAttributeViews().contains("posix");
    }
}
