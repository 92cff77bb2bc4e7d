package io.ibid.simulation.oracle;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.Value;
import io.ibid.simulation.population.SimulatedQuery;
import java.util.BitSet;
import java.util.Map;
import java.util.OptionalInt;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The oracle's record of the state that one peer has made visible to its readers. */
final class PeerView {

    final Gaps gaps = new Gaps();
    /** The numbers of the visible transactions. */
    final BitSet seen = new BitSet();
    /**
     * The versions whose eviction was decided. A crash may occur between the commit of an eviction and its publication.
     */
    final TreeMap<DocumentKey, VersionVector> evicted = new TreeMap<>();

    /** The documents that may have a gap after damage, until the oracle has read the remaining state. */
    final TreeSet<DocumentKey> mayLack = new TreeSet<>();

    /** The events on which the visible transactions depend. */
    final TreeMap<DocumentKey, VersionVector> need = new TreeMap<>();
    /**
     * By document and commit: the version that was visible from that commit on. The version is empty after an eviction.
     */
    final TreeMap<DocumentKey, TreeMap<Long, Version>> history = new TreeMap<>();

    /** By sender: the events on which the visible part of its progressive backfill depends, and which it covers. */
    final TreeMap<StoreId, TreeMap<DocumentKey, VersionVector>> awaited = new TreeMap<>();

    /** By the sender of the unfinished backfill. */
    final TreeMap<StoreId, EarlyRows> earlyRows = new TreeMap<>();

    /** The newest commit that readers have seen. */
    long lastCommit;

    /** The peer's last transaction, until it is known that the store has accepted it. */
    @Nullable
    Decision lastDecided;

    /**
     * After a restore, which may keep the store id: the chain hash at each commit of the new history. Otherwise null.
     */
    private @Nullable TreeMap<Long, OptionalInt> chains;

    record Decision(Written transaction, long commit) {}

    /**
     * @param queries those of the backfill, and those that its sender has completed
     * @param preceded the missing documents that the rows were allowed to precede
     */
    record EarlyRows(Set<SimulatedQuery> queries, Set<DocumentKey> preceded) {
        /** A neighbour may complete another subscription meanwhile, but cannot bring what only the sender has. */
        boolean excuse(SimulatedQuery query, DocumentKey key) {
            return preceded.contains(key) && !queries.contains(query);
        }
    }

    /** @param kind the field by which documents enter and leave subscriptions */
    record Version(VersionVector vv, Value kind) {
        static final Version NONE = new Version(VersionVector.EMPTY, Value.MISSING);

        static Version of(@Nullable Record record) {
            return record == null ? NONE : new Version(record.vv(), SimulatedQuery.kind(record));
        }
    }

    void beginNewHistory() {
        chains = new TreeMap<>();
    }

    void noteCommit(Published state) {
        lastCommit = state.commitId();
        if (chains != null) {
            chains.put(state.commitId(), state.chainTail(state.commitId()));
        }
    }

    boolean isInHistory(long commit, int chain) {
        return chains == null || OptionalInt.of(chain).equals(chains.get(commit));
    }

    void note(DocumentKey key, long commit, Version version) {
        history.computeIfAbsent(key, fresh -> new TreeMap<>()).put(commit, version);
    }

    Version at(DocumentKey key, long commit) {
        TreeMap<Long, Version> versions = history.get(key);
        Map.Entry<Long, Version> last = versions == null ? null : versions.floorEntry(commit);
        return last == null ? Version.NONE : last.getValue();
    }

    VersionVector latest(DocumentKey key) {
        return at(key, Long.MAX_VALUE).vv();
    }

    VersionVector needs(DocumentKey key) {
        return need.getOrDefault(key, VersionVector.EMPTY);
    }
}
