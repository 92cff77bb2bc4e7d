package io.ibid.core.store.image;

import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Cell;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.DeltaCodec;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.Slot;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.storage.Batch;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.DocumentId;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * The table of purge records, as one change reads and writes it. Guarded by the write lock.
 *
 * <p>A purged tombstone leaves the events of its document under a hash of the id. A purge record is in no index and is
 * never sent or compared. It is read when a remote peer brings a value that is older than the collection's
 * <em>horizon</em>, the newest event of its purged tombstones. If the deletion had removed that value, the peer holds a
 * stale copy. See docs/internals/decisions/removal.md.
 */
public final class PurgeRecords {
    private final Image base;
    private final Map<Integer, Long> horizons = new TreeMap<>();

    /**
     * One purge record.
     *
     * @param hour the hour of the deletion, since 1970
     * @param deletion the tombstone without its routing hint
     */
    public record Entry(int hour, Delta deletion) {
        public static Entry decode(byte[] key, byte[] value) {
            return Corruption.read(key, () -> {
                ByteReader in = new ByteReader(value);
                Entry entry = new Entry(in.varint(Integer.MAX_VALUE), DeltaCodec.read(in));
                in.expectEnd();
                return entry;
            });
        }

        byte[] encode() {
            ByteWriter out = new ByteWriter().varint(hour);
            DeltaCodec.write(out, deletion);
            return out.toByteArray();
        }
    }

    public PurgeRecords(Image base) {
        this.base = base;
    }

    /** Records a tombstone that the batch purges, together with earlier deletions of the same id. */
    public void add(Batch batch, int collection, Record tombstone) {
        Document document = tombstone.document();
        Delta earlier = find(collection, tombstone.id());
        if (earlier != null) {
            document.merge(earlier, Arrivals.PENDING);
        }
        Delta whole = document.extract(Known.NOTHING);
        Delta deletion =
                new Delta(whole.vv(), whole.reap(), whole.epochs(), whole.slots(), true, VersionVector.EMPTY, null);
        batch.put(
                Keys.purgeRecord(collection, tombstone.id()), new Entry(tombstone.tombstoneHour(), deletion).encode());

        long newest = deletion.vv().maxHlc();
        if (Long.compareUnsigned(newest, horizon(collection)) > 0) {
            horizons.put(collection, newest);
            batch.put(
                    Keys.purgeHorizon(collection),
                    new ByteWriter().varint(newest).toByteArray());
        }
    }

    /**
     * Returns the purged deletion that had removed a value which the delta would bring back, or null if there is none.
     *
     * @param here the version vector of the stored document
     */
    public @Nullable Delta deletionUndoneBy(Delta delta, int collection, DocumentId id, VersionVector here) {
        long horizon = horizon(collection);
        if (horizon == 0
                || !hasValue(delta, dot -> Long.compareUnsigned(dot.hlc(), horizon) <= 0 && !here.covers(dot))) {
            return null;
        }
        Delta deletion = find(collection, id);
        return deletion != null && hasValue(delta, dot -> deletion.vv().covers(dot) && !here.covers(dot))
                ? deletion
                : null;
    }

    public boolean contains(int collection, DocumentId id) {
        return horizon(collection) != 0 && base.snapshot().get(Keys.purgeRecord(collection, id)) != null;
    }

    /** Whether the delta has a cell, other than a removal, of one of these events. */
    public static boolean hasValue(Delta delta, Predicate<Dot> isWrittenBy) {
        for (int i = 0; i < delta.slots().size(); i++) {
            Slot slot = delta.slots().slot(i);
            for (int j = 0; j < slot.size(); j++) {
                if (!(slot.cell(j) instanceof Cell.Tomb) && isWrittenBy.test(slot.dot(j))) {
                    return true;
                }
            }
        }
        return false;
    }

    /** Returns the purged deletions of an id, or null if there is no record of any. */
    public @Nullable Delta find(int collection, DocumentId id) {
        byte[] key = Keys.purgeRecord(collection, id);
        byte[] value = base.snapshot().get(key);
        return value == null ? null : Entry.decode(key, value).deletion();
    }

    private long horizon(int collection) {
        return horizons.computeIfAbsent(collection, any -> {
            byte[] key = Keys.purgeHorizon(collection);
            byte[] value = base.snapshot().get(key);
            return value == null ? 0L : decodeHorizon(key, value);
        });
    }

    public static long decodeHorizon(byte[] key, byte[] value) {
        return Corruption.read(key, () -> {
            ByteReader in = new ByteReader(value);
            long horizon = in.varint();
            in.expectEnd();
            return horizon;
        });
    }
}
