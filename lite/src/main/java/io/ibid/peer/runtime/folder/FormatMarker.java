package io.ibid.peer.runtime.folder;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.DurableFile;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * The file {@code ibid_format} that says what a directory holds, so that it is refused by name before anything in it is touched: its
 * first line is the version of the directory's layout, its second the database id.
 */
final class FormatMarker {
    private static final String FILE = "ibid_format";
    private static final String VERSION = "ibid directory 1";
    /** The whole content while a {@link DatabaseDeletion} is in progress. Older releases refuse it as an unknown format. */
    private static final String DELETING = "ibid directory, partly deleted\n";

    private FormatMarker() {}

    /**
     * Checks the marker, or writes it in a directory that has none.
     *
     * @throws IbidException {@code store/format} for a layout of another version, {@code store/backend} for another database's
     */
    static void check(Path directory, String databaseId) {
        Path file = directory.resolve(FILE);
        try {
            if (!Files.exists(file)) {
                create(directory, file, databaseId);
                return;
            }
            String[] lines = Files.readString(file, StandardCharsets.UTF_8).split("\n", -1);
            if (!lines[0].equals(VERSION)) {
                throw new IbidException(
                        ErrorCode.STORE_FORMAT,
                        directory + " has the format \"" + lines[0] + "\"; this version reads \"" + VERSION + "\"");
            }
            String found = lines.length > 1 ? lines[1] : "";
            if (!found.equals(databaseId)) {
                throw new IbidException(
                        ErrorCode.STORE_BACKEND,
                        directory + " holds the database \"" + found + "\", not \"" + databaseId + "\"");
            }
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    /** Whether the directory has a marker or a store. */
    static boolean hasDatabase(Path directory) {
        return Files.exists(directory.resolve(FILE)) || Files.exists(directory.resolve("ditto_store"));
    }

    static boolean isDeleting(Path directory) {
        Path file = directory.resolve(FILE);
        try {
            return Files.exists(file)
                    && Files.readString(file, StandardCharsets.UTF_8).equals(DELETING);
        } catch (IOException e) {
            throw unreadable(file, e);
        }
    }

    static void markDeleting(Path directory) {
        Path file = directory.resolve(FILE);
        try {
            DurableFile.write(file, DELETING.getBytes(StandardCharsets.UTF_8), false);
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "Cannot write " + file + ": " + e.getMessage(), e);
        }
    }

    static void remove(Path directory) throws IOException {
        Files.delete(directory.resolve(FILE));
    }

    private static IbidException unreadable(Path file, IOException cause) {
        return new IbidException(ErrorCode.STORE_BACKEND, "Cannot read " + file + ": " + cause.getMessage(), cause);
    }

    private static void create(Path directory, Path file, String databaseId) throws IOException {
        if (Files.exists(directory.resolve("ditto_store"))) {
            throw new IbidException(
                    ErrorCode.STORE_FORMAT,
                    directory + " has a store but no file " + FILE + ", so it is not an Ibid database");
        }
        DurableFile.write(file, (VERSION + "\n" + databaseId + "\n").getBytes(StandardCharsets.UTF_8), false);
    }
}
