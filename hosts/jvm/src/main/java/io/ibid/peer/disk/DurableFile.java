package io.ibid.peer.disk;

import io.ibid.core.platform.AboveApi26;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.AclEntry;
import java.nio.file.attribute.AclEntryPermission;
import java.nio.file.attribute.AclEntryType;
import java.nio.file.attribute.AclFileAttributeView;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;

/** Writes small files atomically and durably. */
public final class DurableFile {
    private DurableFile() {}

    /**
     * Writes a temporary file beside the target, fsyncs it and moves it into place.
     *
     * @param secret whether only the owner may read the file, where the file system has owners
     */
    public static void write(Path file, byte[] content, boolean secret) throws IOException {
        FolderFence.check(file);
        Path partial = file.resolveSibling(file.getFileName() + ".new");
        FileOperations.delete(partial);
        if (secret) {
            createOwnerOnly(partial);
        }
        writeAndSync(partial, content);
        move(partial, file);
    }

    /**
     * Creates a file that only its owner can read. A failure leaves no file behind.
     *
     * @throws java.nio.file.FileAlreadyExistsException if the name is taken
     */
    public static void createSecret(Path file, byte[] content) throws IOException {
        createOwnerOnly(file);
        try {
            writeAndSync(file, content);
            FileOperations.fsyncName(file);
        } catch (IOException e) {
            FileOperations.discard(file);
            throw e;
        }
    }

    private static void writeAndSync(Path file, byte[] content) throws IOException {
        // An interrupt of this thread would close a FileChannel.
        try (FileOutputStream out = new FileOutputStream(file.toFile())) {
            out.write(content);
            FileOperations.fsync(file, out.getFD());
        }
    }

    /**
     * Creates an empty file, restricted to its owner by permissions or, on Windows, by an access control list. FAT has
     * neither.
     */
    public static void createOwnerOnly(Path file) throws IOException {
        if (FileOperations.isPosix(file)) {
            Files.createFile(file, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
            return;
        }
        Files.createFile(file);
        if (hasAccessControlLists(file)) {
            AclFileAttributeView acl = Files.getFileAttributeView(file, AclFileAttributeView.class);
            acl.setAcl(List.of(AclEntry.newBuilder()
                    .setType(AclEntryType.ALLOW)
                    .setPrincipal(acl.getOwner())
                    .setPermissions(AclEntryPermission.values())
                    .build()));
        }
    }

    @AboveApi26("Android refuses getFileStore, but has POSIX permissions")
    private static boolean hasAccessControlLists(Path file) throws IOException {
        return Files.getFileStore(file).supportsFileAttributeView(AclFileAttributeView.class);
    }

    /** Creates an empty file, which must not exist yet, and makes its name durable. */
    public static void createEmpty(Path file) throws IOException {
        FolderFence.check(file);
        Files.createFile(file);
        FileOperations.fsyncName(file);
    }

    /** Moves an fsynced file into place and makes its new name durable. */
    public static void move(Path from, Path to) throws IOException {
        FolderFence.check(to);
        FileOperations.rename(from, to);
        FileOperations.fsyncName(to);
    }
}
