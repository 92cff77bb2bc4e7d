package io.ibid.core.store.record;

import io.ibid.core.crdt.Actor;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The older part of the dictionary of actors, which stays on disk. Each opening of each peer adds actors, so a server
 * would otherwise need more memory, and more time to start, every day.
 *
 * <p>An archived actor has a second entry, by which its number is found. Entries never change, so any snapshot that has
 * them will do. Thread-safe: the caches hold immutable entries, and a lost update costs one more read.
 */
public final class ActorArchive implements Dictionary.Earlier<Actor> {
    private static final int CACHED = 2_048;
    private static final byte[] SIZE = Keys.meta(Keys.ARCHIVED_ACTORS);

    private record Entry(Actor actor, int number) {}

    private final Supplier<Snapshot> snapshots;
    private final @Nullable Entry[] byNumber = new Entry[CACHED];
    private final @Nullable Entry[] byActor = new Entry[CACHED];

    ActorArchive(Supplier<Snapshot> snapshots) {
        this.snapshots = snapshots;
    }

    /** Returns the greatest archived number; 0 for none. */
    static int size(Snapshot snapshot) {
        byte[] value = snapshot.get(SIZE);
        return value == null ? 0 : number(SIZE, value);
    }

    /** Archives the actors of the numbers after {@code from}, up to and including {@code to}. */
    static void append(Batch batch, Dictionary<Actor> actors, int from, int to) {
        for (int number = from + 1; number <= to; number++) {
            batch.put(key(actors.name(number)), new ByteWriter(5).varint(number).toByteArray());
        }
        batch.put(SIZE, new ByteWriter(5).varint(to).toByteArray());
    }

    /** Whether an entry of the archive agrees with the dictionary. */
    public static boolean isValid(byte[] key, byte[] value, Dictionary<Actor> actors) {
        int number = number(key, value);
        return key.length == SIZE.length
                ? number <= actors.size()
                : number == actors.find(Actor.of(Keys.reader(key).skip(1).bytes(Actor.LENGTH)));
    }

    @Override
    public int find(Actor actor) {
        Entry cached = byActor[actor.hashCode() & CACHED - 1];
        if (cached != null && cached.actor().equals(actor)) {
            return cached.number();
        }
        byte[] key = key(actor);
        byte[] value = read(key);
        return value == null ? 0 : cache(actor, number(key, value)).number();
    }

    @Override
    public Actor name(long number) {
        Entry cached = byNumber[(int) number & CACHED - 1];
        if (cached != null && cached.number() == number) {
            return cached.actor();
        }
        byte[] key = Keys.meta(Keys.ACTORS, (int) number);
        byte[] value = read(key);
        if (value == null) {
            throw Corruption.of(key, "it is missing", null);
        }
        return cache(Corruption.read(key, () -> Actor.of(value)), (int) number).actor();
    }

    private Entry cache(Actor actor, int number) {
        Entry entry = new Entry(actor, number);
        byNumber[number & CACHED - 1] = entry;
        byActor[actor.hashCode() & CACHED - 1] = entry;
        return entry;
    }

    private byte @Nullable [] read(byte[] key) {
        try (Snapshot snapshot = snapshots.get()) {
            return snapshot.get(key);
        }
    }

    private static byte[] key(Actor actor) {
        return new ByteWriter(SIZE.length + Actor.LENGTH)
                .bytes(SIZE)
                .bytes(actor.bytes())
                .toByteArray();
    }

    private static int number(byte[] key, byte[] value) {
        return Corruption.read(key, () -> new ByteReader(value).varint(Integer.MAX_VALUE));
    }
}
