package io.ibid.simulation.oracle;

import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.Neighbor;
import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.image.SignedVersion;
import io.ibid.core.store.image.StoredResumeToken;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.progress.ResumeToken;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.Machine;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.population.Population;
import io.ibid.simulation.population.SimulatedQuery;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalInt;
import java.util.SortedSet;
import java.util.TreeMap;

/** Checks the invariants that involve several peers: after every start, and when all peers have become idle. */
public final class MeshOracle {
    /**
     * The facts about a run that decide which invariants apply.
     *
     * @param absent the peers that never start
     * @param isScripted whether the run follows a scenario, rather than random actions
     */
    public record Conditions(
            Population population,
            Machine machine,
            SortedSet<Integer> absent,
            boolean isScripted,
            boolean changesSubscriptions,
            boolean hasLogins) {}

    private final Conditions conditions;
    private final Oracle oracle;
    private final List<SimulatedPeer> peers;

    /** The commits that have ended a peer's first backfills, one for each history that a restore has begun. */
    private final List<FirstBackfillEnd> firstBackfillEnds = new ArrayList<>();

    private record FirstBackfillEnd(int peer, long commit, OptionalInt chain) {
        boolean isInHistoryOf(Published state) {
            return commit <= state.commitId() && state.chainTail(commit).equals(chain);
        }
    }

    public MeshOracle(Conditions conditions, Oracle oracle, List<SimulatedPeer> peers) {
        this.conditions = conditions;
        this.oracle = oracle;
        this.peers = peers;
    }

    /**
     * Checks I6 and I9: the peer must have all data that its resume tokens claim, and all data that it has acknowledged
     * to other peers.
     */
    public void tokensHold(SimulatedPeer peer, Published state) {
        for (SimulatedPeer other : peers) {
            SimulatedPeer.Process process = other.process();
            if (other != peer && process != null) {
                tokenHolds(peer.number(), state, process.database().store().storeId());
                SortedSet<SimulatedQuery> guaranteed = oracle.guarantees().always(peer.number());
                oracle.requireReceived(
                        "I9", peer.number(), state, other.number(), acknowledged(process, peer), guaranteed);
            }
        }
    }

    /**
     * Checks I6 for the token of one sender, and for each query that the token lists as complete, even a recent
     * subscription.
     */
    public void tokenHolds(int peer, Published state, StoreId sender) {
        StoredResumeToken stored = state.token(sender);
        ResumeToken token = stored == null ? null : ResumeToken.decode(stored.bytes());
        Integer other = token == null ? null : oracle.ownerOf(sender, token);
        if (token != null && other != null) {
            SortedSet<SimulatedQuery> complete = oracle.guarantees().queriesAmong(peer, token.complete());
            oracle.requireReceived("I6", peer, state, other, token.commit(), complete);
        }
    }

    /** Records that the peer has opened its store. */
    public void started(int peer, Published state) {
        oracle.opened(peer, state.storeId());
        oracle.stores().forEach(sender -> backfilled(peer, state, sender));
        if (firstBackfillEnds.stream().anyMatch(end -> end.peer == peer && end.isInHistoryOf(state))) {
            oracle.guarantees().settled(peer);
        }
    }

    /** Records what the sender's unit has completed, which is the newest commit of this state. */
    public void applied(int peer, Published state, StoreId sender) {
        boolean wasSettled = oracle.guarantees().isSettled(peer);
        backfilled(peer, state, sender);
        if (!wasSettled && oracle.guarantees().isSettled(peer)) {
            firstBackfillEnds.add(new FirstBackfillEnd(peer, state.commitId(), state.chainTail(state.commitId())));
        }
    }

    /** Records the subscriptions for which the peer has a complete backfill from the sender. */
    private void backfilled(int peer, Published state, StoreId sender) {
        StoredResumeToken stored = state.token(sender);
        if (stored != null && conditions.changesSubscriptions()) {
            ResumeToken token = ResumeToken.decode(stored.bytes());
            oracle.guarantees().backfilled(peer, sender, oracle.guarantees().queriesAmong(peer, token.complete()));
        }
    }

    /** Returns the process's synced commit id for a remote peer, as an application reads it. */
    public static long acknowledged(SimulatedPeer.Process process, SimulatedPeer peer) {
        for (Value.Struct row :
                process.database().sync().systemCollections().getFirst().rows()) {
            if (row.get("_id").equals(Value.of(peer.peerKey().toString()))
                    && row.get("documents") instanceof Value.Struct documents
                    && documents.get("synced_up_to_local_commit_id") instanceof Value.Int commit) {
                return commit.value();
            }
        }
        return 0;
    }

    /** Checks the invariants that must hold once the run is idle. */
    public void settled(List<String> collections) {
        for (SimulatedPeer peer : peers) {
            if (conditions.absent().contains(peer.number())) {
                continue;
            }
            SimulatedPeer.Process process = processOf(peer);
            try (Published state = process.database().published()) {
                tokensHold(peer, state);
                IndexOracle.checkComplete(peer, state, collections);
                if (!conditions.population().servers().get(peer.number()) && !conditions.hasLogins()) {
                    oracle.evictionsLostNothing(peer.number(), state, dialsServer(peer.number()));
                }
                if (conditions.isScripted() && conditions.population().servers().contains(true)) {
                    oracle.requireMergeOfAllWrites(peer.number(), state);
                }
            }
            IndexOracle.check(peer);
            if (isAllInOrder() && gaps(process) > 0) {
                throw new Violation("I2", peer.address() + " counts causal gaps where there are none");
            }
            if (process.stagedBytes() > 0) {
                throw new Violation(
                        "I11", peer.address() + " is quiet and has " + process.stagedBytes() + " bytes in scratch");
            }
            if (process.defersMerges()) {
                throw new Violation("I11", peer.address() + " is quiet and still defers its merges");
            }
        }
        for (int number = 0; number < peers.size(); number++) {
            for (int other : conditions.population().dials().get(number)) {
                if (!conditions.absent().contains(number)
                        && !conditions.absent().contains(other)) {
                    neighbours(peers.get(number), peers.get(other));
                    neighbours(peers.get(other), peers.get(number));
                }
            }
        }
        if (!conditions.isScripted()) {
            requireMergeOfSurvivingWrites();
        }
    }

    /** Checks I5 in a run with any faults. */
    public void requireMergeOfSurvivingWrites() {
        List<List<Integer>> neighbours =
                peers.stream().map(peer -> neighboursOf(peer.number())).toList();
        for (SimulatedPeer peer : peers) {
            if (!conditions.absent().contains(peer.number())) {
                try (Published state = processOf(peer).database().published()) {
                    oracle.requireMergeOfSurvivingWrites(peer.number(), state, neighbours);
                }
            }
        }
    }

    private List<Integer> neighboursOf(int peer) {
        List<List<Integer>> dials = conditions.population().dials();
        return peers.stream()
                .map(SimulatedPeer::number)
                .filter(other -> !conditions.absent().contains(other)
                        && (dials.get(peer).contains(other) || dials.get(other).contains(peer)))
                .toList();
    }

    /**
     * Checks that the links which devices with radios have chosen connect them all, and checks each link like a
     * configured one.
     */
    public void radiosFormOneMesh() {
        Map<PeerKey, SimulatedPeer> devices = new TreeMap<>();
        peers.stream().filter(SimulatedPeer::hasRadio).forEach(peer -> devices.put(peer.peerKey(), peer));
        List<SimulatedPeer> reached =
                new ArrayList<>(devices.values().stream().limit(1).toList());
        for (int i = 0; i < reached.size(); i++) {
            SimulatedPeer device = reached.get(i);
            for (Neighbor link : processOf(device).database().sync().meshLinks().neighbors()) {
                SimulatedPeer other = devices.get(link.key());
                if (other != null) {
                    neighbours(device, other);
                    if (!reached.contains(other)) {
                        reached.add(other);
                    }
                }
            }
        }
        if (reached.size() < devices.size()) {
            throw new Violation(
                    "I5",
                    "the radios join only "
                            + reached.stream().map(SimulatedPeer::address).toList());
        }
    }

    private boolean dialsServer(int peer) {
        return conditions.population().dials().get(peer).stream()
                .anyMatch(other -> conditions.population().servers().get(other)
                        && !conditions.absent().contains(other));
    }

    private boolean isAllInOrder() {
        return !conditions.isScripted()
                && conditions.machine().clockSkewMsMax() <= 1_000
                && oracle.guarantees().isAllInOrder();
    }

    /**
     * Returns the number of causal gaps that the process's sessions have counted: documents that arrived after a change
     * that depends on them.
     */
    public static long gaps(SimulatedPeer.Process process) {
        long gaps = 0;
        for (SystemCollection collection : process.database().sync().systemCollections()) {
            for (Value.Struct row : collection.rows()) {
                gaps += row.get("causal_gaps") instanceof Value.Int(long count) ? count : 0;
            }
        }
        return gaps;
    }

    private static SimulatedPeer.Process processOf(SimulatedPeer peer) {
        SimulatedPeer.Process process = peer.process();
        if (process == null) {
            throw new Violation("I5", peer.address() + " is not running at the end of the run");
        }
        return process;
    }

    /**
     * Returns the documents that the process lists as rejected by the receiver. It fails if a listed document is one that
     * every peer may write.
     */
    private List<DocumentKey> refusedBy(SimulatedPeer.Process process, SimulatedPeer receiver) {
        List<DocumentKey> refused = new ArrayList<>();
        for (SystemCollection collection : process.database().sync().systemCollections()) {
            if (collection.name().equals("sync_degradations")) {
                for (Value.Struct row : collection.rows()) {
                    if (!(row.get("collection") instanceof Value.Text(String name))
                            || !mayBeRefused(new DocumentKey(name, DocumentId.of(row.get("document_id"))))) {
                        throw new Violation("I4", "a document is set aside although no peer may reject it: " + row);
                    }
                    if (row.get("receiverPeerKey")
                            .equals(Value.of(receiver.peerKey().toString()))) {
                        refused.add(new DocumentKey(name, DocumentId.of(row.get("document_id"))));
                    }
                }
            }
        }
        return refused;
    }

    /** A refusal of what others have signed holds back no commit of a peer that may not write the document. */
    private boolean isCarriedAsReader(SimulatedPeer peer, Published state, DocumentKey key) {
        Record record = state.record(key);
        return record != null
                && !oracle.guarantees().user(peer.number()).rights().mayWrite(key)
                && (!SignedVersion.of(state.image(), record).isEmpty()
                        || ChangeValue.of(state.image(), record).lastOwnCommit(record) == 0);
    }

    private boolean mayBeRefused(DocumentKey key) {
        return oracle.guarantees().isLocked(key) || oracle.guarantees().wasRestricted(key);
    }

    private void neighbours(SimulatedPeer sender, SimulatedPeer receiver) {
        SimulatedPeer.Process process = processOf(sender);
        try (Published has = process.database().published();
                Published gets = processOf(receiver).database().published()) {
            oracle.requireCaughtUp(sender.number(), has, receiver.number(), gets);
            long acknowledged = acknowledged(process, receiver);
            List<DocumentKey> refused = refusedBy(process, receiver);
            if (!refused.isEmpty()) {
                if (acknowledged >= has.commitId()
                        && !refused.stream().allMatch(key -> isCarriedAsReader(sender, has, key))) {
                    throw new Violation(
                            "I9",
                            sender.address() + " is synced with " + receiver.address() + ", which refuses a change");
                }
            } else if (acknowledged != has.commitId()) {
                throw new Violation(
                        "I9",
                        sender.address() + " is quiet at commit " + has.commitId() + " and " + receiver.address()
                                + " has acknowledged only " + acknowledged);
            }
        }
    }
}
