package io.ibid.core.store.read;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryAccount;
import java.util.Collections;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.Map;

/**
 * The {@link TombstoneRuns} that one state of a store can build on. Commits do not maintain them: the first scan that
 * reaches a tombstone follows the change index. Runs never go back to an older commit, so a state remembers those that
 * were shared when it was created. Any thread may call it; a race loses some runs, which a later scan finds again.
 */
public final class TombstoneRunCache {
    /** What all states of a store share. */
    private static final class Shared {
        /** By collection, the least recently changed first. */
        private volatile Map<String, TombstoneRuns> runs = Collections.emptyMap();

        private volatile MemoryAccount memory;

        Shared(MemoryAccount memory) {
            this.memory = memory;
        }

        void replace(Map<String, TombstoneRuns> next) {
            runs = next;
            memory.set(bytesOf(next));
        }
    }

    private final Shared shared;
    private volatile Map<String, TombstoneRuns> own;

    public TombstoneRunCache(MemoryAccount memory) {
        this(new Shared(memory));
    }

    private TombstoneRunCache(Shared shared) {
        this.shared = shared;
        this.own = shared.runs;
    }

    /** Replaces the account of all states. Must precede the first scan. */
    public void limitMemory(MemoryAccount account) {
        shared.memory = account;
        account.registerCache(() -> shared.replace(Collections.emptyMap()));
    }

    /** Returns the cache of a new state. */
    TombstoneRunCache next() {
        return new TombstoneRunCache(shared);
    }

    /** Returns how much the runs of one collection may take. */
    long collectionBytesMax() {
        return shared.memory.allowanceBytes() / 2;
    }

    /** Returns the newest known runs that are of this state or of an earlier one. Reads nothing. */
    TombstoneRuns known(Published snapshot, String collection) {
        Published.Position now = snapshot.position();
        TombstoneRuns newest = shared.runs.get(collection);
        if (newest != null && canServe(newest, now)) {
            return newest;
        }
        TombstoneRuns inherited = own.get(collection);
        return inherited != null && canServe(inherited, now) ? inherited : TombstoneRuns.none(now);
    }

    private static boolean canServe(TombstoneRuns runs, Published.Position now) {
        return now.equals(runs.position()) || now.isAfter(runs.position());
    }

    /** Returns the runs of exactly this state. */
    TombstoneRuns current(Published snapshot, String collection) {
        TombstoneRuns known = known(snapshot, collection);
        if (known.position().commit() == snapshot.commitId()) {
            return known;
        }
        try {
            return keep(collection, known, known.advancedTo(snapshot, collection, collectionBytesMax()));
        } catch (IbidException failure) {
            if (failure.code() != ErrorCode.STORE_CORRUPT) {
                throw failure;
            }
            // Only a statement that reads the damaged entry itself must fail.
            return keep(collection, known, TombstoneRuns.none(snapshot.position()));
        }
    }

    /**
     * Keeps the runs that were made from {@code base}, and returns those that fit. They displace the runs that another
     * scan has shared meanwhile only if they are longer, so quick scans of newer states cannot undo a slow one's work.
     */
    TombstoneRuns keep(String collection, TombstoneRuns base, TombstoneRuns changed) {
        TombstoneRuns runs = changed.within(collectionBytesMax());
        Map<String, TombstoneRuns> mine = own;
        own = with(mine, collection, runs);
        Map<String, TombstoneRuns> all = shared.runs;
        TombstoneRuns rival = all.get(collection);
        if (rival == null
                || rival.equals(base)
                || rival.tombstones() < runs.tombstones()
                || !rival.position().opening().equals(runs.position().opening())) {
            shared.replace(with(all, collection, runs));
        }
        return runs;
    }

    private Map<String, TombstoneRuns> with(Map<String, TombstoneRuns> all, String collection, TombstoneRuns runs) {
        Map<String, TombstoneRuns> next = new LinkedHashMap<>(all);
        next.remove(collection);
        if (runs.bytes() > 0) {
            next.put(collection, runs);
        }
        long excess = bytesOf(next) - shared.memory.allowanceBytes();
        for (Iterator<TombstoneRuns> oldest = next.values().iterator(); excess > 0 && oldest.hasNext(); ) {
            excess -= oldest.next().bytes();
            oldest.remove();
        }
        return next;
    }

    private static long bytesOf(Map<String, TombstoneRuns> all) {
        long bytes = 0;
        for (TombstoneRuns runs : all.values()) {
            bytes += runs.bytes();
        }
        return bytes;
    }
}
