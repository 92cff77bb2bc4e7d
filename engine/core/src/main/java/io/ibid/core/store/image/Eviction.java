package io.ibid.core.store.image;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * The entry that an evicted document leaves behind. Each node has its own. Immutable.
 *
 * @param commit the commit of the eviction, or 0 once it was reported to every sender. It is kept when the document
 *     comes back: an offline sender may have a newer version than the one that came back, and would assume that this
 *     store has it
 * @param stub decides under which actor this store writes the document
 */
public record Eviction(long commit, Stub stub) {

    public byte[] encode() {
        return stub.write(new ByteWriter(24).varint(commit)).toByteArray();
    }

    public static Eviction decode(ByteReader in) {
        return new Eviction(in.varint(), Stub.read(in));
    }

    /** Returns the stub of an entry, or {@link Stub#NONE} if there is no entry. */
    public static Stub stubOf(@Nullable Eviction eviction) {
        return eviction == null ? Stub.NONE : eviction.stub;
    }

    /** Whether the entry holds no information, and so need not be stored. */
    public boolean isVoid() {
        return commit == 0 && stub.isEmpty();
    }
}
