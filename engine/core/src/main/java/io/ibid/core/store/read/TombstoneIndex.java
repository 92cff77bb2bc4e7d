package io.ibid.core.store.read;

import io.ibid.core.index.Index;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.read.IdFieldRanges.Closed;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.OrderedKey;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Finds tombstones by a field of their ids. A stored index has no entries for them, so this class keeps such entries in
 * memory, for each index that an {@link IdLookup} has used.
 *
 * <p>Commits do not maintain the entries. The first lookup builds them from the keys of the collection's tombstones,
 * and each later one adds all documents that have changed since. Once the additions exceed half of the tombstones, the
 * entries are built again. So all lookups together read at most a few keys for each write. Without memory, each lookup
 * reads the keys of the collection's tombstones. Thread-safe.
 */
public final class TombstoneIndex {
    private static final Comparator<byte[]> ORDER = (a, b) -> Arrays.compareUnsigned(a, b);
    private static final int ENTRY_OVERHEAD_BYTES = 28;

    /**
     * The entries for one index. They cover the tombstones of every commit from {@code builtAt} to {@code commit},
     * except those that have been removed meanwhile.
     *
     * @param entries ascending; each is the ordered key of the field's value, followed by that of the id
     * @param changesLeft how many changes may still be added
     */
    private record SortedIds(
            int index, Published.Position builtAt, long commit, List<byte[]> entries, long bytes, int changesLeft) {}

    /** A race between two lookups may lose the update of one, which a later lookup repeats. */
    private volatile List<SortedIds> cached = List.of();

    /** For each index whose last build has exceeded the memory, the entries that it had by then. */
    private final ConcurrentHashMap<Integer, Integer> tooLarge = new ConcurrentHashMap<>(1);

    private final AtomicBoolean isBuilding = new AtomicBoolean();
    private volatile MemoryAccount memory;

    public TombstoneIndex(MemoryAccount memory) {
        this.memory = memory;
    }

    /** Replaces the account. Must precede the first lookup. */
    public void limitMemory(MemoryAccount account) {
        memory = account;
        account.registerCache(() -> keep(List.of()));
    }

    /**
     * Passes once each tombstone whose id lies in the ranges, and some other documents, which need not exist. Returns
     * false as soon as the visitor does.
     */
    boolean scanWhile(Published snapshot, Index index, IdFieldRanges field, Predicate<DocumentKey> visitor) {
        String collection = index.shape().collection();
        SortedIds ids = refresh(snapshot, index, field);
        if (ids == null) {
            return snapshot.image().scanTombstones(collection, key -> {
                snapshot.syncReads().count();
                return !field.contains(key.id()) || visitor.test(key);
            });
        }
        for (Closed range : field.ranges()) {
            int end = position(ids.entries, Keys.after(body(range.high())));
            for (int i = position(ids.entries, body(range.low())); i < end; i++) {
                ByteReader entry = new ByteReader(ids.entries.get(i));
                OrderedKey.read(entry);
                if (!visitor.test(new DocumentKey(collection, DocumentId.readOrderedKey(entry)))) {
                    return false;
                }
            }
        }
        return true;
    }

    /** Does the work that the next lookup would begin with, unless the entries did not fit the last time. */
    void prepare(Published snapshot, Index index, IdFieldRanges field) {
        if (!tooLarge.containsKey(index.number())) {
            refresh(snapshot, index, field);
        }
    }

    /** See {@link IdLookup#unindexedTombstones}. */
    int unindexed(Index index) {
        return tooLarge.getOrDefault(index.number(), 0);
    }

    /** Returns entries that cover the snapshot; null if they do not fit, or if another thread is building some. */
    private @Nullable SortedIds refresh(Published snapshot, Index index, IdFieldRanges field) {
        Image image = snapshot.image();
        Published.Position now = snapshot.position();
        for (SortedIds ids : cached) {
            if (ids.index == index.number() && (now.equals(ids.builtAt) || now.isAfter(ids.builtAt))) {
                if (now.commit() <= ids.commit) {
                    return ids;
                }
                SortedIds advanced = addChanges(ids, snapshot, index, field);
                if (advanced != null) {
                    replace(image, index, advanced);
                    return advanced;
                }
            }
        }
        if (!isBuilding.compareAndSet(false, true)) {
            return null;
        }
        try {
            replace(image, index, null);
            SortedIds built = build(snapshot, index, field);
            replace(image, index, built);
            return built;
        } finally {
            isBuilding.set(false);
        }
    }

    private @Nullable SortedIds build(Published snapshot, Index index, IdFieldRanges field) {
        NewEntries all = new NewEntries(field, snapshot.syncReads());
        if (!snapshot.image().scanTombstones(index.shape().collection(), all::add)) {
            tooLarge.put(index.number(), all.entries.size());
            return null;
        }
        tooLarge.remove(index.number());
        return new SortedIds(
                index.number(),
                snapshot.position(),
                snapshot.commitId(),
                all.sorted(),
                all.bytes,
                all.entries.size() / 2);
    }

    /** Returns null if there are too many changes. */
    private @Nullable SortedIds addChanges(SortedIds ids, Published snapshot, Index index, IdFieldRanges field) {
        Image image = snapshot.image();
        NewEntries added = new NewEntries(field, snapshot.syncReads());
        SortedSet<String> collection = new TreeSet<>(List.of(index.shape().collection()));
        try (ChangeScan changes = image.changes(collection, ids.commit, null)) {
            for (ChangeEntry change = changes.next(); change != null; change = changes.next()) {
                if (added.entries.size() == ids.changesLeft || !added.add(change.key())) {
                    return null;
                }
            }
        }
        return new SortedIds(
                ids.index,
                ids.builtAt,
                image.head().commit(),
                added.entries.isEmpty() ? ids.entries : union(ids.entries, added.sorted()),
                ids.bytes + added.bytes,
                ids.changesLeft - added.entries.size());
    }

    private static List<byte[]> union(List<byte[]> many, List<byte[]> few) {
        List<byte[]> union = new ArrayList<>(many.size() + few.size());
        int copied = 0;
        for (byte[] entry : few) {
            int found = Collections.binarySearch(many, entry, ORDER);
            if (found < 0) {
                union.addAll(many.subList(copied, -found - 1));
                union.add(entry);
                copied = -found - 1;
            }
        }
        union.addAll(many.subList(copied, many.size()));
        return union;
    }

    /** Replaces the entries of the index, and frees those of dropped indexes. */
    private void replace(Image image, Index index, @Nullable SortedIds ids) {
        List<SortedIds> next = new ArrayList<>(cached);
        next.removeIf(other -> other.index == index.number() || image.indexes().find(other.index) == null);
        if (ids != null) {
            next.add(ids);
        }
        keep(next);
    }

    private void keep(List<SortedIds> next) {
        cached = next;
        memory.set(next.stream().mapToLong(SortedIds::bytes).sum());
    }

    /** Returns the position of the first entry that is not less than the key. */
    private static int position(List<byte[]> entries, byte[] key) {
        int found = Collections.binarySearch(entries, key, ORDER);
        return found < 0 ? -found - 1 : found;
    }

    private static byte[] body(Value value) {
        ByteWriter out = new ByteWriter(64);
        OrderedKey.appendBody(out, value);
        return out.toByteArray();
    }

    /** Collects entries within the free memory. */
    private final class NewEntries {
        private final IdFieldRanges field;
        private final SyncReads reads;
        private final List<byte[]> entries = new ArrayList<>();
        private long bytes;

        NewEntries(IdFieldRanges field, SyncReads reads) {
            this.reads = reads;
            this.field = field;
        }

        /** Returns whether the entries still fit. */
        boolean add(DocumentKey key) {
            reads.count();
            ByteWriter out = new ByteWriter(128);
            OrderedKey.append(out, field.valueIn(key.id()));
            entries.add(out.bytes(key.id().orderedKey()).toByteArray());
            bytes += out.size() + ENTRY_OVERHEAD_BYTES;
            return bytes <= memory.freeBytes();
        }

        List<byte[]> sorted() {
            entries.sort(ORDER);
            return entries;
        }
    }
}
