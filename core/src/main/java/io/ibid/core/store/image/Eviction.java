package io.ibid.core.store.image;

import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * What an evicted document leaves behind. Per node. Immutable.
 *
 * @param commit when it was evicted, 0 once every sender was told. Kept when the document comes back: a sender that was
 *     away may have a newer version than the one that brought it back, and would take us to have it
 * @param stub decides under which actor this store writes the document
 */
public record Eviction(long commit, Stub stub) {

    public byte[] encode() {
        return stub.write(new ByteWriter(24).varint(commit)).toByteArray();
    }

    public static Eviction decode(ByteReader in) {
        return new Eviction(in.varint(), Stub.read(in));
    }

    /** The stub of a document that may have no entry. */
    public static Stub stubOf(@Nullable Eviction eviction) {
        return eviction == null ? Stub.NONE : eviction.stub;
    }

    /** Whether nothing is left to remember. */
    public boolean isVoid() {
        return commit == 0 && stub.isEmpty();
    }
}
