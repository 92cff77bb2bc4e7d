package io.ibid.core.live;

import java.util.Comparator;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A persistent (immutable, structure-sharing) sorted list of entries, which finds an entry's position in {@code log n}
 * steps.
 *
 * <p>A change creates a new tree that shares all nodes with the old one except those on the changed path. So a listener
 * receives one reference to a tree that never changes, however long the listener keeps it. The tree is weight-balanced
 * after Adams, with the parameters (3, 2) that Hirai and Yamamoto proved sufficient.
 */
final class EntryTree {
    private static final int BALANCE = 3;
    private static final int SINGLE_ROTATION = 2;

    private EntryTree() {}

    /**
     * An entry with the subtrees of the entries before and after it.
     *
     * @param sortPrefix a copy of the entry's field, so that a search rarely has to follow references to entries, keys
     *     and values, which are scattered over the heap
     */
    record Node(
            Entry entry,
            long sortPrefix,
            int size,
            @Nullable Node left,
            @Nullable Node right) {}

    static int size(@Nullable Node node) {
        return node == null ? 0 : node.size;
    }

    private static int compare(Entry entry, Node node, Comparator<Entry> order) {
        return entry.sortPrefix() != node.sortPrefix
                ? Long.compareUnsigned(entry.sortPrefix(), node.sortPrefix)
                : order.compare(entry, node.entry);
    }

    /** Returns the tree with one more entry. The tree must not hold an entry that compares as equal. */
    static Node add(@Nullable Node node, Entry entry, Comparator<Entry> order) {
        if (node == null) {
            return new Node(entry, entry.sortPrefix(), 1, null, null);
        }
        int comparison = compare(entry, node, order);
        if (comparison == 0) {
            throw new AssertionError("two entries in one place: " + entry.id());
        }
        return comparison < 0
                ? balanced(node, add(node.left, entry, order), node.right)
                : balanced(node, node.left, add(node.right, entry, order));
    }

    /** Returns the tree with this entry in place of the one that compares as equal, which must exist. */
    static Node replace(@Nullable Node node, Entry entry, Comparator<Entry> order) {
        if (node == null) {
            throw new AssertionError("no such entry: " + entry.id());
        }
        int comparison = compare(entry, node, order);
        if (comparison == 0) {
            return new Node(entry, node.sortPrefix, node.size, node.left, node.right);
        }
        return comparison < 0
                ? new Node(node.entry, node.sortPrefix, node.size, replace(node.left, entry, order), node.right)
                : new Node(node.entry, node.sortPrefix, node.size, node.left, replace(node.right, entry, order));
    }

    /** Returns the tree without the entry, which must exist. */
    static @Nullable Node remove(@Nullable Node node, Entry entry, Comparator<Entry> order) {
        if (node == null) {
            throw new AssertionError("no such entry: " + entry.id());
        }
        int comparison = compare(entry, node, order);
        if (comparison < 0) {
            return balanced(node, remove(node.left, entry, order), node.right);
        }
        if (comparison > 0) {
            return balanced(node, node.left, remove(node.right, entry, order));
        }
        if (node.left == null) {
            return node.right;
        }
        if (node.right == null) {
            return node.left;
        }
        if (node.left.size > node.right.size) {
            Node last = lastNode(node.left);
            return balanced(last, remove(node.left, last.entry, order), node.right);
        }
        Node first = firstNode(node.right);
        return balanced(first, node.left, remove(node.right, first.entry, order));
    }

    private static Node firstNode(Node node) {
        Node at = node;
        while (at.left != null) {
            at = at.left;
        }
        return at;
    }

    static Entry last(Node node) {
        return lastNode(node).entry;
    }

    private static Node lastNode(Node node) {
        Node at = node;
        while (at.right != null) {
            at = at.right;
        }
        return at;
    }

    /** Returns the number of entries before this one, which need not be in the tree. */
    static int rank(@Nullable Node root, Entry entry, Comparator<Entry> order) {
        int rank = 0;
        Node node = root;
        while (node != null) {
            if (compare(entry, node, order) <= 0) {
                node = node.left;
            } else {
                rank += size(node.left) + 1;
                node = node.right;
            }
        }
        return rank;
    }

    /** Returns the entry at an index, which must be within the tree's size. */
    static Entry at(Node root, int index) {
        Node node = root;
        int rest = index;
        while (true) {
            int before = size(node.left);
            if (rest == before) {
                return node.entry;
            }
            Node next = rest < before ? node.left : node.right;
            if (next == null) {
                throw new IndexOutOfBoundsException("no entry " + index);
            }
            rest -= rest < before ? 0 : before + 1;
            node = next;
        }
    }

    /** Visits the entries from one index (inclusive) to another (exclusive), in order. */
    static void forEach(@Nullable Node node, long from, long to, Consumer<Entry> action) {
        if (node == null || from >= to) {
            return;
        }
        int before = size(node.left);
        if (from < before) {
            forEach(node.left, from, to, action);
        }
        if (from <= before && before < to) {
            action.accept(node.entry);
        }
        if (to > before + 1) {
            forEach(node.right, Math.max(0, from - before - 1), to - before - 1, action);
        }
    }

    private static Node node(Node entry, @Nullable Node left, @Nullable Node right) {
        return new Node(entry.entry, entry.sortPrefix, size(left) + size(right) + 1, left, right);
    }

    /** Returns a balanced tree with the entry of {@code middle} between two subtrees. */
    private static Node balanced(Node middle, @Nullable Node left, @Nullable Node right) {
        int lefts = size(left) + 1;
        int rights = size(right) + 1;
        if (right != null && rights > BALANCE * lefts) {
            return rotatedLeft(middle, left, right);
        }
        if (left != null && lefts > BALANCE * rights) {
            return rotatedRight(middle, left, right);
        }
        return node(middle, left, right);
    }

    private static Node rotatedLeft(Node middle, @Nullable Node left, Node right) {
        Node inner = right.left;
        if (inner == null || size(inner) + 1 < SINGLE_ROTATION * (size(right.right) + 1)) {
            return node(right, node(middle, left, inner), right.right);
        }
        return node(inner, node(middle, left, inner.left), node(right, inner.right, right.right));
    }

    private static Node rotatedRight(Node middle, Node left, @Nullable Node right) {
        Node inner = left.right;
        if (inner == null || size(inner) + 1 < SINGLE_ROTATION * (size(left.left) + 1)) {
            return node(left, left.left, node(middle, inner, right));
        }
        return node(inner, node(left, left.left, inner.left), node(middle, inner.right, right));
    }
}
