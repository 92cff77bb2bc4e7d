package io.ibid.core.store.image;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;

/**
 * The stubs of evicted documents, all together. A stub keeps an actor from writing a document of which it has forgotten events of its
 * own; a new actor makes all of them pointless. Stateless.
 */
public final class Stubs {

    private Stubs() {}

    public static int count(Snapshot snapshot) {
        int count = 0;
        try (Cursor cursor = scan(snapshot)) {
            while (cursor.next()) {
                count += eviction(cursor).ownHlc() == 0 ? 0 : 1;
            }
        }
        return count;
    }

    /** Removes all stubs; entries that still tell partners of an eviction stay. Says how many entries went. */
    public static int clear(Snapshot snapshot, Batch batch) {
        int removed = 0;
        try (Cursor cursor = scan(snapshot)) {
            while (cursor.next()) {
                Eviction eviction = eviction(cursor);
                if (eviction.ownHlc() == 0) {
                    continue;
                }
                if (eviction.commit() == 0) {
                    batch.remove(cursor.key());
                    removed++;
                } else {
                    batch.put(cursor.key(), new Eviction(eviction.commit(), 0).encode());
                }
            }
        }
        return removed;
    }

    private static Cursor scan(Snapshot snapshot) {
        byte[] prefix = {Keys.EVICTED};
        return snapshot.scan(prefix, Keys.after(prefix), false);
    }

    private static Eviction eviction(Cursor cursor) {
        byte[] value = cursor.value();
        return Corruption.read(cursor.key(), () -> Eviction.decode(new ByteReader(value)));
    }
}
