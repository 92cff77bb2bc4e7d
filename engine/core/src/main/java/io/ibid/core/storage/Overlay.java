package io.ibid.core.storage;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Tree.Node;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Batches that a storage may not have yet, to be shown on top of its snapshots. Immutable. */
public final class Overlay {
    public static final Overlay EMPTY = new Overlay(null);

    /** The value of a removed key. Its identity distinguishes it from an empty value. */
    static final byte[] REMOVED = new byte[0];

    private final @Nullable Node root;

    private Overlay(@Nullable Node root) {
        this.root = root;
    }

    /** Returns this overlay with the batch applied. Shares the batch's arrays. */
    public Overlay with(Batch batch) {
        Node next = root;
        for (Batch.Operation operation : batch.operations()) {
            next = Tree.put(next, operation.key(), operation instanceof Batch.Put put ? put.value() : REMOVED);
        }
        return new Overlay(next);
    }

    /**
     * Returns a snapshot of this overlay on top of a base.
     *
     * @param base may already hold any prefix of this overlay's batches, but no later batch; closed with the result
     */
    public Snapshot over(Snapshot base) {
        return root == null ? base : new View(root, base, true);
    }

    /** As {@link #over}, but the caller keeps ownership of the base. */
    public Snapshot overShared(Snapshot base) {
        return new View(root, base, false);
    }

    private static final class View implements Snapshot {
        private final @Nullable Node root;
        private final Snapshot base;
        private final boolean ownsBase;
        private volatile boolean closed;

        View(@Nullable Node root, Snapshot base, boolean ownsBase) {
            this.root = root;
            this.base = base;
            this.ownsBase = ownsBase;
        }

        @Override
        public byte @Nullable [] get(byte[] key) {
            checkOpen();
            byte[] written = find(key);
            return written == null ? base.get(key) : visible(written);
        }

        @Override
        public List<byte @Nullable []> getAll(List<byte[]> keys) {
            checkOpen();
            List<byte @Nullable []> values = new ArrayList<>(base.getAll(keys));
            for (int i = 0; i < keys.size(); i++) {
                byte[] written = find(keys.get(i));
                if (written != null) {
                    values.set(i, visible(written));
                }
            }
            return values;
        }

        private byte @Nullable [] find(byte[] key) {
            Leaf leaf = Tree.leaf(root, key);
            int at = leaf == null ? -1 : leaf.find(key);
            return leaf == null || at < 0 ? null : leaf.values()[at];
        }

        private static byte @Nullable [] visible(byte[] written) {
            return written == REMOVED ? null : written.clone();
        }

        @Override
        public Cursor scan(byte[] from, byte @Nullable [] to, boolean reverse) {
            checkOpen();
            Cursor below = base.scan(from, to, reverse);
            int written = (to == null ? Tree.size(root) : Tree.below(root, to)) - Tree.below(root, from);
            if (written <= 0) {
                return below;
            }
            TreeCursor above =
                    new TreeCursor(root, from.clone(), to == null ? null : to.clone(), reverse, this::checkOpen);
            return new OverlayCursor(above, below, reverse);
        }

        @Override
        public long weight(byte[] from, byte[] to) {
            return base.weight(from, to) + Math.max(0, Tree.below(root, to) - Tree.below(root, from));
        }

        @Override
        public void allowExpiry() {
            if (ownsBase) {
                base.allowExpiry();
            }
        }

        @Override
        public void close() {
            closed = true;
            if (ownsBase) {
                base.close();
            }
        }

        private void checkOpen() {
            if (closed) {
                throw new IbidException(ErrorCode.STORE_CLOSED, "the snapshot is closed");
            }
        }
    }
}
