package io.ibid.peer.rocksdb;

import io.ibid.core.storage.Batch;
import io.ibid.core.value.ByteReader;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;

/**
 * Encodes a batch in RocksDB's own format, which RocksDB accepts in one native call and which the journal stores. The
 * format is: 8 bytes that RocksDB fills in, the number of operations (4 bytes, little-endian), and then each operation
 * as its kind, its key and, for a put, its value.
 */
final class BatchForm {

    private static final int HEADER_BYTES = 12;
    private static final byte REMOVE = 0;
    private static final byte PUT = 1;
    private static final byte REMOVE_ONCE = 7;

    private BatchForm() {}

    /** @throws IllegalArgumentException when a key belongs to the storage itself */
    static byte[] of(Batch batch) {
        long bytes = HEADER_BYTES;
        for (Batch.Operation operation : batch.operations()) {
            bytes += 1 + bytes(operation.key());
            if (operation instanceof Batch.Put put) {
                bytes += bytes(put.value());
            }
            Reserved.reject(operation.key());
        }
        ByteBuffer form = ByteBuffer.allocate(Math.toIntExact(bytes)).order(ByteOrder.LITTLE_ENDIAN);
        form.putLong(0).putInt(batch.operations().size());
        for (Batch.Operation operation : batch.operations()) {
            switch (operation) {
                case Batch.Put put -> {
                    write(form.put(PUT), put.key());
                    write(form, put.value());
                }
                case Batch.Remove remove -> write(form.put(REMOVE), remove.key());
                case Batch.RemoveOnce remove -> write(form.put(REMOVE_ONCE), remove.key());
            }
        }
        return form.array();
    }

    /** Decodes a batch. Every removal becomes a plain one, so that the batch can be written over any state. */
    static Batch read(byte[] form) {
        ByteReader in = new ByteReader(form, HEADER_BYTES, form.length);
        Batch batch = new Batch();
        while (in.remaining() > 0) {
            if (in.u8() == PUT) {
                batch.put(in.blob(), in.blob());
            } else {
                batch.remove(in.blob());
            }
        }
        return batch;
    }

    private static long bytes(byte[] text) {
        return (38 - Integer.numberOfLeadingZeros(text.length | 1)) / 7 + (long) text.length;
    }

    private static void write(ByteBuffer form, byte[] text) {
        int length = text.length;
        while (length >= 0x80) {
            form.put((byte) (length | 0x80));
            length >>>= 7;
        }
        form.put((byte) length).put(text);
    }
}
