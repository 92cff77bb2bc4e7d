package io.ibid.core.storage;

import org.jspecify.annotations.Nullable;

/**
 * A persistent (immutable, structure-sharing) map of byte strings, ordered as unsigned bytes.
 *
 * <p>A B-tree (Bayer and McCreight) whose nodes are never changed: an update copies the nodes from the root to the
 * leaf, four of them for half a million entries, and shares everything else with the trees before it. A version of the
 * map is therefore one reference, which is what makes snapshots free and lets a simulation hold thousands of them. The
 * nodes are wide, because fetching a node from memory is what takes the time.
 *
 * <p>Null is the empty map.
 */
final class Tree {

    private Tree() {}

    /**
     * A node of the tree, with at most {@link #WIDTH} entries or children, and never empty. All leaves are equally
     * deep.
     */
    sealed interface Node permits Leaf, Branch {
        int WIDTH = 31;

        /** Returns the number of entries in this subtree. */
        int size();

        /** Returns the number of this node's own entries or children. */
        int width();

        /** Returns this node with the entry. The result may be one too wide, and the caller must then split it. */
        Node put(byte[] key, byte[] value);

        /**
         * Returns this node without the entry: the same instance if the key is absent, and null if the node becomes
         * empty.
         */
        @Nullable
        Node remove(byte[] key);

        Node lowerHalf();

        /**
         * Returns the bound between the halves. It is greater than all keys of the lower half, and at most the least
         * key of the upper one.
         */
        byte[] middle();

        Node upperHalf();

        /** Returns this node joined with its next sibling. */
        Node joined(byte[] bound, Node next);
    }

    static int size(@Nullable Node root) {
        return root == null ? 0 : root.size();
    }

    /** Returns the leaf that may have the key. */
    static @Nullable Leaf leaf(@Nullable Node root, byte[] key) {
        Node node = root;
        while (node instanceof Branch branch) {
            node = branch.child(branch.place(key));
        }
        return (Leaf) node;
    }

    /** Returns the number of keys that are less than this one. */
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
