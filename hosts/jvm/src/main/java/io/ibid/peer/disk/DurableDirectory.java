package io.ibid.peer.disk;

import java.io.IOException;
import java.nio.channels.AsynchronousFileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/** Makes the names in a directory durable: the content of a file may be on the disk and its name lost. */
public final class DurableDirectory {
    private DurableDirectory() {}

    /**
     * Syncs the names in a directory. Does nothing where directories cannot be opened, which is where the file system
     * cares for its names itself (Windows). Safe on an interrupted thread, unlike a {@code FileChannel}.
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

    /** Creates the directory and those above it that are missing, each with a durable name. */
    public static void create(Path directory) throws IOException {
        create(directory, new FileAttribute<?>[0]);
    }

    /**
     * As {@link #create(Path)}; a directory that this call creates is closed to other users, but not those above it.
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
