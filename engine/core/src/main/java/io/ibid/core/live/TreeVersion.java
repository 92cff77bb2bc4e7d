package io.ibid.core.live;

import io.ibid.core.threshold.QueryThreshold;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The rows of a window at one moment: either a tree, or an earlier version with the changes since.
 *
 * <p>The first thread that reads the tree builds it, and that is usually the delivering thread. So the loop, and with
 * it the writers, only record which rows have changed, and no tree is built for a version that is never read. A
 * listener may be slow, so the changes recorded without a tree are bounded ({@link #isFarBehind}).
 *
 * <p>Logically immutable, and thread-safe. Two threads may build the same tree, which is harmless, because the nodes
 * are immutable and either tree is correct.
 */
final class TreeVersion {
    private final Comparator<Entry> order;
    private final List<Change> changes;
    private final int changesBehind;
    private final long bytesBehind;
    private EntryTree.@Nullable Node tree;
    /**
     * The previous version, or null once the tree is built, so that earlier versions can be collected. It is written
     * after the tree, and read before it.
     */
    private volatile @Nullable TreeVersion before;

    /** The replacement of one row by another. The old row is null for an insertion, and the new one for a removal. */
    record Change(@Nullable Entry old, @Nullable Entry now) {
        private EntryTree.@Nullable Node in(EntryTree.@Nullable Node tree, Comparator<Entry> order) {
            if (old != null && now != null && order.compare(old, now) == 0) {
                return EntryTree.replace(tree, now, order);
            }
            EntryTree.Node without = old == null ? tree : EntryTree.remove(tree, old, order);
            return now == null ? without : EntryTree.add(without, now, order);
        }

        private long bytes() {
            return (old == null ? 0 : old.bytes()) + (now == null ? 0 : now.bytes());
        }
    }

    /** Creates a version from a tree that is already built. */
    TreeVersion(EntryTree.@Nullable Node tree, Comparator<Entry> order) {
        this.order = order;
        this.tree = tree;
        changes = List.of();
        changesBehind = 0;
        bytesBehind = 0;
    }

    /** Creates a version from an earlier one and a list of changes, which the caller must not modify afterwards. */
    TreeVersion(TreeVersion before, List<Change> changes) {
        this.order = before.order;
        this.before = before;
        this.changes = changes;
        boolean made = before.before == null;
        changesBehind = changes.size() + (made ? 0 : before.changesBehind);
        bytesBehind = changes.stream().mapToLong(Change::bytes).sum() + (made ? 0 : before.bytesBehind);
    }

    Comparator<Entry> order() {
        return order;
    }

    /** Returns whether so many changes are pending that the tree should be built now, even without a reader. */
    boolean isFarBehind() {
        return QueryThreshold.OBSERVER_DEFERRED_CHANGES.isExceededBy(changesBehind)
                || QueryThreshold.OBSERVER_DEFERRED_BYTES.isExceededBy(bytesBehind);
    }

    EntryTree.@Nullable Node tree() {
        Deque<TreeVersion> pending = new ArrayDeque<>();
        TreeVersion at = this;
        for (TreeVersion earlier = at.before; earlier != null; earlier = at.before) {
            pending.push(at);
            at = earlier;
        }
        EntryTree.Node made = at.tree;
        for (TreeVersion version : pending) {
            for (Change change : version.changes) {
                made = change.in(made, order);
            }
            version.tree = made;
            version.before = null;
        }
        return made;
    }
}
