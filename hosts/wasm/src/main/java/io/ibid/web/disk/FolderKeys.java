package io.ibid.web.disk;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.runtime.encryption.KeyCopies;
import java.io.IOException;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The three values that a volume needs before its store opens: the database's id, the data key and the device key. Each
 * has one copy in a page and one in the catalog.
 */
final class FolderKeys {
    private static final Logger LOG = Logs.of(FolderKeys.class);
    private static final String ID = "database_id";
    private static final String DEVICE_KEY = "device_key";

    final DataCipher cipher;
    final DeviceKey deviceKey;

    /** The data key under the application's key; empty if the database is not encrypted. */
    final byte[] wrappedKey;

    private final Volume volume;
    private final Copies idCopies;
    private final Copies dataKeyCopies;
    private final Copies deviceKeyCopies;
    private final byte[] id;
    private final byte[] sealedDeviceKey;

    /** @throws IbidException {@code encryption/…}, or {@code store/backend} if the volume holds another database */
    FolderKeys(Volume volume, HostCrypto crypto, String databaseId, byte @Nullable [] encryptionKey)
            throws IOException {
        this.volume = volume;
        requireId(volume, databaseId);
        id = databaseId.getBytes(UTF_8);
        idCopies = new Copies(volume, ID);
        dataKeyCopies = new Copies(volume, KeyCopies.FILES.get(0));
        deviceKeyCopies = new Copies(volume, DEVICE_KEY);
        boolean isNew = !idCopies.exist() && !dataKeyCopies.exist();
        EncryptionKey key = encryptionKey == null ? null : new EncryptionKey(crypto, encryptionKey);
        KeyCopies.Unwrapped dataKey = isNew && key != null ? newDataKey(crypto, key) : unlock(key);
        cipher = dataKey.cipher();
        wrappedKey = dataKey.wrapped();

        byte[] stored = storedDeviceKey(cipher);
        byte[] pair = stored == null ? DeviceKey.generate(crypto) : open(cipher, stored);
        sealedDeviceKey = stored == null ? cipher.seal(SmallFile.context(DEVICE_KEY), pair) : stored;
        deviceKey = new DeviceKey(crypto, pair);
        if (isNew) {
            write();
        } else if (stored == null) {
            volume.noteDamage("the device key was damaged, so this device has a new one, and must log in again");
            volume.delete(DatabaseFolder.LOGINS);
            volume.delete(DatabaseFolder.LOGINS_COPY);
            deviceKeyCopies.replace(sealedDeviceKey);
            volume.commit();
        }
    }

    static boolean isEncrypted(Volume volume) throws IOException {
        return new Copies(volume, KeyCopies.FILES.get(0)).exist();
    }

    /** Throws if the volume holds another database. A lost id passes, because the store checks its own copy. */
    static void requireId(Volume volume, String databaseId) throws IOException {
        Copies copies = new Copies(volume, ID);
        String found = new String(copies.inCatalog.length > 0 ? copies.inCatalog : copies.inPage, UTF_8);
        if (!found.isEmpty() && !found.equals(databaseId)) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND,
                    volume.path + " holds the database \"" + found + "\", not \"" + databaseId
                            + "\"; use that id, or another persistenceDirectory");
        }
    }

    private static KeyCopies.Unwrapped newDataKey(HostCrypto crypto, EncryptionKey key) {
        DataCipher created = DataCipher.random(crypto);
        return new KeyCopies.Unwrapped(created, key.wrap(created));
    }

    private KeyCopies.Unwrapped unlock(@Nullable EncryptionKey key) {
        String subject = "the database in " + volume.path;
        if (key == null) {
            if (dataKeyCopies.exist()) {
                throw new IbidException(
                        ErrorCode.ENCRYPTION_KEY_REQUIRED,
                        subject + " is encrypted; set the encryptionKey of its DittoConfig" + Failures.OR_DELETE);
            }
            return new KeyCopies.Unwrapped(DataCipher.NONE, new byte[0]);
        }
        if (!dataKeyCopies.exist()) {
            throw new IbidException(
                    ErrorCode.ENCRYPTION_KEY_UNEXPECTED,
                    subject + " is not encrypted, but an encryption key was given; omit the key" + Failures.OR_DELETE);
        }
        try {
            return KeyCopies.unwrap(
                    key,
                    dataKeyCopies.inPage,
                    dataKeyCopies.inCatalog,
                    subject,
                    candidate -> storedDeviceKey(candidate) != null);
        } catch (IbidException e) {
            throw switch (e.code()) {
                case ENCRYPTION_KEY_INVALID ->
                    new IbidException(e.code(), e.getMessage() + "; give its key" + Failures.OR_DELETE, e);
                case ENCRYPTION_METADATA_CORRUPT ->
                    new IbidException(
                            e.code(),
                            subject
                                    + " cannot be decrypted, because its data key is damaged; restore the folder from a copy"
                                    + Failures.OR_DELETE,
                            e);
                default -> e;
            };
        }
    }

    /** Returns the first copy of the device key that the cipher decrypts, or null. */
    private byte @Nullable [] storedDeviceKey(DataCipher candidate) {
        for (byte[] sealed : new byte[][] {deviceKeyCopies.inCatalog, deviceKeyCopies.inPage}) {
            if (open(candidate, sealed).length > 0) {
                return sealed;
            }
        }
        return null;
    }

    /** Decrypts a device key. Returns an empty array if the cipher does not fit. */
    private static byte[] open(DataCipher cipher, byte[] sealed) {
        byte[] pair = sealed.length == 0 ? null : cipher.open(SmallFile.context(DEVICE_KEY), sealed);
        return pair == null ? new byte[0] : pair;
    }

    /** Restores the copies that are damaged or missing. Call it once the store has confirmed the id. */
    void repair() {
        try {
            write();
        } catch (IOException e) {
            LOG.warn("Copying the keys in {} failed, and is left to the next opening: {}", volume.path, e.getMessage());
        }
    }

    private void write() throws IOException {
        dataKeyCopies.replace(wrappedKey);
        deviceKeyCopies.replace(sealedDeviceKey);
        idCopies.replace(id);
        volume.commit();
    }

    /** The two copies of a small file. Each is empty if it is damaged or missing. */
    private static final class Copies {
        private final SmallFile file;
        private final CatalogNote note;
        private byte[] inPage;
        private byte[] inCatalog;

        Copies(Volume volume, String name) throws IOException {
            file = new SmallFile(volume, name, DataCipher.NONE);
            note = new CatalogNote(volume, name);
            byte[] content = file.read();
            inPage = content == null ? new byte[0] : content;
            inCatalog = note.read();
        }

        boolean exist() {
            return file.exists() || inCatalog.length > 0;
        }

        /** Writes the copies that differ. */
        void replace(byte[] content) throws IOException {
            if (!Arrays.equals(inPage, content)) {
                if (inCatalog.length > 0) {
                    LOG.warn(
                            "The part {} of the file {} in {} is damaged, and is restored from its copy",
                            file.name(),
                            HostFiles.PAGES,
                            file.volume().path);
                }
                file.replace(content);
                inPage = content;
            }
            if (!Arrays.equals(inCatalog, content)) {
                note.replace(content);
                inCatalog = content;
            }
        }
    }
}
