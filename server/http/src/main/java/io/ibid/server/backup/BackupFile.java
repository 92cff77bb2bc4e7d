package io.ibid.server.backup;

import static io.ibid.server.backup.BackupFormat.CHECKSUM_DIGITS;
import static io.ibid.server.backup.BackupFormat.CHECKSUM_PREFIX;
import static io.ibid.server.backup.BackupFormat.FAILURE_PREFIX;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.platform.Hex;
import io.ibid.core.value.Sha256;
import io.ibid.peer.encryption.BrokenSealException;
import io.ibid.peer.encryption.SealedStream;
import io.ibid.runtime.encryption.DataCipher;
import io.ibid.runtime.encryption.EncryptionKey;
import java.io.BufferedInputStream;
import java.io.Closeable;
import java.io.DataInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.io.RandomAccessFile;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.List;
import java.util.zip.InflaterInputStream;
import java.util.zip.ZipEntry;
import java.util.zip.ZipException;
import java.util.zip.ZipFile;
import org.jspecify.annotations.Nullable;

/** A backup whose checksum, version and list of entries have been verified. */
public final class BackupFile implements Closeable {
    private static final int BLOCK_BYTES = 64 << 10;

    /** The offset of the first entry's name in a ZIP archive. */
    private static final int FIRST_NAME_OFFSET = 30;

    /** How much of the file's end is searched for the message of a writer that failed. */
    private static final int TAIL_BYTES = 4 << 10;

    /** The limit for a key file or a manifest. It is larger than any real one. */
    private static final int SMALL_ENTRY_BYTES = 16 << 20;

    private final ZipFile zip;
    private final String checksum;
    private final Manifest manifest;
    private final @Nullable EncryptionKey key;

    /** The cipher of the entries after the data key. The entries before it are not encrypted. */
    private DataCipher cipher = DataCipher.NONE;

    private BackupFile(ZipFile zip, String checksum, @Nullable EncryptionKey key) throws IOException {
        this.zip = zip;
        this.checksum = checksum;
        this.key = key;
        if (readVersion() == BackupFormat.ENCRYPTED_VERSION) {
            this.cipher = unwrapDataKey(key);
        }
        this.manifest = readManifest();
        checkEntries();
    }

    /**
     * Reads the whole file to verify it.
     *
     * @param key opens an encrypted backup, and encrypts the databases that are restored from any backup
     * @throws IbidException {@code encryption/…} for an intact file that the key does not open, {@code store/format}
     *     for a file that is no backup or of a newer version, {@code store/corrupt} for a truncated or damaged one. The
     *     message calls the file "it"
     */
    public static BackupFile open(Path file, @Nullable EncryptionKey key) throws IOException {
        String checksum;
        try (RandomAccessFile bytes = new RandomAccessFile(file.toFile(), "r")) {
            checksum = verifyChecksum(bytes);
        }
        try {
            ZipFile zip = new ZipFile(file.toFile());
            try {
                return new BackupFile(zip, checksum, key);
            } catch (Throwable e) {
                zip.close();
                throw e;
            }
        } catch (ZipException | EOFException | BrokenSealException e) {
            throw damaged(e.getMessage());
        }
    }

    private static String verifyChecksum(RandomAccessFile file) throws IOException {
        long length = file.length();
        String tail = read(file, Math.max(0, length - TAIL_BYTES), TAIL_BYTES);
        int digits = tail.length() - CHECKSUM_DIGITS;
        if (!tail.startsWith(CHECKSUM_PREFIX, digits - CHECKSUM_PREFIX.length())) {
            throw withoutChecksum(file, tail);
        }
        MessageDigest digest = Sha256.digest();
        byte[] block = new byte[BLOCK_BYTES];
        file.seek(0);
        for (long left = length - CHECKSUM_DIGITS; left > 0; left -= BLOCK_BYTES) {
            int count = (int) Math.min(BLOCK_BYTES, left);
            file.readFully(block, 0, count);
            digest.update(block, 0, count);
        }
        String checksum = Hex.format(digest.digest());
        if (!tail.endsWith(checksum)) {
            throw damaged("its content does not match its checksum");
        }
        return checksum;
    }

    private static IbidException withoutChecksum(RandomAccessFile file, String tail) throws IOException {
        int failure = tail.lastIndexOf(FAILURE_PREFIX);
        if (failure >= 0) {
            byte[] message = tail.substring(failure + FAILURE_PREFIX.length()).getBytes(ISO_8859_1);
            return new IbidException(
                    ErrorCode.STORE_CORRUPT,
                    "it is incomplete, because its source failed: " + new String(message, UTF_8));
        }
        if (file.length() == 0) {
            return new IbidException(ErrorCode.STORE_CORRUPT, "it is empty");
        }
        String head = read(file, 0, FIRST_NAME_OFFSET + BackupFormat.VERSION_ENTRY.length());
        if (head.startsWith("PK") && head.endsWith(BackupFormat.VERSION_ENTRY)) {
            return new IbidException(
                    ErrorCode.STORE_CORRUPT,
                    "it is truncated or damaged: after " + file.length() + " bytes it ends without its checksum");
        }
        return new IbidException(
                ErrorCode.STORE_FORMAT,
                "it is not a backup that ibid backup has written (a file of ibid export is loaded with ibid import)");
    }

    /** Reads up to {@code count} bytes, as one character each. */
    private static String read(RandomAccessFile file, long position, int count) throws IOException {
        byte[] bytes = new byte[(int) Math.min(count, file.length() - position)];
        file.seek(position);
        file.readFully(bytes);
        return new String(bytes, ISO_8859_1);
    }

    private int readVersion() throws IOException {
        String version = new String(readSmall(BackupFormat.VERSION_ENTRY), UTF_8).strip();
        if (!version.matches("[0-9]{1,9}")) {
            throw damaged("its version is not a number");
        }
        int number = Integer.parseInt(version);
        if (number != BackupFormat.VERSION && number != BackupFormat.ENCRYPTED_VERSION) {
            throw new IbidException(
                    ErrorCode.STORE_FORMAT,
                    "it has backup format " + version + ", and this version of Ibid reads formats "
                            + BackupFormat.VERSION + " and " + BackupFormat.ENCRYPTED_VERSION
                            + "; use the version that wrote it, or a newer one");
        }
        return number;
    }

    private DataCipher unwrapDataKey(@Nullable EncryptionKey given) throws IOException {
        if (given == null) {
            throw new IbidException(
                    ErrorCode.ENCRYPTION_KEY_REQUIRED, "it is encrypted; give its key with --encryption-key FILE");
        }
        return given.unwrap(readSmall(BackupFormat.KEY_ENTRY), "it");
    }

    private Manifest readManifest() throws IOException {
        byte[] json = readSmall(BackupFormat.MANIFEST_ENTRY);
        try {
            return Manifest.parse(json);
        } catch (IbidException e) {
            throw damaged("its manifest is invalid: " + e.getMessage());
        }
    }

    /** Rejects an archive with other entries than its manifest lists, although no entry's name ever becomes a path. */
    private void checkEntries() {
        List<String> expected = new ArrayList<>(List.of(BackupFormat.VERSION_ENTRY));
        if (isEncrypted()) {
            expected.add(BackupFormat.KEY_ENTRY);
        }
        for (Manifest.Database database : manifest.databases()) {
            database.storedFiles().forEach(file -> expected.add(BackupFormat.authEntry(database.id(), file)));
            expected.add(BackupFormat.storeEntry(database.id()));
            expected.add(BackupFormat.attachmentsEntry(database.id()));
        }
        expected.add(BackupFormat.MANIFEST_ENTRY);
        if (!zip.stream().map(ZipEntry::getName).toList().equals(expected)) {
            throw damaged("its entries are not those that its manifest lists");
        }
    }

    public Manifest manifest() {
        return manifest;
    }

    public boolean isEncrypted() {
        return cipher.encrypts();
    }

    @Nullable
    EncryptionKey key() {
        return key;
    }

    /** Returns the checksum, which identifies the backup. */
    String checksum() {
        return checksum;
    }

    DataInputStream stream(String name) throws IOException {
        ZipEntry entry = zip.getEntry(name);
        if (entry == null) {
            throw damaged("it lacks the entry " + name);
        }
        InputStream stored = zip.getInputStream(entry);
        InputStream plain =
                isEncrypted() ? new InflaterInputStream(SealedStream.opening(cipher, name, stored)) : stored;
        return new DataInputStream(new BufferedInputStream(plain, BLOCK_BYTES));
    }

    byte[] readSmall(String name) throws IOException {
        try (InputStream in = stream(name)) {
            byte[] content = in.readNBytes(SMALL_ENTRY_BYTES);
            if (in.read() >= 0) {
                throw damaged("its entry " + name + " is too large");
            }
            return content;
        }
    }

    static IbidException damaged(@Nullable String how) {
        return new IbidException(ErrorCode.STORE_CORRUPT, "it is damaged: " + how);
    }

    @Override
    public void close() throws IOException {
        zip.close();
    }
}
