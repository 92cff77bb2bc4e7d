package io.ibid.peer.runtime.folder;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.disk.DurableFile;
import io.ibid.peer.encryption.DataCipher;
import io.ibid.peer.encryption.EncryptionKey;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** The file {@code ibid_encryption}: a folder's data key, wrapped by the user's key. It counts only if the {@link FormatMarker} says "encrypted". */
final class DataKeyFile {
    static final String FILE = "ibid_encryption";

    /** More than any scheme needs. */
    private static final int READ_BYTES = 4 << 10;

    private DataKeyFile() {}

    /** @throws IbidException one of the five {@code encryption/…} errors */
    static DataCipher open(Path folder, @Nullable EncryptionKey key) {
        String subject = "the database in " + folder;
        if (!FormatMarker.isEncrypted(folder)) {
            if (key == null) {
                return DataCipher.NONE;
            }
            throw new IbidException(
                    ErrorCode.ENCRYPTION_KEY_UNEXPECTED,
                    subject + " is not encrypted, but an encryption key was given; omit the key, or first encrypt it"
                            + " with ibid convert --new-encryption-key FILE or DittoFactory.changeEncryptionKey");
        }
        if (key == null) {
            throw new IbidException(
                    ErrorCode.ENCRYPTION_KEY_REQUIRED,
                    subject + " is encrypted; give its key with --encryption-key FILE"
                            + " or DittoConfig.Builder.encryptionKey");
        }
        return key.unwrap(read(folder.resolve(FILE)), subject);
    }

    /** Whether the folder is encrypted with this key. */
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

    private static byte[] read(Path file) {
        try (InputStream in = Files.newInputStream(file)) {
            return in.readNBytes(READ_BYTES);
        } catch (NoSuchFileException lost) {
            return new byte[0];
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "cannot read " + file + ": " + e, e);
        }
    }

    /** Replaces the file atomically. */
    static void write(Path file, EncryptionKey key, DataCipher cipher) {
        try {
            DurableFile.write(file, key.wrap(cipher), true);
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "cannot write " + file + ": " + e, e);
        }
    }
}
