package io.ibid.core.store.record;

import io.ibid.core.crdt.CellCodec;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.Arrays;
import org.jspecify.annotations.Nullable;

/**
 * The paths of a document that has only registers. They ascend, and none is a prefix of another. Neighbouring documents
 * mostly share a shape, which is then staged once. Immutable.
 */
public final class Shape {
    private final byte[] bytes;

    /** Takes ownership of the array, which has the number of paths, and each as {@link CellCodec#writePath} does. */
    public Shape(byte[] bytes) {
        this.bytes = bytes;
    }

    public static Shape read(ByteReader in) {
        int start = in.position();
        for (int paths = in.count(2); paths > 0; paths--) {
            for (int keys = in.count(1); keys > 0; keys--) {
                in.skip(in.count(1));
            }
        }
        return new Shape(Arrays.copyOfRange(in.buffer(), start, in.position()));
    }

    public void write(ByteWriter out) {
        out.bytes(bytes);
    }

    ByteReader reader() {
        return new ByteReader(bytes);
    }

    @Override
    public boolean equals(@Nullable Object other) {
        return this == other || (other instanceof Shape that && Arrays.equals(bytes, that.bytes));
    }

    @Override
    public int hashCode() {
        return Arrays.hashCode(bytes);
    }
}
