package io.ibid.simulation.oracle;

import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.Commit;
import io.ibid.core.store.image.Acknowledgement;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.LossTable;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Value;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Invariant I15: an eviction loses no write that the device has stored. The device's own write reaches another peer, or
 * the device still has it. Once a device has a server, it keeps another device's write until a server has it.
 */
final class EvictedWrites {
    private final Guarantees guarantees;
    private final DestroyedWrites destroyed;
    private final Shares shares;
    /** By peer and document: the commit of its first eviction. */
    private final Map<Integer, TreeMap<DocumentKey, Long>> evictedByPeer = new TreeMap<>();

    /** By document and peer: all events that the peer has ever shown. */
    private final Map<DocumentKey, TreeMap<Integer, VersionVector>> everShown = new TreeMap<>();

    /** By document and peer: all events that the peer has shown, or has stored durably and evicted before that. */
    private final Map<DocumentKey, TreeMap<Integer, VersionVector>> everStored = new TreeMap<>();

    /** The peers that were restored from a backup, and so may have lost writes for another reason. */
    private final BitSet restored = new BitSet();

    /** By peer: the documents on which its app has given work up, which discards the whole stored version. */
    private final Map<Integer, Set<DocumentKey>> givenUp = new TreeMap<>();

    EvictedWrites(Guarantees guarantees, DestroyedWrites destroyed, Shares shares) {
        this.destroyed = destroyed;
        this.shares = shares;
        this.guarantees = guarantees;
    }

    void evicted(int peer, DocumentKey key, long commit) {
        evictedByPeer.computeIfAbsent(peer, first -> new TreeMap<>()).putIfAbsent(key, commit);
    }

    void shown(int peer, DocumentKey key, VersionVector vv) {
        everShown.computeIfAbsent(key, first -> new TreeMap<>()).merge(peer, vv, VersionVector::join);
        stored(peer, key, vv);
    }

    void stored(int peer, DocumentKey key, VersionVector vv) {
        everStored.computeIfAbsent(key, first -> new TreeMap<>()).merge(peer, vv, VersionVector::join);
    }

    VersionVector everShown(int peer, DocumentKey key) {
        return everShown.getOrDefault(key, new TreeMap<>()).getOrDefault(peer, VersionVector.EMPTY);
    }

    void gaveUpRefused(int peer, DocumentKey key) {
        givenUp.computeIfAbsent(peer, first -> new TreeSet<>()).add(key);
    }

    /** Checks a commit that has evicted a document, or has dropped a copy of it. */
    void requireCustody(int device, Commit commit, DocumentKey key, List<Written> writes) {
        Published before = commit.before();
        Published after = commit.after();
        boolean hasServer =
                guarantees.hasLogins() || before.acknowledgements().stream().anyMatch(Acknowledgement::isServer);
        if (guarantees.isServer(device) || !hasServer) {
            return;
        }
        for (Written transaction : writes) {
            Dot dot = transaction.dot(key);
            if (transaction.origin() == device
                    || !holds(before, key, dot)
                    || !shares.count("I15", isInCustody(device, key))) {
                continue;
            }
            if (!holds(after, key, dot) && !wasStored(key, dot, guarantees::isServer) && !listsOverflow(after)) {
                throw new Violation(
                        "I15",
                        "peer " + device + " has discarded transaction " + transaction.id() + " of peer "
                                + transaction.origin() + " in " + Oracle.name(key) + ", which no server has had");
            }
        }
    }

    private static boolean holds(Published state, DocumentKey key, Dot dot) {
        return covers(state.record(key), dot)
                || state.retained().copies(key).stream().anyMatch(copy -> covers(copy.record(), dot));
    }

    private boolean isInCustody(int device, DocumentKey key) {
        return guarantees.isUnhindered(key)
                && !guarantees.restrictions().hasExcludedServersSince(device, key.collection(), 0)
                && !givenUp.getOrDefault(device, Set.of()).contains(key);
    }

    private static boolean listsOverflow(Published state) {
        return LossTable.rows(state.image().snapshot()).stream()
                .anyMatch(row -> row.get("reason").equals(Value.of(Loss.CARRIED_OVERFLOW)));
    }

    void restored(int peer) {
        restored.set(peer);
    }

    /**
     * Checks a device once the run is idle.
     *
     * @param hasServer whether the device is connected to a server, and so must have released all its retained copies
     */
    void requireKept(int device, Published state, boolean hasServer, Function<DocumentKey, List<Written>> writes) {
        for (Map.Entry<DocumentKey, Long> eviction :
                evictedByPeer.getOrDefault(device, new TreeMap<>()).entrySet()) {
            DocumentKey key = eviction.getKey();
            boolean wasLocal = guarantees.restrictions().wasLocalSince(device, key.collection(), eviction.getValue());
            if (!shares.count("I15", !restored.get(device) && !wasLocal && guarantees.isUnhindered(key))) {
                continue;
            }
            Record copy = state.retained().get(key);
            if ((copy != null || state.retained().carried(key) != null)
                    && hasServer
                    && guarantees.scopes(device).of(key.collection()).admits(true)) {
                throw new Violation(
                        "I15", "peer " + device + " is connected to a server and still retains " + Oracle.name(key));
            }
            for (Written transaction : writes.apply(key)) {
                Dot dot = transaction.dot(key);
                if (transaction.origin() == device
                        && !destroyed.contains(transaction, key)
                        && !covers(copy, dot)
                        && !covers(state.retained().carried(key), dot)
                        && !covers(state.record(key), dot)
                        && !hasArrived(device, key, dot)) {
                    throw new Violation(
                            "I15",
                            "peer " + device + " has evicted " + Oracle.name(key)
                                    + ", and no other peer ever got transaction " + transaction.id());
                }
            }
        }
    }

    private static boolean covers(@Nullable Record record, Dot dot) {
        return record != null && record.vv().covers(dot);
    }

    boolean hasArrived(int device, DocumentKey key, Dot dot) {
        return wasStored(key, dot, peer -> peer != device);
    }

    private boolean wasStored(DocumentKey key, Dot dot, Predicate<Integer> peers) {
        return everStored.getOrDefault(key, new TreeMap<>()).entrySet().stream()
                .anyMatch(stored ->
                        peers.test(stored.getKey()) && stored.getValue().covers(dot));
    }
}
