package io.ibid.core.salvage;

import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.file.FileCipher;
import io.ibid.core.storage.file.Folder;
import io.ibid.core.storage.file.OpenFile;
import io.ibid.core.storage.file.StoreCipher;
import io.ibid.core.store.check.DamagedTables;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;

/**
 * The file {@code names}: a spare copy of the few entries without which a device's intact documents are useless. These
 * are the names of the collections and of the newest actors, the definitions of the indexes, and the users. The store's
 * own entries always count where they exist, so only a copy with users is fsynced: without its author, retained work
 * can never be sent. The file is overwritten in place, so a torn update of a name would destroy the users too.
 * Stateless.
 *
 * <p>Layout: a salt, 4 bytes of length, and one sealed block of keys and values, each as a blob.
 */
public final class SpareNames {
    private static final String FILE = "names";
    private static final int HEADER_BYTES = StoreCipher.SALT_BYTES + Integer.BYTES;
    private static final int ENTRIES_PER_KIND = 4_096;

    /** A longer block is damaged, and is not read into memory. */
    private static final int BYTES_MAX = 16 << 20;

    private static final List<Byte> METADATA = List.of(Keys.ACTORS, Keys.COLLECTION_NAMES, Keys.INDEXES);

    private SpareNames() {}

    /** Whether the batch may change the copy. */
    @RetriedOnFullHeap
    static boolean concerns(Batch batch) {
        for (Batch.Operation operation : batch.operations()) {
            byte[] key = operation.key();
            if (key.length > 1 && (key[0] == Keys.LOCAL_STATE || (key[0] == Keys.META && METADATA.contains(key[1])))) {
                return true;
            }
        }
        return false;
    }

    /** Makes the file agree with the snapshot. */
    static void update(Folder folder, StoreCipher cipher, Snapshot snapshot) throws IOException {
        List<byte[]> prefixes = new ArrayList<>(LoginTable.prefixes());
        METADATA.forEach(letter -> prefixes.add(Keys.meta(letter)));
        ByteWriter entries = new ByteWriter();
        for (byte[] prefix : prefixes) {
            try (Cursor cursor = snapshot.scan(prefix, Keys.after(prefix), true)) {
                for (int count = 0; count < ENTRIES_PER_KIND && cursor.next(); count++) {
                    entries.blob(cursor.key()).blob(cursor.value());
                }
            }
        }
        byte[] plain = entries.toByteArray();
        byte[] earlier = readBlock(folder, cipher);
        if (Arrays.equals(plain, earlier)) {
            return;
        }
        byte[] salt = cipher.newSalt();
        FileCipher sealer = cipher.forFile(FILE, salt);
        byte[] bytes = Arrays.copyOf(salt, HEADER_BYTES + plain.length + sealer.tagBytes());
        ByteBuffer.wrap(bytes).putInt(salt.length, bytes.length - HEADER_BYTES);
        sealer.seal(0, plain, plain.length, bytes, HEADER_BYTES);
        try (OpenFile file = folder.openSpare(FILE)) {
            file.write(0, bytes, bytes.length);
            if (hasUsers(plain)) {
                file.force();
                if (!hasUsers(earlier)) {
                    folder.force();
                }
            }
        }
    }

    private static boolean hasUsers(byte[] block) {
        return entriesOf(block).stream().anyMatch(entry -> entry.key()[0] == Keys.LOCAL_STATE);
    }

    /** Returns the entries of the file, or none if it is absent or damaged. */
    public static List<Batch.Put> read(Folder folder, StoreCipher cipher) throws IOException {
        return entriesOf(readBlock(folder, cipher));
    }

    private static List<Batch.Put> entriesOf(byte[] block) {
        List<Batch.Put> entries = new ArrayList<>();
        for (ByteReader in = new ByteReader(block); in.remaining() > 0; ) {
            entries.add(new Batch.Put(in.blob(), in.blob()));
        }
        return entries;
    }

    private static byte[] readBlock(Folder folder, StoreCipher cipher) throws IOException {
        if (!folder.names().contains(FILE)) {
            return new byte[0];
        }
        try (OpenFile file = folder.openSpare(FILE)) {
            byte[] header = new byte[HEADER_BYTES];
            file.read(0, header, header.length);
            FileCipher opener = cipher.forFile(FILE, Arrays.copyOf(header, StoreCipher.SALT_BYTES));
            int length = ByteBuffer.wrap(header).getInt(StoreCipher.SALT_BYTES);
            if (length < opener.tagBytes() || length > Math.min(BYTES_MAX, file.length() - HEADER_BYTES)) {
                return new byte[0];
            }
            byte[] sealed = new byte[length];
            byte[] plain = new byte[length];
            file.read(HEADER_BYTES, sealed, length);
            return opener.open(0, sealed, 0, length, plain)
                    ? Arrays.copyOf(plain, length - opener.tagBytes())
                    : new byte[0];
        }
    }

    /**
     * Puts back the entries that the store has lost, unless the copy is of another history.
     *
     * @return whether the store's users are certain afterwards. They are not if it may have lost some, and the copy
     *     could not replace them
     */
    static boolean restore(List<Batch.Put> entries, DamagedTables tables, long headCommit) {
        Snapshot snapshot = tables.snapshot();
        int formerUser = LoginTable.presentNumber(snapshot);
        boolean isForeign = false;
        boolean isLoginAhead = false;
        boolean isChangeOfUserAhead = false;
        for (Batch.Put entry : entries) {
            byte[] stored = snapshot.get(entry.key());
            if (entry.key()[0] == Keys.LOCAL_STATE) {
                // A login that the store has lost has hidden nothing.
                boolean isAhead = commitOf(entry.value()) > headCommit;
                isLoginAhead |= isAhead;
                isChangeOfUserAhead |= isAhead && LoginTable.namesPresentUser(entry.key());
            } else if (entry.key()[1] != Keys.INDEXES) {
                isForeign |= stored != null && !Arrays.equals(stored, entry.value());
            }
        }
        for (Batch.Put entry : isForeign ? List.<Batch.Put>of() : entries) {
            byte table = entry.key()[0];
            byte[] stored = snapshot.get(entry.key());
            boolean isLost;
            if (table == Keys.META) {
                isLost = stored == null;
            } else if (isLoginAhead) {
                isLost = stored == null && !isChangeOfUserAhead && LoginTable.isOfUser(entry.key());
            } else {
                isLost = stored == null || commitOf(stored) <= commitOf(entry.value());
            }
            if (isLost && tables.mayHaveLost(table)) {
                tables.batch().add(entry);
            }
        }
        tables.endStep();
        noteLostChangeOfUser(formerUser, tables, headCommit);
        if (!tables.mayHaveLost(Keys.LOCAL_STATE)) {
            return true;
        }
        if (entries.isEmpty() || isForeign) {
            return false;
        }
        // A copy that is ahead shows that the lost change of user came after all commits that are left.
        return !isLoginAhead || LoginTable.user(tables.snapshot(), formerUser) != null;
    }

    /**
     * The commit that has changed the user has also hidden the former one's work. So the store stays that user's until
     * the next login repeats it.
     */
    private static void noteLostChangeOfUser(int formerUser, DamagedTables tables, long headCommit) {
        int user = LoginTable.presentNumber(tables.snapshot());
        if (user != formerUser
                && LoginTable.user(tables.snapshot(), formerUser) != null
                && tables.mayHaveLost(Keys.DOCUMENTS)
                && tables.mayHaveLost(HiddenKeys.TABLE)) {
            LoginTable.presentNumber(formerUser).writeTo(tables.batch(), 0);
            LoginTable.putLostChange(user).writeTo(tables.batch(), headCommit);
            tables.endStep();
        }
    }

    private static long commitOf(byte[] localState) {
        return new ByteReader(localState).varint();
    }
}
