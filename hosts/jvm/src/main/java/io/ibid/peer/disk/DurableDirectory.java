package io.ibid.peer.disk;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.FileAttribute;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * Makes the entries of a directory durable. Without that, a crash can lose a file's name although its content is on
 * disk.
 */
public final class DurableDirectory {
    private DurableDirectory() {}

    /** Fsyncs the directory, as far as {@linkplain FileOperations#fsyncDirectory the system} can. */
    public static void sync(Path directory) throws IOException {
        FileOperations.fsyncDirectory(directory);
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
        if (FileOperations.isPosix(directory)) {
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
        DeviceNames.reject(String.valueOf(directory.getFileName()));
        create(parent);
        Files.createDirectories(directory, attributes);
        sync(parent);
    }
}
