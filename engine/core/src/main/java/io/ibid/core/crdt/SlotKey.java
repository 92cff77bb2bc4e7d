package io.ibid.core.crdt;

import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import org.jspecify.annotations.Nullable;

/**
 * The key of a slot: a path together with a type, so that a register and a map of the same name are independent. The
 * root has one slot, {@link #EXIST}; every other slot has a path of at least one key. Keys are ordered by path and then
 * by type rank, so the slots below a path directly follow it.
 *
 * @param type null only for {@link #EXIST}
 */
public record SlotKey(Path path, @Nullable FieldType type) implements Comparable<SlotKey> {

    /** The slot that is live while the document has an INSERT that no DELETE has removed. */
    public static final SlotKey EXIST = new SlotKey(Path.ROOT, null);

    public SlotKey {
        if ((path.depth() == 0) != (type == null)) {
            throw new IllegalArgumentException("only the root has a slot without a type: '" + path + "' " + type);
        }
    }

    /** Returns 0 for EXIST, and otherwise {@link FieldType#rank()}. Encodings use this number too. */
    public int rank() {
        return type == null ? 0 : type.rank();
    }

    @Override
    public int compareTo(SlotKey other) {
        int order = path.compareTo(other.path);
        return order != 0 ? order : Integer.compare(rank(), other.rank());
    }

    // Written by hand, because the generated methods of a record are slow until C2 has compiled them.
    @Override
    public boolean equals(@Nullable Object other) {
        return this == other || (other instanceof SlotKey that && type == that.type && path.equals(that.path));
    }

    @Override
    public int hashCode() {
        return path.hashCode() * 31 + rank();
    }
}
