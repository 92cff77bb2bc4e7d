package io.ibid.peer.runtime.folder;

import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermission;
import java.util.Set;

/**
 * Finds the lock files that another copy of the library holds in this process. The operating system's lock does not
 * exclude that copy, and opening and closing one of its files would drop its lock. So this only reads Linux's
 * {@code /proc}.
 */
final class OwnDescriptors {
    private static final Path ALL = Path.of("/proc/self/fd");

    private OwnDescriptors() {}

    /** Returns how many descriptors of this process can write these files; 0 where the system does not reveal that. */
    static int countWriting(Path directory, Set<String> names) throws IOException {
        int count = 0;
        try (DirectoryStream<Path> descriptors = Files.newDirectoryStream(ALL)) {
            for (Path descriptor : descriptors) {
                if (writes(descriptor, directory, names)) {
                    count++;
                }
            }
        } catch (NoSuchFileException | AccessDeniedException notLinux) {
            return 0;
        }
        return count;
    }

    /** The permissions of the link show how the file was opened. A backup only reads it. */
    private static boolean writes(Path descriptor, Path directory, Set<String> names) {
        try {
            String name = String.valueOf(Files.readSymbolicLink(descriptor).getFileName());
            return names.contains(name)
                    && Files.isSameFile(descriptor, directory.resolve(name))
                    && Files.getPosixFilePermissions(descriptor, LinkOption.NOFOLLOW_LINKS)
                            .contains(PosixFilePermission.OWNER_WRITE);
        } catch (IOException closedOrAbsent) {
            return false;
        }
    }
}
