package io.ibid.core.store.change;

import io.ibid.core.storage.Batch;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.MalformedException;
import java.util.ArrayList;
import java.util.List;

/**
 * Encodes a sequence of writes: one part of a change, or an entry of a replicated log (docs/internals/storage.md).
 * Stateless.
 */
public final class PartCodec {

    private static final int PUT = 0;
    private static final int REMOVE = 1;
    private static final int REMOVE_ONCE = 2;

    private PartCodec() {}

    /** Encodes the operations, and takes them out of the batch so that their memory is free. */
    public static byte[] write(Batch part) {
        ByteWriter out = new ByteWriter(Math.toIntExact(part.weight()));
        append(part.take(), out);
        return out.toByteArray();
    }

    /** Appends the encoded operations to the writer. */
    public static void append(List<Batch.Operation> operations, ByteWriter out) {
        for (Batch.Operation operation : operations) {
            switch (operation) {
                case Batch.Put put -> out.u8(PUT).blob(put.key()).blob(put.value());
                case Batch.Remove remove -> out.u8(REMOVE).blob(remove.key());
                case Batch.RemoveOnce remove -> out.u8(REMOVE_ONCE).blob(remove.key());
            }
        }
    }

    /** @throws MalformedException if the bytes are not an output of {@link #write} */
    public static List<Batch.Operation> read(byte[] part) {
        List<Batch.Operation> operations = new ArrayList<>();
        ByteReader in = new ByteReader(part);
        while (in.remaining() > 0) {
            int kind = in.u8();
            byte[] key = in.blob();
            operations.add(
                    switch (kind) {
                        case PUT -> new Batch.Put(key, in.blob());
                        case REMOVE -> new Batch.Remove(key);
                        case REMOVE_ONCE -> new Batch.RemoveOnce(key);
                        default -> throw new MalformedException("a write has the unknown kind " + kind);
                    });
        }
        return operations;
    }
}
