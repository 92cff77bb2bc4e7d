package io.ibid.core.storage;

import org.jspecify.annotations.Nullable;

/**
 * A persistent (immutable, structure-sharing) map of byte strings, ordered as unsigned bytes.
 *
 * <p>A B-tree (Bayer and McCreight) whose nodes are never changed: an update copies the nodes from the root to the
 * leaf, four of them for half a million entries, and shares everything else with the trees before it. A version of the
 * map is therefore one reference, which is what makes snapshots free and lets a simulation hold thousands of them. Wide
 * nodes, because what takes time is to fetch one from memory.
 *
 * <p>Null is the empty map.
 */
final class Tree {

    private Tree() {}

    /**
     * A part of the tree; all leaves are equally deep. At most {@link #WIDTH} entries or children wide, and never
     * empty.
     */
    sealed interface Node permits Leaf, Branch {
        int WIDTH = 31;

        /** Entries below. */
        int size();

        /** Its own entries or children. */
        int width();

        /** With the entry; it may be one wider than it should, for the caller to halve. */
        Node put(byte[] key, byte[] value);

        /** Without the entry; this when there is none, null when it was the only one. */
        @Nullable
        Node remove(byte[] key);

        Node lowerHalf();

        /**
         * The bound between the halves: at most the least key of the upper one, and greater than all of the lower one.
         */
        byte[] middle();

        Node upperHalf();

        /** This and its next sibling as one. */
        Node joined(byte[] bound, Node next);
    }

    static int size(@Nullable Node root) {
        return root == null ? 0 : root.size();
    }

    /** The leaf where the key is, if it is anywhere. */
    static @Nullable Leaf leaf(@Nullable Node root, byte[] key) {
        Node node = root;
        while (node instanceof Branch branch) {
            node = branch.child(branch.place(key));
        }
        return (Leaf) node;
    }

    /** How many keys are less than this one. */
    static int below(@Nullable Node root, byte[] key) {
        int below = 0;
        Node node = root;
        while (node instanceof Branch branch) {
            int place = branch.place(key);
            below += branch.sizeBefore(place);
            node = branch.child(place);
        }
        return node instanceof Leaf leaf ? below + leaf.ceiling(key) : 0;
    }

    static Node put(@Nullable Node root, byte[] key, byte[] value) {
        if (root == null) {
            return Leaf.of(key, value);
        }
        Node next = root.put(key, value);
        return next.width() <= Node.WIDTH ? next : Branch.of(next.lowerHalf(), next.middle(), next.upperHalf());
    }

    static @Nullable Node remove(@Nullable Node root, byte[] key) {
        Node next = root == null ? null : root.remove(key);
        while (next instanceof Branch branch && branch.width() == 1) {
            next = branch.child(0);
        }
        return next;
    }
}
