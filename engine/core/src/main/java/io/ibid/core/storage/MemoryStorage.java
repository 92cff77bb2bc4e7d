package io.ibid.core.storage;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.platform.Hex;
import io.ibid.core.storage.Tree.Node;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/**
 * A storage in memory, for databases that need not survive their process, and for the simulation.
 *
 * <p>The data is one reference to an immutable {@link Tree}. A batch builds the next tree and swaps the reference, and
 * a snapshot keeps the old one. So snapshots cost nothing, a batch that fails halfway leaves no trace, and readers
 * never wait. {@link #sync} only counts its calls. The rules for threads are those of {@link Storage}.
 */
public final class MemoryStorage implements Storage {

    private volatile @Nullable Node root;
    private volatile boolean closed;

    /** {@link #closeSnapshots} replaces the counter, which closes all snapshots that it counts. */
    private volatile AtomicInteger openSnapshots = new AtomicInteger();

    private final AtomicLong syncs = new AtomicLong();

    /** Creates an empty storage. */
    public MemoryStorage() {
        this(null);
    }

    private MemoryStorage(@Nullable Node root) {
        this.root = root;
    }

    /**
     * Returns an independent, open storage with the same data. This takes no time and no memory, because the data is
     * shared until it changes.
     */
    public MemoryStorage fork() {
        return new MemoryStorage(root);
    }

    /** Returns the number of keys. */
    public int size() {
        return Tree.size(root);
    }

    @Override
    public Snapshot snapshot() {
        checkOpen();
        return new TreeSnapshot(root);
    }

    /** @throws AssertionError when a {@link Batch.RemoveOnce} breaks its promise */
    @Override
    public void write(Batch batch) {
        checkOpen();
        Node next = root;
        try {
            for (Batch.Operation operation : batch.operations()) {
                next = switch (operation) {
                    case Batch.Put put -> Tree.put(next, put.key(), put.value());
                    case Batch.Remove remove -> Tree.remove(next, remove.key());
                    case Batch.RemoveOnce remove -> removeOnce(next, remove.key());
                };
            }
        } catch (OutOfMemoryError full) {
            throw HeapFullException.of(full);
        }
        root = next;
    }

    /**
     * Removes a key, and asserts the promise of {@link Batch.RemoveOnce}. RocksDB would silently bring back an older
     * value instead.
     */
    private static @Nullable Node removeOnce(@Nullable Node root, byte[] key) {
        Leaf leaf = Tree.leaf(root, key);
        int at = leaf == null ? -1 : leaf.find(key);
        if (leaf == null || at < 0 || leaf.isOverwritten(at)) {
            throw new AssertionError("removeOnce of the key " + Hex.format(key)
                    + (at < 0 ? ", which is absent" : ", which was put more than once"));
        }
        return Tree.remove(root, key);
    }

    @Override
    public void sync() {
        checkOpen();
        syncs.incrementAndGet();
    }

    @Override
    public long syncs() {
        return syncs.get();
    }

    @Override
    public void closeSnapshots() {
        openSnapshots = new AtomicInteger();
    }

    /** @throws IllegalStateException while snapshots are open; the storage then stays open */
    @Override
    public void close() {
        if (closed) {
            return;
        }
        if (openSnapshots.get() > 0) {
            throw new IllegalStateException(
                    "the storage cannot close: " + openSnapshots + " of its snapshots are open");
        }
        closed = true;
    }

    private void checkOpen() {
        if (closed) {
            throw new IbidException(ErrorCode.STORE_CLOSED, "the storage is closed");
        }
    }

    /** One version of the tree. Immutable, except that it can be closed. */
    private final class TreeSnapshot implements Snapshot {
        private final @Nullable Node root;
        private final AtomicBoolean closed = new AtomicBoolean();
        private final AtomicInteger countedIn = openSnapshots;

        private TreeSnapshot(@Nullable Node root) {
            this.root = root;
            countedIn.incrementAndGet();
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            checkOpen();
            Leaf leaf = Tree.leaf(root, key);
            int at = leaf == null ? -1 : leaf.find(key);
            return leaf == null || at < 0 ? null : leaf.values()[at].clone();
        }

        @Override
        public Cursor scan(byte[] from, byte @Nullable [] to, boolean reverse) {
            checkOpen();
            return new TreeCursor(root, from, to, reverse, this::checkOpen);
        }

        @Override
        public long weight(byte[] from, byte[] to) {
            checkOpen();
            return Math.max(0, Tree.below(root, to) - Tree.below(root, from));
        }

        @Override
        public void close() {
            if (closed.compareAndSet(false, true)) {
                countedIn.decrementAndGet();
            }
        }

        private void checkOpen() {
            if (closed.get() || !countedIn.equals(openSnapshots)) {
                throw new IbidException(ErrorCode.STORE_CLOSED, "the snapshot is closed");
            }
        }
    }
}
