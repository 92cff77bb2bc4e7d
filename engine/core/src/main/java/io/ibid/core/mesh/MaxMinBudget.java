package io.ibid.core.mesh;

import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Divides a budget among the items of a tree by max-min fairness at every level: a branch loses items only if it is
 * larger than its siblings' fair share. So a branch that grows without end cannot displace the others.
 */
final class MaxMinBudget<T> {
    /** Parents come before their children. */
    private final List<Branch> branches = new ArrayList<>();

    private final Branch root = new Branch(null, null, 0);

    final class Branch {
        private final @Nullable Branch parent;
        private final @Nullable T item;
        private final long size;
        private final List<Branch> children = new ArrayList<>();
        /** The size of this branch and all its descendants. */
        private long total;

        private long allowance;

        private Branch(@Nullable Branch parent, @Nullable T item, long size) {
            this.parent = parent;
            this.item = item;
            this.size = size;
            branches.add(this);
        }

        /** Adds a child. Without an item, the child only groups its own children. */
        Branch add(@Nullable T item, long size) {
            Branch child = new Branch(this, item, size);
            children.add(child);
            return child;
        }

        private void divideAllowance() {
            children.sort(Comparator.comparingLong(child -> child.total));
            long left = Math.max(0, allowance - size);
            int waiting = children.size();
            for (Branch child : children) {
                long share = Math.min(child.total, left / waiting--);
                child.allowance = share < child.size ? 0 : share;
                left -= child.allowance;
            }
        }
    }

    Branch root() {
        return root;
    }

    /** Returns the items that must be removed for the others to fit into the budget. It may be called only once. */
    List<T> surplus(long budget) {
        for (Branch branch : branches.reversed()) {
            branch.total += branch.size;
            if (branch.parent != null) {
                branch.parent.total += branch.total;
            }
        }
        root.allowance = budget;
        List<T> surplus = new ArrayList<>();
        for (Branch branch : branches) {
            if (branch.item != null && branch.allowance < branch.size) {
                surplus.add(branch.item);
            }
            branch.divideAllowance();
        }
        return surplus;
    }
}
