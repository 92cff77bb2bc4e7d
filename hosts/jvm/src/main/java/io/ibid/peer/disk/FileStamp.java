package io.ibid.peer.disk;

import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.nio.file.attribute.FileTime;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The result of one {@code stat} of a file or directory.
 *
 * @param key the device and inode, which are unique and stable only while the file is open. Null on Windows, where an
 *     open file cannot be removed or renamed
 */
public record FileStamp(@Nullable Object key, long size, FileTime modified) {
    /** Returns the stamp, or null if the path does not exist. */
    public static @Nullable FileStamp of(Path path) throws IOException {
        try {
            BasicFileAttributes attributes = Files.readAttributes(path, BasicFileAttributes.class);
            return new FileStamp(attributes.fileKey(), attributes.size(), attributes.lastModifiedTime());
        } catch (NoSuchFileException absent) {
            return null;
        } catch (FileSystemException e) {
            Path parent = path.getParent();
            if (parent != null && (of(parent) == null || Files.isRegularFile(parent))) {
                return null;
            }
            throw e;
        }
    }

    public static FileStamp require(Path path) throws IOException {
        FileStamp stamp = of(path);
        if (stamp == null) {
            throw new NoSuchFileException(path.toString());
        }
        return stamp;
    }

    public boolean isOfSameFile(@Nullable FileStamp other) {
        return other != null && Objects.equals(key, other.key);
    }
}
