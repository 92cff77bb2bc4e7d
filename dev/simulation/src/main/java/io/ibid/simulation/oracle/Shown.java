package io.ibid.simulation.oracle;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Value;
import io.ibid.simulation.population.SimulatedQuery;
import java.util.BitSet;
import java.util.Map;
import java.util.OptionalInt;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** What one peer's readers have been shown. */
final class Shown {

    final Gaps gaps = new Gaps();
    /** Transactions, by their numbers. */
    final BitSet seen = new BitSet();
    /** The versions whose eviction was decided: a crash may come between their commit and its publication. */
    final TreeMap<DocumentKey, VersionVector> evicted = new TreeMap<>();

    /** The documents that may have a gap after damage, until the oracle has seen the state that is left. */
    final TreeSet<DocumentKey> mayLack = new TreeSet<>();

    /** What all that depends on. */
    final TreeMap<DocumentKey, VersionVector> need = new TreeMap<>();
    /** The version of each document since each commit; none since it was evicted. */
    final TreeMap<DocumentKey, TreeMap<Long, Version>> history = new TreeMap<>();

    /** The peer's last transaction, until it is known that the store has accepted it. */
    @Nullable
    Decision lastDecided;

    /** After a restore, which may keep the store id: the chain at each commit of the new history. Otherwise null. */
    private @Nullable TreeMap<Long, OptionalInt> chains;

    record Decision(Written transaction, long commit) {}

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

    void noteChain(Published state) {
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
