package io.ibid.core.store.read;

import io.ibid.core.query.data.Typing;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;

/**
 * The censuses that one state of a store can build on. No census goes back to an older commit, so a state remembers
 * those that were the newest when it was created. Any thread may call it; a race loses a step, which is then repeated.
 */
final class Censuses {
    /** A collection has several shapes after a change of the schema, or if statements have their own definitions. */
    private static final int SHAPES_MAX = 8;

    /** What all states of one opening share. */
    private static final class Shared {
        /** By collection, the newest taker first. */
        private final ConcurrentHashMap<String, List<CensusTaker>> takers = new ConcurrentHashMap<>(1);

        private volatile Map<CensusTaker, Census> newest = new LinkedHashMap<>();
    }

    private final Shared shared;

    /** None of these is newer than this state. */
    private volatile Map<CensusTaker, Census> own;

    Censuses() {
        this(new Shared());
    }

    private Censuses(Shared shared) {
        this.shared = shared;
        this.own = shared.newest;
    }

    /** Returns the censuses of the following state. */
    Censuses next() {
        return new Censuses(shared);
    }

    CensusTaker taker(String collection, Typing typing, ReadSettings settings) {
        List<CensusTaker> known = takers(collection);
        for (CensusTaker taker : known) {
            if (taker.serves(typing, settings.hideHusks())) {
                return taker;
            }
        }
        List<CensusTaker> next = new ArrayList<>();
        next.add(new CensusTaker(collection, typing, settings.hideHusks()));
        next.addAll(known.subList(0, Math.min(known.size(), SHAPES_MAX - 1)));
        shared.takers.put(collection, next);
        return next.getFirst();
    }

    private List<CensusTaker> takers(String collection) {
        return shared.takers.getOrDefault(collection, List.of());
    }

    /** Returns a taker's newest census that is not newer than this state's commit, or null. */
    @Nullable
    Census newest(CensusTaker taker, long commit) {
        Census newest = shared.newest.get(taker);
        return newest != null && newest.commit() <= commit ? newest : own.get(taker);
    }

    /** @param census one that has read this state */
    void keep(CensusTaker taker, Census census) {
        Map<CensusTaker, Census> mine = own;
        own = with(mine, taker, census);
        Map<CensusTaker, Census> all = shared.newest;
        Census newest = all.get(taker);
        if (newest == null || newest.commit() <= census.commit()) {
            shared.newest = with(all, taker, census);
        }
    }

    private Map<CensusTaker, Census> with(Map<CensusTaker, Census> censuses, CensusTaker taker, Census census) {
        Map<CensusTaker, Census> next = new LinkedHashMap<>(censuses);
        if (next.put(taker, census) == null) {
            next.keySet().removeIf(other -> !takers(other.collection()).contains(other));
        }
        return next;
    }
}
