package io.ibid.cluster.objects.store;

import static io.ibid.cluster.objects.store.ObjectThreshold.FOLDER_LIST_NAMES;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.disk.FileOperations;
import java.io.FileOutputStream;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.attribute.BasicFileAttributes;
import java.util.HexFormat;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * An object store with one file for each object, in a folder that all servers share. It needs an atomic rename, and no
 * locks. A temporary file that a crash leaves behind is listed like an object, so it is deleted together with the
 * objects beside it.
 */
public final class FolderStore implements ObjectStore {
    private final Path root;

    /** @param root created at the first write */
    public FolderStore(Path root) {
        this.root = root.toAbsolutePath().normalize();
    }

    @Override
    public void put(String key, byte[] content) {
        Path file = root.resolve(key);
        Path folder = file.resolve("..").normalize();
        Path partial = root.resolve(key + "."
                + HexFormat.of().toHexDigits(ThreadLocalRandom.current().nextLong()) + ".partial");
        try {
            try {
                write(folder, partial, content);
            } catch (IOException first) {
                // A deletion may have removed the folder while it was still empty.
                write(folder, partial, content);
            }
            DurableFile.move(partial, file);
        } catch (IOException e) {
            FileOperations.tryDelete(partial);
            throw failure("write", key, e);
        }
    }

    private static void write(Path folder, Path file, byte[] content) throws IOException {
        DurableDirectory.create(folder);
        try (FileOutputStream out = new FileOutputStream(file.toFile())) {
            out.write(content);
            FileOperations.fsync(file, out.getFD());
        }
    }

    @Override
    public byte @Nullable [] get(String key) {
        try {
            return Files.readAllBytes(root.resolve(key));
        } catch (NoSuchFileException e) {
            return null;
        } catch (IOException e) {
            throw failure("read", key, e);
        }
    }

    /**
     * Lists one folder. Each name is returned as a longer prefix, and turns out to be an object or a folder when it is
     * listed itself. A position is the last prefix of the page before.
     */
    @Override
    public Page list(String prefix, String after, String position) {
        try {
            Path path = root.resolve(prefix);
            BasicFileAttributes file = Files.readAttributes(path, BasicFileAttributes.class);
            if (file.isDirectory()) {
                return listFolder(prefix, after, position);
            }
            String key = prefix.substring(0, prefix.length() - 1);
            String version =
                    file.lastModifiedTime().to(TimeUnit.NANOSECONDS) + " " + file.size() + " " + file.fileKey();
            return new Page(
                    key.compareTo(after) > 0 ? List.of(new Entry(key, file.size(), version)) : List.of(),
                    List.of(),
                    "");
        } catch (NoSuchFileException empty) {
            // A folder exists only while it holds objects.
            return new Page(List.of(), List.of(), "");
        } catch (IOException | DirectoryIteratorException e) {
            throw failure("list", prefix, e);
        }
    }

    private Page listFolder(String prefix, String after, String position) throws IOException {
        NavigableSet<String> first = new TreeSet<>();
        boolean hasMore = false;
        try (DirectoryStream<Path> names = Files.newDirectoryStream(root.resolve(prefix))) {
            for (Path name : names) {
                String longer = prefix + name.getFileName() + "/";
                if (longer.compareTo(position) > 0 && (longer.compareTo(after) > 0 || after.startsWith(longer))) {
                    first.add(longer);
                    if (FOLDER_LIST_NAMES.isExceededBy(first.size())) {
                        first.pollLast();
                        hasMore = true;
                    }
                }
            }
        }
        return new Page(List.of(), List.copyOf(first), hasMore ? first.last() : "");
    }

    @Override
    public void delete(String key) {
        Path file = root.resolve(key);
        try {
            FileOperations.delete(file);
        } catch (IOException e) {
            throw failure("delete", key, e);
        }
        // The first folder that holds other objects stays, with those above it.
        Path folder = file.getParent();
        while (folder != null
                && !folder.equals(root)
                && (FileOperations.tryDelete(folder) || Files.notExists(folder))) {
            folder = folder.getParent();
        }
    }

    @Override
    public String location() {
        return root.toString();
    }

    private IbidException failure(String operation, String key, Exception cause) {
        return new IbidException(
                ErrorCode.STORE_BACKEND,
                "cannot " + operation + " " + key + " in the object store " + root + ": " + cause,
                cause);
    }
}
