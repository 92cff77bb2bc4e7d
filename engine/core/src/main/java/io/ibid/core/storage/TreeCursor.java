package io.ibid.core.storage;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.storage.Tree.Node;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * Scans a key range of one version of a {@link Tree}. It remembers its leaf and that leaf's bounds, and finds the next
 * leaf by searching for a bound. Confined to one thread.
 */
final class TreeCursor implements Cursor {
    private final @Nullable Node root;
    private final byte[] from;
    private final byte @Nullable [] to;
    private final boolean reverse;
    private final Runnable checkSnapshot;

    private @Nullable Leaf leaf;

    /** The leaf's inclusive lower bound; null for the first leaf. */
    private byte @Nullable [] low;

    /** The leaf's exclusive upper bound; null for the last leaf. */
    private byte @Nullable [] high;

    /** The index of the current entry. */
    private int at;

    private boolean isOnEntry;
    private boolean closed;

    /** @param checkSnapshot throws once the snapshot is closed */
    TreeCursor(@Nullable Node root, byte[] from, byte @Nullable [] to, boolean reverse, Runnable checkSnapshot) {
        this.root = root;
        this.from = from;
        this.to = to;
        this.reverse = reverse;
        this.checkSnapshot = checkSnapshot;
        rewind();
    }

    private void rewind() {
        if (reverse) {
            moveAbove(to);
        } else {
            moveBefore(from);
        }
    }

    /** Positions the cursor so that the next entry upwards is the first whose key is not less than this one. */
    private void moveBefore(byte[] key) {
        descend(key, false);
        at = leaf == null ? 0 : leaf.ceiling(key) - 1;
    }

    /**
     * Positions the cursor so that the next entry downwards is the last whose key is less than this one. Null starts at
     * the very last.
     */
    void moveAbove(byte @Nullable [] key) {
        descend(key, true);
        at = leaf == null ? 0 : key == null ? leaf.size() : leaf.ceiling(key);
    }

    private void descend(byte @Nullable [] key, boolean below) {
        isOnEntry = false;
        low = null;
        high = null;
        Node node = root;
        while (node instanceof Branch branch) {
            int place = key == null ? branch.width() - 1 : below ? branch.placeBelow(key) : branch.place(key);
            low = place > 0 ? branch.bounds()[place - 1] : low;
            high = place < branch.width() - 1 ? branch.bounds()[place] : high;
            node = branch.child(place);
        }
        leaf = (Leaf) node;
    }

    @Override
    public boolean next() {
        checkOpen();
        Leaf entries = step() ? leaf : null;
        isOnEntry = entries != null && inRange(entries.keys()[at]);
        if (!isOnEntry) {
            leaf = null; // the end, and it stays there
        }
        return isOnEntry;
    }

    private boolean step() {
        if (leaf == null) {
            return false;
        }
        at += reverse ? -1 : 1;
        while (leaf != null && (at < 0 || at >= leaf.size())) {
            byte[] bound = reverse ? low : high;
            if (bound == null) {
                return false;
            }
            if (reverse) {
                moveAbove(bound);
                at--;
            } else {
                moveBefore(bound);
                at++;
            }
        }
        return true;
    }

    private boolean inRange(byte[] key) {
        return reverse ? Arrays.compareUnsigned(key, from) >= 0 : to == null || Arrays.compareUnsigned(key, to) < 0;
    }

    @Override
    public byte[] key() {
        return currentEntry().keys()[at].clone();
    }

    @Override
    public byte[] value() {
        return currentEntry().values()[at].clone();
    }

    @Override
    public int value(byte[] target) {
        byte[] value = currentEntry().values()[at];
        System.arraycopy(value, 0, target, 0, Math.min(value.length, target.length));
        return value.length;
    }

    /** Returns the tree's own array of the key, which must not be changed. */
    byte[] sharedKey() {
        return currentEntry().keys()[at];
    }

    /** Returns the tree's own array of the value. */
    @Override
    public byte[] sharedValue() {
        return currentEntry().values()[at];
    }

    private Leaf currentEntry() {
        checkOpen();
        Leaf current = leaf;
        if (current == null || !isOnEntry) {
            throw new IllegalStateException("the cursor stands on no entry: call next() first");
        }
        return current;
    }

    @Override
    public void seek(byte[] key) {
        checkOpen();
        boolean outside =
                reverse ? to != null && Arrays.compareUnsigned(key, to) >= 0 : Arrays.compareUnsigned(key, from) < 0;
        if (outside) {
            rewind();
        } else if (reverse) {
            moveAbove(SortedArrays.successor(key)); // so that the key itself comes
        } else {
            moveBefore(key);
        }
    }

    @Override
    public void close() {
        closed = true;
        leaf = null;
    }

    void checkOpen() {
        if (closed) {
            throw new IbidException(ErrorCode.STORE_CLOSED, "the cursor is closed");
        }
        checkSnapshot.run();
    }
}
