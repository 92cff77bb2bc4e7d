package io.ibid.peer.runtime.folder;

import static io.ibid.peer.runtime.folder.DatabaseDirectory.STORE;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.journal.DoubtMarks;
import io.ibid.core.store.check.BatchedWrites;
import io.ibid.peer.disk.DiskFolder;
import io.ibid.peer.engine.Profile;
import io.ibid.peer.engine.StoreEngine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Objects;

/**
 * Converts a closed folder to another kind of store. Every entry is copied as it is, so the database keeps its
 * identity, its resume tokens and its undelivered changes. The copy is read back and compared before a
 * {@link FolderUpdate} puts it in place.
 */
public final class Conversion {
    private Conversion() {}

    /**
     * Converts the folder, and returns the kind of store that it had. If that is the wanted one, nothing is copied.
     *
     * @throws IbidException as opening the database does, and {@code store/backend} when the disk has no space for the
     *     copy
     */
    public static StoreKind run(DatabaseOptions options, StoreKind to) {
        Path folder =
                Objects.requireNonNull(options.directory()).toAbsolutePath().normalize();
        if (!FormatMarker.hasDatabase(folder)) {
            throw new IbidException(ErrorCode.IO_NOT_FOUND, "there is no database in " + folder);
        }
        to.requireUsable(folder, options.databaseId());
        try (DatabaseDirectory.Lock lock = DatabaseDirectory.lock(options)) {
            StoreKind from = StoreKind.of(folder);
            if (DatabaseDirectory.cipherOf(options).encrypts() && from != to) {
                throw new IbidException(
                        ErrorCode.VALIDATION,
                        "the database in " + folder + " is encrypted, and the store " + to
                                + " cannot be; add --decrypt");
            }
            if (from != to) {
                try (FolderUpdate update = new FolderUpdate(folder)) {
                    copyStore(folder, DatabaseDirectory.engine(options), update.stage(STORE), to.engine());
                    update.commit(to);
                }
            }
            return from;
        } catch (IOException e) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND, "cannot replace the store of " + folder + ": " + e.getMessage(), e);
        }
    }

    static void copyStore(Path folder, StoreEngine from, Path copy, StoreEngine to) throws IOException {
        try (Storage source = DatabaseDirectory.openStore(folder, from, Profile.SMALL);
                Snapshot original = source.snapshot()) {
            try (Storage target = to.open(copy, Profile.SMALL);
                    Cursor entries = scanAll(original)) {
                BatchedWrites writes = new BatchedWrites(target);
                while (entries.next()) {
                    writes.batch().put(entries.key(), entries.value());
                }
                writes.flush();
            }
            try (Storage target = to.open(copy, Profile.SMALL);
                    Snapshot copied = target.snapshot()) {
                if (!haveSameEntries(original, copied)) {
                    throw new IOException("the copy differs from the original; check the disk");
                }
            }
        }
        DoubtMarks.copy(new DiskFolder(folder.resolve(STORE)), new DiskFolder(copy));
    }

    private static boolean haveSameEntries(Snapshot original, Snapshot copy) {
        try (Cursor expected = scanAll(original);
                Cursor found = scanAll(copy)) {
            while (expected.next()) {
                if (!Arrays.equals(expected.key(), found.nextKey())
                        || !Arrays.equals(expected.value(), found.value())) {
                    return false;
                }
            }
            return !found.next();
        }
    }

    private static Cursor scanAll(Snapshot snapshot) {
        return snapshot.scan(new byte[0], null, false);
    }
}
