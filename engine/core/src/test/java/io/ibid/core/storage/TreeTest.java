package io.ibid.core.storage;

import static org.assertj.core.api.Assertions.assertThat;

import io.ibid.core.storage.Tree.Node;
import java.nio.ByteBuffer;
import java.util.Arrays;
import java.util.Random;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

final class TreeTest {

    @Test
    void random_updates_leave_a_balanced_sorted_map() {
        Random random = new Random(1);
        TreeMap<byte[], byte[]> model = new TreeMap<>(Arrays::compareUnsigned);
        Node root = null;
        for (int step = 0; step < 20_000; step++) {
            byte[] key = key(random.nextInt(3_000));
            if (random.nextInt(5) < 3 - step / 10_000) {
                root = Tree.put(root, key, key);
                model.put(key, key);
            } else {
                root = Tree.remove(root, key);
                model.remove(key);
            }
            if (step % 500 == 0) {
                assertBalanced(root);
                assertThat(Tree.size(root)).isEqualTo(model.size());
            }
        }
        for (int i = 0; i < 3_000; i++) {
            Leaf leaf = Tree.leaf(root, key(i));
            assertThat(leaf != null && leaf.find(key(i)) >= 0).isEqualTo(model.containsKey(key(i)));
            assertThat(Tree.below(root, key(i))).isEqualTo(model.headMap(key(i)).size());
        }
    }

    @Test
    void sequential_updates_keep_the_tree_balanced() {
        Node root = null;
        for (int i = 0; i < 4_096; i++) {
            root = Tree.put(root, key(i), key(i));
        }
        assertBalanced(root);
        for (int i = 0; i < 4_000; i++) {
            root = Tree.remove(root, key(i));
        }
        assertBalanced(root);
        assertThat(Tree.size(root)).isEqualTo(96);
    }

    /** Returns how many levels there are. */
    private static int assertBalanced(@Nullable Node node) {
        if (!(node instanceof Branch branch)) {
            return 1;
        }
        int depth = assertBalanced(branch.child(0));
        int size = 0;
        for (int i = 0; i < branch.width(); i++) {
            Node child = branch.child(i);
            assertThat(assertBalanced(child)).isEqualTo(depth);
            assertThat(child.width()).isBetween(1, Node.WIDTH);
            size += child.size();
            assertThat(branch.sizeBefore(i + 1)).isEqualTo(size);
        }
        assertThat(branch.size()).isEqualTo(size);
        assertThat(depth).isLessThan(5);
        return depth + 1;
    }

    private static byte[] key(int number) {
        return ByteBuffer.allocate(4).putInt(number).array();
    }
}
