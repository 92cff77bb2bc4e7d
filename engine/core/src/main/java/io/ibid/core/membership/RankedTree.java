package io.ibid.core.membership;

import java.util.AbstractList;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.ToIntFunction;
import org.jspecify.annotations.Nullable;

/**
 * A persistent sorted set, which is also a list. It is weight-balanced with the parameters (3, 2), so a change, a search
 * and {@link #get} each take {@code log n} steps. Immutable.
 */
final class RankedTree<T> extends AbstractList<T> {
    private static final int BALANCE = 3;
    private static final int SINGLE_ROTATION = 2;

    private record Branch<T>(
            @Nullable Branch<T> left, T element, @Nullable Branch<T> right, int size) {}

    private final Comparator<T> order;
    private final @Nullable Branch<T> root;

    RankedTree(Comparator<T> order) {
        this(order, null);
    }

    private RankedTree(Comparator<T> order, @Nullable Branch<T> root) {
        this.order = order;
        this.root = root;
    }

    @Override
    public int size() {
        return sizeOf(root);
    }

    @Override
    public T get(int index) {
        return elementAt(root, Objects.checkIndex(index, size()));
    }

    private T elementAt(@Nullable Branch<T> node, int index) {
        int before = sizeOf(Objects.requireNonNull(node).left);
        if (index == before) {
            return node.element;
        }
        return index < before ? elementAt(node.left, index) : elementAt(node.right, index - before - 1);
    }

    /**
     * Returns the first element of a range, or null.
     *
     * @param locate is negative for the elements before the range, and positive for those after it
     */
    @Nullable
    T first(ToIntFunction<T> locate) {
        T found = null;
        for (Branch<T> node = root; node != null; ) {
            int side = locate.applyAsInt(node.element);
            found = side == 0 ? node.element : found;
            node = side < 0 ? node.right : node.left;
        }
        return found;
    }

    /** Returns a view of a range, which is given as for {@link #first}. */
    List<T> range(ToIntFunction<T> locate) {
        return first(locate) == null ? List.of() : subList(countBelow(locate, 0), countBelow(locate, 1));
    }

    private int countBelow(ToIntFunction<T> locate, int side) {
        int count = 0;
        for (Branch<T> node = root; node != null; ) {
            boolean isBelow = locate.applyAsInt(node.element) < side;
            count += isBelow ? sizeOf(node.left) + 1 : 0;
            node = isBelow ? node.right : node.left;
        }
        return count;
    }

    /** Adds an element that the tree lacks. */
    RankedTree<T> with(T element) {
        return new RankedTree<>(order, insert(root, element));
    }

    /** Removes an element that the tree has. */
    RankedTree<T> without(T element) {
        return new RankedTree<>(order, delete(root, element));
    }

    private Branch<T> insert(@Nullable Branch<T> node, T element) {
        if (node == null) {
            return join(null, element, null);
        }
        int side = order.compare(element, node.element);
        if (side == 0) {
            throw new AssertionError("the tree already has " + element);
        }
        return side < 0
                ? balance(insert(node.left, element), node.element, node.right)
                : balance(node.left, node.element, insert(node.right, element));
    }

    private @Nullable Branch<T> delete(@Nullable Branch<T> node, T element) {
        if (node == null) {
            throw new AssertionError("the tree lacks " + element);
        }
        int side = order.compare(element, node.element);
        if (side != 0) {
            return side < 0
                    ? balance(delete(node.left, element), node.element, node.right)
                    : balance(node.left, node.element, delete(node.right, element));
        }
        if (node.right == null) {
            return node.left;
        }
        T next = elementAt(node.right, 0);
        return balance(node.left, next, delete(node.right, next));
    }

    private Branch<T> balance(@Nullable Branch<T> left, T element, @Nullable Branch<T> right) {
        if (right != null && weight(right) > BALANCE * weight(left)) {
            Branch<T> inner = right.left;
            return inner == null || weight(inner) < SINGLE_ROTATION * weight(right.right)
                    ? join(join(left, element, inner), right.element, right.right)
                    : join(
                            join(left, element, inner.left),
                            inner.element,
                            join(inner.right, right.element, right.right));
        }
        if (left != null && weight(left) > BALANCE * weight(right)) {
            Branch<T> inner = left.right;
            return inner == null || weight(inner) < SINGLE_ROTATION * weight(left.left)
                    ? join(left.left, left.element, join(inner, element, right))
                    : join(join(left.left, left.element, inner.left), inner.element, join(inner.right, element, right));
        }
        return join(left, element, right);
    }

    private Branch<T> join(@Nullable Branch<T> left, T element, @Nullable Branch<T> right) {
        return new Branch<>(left, element, right, sizeOf(left) + 1 + sizeOf(right));
    }

    private static int weight(@Nullable Branch<?> node) {
        return sizeOf(node) + 1;
    }

    private static int sizeOf(@Nullable Branch<?> node) {
        return node == null ? 0 : node.size;
    }
}
