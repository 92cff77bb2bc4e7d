package io.ibid.core.sync.peer;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Author;
import io.ibid.core.env.PeerKey;
import io.ibid.core.store.record.StoreId;
import java.util.Arrays;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Recognizes the actors of an old store. A till that deletes 2,000 of its documents a day passes 256 epochs in its fourth
 * year, and {@link #EPOCHS_MAX} after 56 years. The first test derives the authors, and keeps 64 bits of each. Thread-safe.
 */
final class LateEpochActors implements Predicate<Actor> {
    private static final int EPOCHS_MAX = 4_096;

    /** The author of the epoch and its first successor. */
    private static final int AUTHORS_PER_EPOCH = 2;

    private final PeerKey peer;
    private final StoreId store;
    private final int firstEpoch;

    /** Sorted; null until the first test. */
    private volatile long @Nullable [] prefixes;

    LateEpochActors(PeerKey peer, StoreId store, int firstEpoch) {
        this.peer = peer;
        this.store = store;
        this.firstEpoch = firstEpoch;
    }

    @Override
    public boolean test(Actor actor) {
        long[] sorted = prefixes;
        if (sorted == null) {
            sorted = derive();
            prefixes = sorted;
        }
        return Arrays.binarySearch(sorted, actor.high()) >= 0;
    }

    private long[] derive() {
        long[] derived = new long[AUTHORS_PER_EPOCH * (EPOCHS_MAX - firstEpoch)];
        int count = 0;
        for (int epoch = firstEpoch; epoch < EPOCHS_MAX; epoch++) {
            Author author = Author.derive(peer.bytes(), store.bytes(), epoch);
            derived[count++] = author.name().high();
            derived[count++] = author.successor().name().high();
        }
        Arrays.sort(derived);
        return derived;
    }
}
