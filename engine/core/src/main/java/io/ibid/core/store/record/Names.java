package io.ibid.core.store.record;

import io.ibid.core.crdt.Actor;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Cursor;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.threshold.StoreThreshold;
import java.nio.charset.StandardCharsets;
import java.util.function.Supplier;

/**
 * The three dictionaries of a store, whose numbers keys and records use. Threads may use them as {@link Dictionary}
 * describes.
 */
public final class Names {

    public final Dictionary<String> collections;
    public final Dictionary<Actor> actors;
    public final Dictionary<StoreId> stores;

    /** The greatest number of an actor that is archived once the batch in flight is written. */
    private int archivedActors;

    Names() {
        this(new Dictionary<>("actor"));
    }

    private Names(Dictionary<Actor> actors) {
        this(new Dictionary<>("collection"), actors, new Dictionary<>("store"));
        archivedActors = actors.earlierSize();
    }

    private Names(Dictionary<String> collections, Dictionary<Actor> actors, Dictionary<StoreId> stores) {
        this.collections = collections;
        this.actors = actors;
        this.stores = stores;
    }

    /** See {@link Dictionary#overlay}. */
    public Names overlay() {
        return new Names(collections.overlay(), actors.overlay(), stores.overlay());
    }

    /** Returns the dictionaries as they are on disk, wholly in memory. For reading only. */
    public static Names load(Snapshot snapshot) {
        return new Names().loadResident(snapshot);
    }

    /** Returns the dictionaries of an open store, which reads its {@linkplain ActorArchive older actors} on demand. */
    public static Names open(Snapshot snapshot, Storage storage) {
        return open(snapshot, storage::snapshot);
    }

    /** As {@link #open(Snapshot, Storage)}, with a source of further snapshots of this state or a later one. */
    public static Names open(Snapshot snapshot, Supplier<Snapshot> later) {
        Dictionary<Actor> actors = new Dictionary<>("actor", new ActorArchive(later), ActorArchive.size(snapshot));
        return new Names(actors).loadResident(snapshot);
    }

    private Names loadResident(Snapshot snapshot) {
        load(snapshot, Keys.COLLECTION_NAMES, 1, value -> collections.load(new String(value, StandardCharsets.UTF_8)));
        load(snapshot, Keys.ACTORS, actors.size() + 1, value -> actors.load(Actor.of(value)));
        load(snapshot, Keys.STORES, 1, value -> stores.load(StoreId.of(value)));
        return this;
    }

    private interface Entry {
        void load(byte[] value);
    }

    private static void load(Snapshot snapshot, byte letter, int first, Entry entry) {
        int expected = first;
        try (Cursor cursor = snapshot.scan(Keys.meta(letter, first), Keys.after(Keys.meta(letter)), false)) {
            while (cursor.next()) {
                byte[] key = cursor.key();
                Corruption.check(
                        Keys.reader(key).skip(1).fixed32() == expected++, key, "the dictionary has a gap before it");
                Corruption.guard(key, () -> entry.load(cursor.value()));
            }
        }
    }

    /** Whether some entries are not stored yet. */
    public boolean hasUnwritten() {
        return collections.hasUnwritten() || actors.hasUnwritten() || stores.hasUnwritten();
    }

    /** Writes the entries that are not stored yet. */
    public void appendUnwritten(Batch batch) {
        collections.forEachUnwritten((name, number) ->
                batch.put(Keys.meta(Keys.COLLECTION_NAMES, number), name.getBytes(StandardCharsets.UTF_8)));
        actors.forEachUnwritten((actor, number) -> batch.put(Keys.meta(Keys.ACTORS, number), actor.bytes()));
        stores.forEachUnwritten((store, number) -> batch.put(Keys.meta(Keys.STORES, number), store.bytes()));
        int from = actors.earlierSize();
        if (StoreThreshold.RESIDENT_ACTORS.isExceededBy(actors.size() - from)) {
            archivedActors = from + StoreThreshold.RESIDENT_ACTORS.intValue() / 2;
            ActorArchive.append(batch, actors, from, archivedActors);
        }
    }

    public void written() {
        collections.written();
        actors.written();
        stores.written();
        if (archivedActors > actors.earlierSize()) {
            actors.releaseUpTo(archivedActors);
        }
    }

    public void discardUnwritten() {
        collections.discardUnwritten();
        actors.discardUnwritten();
        stores.discardUnwritten();
        archivedActors = actors.earlierSize();
    }
}
