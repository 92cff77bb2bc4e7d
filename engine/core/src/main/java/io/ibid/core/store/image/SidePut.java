package io.ibid.core.store.image;

import io.ibid.core.storage.Batch;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.ByteWriter;
import org.jspecify.annotations.Nullable;

/**
 * A value that is written in the batch of a change without being part of a document, such as a resume token or an
 * acknowledgement. {@code Apply} treats it as opaque, and prefixes it with the number of the commit (the head's, if the
 * change makes none). Owns its arrays.
 *
 * @param value null removes the key
 */
@SuppressWarnings("ArrayRecordComponent")
public record SidePut(byte[] key, byte @Nullable [] value) {

    /** Returns the write of a sender's resume token. Null bytes remove the token. */
    public static SidePut token(StoreId sender, byte @Nullable [] bytes) {
        return new SidePut(Keys.token(sender), bytes);
    }

    public void writeTo(Batch batch, long commit) {
        if (value == null) {
            batch.remove(key);
        } else {
            ByteWriter prefix = new ByteWriter(16).varint(commit);
            batch.put(key, prefix.toByteArrayWith(prefix.size(), value));
        }
    }
}
