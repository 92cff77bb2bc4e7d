package io.ibid.core.store.image;

import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.Keys;
import io.ibid.core.value.ByteReader;
import java.util.function.Predicate;

/** Operations on all {@link Stub stubs} of a store. Stateless. */
public final class Stubs {

    private Stubs() {}

    /** Returns the number of stubs that a new epoch would remove. */
    public static int count(Snapshot snapshot) {
        int count = 0;
        long nowHlc = Metadata.head(snapshot).hlc();
        try (Cursor cursor = scan(snapshot)) {
            while (cursor.next()) {
                Stub stub = eviction(cursor).stub();
                count += !stub.isEmpty() && stub.inNextEpoch(nowHlc).isEmpty() ? 1 : 0;
            }
        }
        return count;
    }

    /** Removes all stubs, for a store with a new id. Returns how many entries were removed with them. */
    public static int clear(Snapshot snapshot, Batch batch) {
        return clear(snapshot, batch, stub -> true);
    }

    /** Removes the stubs that a new epoch makes obsolete. Returns how many entries were removed with them. */
    public static int startEpoch(Snapshot snapshot, Batch batch) {
        long nowHlc = Metadata.head(snapshot).hlc();
        return clear(snapshot, batch, stub -> stub.inNextEpoch(nowHlc).isEmpty());
    }

    /**
     * Removes obsolete stubs. An entry stays without its stub while the eviction must still be reported to remote
     * peers.
     */
    private static int clear(Snapshot snapshot, Batch batch, Predicate<Stub> isObsolete) {
        int removed = 0;
        try (Cursor cursor = scan(snapshot)) {
            while (cursor.next()) {
                Eviction eviction = eviction(cursor);
                if (eviction.stub().isEmpty() || !isObsolete.test(eviction.stub())) {
                    continue;
                }
                if (eviction.commit() == 0) {
                    batch.remove(cursor.key());
                    removed++;
                } else {
                    batch.put(cursor.key(), new Eviction(eviction.commit(), Stub.NONE).encode());
                }
            }
        }
        return removed;
    }

    /** Whether the store has a resume token, an acknowledgement or saved changes of any remote peer. */
    public static boolean hasRemotePeers(Snapshot snapshot) {
        return hasEntries(snapshot, new byte[] {Keys.TOKENS})
                || hasEntries(snapshot, Keys.acknowledgements())
                || hasEntries(snapshot, Keys.savedSegments());
    }

    private static boolean hasEntries(Snapshot snapshot, byte[] prefix) {
        try (Cursor cursor = snapshot.scan(prefix, Keys.after(prefix), false)) {
            return cursor.next();
        }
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
