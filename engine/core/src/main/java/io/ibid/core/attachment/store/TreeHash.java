package io.ibid.core.attachment.store;

import io.ibid.core.value.Sha256;
import java.security.MessageDigest;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The Merkle tree over the chunks of a blob, as in RFC 9162 2.1. A leaf is {@code SHA-256(0x00 || chunk)}, a node is
 * {@code SHA-256(0x01 || left || right)}, and the empty tree is {@code SHA-256()}. The left subtree has the largest
 * power of two of leaves that is less than their total.
 *
 * <p>Each page of 1,024 leaves is a subtree, the last page too, because every split above it falls between two pages.
 * So the tree over the pages' roots is the top of the whole tree, and the path from a page to the root proves its
 * leaves.
 *
 * <p>The hashes of one level are concatenated in one array. One thread at a time.
 */
public final class TreeHash {
    public static final int BYTES = 32;

    private static final byte LEAF = 0;
    private static final byte NODE = 1;

    private final MessageDigest sha256 = Sha256.digest();

    public byte[] leaf(byte[] bytes, int offset, int length) {
        sha256.update(LEAF);
        sha256.update(bytes, offset, length);
        return sha256.digest();
    }

    private byte[] node(byte[] left, byte[] right) {
        sha256.update(NODE);
        sha256.update(left);
        return sha256.digest(right);
    }

    /** Returns the root of the tree over all the hashes. */
    public byte[] root(byte[] hashes) {
        return hashes.length == 0 ? sha256.digest() : root(hashes, 0, hashes.length / BYTES);
    }

    /**
     * Joins neighbours level by level, and moves an unpaired last hash up unchanged. That gives the same tree as
     * splitting from the top.
     */
    private byte[] root(byte[] hashes, int from, int to) {
        byte[] level = Arrays.copyOfRange(hashes, from * BYTES, to * BYTES);
        for (int count = to - from; count > 1; count = (count + 1) / 2) {
            for (int i = 0; i < count; i += 2) {
                if (i + 1 < count) {
                    sha256.update(NODE);
                    sha256.update(level, i * BYTES, 2 * BYTES);
                    System.arraycopy(sha256.digest(), 0, level, i / 2 * BYTES, BYTES);
                } else {
                    System.arraycopy(level, i * BYTES, level, i / 2 * BYTES, BYTES);
                }
            }
        }
        return Arrays.copyOf(level, BYTES);
    }

    /** Returns the largest power of two below a count that exceeds 1. */
    private static int split(int count) {
        return Integer.highestOneBit(count - 1);
    }

    /** Returns the audit path of one hash: the siblings that link it to the root, from the bottom up. */
    public byte[] path(byte[] hashes, int index) {
        List<byte[]> siblings = new ArrayList<>();
        path(hashes, 0, hashes.length / BYTES, index, siblings);
        byte[] path = new byte[siblings.size() * BYTES];
        for (int i = 0; i < siblings.size(); i++) {
            System.arraycopy(siblings.get(i), 0, path, i * BYTES, BYTES);
        }
        return path;
    }

    private void path(byte[] hashes, int from, int to, int index, List<byte[]> siblings) {
        if (to - from == 1) {
            return;
        }
        int middle = from + split(to - from);
        if (index < middle) {
            path(hashes, from, middle, index, siblings);
            siblings.add(root(hashes, middle, to));
        } else {
            path(hashes, middle, to, index, siblings);
            siblings.add(root(hashes, from, middle));
        }
    }

    /**
     * Returns the root that follows from one of {@code count} hashes and its {@link #path}, or null if the path has the
     * wrong length.
     */
    public byte @Nullable [] rootOf(byte[] hash, int index, int count, byte[] path) {
        int[] used = new int[1];
        byte[] root = rootOf(hash, index, 0, count, path, used);
        return used[0] == path.length ? root : null;
    }

    private byte @Nullable [] rootOf(byte[] hash, int index, int from, int to, byte[] path, int[] used) {
        if (to - from == 1) {
            return hash;
        }
        int middle = from + split(to - from);
        boolean isLeft = index < middle;
        byte[] below =
                isLeft ? rootOf(hash, index, from, middle, path, used) : rootOf(hash, index, middle, to, path, used);
        if (below == null || path.length - used[0] < BYTES) {
            return null;
        }
        byte[] sibling = Arrays.copyOfRange(path, used[0], used[0] + BYTES);
        used[0] += BYTES;
        return isLeft ? node(below, sibling) : node(sibling, below);
    }
}
