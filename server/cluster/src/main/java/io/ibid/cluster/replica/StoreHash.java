package io.ibid.cluster.replica;

import io.ibid.core.replication.LogPosition;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Sha256;
import java.security.MessageDigest;
import java.util.HexFormat;

/**
 * A hash of all keys and values of a replica's store. Replicas with equal versions must have equal hashes.
 *
 * @param version the offset of the last record that changed the store, or -1
 * @param sha256 in hex digits
 */
public record StoreHash(long version, String sha256) {

    static StoreHash of(Snapshot store) {
        MessageDigest digest = Sha256.digest();
        ByteWriter entry = new ByteWriter();
        try (Cursor cursor = store.scan(new byte[0], null, false)) {
            for (byte[] key = cursor.nextKey(); key != null; key = cursor.nextKey()) {
                if (!Metadata.isBookkeeping(key)) {
                    digest.update(entry.clear().blob(key).blob(cursor.value()).toByteArray());
                }
            }
        }
        return new StoreHash(LogPosition.of(store).version(), HexFormat.of().formatHex(digest.digest()));
    }
}
