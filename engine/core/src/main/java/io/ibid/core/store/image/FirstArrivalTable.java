package io.ibid.core.store.image;

import io.ibid.core.crdt.CellCodec;
import io.ibid.core.crdt.SlotKey;
import io.ibid.core.storage.Batch;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.FieldArrivals;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Value;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the commit at which a value first arrived when a write repeats it, so that an upsert makes no membership younger.
 * A server has at most one entry for each existing document of the collections that sets read. An instance serves one
 * change, under the write lock.
 */
public final class FirstArrivalTable {
    private static final String TRACKED = "set collections";

    private final Image base;
    private final Batch batch;
    private final Map<String, Boolean> trackedByName = new TreeMap<>();

    public FirstArrivalTable(Image base, Batch batch) {
        this.base = base;
        this.batch = batch;
    }

    /** Returns the write after which a server keeps the first arrivals of a collection. */
    public static SidePut track(String collection) {
        return LocalStateTable.put(TRACKED, collection, Value.TRUE);
    }

    /** Returns whether the sets of any device's login have read the collection. */
    public static boolean isReadBySets(Image image, String collection) {
        return LocalStateTable.get(image.snapshot(), TRACKED, collection) != null;
    }

    /** Returns the collections that the sets of any device's login have read, ordered by name. */
    public static Set<String> collectionsReadBySets(Image image) {
        return LocalStateTable.list(image.snapshot(), TRACKED).keySet();
    }

    public static FieldArrivals arrivalsOf(Image image, Record record) {
        byte[] key = Keys.firstArrivals(image.collection(record.key().collection()), record.id());
        return new FieldArrivals(record, decode(key, image.snapshot().get(key), record.commit()));
    }

    /**
     * Updates the entry of a document whose record the commit replaces.
     *
     * @param after null for an eviction
     */
    public void write(int collection, Record before, @Nullable Record after, long commit) {
        if (!isTracked(before.key().collection())) {
            return;
        }
        byte[] key = Keys.firstArrivals(collection, before.id());
        byte[] stored = base.snapshot().get(key);
        SortedMap<SlotKey, Long> rewritten = after == null || after.isTombstone()
                ? new TreeMap<>()
                : new FieldArrivals(before, decode(key, stored, before.commit())).rewrittenIn(after);
        if (!rewritten.isEmpty()) {
            batch.put(key, encode(rewritten, commit));
        } else if (stored != null) {
            batch.remove(key);
        }
    }

    private boolean isTracked(String collection) {
        return trackedByName.computeIfAbsent(collection, name -> isReadBySets(base, name));
    }

    /** Throws if the entry cannot be decoded. */
    public static void check(byte[] key, byte[] stored) {
        decode(key, stored, /* recordCommit= */ 0);
    }

    private static byte[] encode(SortedMap<SlotKey, Long> rewritten, long recordCommit) {
        ByteWriter out = new ByteWriter().varint(recordCommit).varint(rewritten.size());
        rewritten.forEach((slot, arrival) -> {
            CellCodec.writeKey(out, slot);
            out.varint(arrival);
        });
        return out.toByteArray();
    }

    /** An entry counts only for the record of its own commit, since a salvage may leave it beside another one. */
    private static SortedMap<SlotKey, Long> decode(byte[] key, byte @Nullable [] stored, long recordCommit) {
        if (stored == null) {
            return new TreeMap<>();
        }
        ByteReader in = new ByteReader(stored);
        return Corruption.read(key, () -> {
            long commit = in.varint();
            SortedMap<SlotKey, Long> rewritten = new TreeMap<>();
            for (int left = in.count(2); left > 0; left--) {
                rewritten.put(CellCodec.readKey(in), in.varint());
            }
            in.expectEnd();
            return commit == recordCommit ? rewritten : new TreeMap<>();
        });
    }
}
