package io.ibid.peer.runtime.folder;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.DurableFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code ibid_format} that says what a directory holds, so that it is rejected before anything in it is touched. Its first line
 * is the directory's format, which names the store, and its second the database id. Releases 0.1.0 and 0.2.0 reject every format but that
 * of RocksDB, and quote it in their error.
 */
final class FormatMarker {
    static final String FILE = "ibid_format";

    /** The whole content while a {@link DatabaseDeletion} is in progress. */
    private static final String DELETING = "ibid directory, partly deleted";

    /** The format from the commit of a {@link FolderUpdate} to its end. */
    private static final String UPDATING = "ibid directory, partly converted";

    private static final String ENCRYPTED = format(StoreKind.SORTED_FILES) + ", encrypted";

    private FormatMarker() {}

    private static String format(StoreKind kind) {
        return switch (kind) {
            case ROCKSDB -> "ibid directory 1";
            case SORTED_FILES -> "ibid directory 2, sorted-files";
        };
    }

    /**
     * Returns the store of the directory.
     *
     * @throws IbidException as {@link #kind}, and {@code store/backend} for another database's directory
     */
    static StoreKind check(Path directory, String databaseId) {
        StoreKind kind = kind(directory);
        String found = databaseId(directory);
        if (!found.equals(databaseId)) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND,
                    directory + " holds the database \"" + found + "\", not \"" + databaseId + "\"");
        }
        return kind;
    }

    /** @throws IbidException {@code store/format} for an unknown format, and without a marker */
    static StoreKind kind(Path directory) {
        StoreKind kind = knownKind(directory);
        if (kind != null) {
            return kind;
        }
        if (!Files.exists(directory.resolve(FILE))) {
            throw new IbidException(
                    ErrorCode.STORE_FORMAT,
                    directory + " has " + (hasDatabase(directory) ? "a store but " : "") + "no file " + FILE
                            + ", so it is not an Ibid database");
        }
        throw new IbidException(
                ErrorCode.STORE_FORMAT,
                directory + " has the format \"" + line(directory, 0) + "\"; this version reads \""
                        + format(StoreKind.ROCKSDB) + "\" and \"" + format(StoreKind.SORTED_FILES) + "\"");
    }

    /** Null unless the marker names a store. */
    static @Nullable StoreKind knownKind(Path directory) {
        String found = line(directory, 0);
        for (StoreKind kind : StoreKind.values()) {
            if (found.equals(format(kind))) {
                return kind;
            }
        }
        return found.equals(ENCRYPTED) ? StoreKind.SORTED_FILES : null;
    }

    static boolean isEncrypted(Path directory) {
        return line(directory, 0).equals(ENCRYPTED);
    }

    /** Empty if the marker names no database. */
    static String databaseId(Path directory) {
        return line(directory, 1);
    }

    /** Whether the directory has a marker or a store. */
    static boolean hasDatabase(Path directory) {
        return Files.exists(directory.resolve(FILE)) || Files.exists(directory.resolve(DatabaseDirectory.STORE));
    }

    static boolean isDeleting(Path directory) {
        return line(directory, 0).equals(DELETING);
    }

    static boolean isUpdating(Path directory) {
        return line(directory, 0).equals(UPDATING);
    }

    static void mark(Path directory, String databaseId, StoreKind kind) {
        write(directory, format(kind) + "\n" + databaseId);
    }

    /** The {@link DataKeyFile} must be durable by now. */
    static void markEncrypted(Path directory, String databaseId) {
        write(directory, ENCRYPTED + "\n" + databaseId);
    }

    static void markDeleting(Path directory) {
        write(directory, DELETING);
    }

    static void markUpdating(Path directory) {
        write(directory, UPDATING + "\n" + databaseId(directory));
    }

    static void remove(Path directory) throws IOException {
        Files.delete(directory.resolve(FILE));
    }

    /** Empty if the file or the line is absent. */
    private static String line(Path directory, int index) {
        Path file = directory.resolve(FILE);
        if (!Files.exists(file)) {
            return "";
        }
        try {
            String[] lines = new String(Files.readAllBytes(file), UTF_8).split("\n", -1);
            return index < lines.length ? lines[index] : "";
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "Cannot read " + file + ": " + e.getMessage(), e);
        }
    }

    private static void write(Path directory, String lines) {
        Path file = directory.resolve(FILE);
        try {
            DurableFile.write(file, (lines + "\n").getBytes(UTF_8), false);
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "Cannot write " + file + ": " + e.getMessage(), e);
        }
    }
}
