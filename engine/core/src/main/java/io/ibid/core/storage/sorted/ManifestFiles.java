package io.ibid.core.storage.sorted;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.file.Damage;
import io.ibid.core.storage.file.FileCipher;
import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.file.OpenFile;
import io.ibid.core.storage.file.StoreCipher;
import io.ibid.core.storage.journal.Journal;
import java.io.IOException;
import java.util.Arrays;
import java.util.List;
import java.util.function.Consumer;

/**
 * Keeps the {@link Manifest} in two files, without a rename. Each change is written and fsynced to one file and then to
 * the other, and only then does the store rely on it. So a power cut tears at most one copy, and either copy alone
 * covers every acknowledged write. With slots that alternate, damage to the newer one would pass for a torn write and
 * roll the store back. Confined to one thread at a time.
 */
final class ManifestFiles {
    static final List<String> NAMES = List.of("manifest-a", "manifest-b");

    private static final int FORMAT = 1;
    private static final int PAGE_BYTES = 4 << 10;

    /** A longer file is damaged, and is not read into memory. */
    private static final int BYTES_MAX = 16 << 20;

    /**
     * The manifest in one file. The first copy of a manifest has an even sequence number, and the second has the next.
     */
    record Copy(long sequence, Manifest manifest) {
        static final Copy UNREADABLE = new Copy(0, Manifest.EMPTY);

        boolean isReadable() {
            return sequence > 0;
        }
    }

    private final Folder folder;
    private final StoreCipher cipher;
    private long sequence;

    /** The file to write next. The other one is intact, even after a failed write. */
    private int next;

    ManifestFiles(Folder folder, StoreCipher cipher) {
        this.folder = folder;
        this.cipher = cipher;
    }

    /** Returns the newest manifest once it is durable in both files. Creates them in a folder without a store. */
    Manifest recover(Consumer<String> warnings) throws IOException {
        List<Copy> copies = List.of(read(0), read(1));
        int last = copies.get(0).sequence > copies.get(1).sequence ? 0 : 1;
        Copy newer = copies.get(last);
        Copy older = copies.get(1 - last);
        if (!newer.isReadable()) {
            create();
            return Manifest.EMPTY;
        }
        force(last); // a killed process may have left it in the system's cache
        folder.force();
        sequence = newer.sequence;
        if (older.isReadable()) {
            next = last; // its fsync may have failed, and no later fsync would report that
        } else {
            next = 1 - last;
            warnings.accept("The file " + NAMES.get(next) + " of the store " + folder
                    + " is incomplete, damaged or missing, and is restored from its copy. No data is lost");
            folder.delete(NAMES.get(next));
            folder.open(NAMES.get(next)).close();
            folder.force();
        }
        if (!older.isReadable() || older.sequence / 2 != newer.sequence / 2) {
            write(newer.manifest);
        }
        return newer.manifest;
    }

    /**
     * Creates both files in a folder without a store. A crash during an earlier creation leaves at most the first file
     * unreadable, and no other file.
     */
    private void create() throws IOException {
        if (folder.names().contains(NAMES.get(1))
                || !TableName.in(folder).isEmpty()
                || !Journal.files(folder).isEmpty()) {
            throw Damage.atOpening(folder, "the files manifest-a and manifest-b are both damaged or missing");
        }
        sequence = 1;
        for (int copy = 0; copy < NAMES.size(); copy++) {
            writeNext(Manifest.EMPTY);
            folder.force();
        }
    }

    private void force(int copy) throws IOException {
        try (OpenFile file = folder.open(NAMES.get(copy))) {
            file.force();
        }
    }

    /** Reads one copy, without changing any file. */
    Copy read(int copy) throws IOException {
        String name = NAMES.get(copy);
        if (!folder.names().contains(name)) {
            return Copy.UNREADABLE;
        }
        byte[] bytes;
        try (OpenFile file = folder.open(name)) {
            bytes = new byte[file.length() > BYTES_MAX ? 0 : (int) file.length()];
            if (file.read(0, bytes, bytes.length) < PAGE_BYTES) {
                return Copy.UNREADABLE;
            }
        }
        byte[] salt = Arrays.copyOf(bytes, StoreCipher.SALT_BYTES);
        byte[] plain = new byte[bytes.length];
        if (!cipher.forFile(name, salt).open(0, bytes, salt.length, bytes.length - salt.length, plain)) {
            return Copy.UNREADABLE;
        }
        Decoder in = new Decoder(plain, 0);
        long format = in.number();
        if (format != FORMAT) {
            throw new IbidException(
                    ErrorCode.STORE_FORMAT,
                    "cannot open the store " + folder + ": its files have format " + format
                            + ", and this version reads format " + FORMAT + "; use a newer version of Ibid");
        }
        return new Copy(in.number(), Manifest.decode(in));
    }

    /**
     * For a salvage: replaces both copies, whatever they hold. Until the first is written, the newer of the old ones
     * counts.
     */
    void replace(Manifest manifest) throws IOException {
        List<Copy> copies = List.of(read(0), read(1));
        next = copies.get(0).sequence > copies.get(1).sequence ? 1 : 0;
        sequence = copies.get(1 - next).sequence | 1;
        for (int written = 0; written < NAMES.size(); written++) {
            if (!copies.get(next).isReadable()) {
                folder.delete(NAMES.get(next)); // its length may be wrong too
            }
            writeNext(manifest);
            folder.force();
        }
    }

    /** Writes both copies. If this throws, the next opening may find this manifest or the one before. */
    void write(Manifest manifest) throws IOException {
        sequence |= 1;
        writeNext(manifest);
        writeNext(manifest);
    }

    /**
     * Writes one copy. It is padded to the file's length, so that a full disk rarely matters and no byte of an older
     * manifest stays.
     */
    private void writeNext(Manifest manifest) throws IOException {
        Encoder plain = new Encoder(PAGE_BYTES).number(FORMAT).number(++sequence);
        manifest.encode(plain);
        byte[] salt = cipher.newSalt();
        FileCipher sealer = cipher.forFile(NAMES.get(next), salt);
        int usedBytes = salt.length + plain.length() + sealer.tagBytes();
        if (usedBytes > BYTES_MAX) {
            throw new IOException("the manifest would exceed " + BYTES_MAX + " bytes");
        }
        try (OpenFile file = folder.open(NAMES.get(next))) {
            int length =
                    Math.toIntExact(Math.max(file.length(), Math.ceilDiv(usedBytes, PAGE_BYTES) * (long) PAGE_BYTES));
            plain.extend(length - usedBytes);
            byte[] bytes = Arrays.copyOf(salt, length);
            sealer.seal(0, plain.array(), plain.length(), bytes, salt.length);
            file.write(0, bytes, length);
            file.force();
        }
        next = 1 - next;
    }
}
