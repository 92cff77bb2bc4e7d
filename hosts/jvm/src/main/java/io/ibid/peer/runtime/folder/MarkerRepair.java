package io.ibid.peer.runtime.folder;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.image.Metadata;
import io.ibid.peer.engine.Profile;
import io.ibid.runtime.encryption.DataCipher;
import java.io.File;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Rebuilds a {@link FormatMarker} that is missing, damaged or from before a conversion, from the other files of the
 * folder.
 */
final class MarkerRepair {
    private static final Logger LOG = Logs.of(MarkerRepair.class);

    private MarkerRepair() {}

    /**
     * Rebuilds the marker if necessary. Does nothing to a folder that is not Ibid's, or that has a newer format. The
     * caller holds the folder's lock.
     *
     * @throws IbidException if the options have another database id or key than the folder, which then stays as it is
     */
    static void run(Path folder, DatabaseOptions options) {
        MarkerText text = FormatMarker.read(folder);
        StoreKind marked = FormatMarker.knownKind(folder);
        if (!text.isDamaged() && marked == null) {
            return;
        }
        StoreKind found = kindOfStore(folder);
        if (text.isDamaged() && !isIbids(folder)) {
            return;
        }
        boolean isEncrypted = isEncrypted(folder, text);
        StoreKind kind = found != null ? found : marked != null ? marked : StoreKind.forNewFolder(options);
        String format = isEncrypted ? MarkerText.ENCRYPTED : FormatMarker.format(kind);
        if (text.hasFormat(format)) {
            return;
        }
        kind.requireUsable(folder, options.databaseId());
        ReserveFile.emptyIfDiskIsFull(folder);
        String owner = owner(folder, DataKeyFile.open(folder, isEncrypted, options.encryptionKey()));
        FormatMarker.requireOwner(folder, owner == null ? options.databaseId() : owner, options.databaseId());
        FormatMarker.write(folder, format, options.databaseId());
        LOG.warn(
                "The file {} was damaged, missing or outdated, and is rebuilt. No data is lost",
                folder.resolve(FormatMarker.FILE));
    }

    /**
     * Returns whether the files of a folder without an intact marker are those of this SDK. Ditto's SDK uses the same
     * folder names, with other files.
     */
    static boolean isIbids(Path folder) {
        if (kindOfStore(folder) != null
                || Files.exists(folder.resolve(DatabaseDirectory.AUTH + "/" + DeviceKeyFiles.PUBLIC_FILE))) {
            return true;
        }
        // A database that was never opened has little else than its marker. A database of the Node SDK has files with
        // other names.
        return Files.exists(folder.resolve(FormatMarker.FILE))
                && names(folder).stream().noneMatch(name -> name.matches("ditto_store|ibid_(pages|catalog-.)"));
    }

    /** Returns the kind of store that the files indicate; null if they indicate neither kind, or both. */
    static @Nullable StoreKind kindOfStore(Path folder) {
        List<String> names = names(folder.resolve(DatabaseDirectory.STORE));
        boolean isSorted = names.stream().anyMatch(name -> name.matches("manifest-[ab]|[0-9-]+\\.table"));
        boolean isRocks = names.stream().anyMatch(name -> name.matches("ibid_manifest|CURRENT|[0-9]+\\.sst"));
        if (isSorted == isRocks) {
            return null;
        }
        return isSorted ? StoreKind.SORTED_FILES : StoreKind.ROCKSDB;
    }

    private static List<String> names(Path directory) {
        File file = directory.toFile();
        String[] names = file.list();
        if (names == null && file.isDirectory()) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND,
                    "Cannot list the directory " + directory + ": it is unreadable, or there are too many open files");
        }
        return names == null ? List.of() : List.of(names);
    }

    /**
     * Returns whether the folder is encrypted. A key file alone proves nothing, because a creation that was killed
     * leaves one. An intact marker is overruled only if the key file and the device key's length both contradict it.
     */
    private static boolean isEncrypted(Path folder, MarkerText text) {
        boolean hasKeyFile = DataKeyFile.exists(folder);
        Boolean isSealed = DeviceKeyFiles.looksSealed(folder.resolve(DatabaseDirectory.AUTH));
        if (text.isDamaged()) {
            return isSealed == null ? hasKeyFile : isSealed;
        }
        return isSealed != null && isSealed == hasKeyFile ? isSealed : text.hasFormat(MarkerText.ENCRYPTED);
    }

    /** Returns the database id that the store records; null if there is no store, or if it is damaged. */
    static @Nullable String owner(Path folder, DataCipher cipher) {
        StoreKind kind = kindOfStore(folder);
        if (kind == null || !kind.isAvailable() || (kind == StoreKind.ROCKSDB && cipher.encrypts())) {
            return null;
        }
        try (Storage store = DatabaseDirectory.openStore(folder, kind.engine(cipher), Profile.SMALL);
                Snapshot snapshot = store.snapshot()) {
            return Metadata.checkFormat(snapshot) ? Metadata.identity(snapshot).databaseId() : null;
        } catch (IbidException e) {
            if (e.code() != ErrorCode.STORE_CORRUPT) {
                throw e;
            }
            return null;
        }
    }
}
