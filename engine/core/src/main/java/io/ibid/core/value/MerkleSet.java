package io.ibid.core.value;

import java.util.AbstractList;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A persistent set of values, as a Merkle trie over their hashes. Its shape depends only on its values. So two sets are
 * compared at the cost of their difference, in one process or across a link. Values that DQL finds equal, such as 1 and
 * 1.0, are one value. Immutable.
 */
public final class MerkleSet {
    public static final MerkleSet EMPTY = new MerkleSet(Bucket.EMPTY);

    /** Each digit of a hash chooses one of so many buckets. */
    public static final int FANOUT = 16;

    /** The digits of a hash. */
    public static final int DIGITS = 32;

    private final Bucket root;

    /** The first 128 bits of a SHA-256. */
    public record Hash(long high, long low) {
        /** The hash of an empty bucket. */
        public static final Hash ZERO = new Hash(0, 0);

        public static Hash of(ByteWriter content) {
            return read(new ByteReader(Sha256.digest().digest(content.toByteArray())));
        }

        public static Hash read(ByteReader in) {
            return new Hash(in.fixed64(), in.fixed64());
        }

        public void write(ByteWriter out) {
            out.fixed64(high).fixed64(low);
        }

        private int digit(int depth) {
            return (int) ((depth < DIGITS / 2 ? high : low) >>> (60 - 4 * (depth % (DIGITS / 2)))) & (FANOUT - 1);
        }
    }

    /** The values whose hashes begin with the same digits. It is empty, or has one value, or has children. */
    public static final class Bucket {
        private static final Bucket[] NO_CHILDREN = {};
        private static final Bucket EMPTY = new Bucket(NO_CHILDREN, Value.MISSING, 0, 0, Hash.ZERO);

        private final Bucket[] children;
        private final Value value;
        private final int size;
        private final long bytes;

        /** A bucket with children computes its hash at the first use. Racing threads compute the same one. */
        private @Nullable Hash hash;

        private Bucket(Bucket[] children, Value value, int size, long bytes, @Nullable Hash hash) {
            this.children = children;
            this.value = value;
            this.size = size;
            this.bytes = bytes;
            this.hash = hash;
        }

        private static Bucket leaf(Value value) {
            ByteWriter key = new ByteWriter().u8(0);
            OrderedKey.appendBody(key, value);
            return new Bucket(NO_CHILDREN, value, 1, key.size(), Hash.of(key));
        }

        private static Bucket branch(Bucket[] children) {
            int size = 0;
            long bytes = 0;
            Bucket last = EMPTY;
            for (Bucket child : children) {
                size += child.size;
                bytes += child.bytes;
                last = child.size > 0 ? child : last;
            }
            return size <= 1 ? last : new Bucket(children, Value.MISSING, size, bytes, null);
        }

        public int size() {
            return size;
        }

        /** Returns about how many bytes the values take when they are encoded. */
        public long bytes() {
            return bytes;
        }

        public Hash hash() {
            Hash known = hash;
            if (known == null) {
                ByteWriter content = new ByteWriter().u8(1);
                for (Bucket child : children) {
                    child.hash().write(content);
                }
                known = Hash.of(content);
                hash = known;
            }
            return known;
        }

        /** Returns the values in the order of their hashes. */
        public List<Value> values() {
            List<Value> values = new ArrayList<>(size);
            forEach(values::add);
            return values;
        }

        /** Returns nothing unless the bucket has several values. */
        public List<Hash> childHashes() {
            return Arrays.stream(children).map(Bucket::hash).toList();
        }

        private void split(long bytesMax, List<List<Value>> parts) {
            if (size > 1 && bytes > bytesMax) {
                Arrays.stream(children).forEach(child -> child.split(bytesMax, parts));
            } else if (size > 0) {
                parts.add(values());
            }
        }

        private void forEach(Consumer<Value> visitor) {
            if (size == 1) {
                visitor.accept(value);
            }
            for (Bucket child : children) {
                child.forEach(visitor);
            }
        }

        private Bucket child(int digit, int depth) {
            if (size > 1) {
                return children[digit];
            }
            return size == 1 && hash().digit(depth) == digit ? this : EMPTY;
        }

        /** Returns the union, or else the values that the other bucket lacks. The result shares unchanged buckets. */
        private Bucket combine(Bucket other, boolean isUnion, int depth) {
            if (size == 0 || other.size == 0) {
                return isUnion && size == 0 ? other : this;
            }
            if (equals(other) || (size == other.size && hash().equals(other.hash()))) {
                return isUnion ? this : EMPTY;
            }
            Bucket[] parts = new Bucket[FANOUT];
            Arrays.setAll(parts, digit -> child(digit, depth).combine(other.child(digit, depth), isUnion, depth + 1));
            Bucket result = branch(parts);
            return result.size == size ? this : result;
        }
    }

    /** The values as a list whose {@link #contains} does not scan. {@link Value.Array} keeps it without a copy. */
    public final class Elements extends AbstractList<Value> {
        private Elements() {}

        @Override
        public Value get(int index) {
            Bucket bucket = root;
            int rest = Objects.checkIndex(index, root.size);
            while (bucket.size > 1) {
                int digit = 0;
                while (rest >= bucket.children[digit].size) {
                    rest -= bucket.children[digit++].size;
                }
                bucket = bucket.children[digit];
            }
            return bucket.value;
        }

        @Override
        public int size() {
            return root.size;
        }

        @Override
        public boolean contains(@Nullable Object element) {
            return element instanceof Value value && MerkleSet.this.contains(value);
        }
    }

    private MerkleSet(Bucket root) {
        this.root = root;
    }

    public static MerkleSet of(Iterable<? extends Value> values) {
        List<Bucket> leaves = new ArrayList<>();
        values.forEach(value -> leaves.add(Bucket.leaf(value)));
        leaves.sort(Comparator.comparingLong((Bucket leaf) -> leaf.hash().high() ^ Long.MIN_VALUE)
                .thenComparingLong(leaf -> leaf.hash().low() ^ Long.MIN_VALUE));
        return new MerkleSet(build(leaves, 0, leaves.size(), 0));
    }

    private static Bucket build(List<Bucket> sorted, int from, int to, int depth) {
        if (from == to || sorted.get(from).hash().equals(sorted.get(to - 1).hash())) {
            return from == to ? Bucket.EMPTY : sorted.get(from);
        }
        Bucket[] children = new Bucket[FANOUT];
        int end = from;
        for (int digit = 0; digit < FANOUT; digit++) {
            int start = end;
            while (end < to && sorted.get(end).hash().digit(depth) == digit) {
                end++;
            }
            children[digit] = build(sorted, start, end, depth + 1);
        }
        return Bucket.branch(children);
    }

    public boolean contains(Value value) {
        if (root.size <= 1) {
            return root.size == 1 && ValueOrder.compare(root.value, value) == 0;
        }
        Hash hash = Bucket.leaf(value).hash();
        Bucket bucket = root;
        for (int depth = 0; bucket.size > 1; depth++) {
            bucket = bucket.children[hash.digit(depth)];
        }
        return bucket.hash().equals(hash) && ValueOrder.compare(bucket.value, value) == 0;
    }

    public MerkleSet with(Value value) {
        return plus(new MerkleSet(Bucket.leaf(value)));
    }

    public MerkleSet without(Value value) {
        return minus(new MerkleSet(Bucket.leaf(value)));
    }

    /** Costs about as much as the smaller set, or as the difference of the two if that is less. */
    public MerkleSet plus(MerkleSet other) {
        return new MerkleSet(root.combine(other.root, /* isUnion= */ true, 0));
    }

    /** Costs the same as {@link #plus}. */
    public MerkleSet minus(MerkleSet other) {
        return new MerkleSet(root.combine(other.root, /* isUnion= */ false, 0));
    }

    /** Returns the values whose hashes begin with these digits. */
    public Bucket bucket(List<Integer> digits) {
        Bucket bucket = root;
        for (int depth = 0; depth < digits.size(); depth++) {
            bucket = bucket.child(digits.get(depth), depth);
        }
        return bucket;
    }

    /** Returns the values in parts that have one value, or at most so many {@link #bytes}. */
    public List<List<Value>> split(long bytesMax) {
        List<List<Value>> parts = new ArrayList<>();
        root.split(bytesMax, parts);
        return parts;
    }

    public boolean isEmpty() {
        return root.size == 0;
    }

    public int size() {
        return root.size;
    }

    /** See {@link Bucket#bytes}. */
    public long bytes() {
        return root.bytes;
    }

    public Hash hash() {
        return root.hash();
    }

    /** Returns a view of the values in the order of their hashes. */
    public List<Value> values() {
        return new Elements();
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return other instanceof MerkleSet that && size() == that.size() && hash().equals(that.hash());
    }

    @Override
    public int hashCode() {
        return (int) hash().low();
    }

    @Override
    public String toString() {
        return size() <= FANOUT ? Json.write(new Value.Array(values())) : size() + " values";
    }
}
