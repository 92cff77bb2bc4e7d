package io.ibid.simulation.disk;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.salvage.SpareNames;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.storage.file.StoreCipher;
import io.ibid.core.storage.sorted.SortedStorage;
import io.ibid.core.storage.sorted.StoreOptions;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.HiddenKeys;
import io.ibid.core.store.record.Keys;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The entries that flipped bits have destroyed in a store of sorted files. They are found independently of the salvage:
 * an entry is destroyed if a plain store on the damaged files does not return it as it was written. A journal counts up
 * to its first damaged block. One thread.
 */
public final class Destruction {
    private static final int USERS_MAX = 4;

    private final Set<ByteBuffer> keys = new HashSet<>();
    private final Map<String, Integer> collectionNumbers = new TreeMap<>();
    /** Whether an entry was destroyed that any document may depend on, such as the name of an actor. */
    private boolean isTotal;

    private boolean coversUsers;

    /**
     * Adds the entries that the folder's flipped bits destroy. The store in the folder must be closed, and is not
     * changed.
     */
    public void add(SimulatedFolder folder) {
        try (Storage written = open(folder.afterKill(), name -> false);
                Storage damaged = openDamaged(folder);
                Snapshot before = written.snapshot();
                Snapshot after = damaged.snapshot()) {
            List<Batch.Put> spare = SpareNames.read(folder.afterKill(), StoreCipher.NONE);
            // Without a manifest, the salvage cannot know that no table is missing.
            coversUsers |= spare.isEmpty()
                    && folder.names().stream()
                            .filter(name -> name.startsWith("manifest"))
                            .allMatch(name -> folder.firstFlip(name) >= 0);
            forEach(before, (key, value) -> {
                if (isName(key, Keys.COLLECTION_NAMES)) {
                    collectionNumbers.put(
                            new String(value, StandardCharsets.UTF_8),
                            Keys.reader(key).skip(1).fixed32());
                }
                if (!Arrays.equals(value, readOrNull(after, key))) {
                    keys.add(ByteBuffer.wrap(key));
                    boolean isSpared = spare.stream()
                            .anyMatch(entry -> Arrays.equals(entry.key(), key) && Arrays.equals(entry.value(), value));
                    boolean isName = isName(key, Keys.ACTORS) || isName(key, Keys.COLLECTION_NAMES);
                    isTotal |= key[0] == Keys.PARTS || (isName && !isSpared && isInTable(after, key));
                    coversUsers |= spare.isEmpty() || (isOfUsers(key) && !isSpared);
                }
            });
        } catch (IOException failure) {
            throw new UncheckedIOException(failure);
        }
    }

    private static boolean isOfUsers(byte[] key) {
        return LoginTable.prefixes().stream()
                .anyMatch(prefix ->
                        key.length >= prefix.length && Arrays.equals(key, 0, prefix.length, prefix, 0, prefix.length));
    }

    /**
     * Returns whether the entry is in a damaged table. A name in the lost part of the journal affects only the
     * documents in that part.
     */
    private static boolean isInTable(Snapshot damaged, byte[] key) {
        try {
            damaged.get(key);
            return false;
        } catch (IbidException unreadable) {
            return true;
        }
    }

    private static boolean isName(byte[] key, byte dictionary) {
        return key[0] == Keys.META && key[1] == dictionary;
    }

    /**
     * Opens a copy of the damaged store. The manifest's damage is ignored, because it has two copies and can be derived
     * from the files.
     */
    private static Storage openDamaged(SimulatedFolder folder) {
        SimulatedFolder damaged = folder.afterKill();
        Predicate<String> isTable = name -> name.endsWith(".table");
        List<String> journals =
                folder.names().stream().filter(name -> name.endsWith(".wal")).toList();
        journals.stream()
                .filter(name -> folder.firstFlip(name) >= 0)
                .forEach(name -> blank(damaged, name, folder.firstFlip(name)));
        try {
            return open(damaged.afterKill(), isTable);
        } catch (IbidException laterFileFollowsGap) {
            journals.forEach(name -> blank(damaged, name, 0));
            return open(damaged, isTable);
        }
    }

    private static void blank(SimulatedFolder folder, String name, int from) {
        byte[] content = folder.content(name);
        Arrays.fill(content, from - from % SimulatedFolder.SECTOR_BYTES, content.length, (byte) 0);
        folder.setContent(name, content);
    }

    /**
     * Opens the store, and hides flipped bits until it is open, because the metadata of a table can be derived from the
     * table's blocks.
     */
    private static Storage open(SimulatedFolder folder, Predicate<String> showsFlips) {
        folder.setReadHook(name -> false);
        Storage storage = SortedStorage.open(
                folder,
                new StoreOptions(
                        StoreCipher.NONE,
                        new ManualBackground(),
                        1 << 20,
                        MemoryAccounts.ofHeap(64 << 20).of(MemoryUse.STORE),
                        warning -> {}));
        folder.setReadHook(showsFlips::test);
        return storage;
    }

    private static void forEach(Snapshot snapshot, BiConsumer<byte[], byte[]> visit) {
        try (Cursor cursor = snapshot.scan(new byte[0], null, false)) {
            while (cursor.next()) {
                visit.accept(cursor.key(), cursor.value());
            }
        }
    }

    private static byte @Nullable [] readOrNull(Snapshot snapshot, byte[] key) {
        try {
            return snapshot.get(key);
        } catch (IbidException failure) {
            if (failure.code() != ErrorCode.STORE_CORRUPT) {
                throw failure;
            }
            return null;
        }
    }

    /** Whether the stored document or a retained copy of it is destroyed. */
    public boolean covers(DocumentKey document) {
        Integer collection = collectionNumbers.get(document.collection());
        if (isTotal || collection == null) {
            return isTotal;
        }
        boolean isDestroyed = keys.contains(ByteBuffer.wrap(Keys.document(collection, document.id())));
        for (int user = 0; user < USERS_MAX; user++) {
            isDestroyed |= keys.contains(ByteBuffer.wrap(HiddenKeys.copy(user, collection, document.id())));
        }
        return isDestroyed
                || keys.contains(ByteBuffer.wrap(HiddenKeys.copy(HiddenKeys.CARRIED, collection, document.id())));
    }

    /**
     * Whether the device cannot tell who has written what: both copies of a user's entry are destroyed, or the spare
     * file is destroyed together with both manifests, or with entries that may have been a user's.
     */
    public boolean coversUsers() {
        return coversUsers;
    }

    /** Whether a row of the attachment is destroyed. */
    public boolean covers(AttachmentId content) {
        String id = new String(content.bytes(), StandardCharsets.ISO_8859_1);
        return keys.stream()
                .map(ByteBuffer::array)
                .anyMatch(
                        key -> key[0] == Keys.ATTACHMENTS && new String(key, StandardCharsets.ISO_8859_1).contains(id));
    }
}
