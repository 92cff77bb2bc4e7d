package io.ibid.peer.rocksdb;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.PermanentStorageException;
import io.ibid.core.storage.file.Damage;
import io.ibid.core.storage.file.DamagedFileException;
import io.ibid.core.threshold.DiskThreshold;
import java.io.IOException;
import java.nio.file.FileSystemException;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.rocksdb.RocksDBException;
import org.rocksdb.Status;

/** Translates RocksDB's exceptions into errors that name the store and, where RocksDB reports it, the file. */
final class Failures {

    private static final Pattern FILE = Pattern.compile("([0-9]{6,}\\.(?:sst|ldb|log)|MANIFEST-[0-9]+|CURRENT)");

    /** RocksDB has no status for a lock that is held elsewhere, so these are its messages on POSIX and on Windows. */
    private static final Pattern LOCKED =
            Pattern.compile("While lock file|lock hold by current process|Failed to create lock file");

    /** The messages of RocksDB's file operations on Windows. The system's reason follows in the user's language. */
    private static final Pattern HELD = Pattern.compile("[Ff]ailed to (delete|rename|create|open|Create/Open)");

    private Failures() {}

    /** @param action what was tried, as an infinitive: "read" */
    static IbidException of(Path directory, String action, RocksDBException cause) {
        Status status = cause.getStatus();
        Status.Code code = status == null ? Status.Code.Undefined : status.getCode();
        String message = PinnedDirectory.unpinned(String.valueOf(cause.getMessage()), directory);
        // The user chooses the path, so words in it must not affect the classification.
        String words = message.replace(directory.toString(), "");
        if (code == Status.Code.Corruption || code == Status.Code.NotFound || isEmptyTable(words)) {
            return new DamagedFileException(
                    "cannot " + action + " the store " + directory + ": " + file(words) + " is damaged (" + message
                            + ")" + Damage.remedy(directory),
                    cause);
        }
        if (code == Status.Code.IOError && LOCKED.matcher(words).find()) {
            return new IbidException(
                    ErrorCode.STORE_DIRECTORY_LOCKED,
                    "cannot " + action + " the store " + directory + ": it is open elsewhere (" + message + ")",
                    cause);
        }
        String reason = status != null && status.getSubCode() == Status.SubCode.NoSpace ? "the disk is full: " : "";
        return new IbidException(
                ErrorCode.STORE_BACKEND,
                "cannot " + action + " the store " + directory + ": " + reason + message,
                cause);
    }

    /**
     * Translates the failure of a write. An I/O error in a write to the memtable or in an ingestion stops RocksDB,
     * which resumes only if the cause was a full disk.
     */
    static IbidException ofWrite(Path directory, RocksDBException cause) {
        IbidException failure = of(directory, "write to", cause);
        Status status = cause.getStatus();
        boolean isFatal = failure.code() == ErrorCode.STORE_BACKEND
                && status != null
                && status.getCode() == Status.Code.IOError
                && status.getSubCode() != Status.SubCode.NoSpace;
        return isFatal
                ? new PermanentStorageException(
                        failure.getMessage() + "; remove the cause, and open the database again", cause)
                : failure;
    }

    /** Returns whether a file is missing. The Java binding has no code for RocksDB's PathNotFound. */
    static boolean isMissingFile(RocksDBException cause) {
        // Windows words the message differently, and translates it.
        return isIoError(cause, Status.SubCode.Undefined)
                || String.valueOf(cause.getMessage()).contains("No such file");
    }

    /** Returns whether the cause may be another program that holds a file on Windows. */
    static boolean mayBeHeldFile(RocksDBException cause) {
        return isIoError(cause, Status.SubCode.None)
                && HELD.matcher(String.valueOf(cause.getMessage())).find();
    }

    private static boolean isIoError(RocksDBException cause, Status.SubCode subCode) {
        Status status = cause.getStatus();
        return status != null && status.getCode() == Status.Code.IOError && status.getSubCode() == subCode;
    }

    /** Returns whether a table file is empty, which is the only reason for mmap to report an invalid argument here. */
    private static boolean isEmptyTable(String message) {
        return (message.contains("mmap file") && message.contains("Invalid argument"))
                || message.contains("failed to map empty file"); // on Windows
    }

    /** @param action as in {@link #of(Path, String, RocksDBException)} */
    static IbidException of(Path directory, String action, IOException cause) {
        if (cause instanceof FileSystemException && cause.getCause() instanceof RocksDBException ofHeldFile) {
            return of(directory, action, ofHeldFile);
        }
        // The operating system's message is localized, so the free space shows whether the disk is full.
        String reason =
                DiskThreshold.DISK_FULL_BYTES.isReachedBy(directory.toFile().getUsableSpace())
                        ? ""
                        : "the disk is full: ";
        return new IbidException(
                ErrorCode.STORE_BACKEND,
                "cannot " + action + " the store " + directory + ": " + reason + cause.getMessage(),
                cause);
    }

    private static String file(String message) {
        Matcher matcher = FILE.matcher(message);
        return matcher.find() ? "the file " + matcher.group(1) : "a file";
    }
}
