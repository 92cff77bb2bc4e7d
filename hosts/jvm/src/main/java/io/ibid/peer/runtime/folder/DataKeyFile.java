package io.ibid.peer.runtime.folder;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.file.Damage;
import io.ibid.peer.disk.DurableDirectory;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.disk.FileOperations;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.encryption.EncryptionKey;
import io.ibid.runtime.encryption.KeyCopies;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The file {@code ibid_encryption} and its copy: a folder's data key, wrapped by the user's key. They count only if the
 * {@link FormatMarker} says "encrypted".
 */
final class DataKeyFile {
    /** The most bytes that are read. No scheme needs as many. */
    private static final int READ_BYTES = 4 << 10;

    private DataKeyFile() {}

    /**
     * Returns the folder's cipher, without changing any file.
     *
     * @throws IbidException one of the five {@code encryption/…} errors
     */
    static DataCipher open(Path folder, @Nullable EncryptionKey key) {
        return open(folder, FormatMarker.isEncrypted(folder), key);
    }

    /** Works like {@link #open(Path, EncryptionKey)}, but ignores the marker. */
    static DataCipher open(Path folder, boolean isEncrypted, @Nullable EncryptionKey key) {
        if (!isEncrypted) {
            if (key == null) {
                return DataCipher.NONE;
            }
            throw new IbidException(
                    ErrorCode.ENCRYPTION_KEY_UNEXPECTED,
                    subject(folder) + " is not encrypted, but an encryption key was given; omit the key, or first"
                            + " encrypt it with DittoFactory.changeEncryptionKey or: ibid convert --data "
                            + Damage.quoted(folder) + " --new-encryption-key FILE");
        }
        if (key == null) {
            throw new IbidException(
                    ErrorCode.ENCRYPTION_KEY_REQUIRED,
                    subject(folder) + " is encrypted; give its key with --encryption-key FILE"
                            + " or DittoConfig.Builder.encryptionKey");
        }
        return unwrap(folder, key).cipher();
    }

    private static KeyCopies.Unwrapped unwrap(Path folder, EncryptionKey key) {
        return KeyCopies.unwrap(
                key,
                read(folder.resolve(KeyCopies.FILES.getFirst())),
                read(folder.resolve(KeyCopies.FILES.getLast())),
                subject(folder),
                cipher -> DeviceKeyFiles.isSealedWith(folder.resolve(DatabaseDirectory.AUTH), cipher));
    }

    private static String subject(Path folder) {
        return "the database in " + folder;
    }

    /** Returns whether the folder is encrypted with this key. */
    static boolean fits(Path folder, EncryptionKey key) {
        try {
            return FormatMarker.isEncrypted(folder) && open(folder, key).encrypts();
        } catch (IbidException e) {
            if (e.code() != ErrorCode.ENCRYPTION_KEY_INVALID) {
                throw e;
            }
            return false;
        }
    }

    /**
     * Rejects a data key that opens neither the device key nor the store, because it belongs to another folder. Those
     * files are then intact, and must not be salvaged.
     */
    static void requireOwnKey(Path folder, DataCipher cipher) {
        if (cipher.encrypts()
                && !DeviceKeyFiles.isSealedWith(folder.resolve(DatabaseDirectory.AUTH), cipher)
                && MarkerRepair.owner(folder, cipher) == null) {
            throw new IbidException(
                    ErrorCode.ENCRYPTION_METADATA_CORRUPT,
                    subject(folder) + " cannot be decrypted, because its ibid_encryption does not belong to its other"
                            + " files; put the right copy of that file back, restore a backup, or delete the database");
        }
    }

    static boolean exists(Path folder) {
        return KeyCopies.FILES.stream().anyMatch(name -> Files.exists(folder.resolve(name)));
    }

    /** Returns the content that both files should have. The key must be the folder's. */
    static byte[] wrapped(Path folder, EncryptionKey key) {
        return unwrap(folder, key).wrapped();
    }

    /** Returns the files that are damaged, missing or outdated. */
    static List<String> differing(Path folder, byte[] wrapped) {
        return KeyCopies.FILES.stream()
                .filter(name -> !Arrays.equals(read(folder.resolve(name)), wrapped))
                .toList();
    }

    /** Rewrites the files that are damaged, missing or outdated. The caller holds the folder's lock. */
    static void restore(Path folder, byte[] wrapped) throws IOException {
        for (String name : differing(folder, wrapped)) {
            DurableFile.write(folder.resolve(name), wrapped, true);
        }
    }

    private static byte[] read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(READ_BYTES);
        } catch (NoSuchFileException lost) {
            return new byte[0];
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "cannot read " + file + ": " + e, e);
        }
    }

    /** Replaces the two files, each atomically. */
    static void write(Path folder, EncryptionKey key, DataCipher cipher) {
        byte[] wrapped = key.wrap(cipher);
        for (String name : KeyCopies.FILES) {
            try {
                DurableFile.write(folder.resolve(name), wrapped, true);
            } catch (IOException e) {
                throw new IbidException(ErrorCode.STORE_BACKEND, "cannot write " + folder.resolve(name) + ": " + e, e);
            }
        }
    }

    static void delete(Path folder) throws IOException {
        for (String name : KeyCopies.FILES) {
            FileOperations.delete(folder.resolve(name));
            FileOperations.delete(folder.resolve(name + ".new"));
        }
        DurableDirectory.sync(folder);
    }
}
