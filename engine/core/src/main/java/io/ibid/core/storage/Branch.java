package io.ibid.core.storage;

import io.ibid.core.storage.Tree.Node;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * An inner node of a {@link Tree}, with its subtrees in key order.
 *
 * @param bounds one separator between each two children. A separator is greater than all keys of the children before
 *     it, and at most the least key of the child after it
 * @param sizes the number of entries in each child, so that counting need not visit them
 */
@SuppressWarnings("ArrayRecordComponent")
record Branch(byte[][] bounds, Node[] children, int[] sizes, int size) implements Node {

    /** A child that is narrower than this is joined with its neighbour, if both fit into one that can still grow. */
    private static final int NARROW = WIDTH / 4;

    private static final int JOINED_MAX = WIDTH * 3 / 4;

    static Branch of(Node first, byte[] bound, Node second) {
        return of(new byte[][] {bound}, new Node[] {first, second}, new int[] {first.size(), second.size()});
    }

    private static Branch of(byte[][] bounds, Node[] children, int[] sizes) {
        return new Branch(bounds, children, sizes, Arrays.stream(sizes).sum());
    }

    @Override
    public int width() {
        return children.length;
    }

    Node child(int place) {
        return children[place];
    }

    /** Returns the index of the child that may have the key. */
    int place(byte[] key) {
        int at = SortedArrays.find(bounds, key);
        return at < 0 ? -1 - at : at + 1;
    }

    /** Returns the index of the last child that may have a key less than this one. */
    int placeBelow(byte[] key) {
        return SortedArrays.ceiling(bounds, key);
    }

    int sizeBefore(int place) {
        int before = 0;
        for (int i = 0; i < place; i++) {
            before += sizes[i];
        }
        return before;
    }

    @Override
    public Node put(byte[] key, byte[] value) {
        int place = place(key);
        Node child = children[place].put(key, value);
        return child.width() <= WIDTH ? with(place, child) : withHalves(place, child);
    }

    private Branch with(int place, Node child) {
        Node[] next = children.clone();
        next[place] = child;
        int size = child.size();
        int[] nextSizes = sizes;
        if (size != sizes[place]) {
            nextSizes = sizes.clone();
            nextSizes[place] = size;
        }
        return new Branch(bounds, next, nextSizes, this.size + size - sizes[place]);
    }

    private Branch withHalves(int place, Node child) {
        Node lower = child.lowerHalf();
        Node upper = child.upperHalf();
        Node[] next = SortedArrays.inserted(children, place + 1, upper);
        next[place] = lower;
        int[] nextSizes = new int[next.length];
        System.arraycopy(sizes, 0, nextSizes, 0, place);
        nextSizes[place] = lower.size();
        nextSizes[place + 1] = upper.size();
        System.arraycopy(sizes, place + 1, nextSizes, place + 2, sizes.length - place - 1);
        return of(SortedArrays.inserted(bounds, place, child.middle()), next, nextSizes);
    }

    @Override
    @SuppressWarnings("ReferenceEquality") // the very same child means that nothing below changed
    public @Nullable Node remove(byte[] key) {
        int place = place(key);
        Node before = children[place];
        Node child = before.remove(key);
        if (child == before) {
            return this;
        }
        if (child == null) {
            return children.length == 1 ? null : without(place, Math.max(0, place - 1));
        }
        Branch next = with(place, child);
        if (child.width() >= NARROW || children.length == 1) {
            return next;
        }
        int first = Math.max(0, place - 1);
        return next.children[first].width() + next.children[first + 1].width() <= JOINED_MAX
                ? next.joinedAt(first)
                : next;
    }

    private Branch without(int place, int bound) {
        int[] rest = new int[sizes.length - 1];
        System.arraycopy(sizes, 0, rest, 0, place);
        System.arraycopy(sizes, place + 1, rest, place, rest.length - place);
        return new Branch(
                SortedArrays.removed(bounds, bound), SortedArrays.removed(children, place), rest, size - sizes[place]);
    }

    /** Returns this branch with a child and its next sibling joined. */
    private Branch joinedAt(int place) {
        Node joined = children[place].joined(bounds[place], children[place + 1]);
        return without(place + 1, place).with(place, joined);
    }

    @Override
    public Branch lowerHalf() {
        int middle = children.length / 2;
        return of(Arrays.copyOf(bounds, middle - 1), Arrays.copyOf(children, middle), Arrays.copyOf(sizes, middle));
    }

    @Override
    public byte[] middle() {
        return bounds[children.length / 2 - 1];
    }

    @Override
    public Branch upperHalf() {
        int middle = children.length / 2;
        return of(
                Arrays.copyOfRange(bounds, middle, bounds.length),
                Arrays.copyOfRange(children, middle, children.length),
                Arrays.copyOfRange(sizes, middle, sizes.length));
    }

    @Override
    public Branch joined(byte[] bound, Node next) {
        Branch other = (Branch) next;
        int[] all = Arrays.copyOf(sizes, sizes.length + other.sizes.length);
        System.arraycopy(other.sizes, 0, all, sizes.length, other.sizes.length);
        return of(
                SortedArrays.joined(SortedArrays.inserted(bounds, bounds.length, bound), other.bounds),
                SortedArrays.joined(children, other.children),
                all);
    }
}
