package io.ibid.core.store.image;

import io.ibid.core.storage.Batch;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * A value that is written in the batch of a change without being part of a document: a resume token, an
 * acknowledgement. Opaque to apply, which prepends the number of the commit (the head's, if the change makes none) to
 * the value. Owns its arrays.
 *
 * @param value null removes the key
 */
@SuppressWarnings("ArrayRecordComponent")
public record SidePut(byte[] key, byte @Nullable [] value) {

    /** The resume token of a sender; null bytes void it. */
    public static SidePut token(StoreId sender, byte @Nullable [] bytes) {
        return new SidePut(Keys.token(sender), bytes);
    }

    public void writeTo(Batch batch, long commit) {
        if (value == null) {
            batch.remove(key);
        } else {
            batch.put(
                    key,
                    new ByteWriter(value.length + 8).varint(commit).bytes(value).toByteArray());
        }
    }
}
