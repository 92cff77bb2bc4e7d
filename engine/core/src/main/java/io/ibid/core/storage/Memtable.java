package io.ibid.core.storage;

import org.jspecify.annotations.Nullable;

/** The writes that no sorted file holds yet, with tombstones for removed keys. Immutable. */
public final class Memtable {
    public static final Memtable EMPTY = new Memtable(null, 0, 0);

    /** The result of a lookup for a removed key. Its identity distinguishes it from an empty value. */
    @SuppressWarnings("MutablePublicArray") // it is empty
    public static final byte[] TOMBSTONE = new byte[0];

    private final Tree.@Nullable Node root;
    private final long bytes;
    private final long weight;

    private Memtable(Tree.@Nullable Node root, long bytes, long weight) {
        this.root = root;
        this.bytes = bytes;
        this.weight = weight;
    }

    /** Returns this memtable with the batch applied. Shares the batch's arrays. */
    public Memtable with(Batch batch) {
        Tree.Node next = root;
        for (Batch.Operation operation : batch.operations()) {
            byte[] key = operation.key();
            if (operation instanceof Batch.Put put) {
                next = Tree.put(next, key, put.value());
            } else if (operation instanceof Batch.RemoveOnce && hasOnlyPut(next, key)) {
                next = Tree.remove(next, key); // the key was absent before that put, so there is nothing to hide
            } else {
                next = Tree.put(next, key, TOMBSTONE);
            }
        }
        return new Memtable(next, bytes + batch.bytes(), weight + batch.weight());
    }

    private static boolean hasOnlyPut(Tree.@Nullable Node root, byte[] key) {
        Leaf leaf = Tree.leaf(root, key);
        int at = leaf == null ? -1 : leaf.find(key);
        return leaf != null && at >= 0 && !leaf.isOverwritten(at) && leaf.values()[at] != TOMBSTONE;
    }

    /** Returns a copy of the value, {@link #TOMBSTONE}, or null if the key was not written. */
    public byte @Nullable [] get(byte[] key) {
        Leaf leaf = Tree.leaf(root, key);
        int at = leaf == null ? -1 : leaf.find(key);
        if (leaf == null || at < 0) {
            return null;
        }
        byte[] value = leaf.values()[at];
        return value == TOMBSTONE ? value : value.clone();
    }

    /** Returns the number of entries with a smaller key. */
    public int rank(byte[] key) {
        return Tree.below(root, key);
    }

    /** Returns the sum of {@link Batch#bytes} over all batches. */
    public long bytes() {
        return bytes;
    }

    /** Returns the sum of {@link Batch#weight} over all batches. */
    public long weight() {
        return weight;
    }

    public EntrySource entries(boolean reverse) {
        return new Entries(new TreeCursor(root, new byte[0], null, reverse, () -> {}), reverse);
    }

    private record Entries(TreeCursor cursor, boolean reverse) implements EntrySource {
        @Override
        public byte @Nullable [] seek(byte @Nullable [] bound) {
            if (reverse) {
                cursor.moveAbove(bound);
            } else if (bound == null) {
                return null;
            } else {
                cursor.seek(bound);
            }
            return next();
        }

        @Override
        public byte @Nullable [] next() {
            return cursor.next() ? cursor.sharedKey() : null;
        }

        @Override
        public boolean isTombstone() {
            return cursor.sharedValue() == TOMBSTONE;
        }

        @Override
        public byte[] valueArray() {
            return cursor.sharedValue();
        }

        @Override
        public int valueOffset() {
            return 0;
        }

        @Override
        public int valueLength() {
            return cursor.sharedValue().length;
        }
    }
}
