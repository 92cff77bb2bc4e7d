package io.ibid.peer.disk;

import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.attribute.PosixFilePermissions;

/** Small files that are there whole and durably, or not at all. */
public final class DurableFile {
    private DurableFile() {}

    /**
     * Writes the file beside its place, syncs it and moves it there.
     *
     * @param secret readable by its owner alone, where the file system knows owners
     */
    public static void write(Path file, byte[] content, boolean secret) throws IOException {
        Path partial = file.resolveSibling(file.getFileName() + ".new");
        Files.deleteIfExists(partial);
        if (secret && Files.getFileStore(file.toAbsolutePath().getParent()).supportsFileAttributeView("posix")) {
            Files.createFile(
                    partial, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        }
        // An interrupt of this thread would close a FileChannel.
        try (FileOutputStream out = new FileOutputStream(partial.toFile())) {
            out.write(content);
            out.getFD().sync();
        }
        move(partial, file);
    }

    /** Makes a file that must not be there yet, and its name durable. */
    public static void createEmpty(Path file) throws IOException {
        Files.createFile(file);
        DurableDirectory.syncName(file);
    }

    /** Moves a synced file to its place and syncs the directory, without which the new name could be lost. */
    public static void move(Path from, Path to) throws IOException {
        Files.move(from, to, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        DurableDirectory.syncName(to);
    }
}
