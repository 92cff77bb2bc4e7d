package io.ibid.core.store.change;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.Mistake;
import io.ibid.core.store.hidden.KeptEviction;
import io.ibid.core.store.image.Attribution;
import io.ibid.core.store.image.IndexStep;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.image.Stub;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * A decided change of state. Applying it is a pure function of the change, the commit id and the state before, so a
 * list of changes gives every replica that applies it the same state. Immutable.
 */
public sealed interface Change extends Proposal {

    /** The empty change, which makes no commit and writes no batch. */
    @SuppressWarnings("ClassInitializationDeadlock") // an interface is not initialised with its implementations
    Change NOTHING = new Beside(0, List.of(), NodeEffects.NONE);

    /**
     * Returns the time of the hybrid clock at which the change was decided. It enters the commit chain, and ages are
     * measured against it.
     */
    long hlc();

    /** Returns the same transaction with another time. Only the simulator's {@code READ_CLOCK_WHEN_APPLYING} ablation uses this. */
    default Change at(long otherHlc) {
        return this instanceof Local local
                ? new Local(otherHlc, local.documents(), local.sidePuts(), local.node(), local.attribution())
                : this;
    }

    /** Returns the values that are written in the same batch. */
    List<SidePut> sidePuts();

    /** Returns the effects on this node alone, which do not enter a server's replicated log. */
    NodeEffects node();

    /** Returns the newest commit after applying the change, given the one before. */
    default long commitAfter(long previous) {
        PrebuiltTables prebuilt = this instanceof Unit unit ? unit.unit().prebuilt() : null;
        return prebuilt != null ? prebuilt.commit() : previous + (makesCommit() ? 1 : 0);
    }

    /** Whether applying it makes a commit. */
    default boolean makesCommit() {
        return switch (this) {
            case Local local -> true;
            case Unit unit -> !unit.accepted().isEmpty() || unit.unit().prebuilt() != null;
            case Beside beside -> false;
            case LocalEntries entries -> false;
            case Reap reap -> false;
            case Indexing indexing -> false;
            case Feeds feeds -> false;
            case Renewal renewal -> false;
        };
    }

    /**
     * A local transaction.
     *
     * @param documents yields each document once, and the same ones in every iteration. For a transaction larger than
     *     memory they are read from disk, and stay valid until the next transaction begins
     */
    record Local(
            long hlc,
            Iterable<DocumentChange> documents,
            List<SidePut> sidePuts,
            NodeEffects node,
            Attribution attribution)
            implements Change {
        public Local {
            sidePuts = List.copyOf(sidePuts);
        }

        /** Creates a change that the store makes by itself. */
        public Local(long hlc, Iterable<DocumentChange> documents, List<SidePut> sidePuts, NodeEffects node) {
            this(hlc, documents, sidePuts, node, Issuer.NONE.attributionAt(HybridClock.milliseconds(hlc)));
        }
    }

    /**
     * A unit from another store, whose floors have all been checked. If no delta is accepted, it makes no commit and
     * only stores the repairs for the sender.
     *
     * @param accepted the positions of the deltas to merge, in the order of {@link IncomingUnit#open}
     * @param repeated the deltas of documents that have more than one
     * @param behind the positions of deltas that add nothing, and whose document has changes here that the sender lacks
     * @param absent the accepted positions whose document was absent at the decision; valid only in the state
     *     {@code version}
     * @param signatories the verified signers of the accepted deltas. Any other signature is ignored
     * @param version the state on which the change was decided
     * @param late the number of documents whose visible value depended on data that only this unit supplies
     * @param undone what is taken back in a document after its merge, and before it is written
     */
    record Unit(
            long hlc,
            IncomingUnit unit,
            BitSet accepted,
            Repetitions repeated,
            BitSet behind,
            BitSet absent,
            UnitSignatories signatories,
            long version,
            int late,
            Map<DocumentKey, Mistake> undone,
            List<SidePut> sidePuts,
            NodeEffects node)
            implements Change {

        public Unit {
            sidePuts = List.copyOf(sidePuts);
        }

        public Unit undoing(Map<DocumentKey, Mistake> mistakes, List<SidePut> allPuts) {
            return new Unit(
                    hlc, unit, accepted, repeated, behind, absent, signatories, version, late, mistakes, allPuts, node);
        }
    }

    /** A change that consists only of side puts. */
    record Beside(long hlc, List<SidePut> sidePuts, NodeEffects node) implements Change {
        public Beside {
            sidePuts = List.copyOf(sidePuts);
        }

        public boolean isEmpty() {
            return sidePuts.isEmpty() && node.equals(NodeEffects.NONE);
        }
    }

    /** Writes entries of the local state. Makes no commit, but is published like one. */
    record LocalEntries(long hlc, List<SidePut> sidePuts) implements Change {
        public LocalEntries {
            sidePuts = List.copyOf(sidePuts);
        }

        @Override
        public NodeEffects node() {
            return NodeEffects.NONE;
        }
    }

    /**
     * Purges data that is no longer needed. Makes no commit, because no reader sees a difference.
     *
     * @param tombstones the tombstones to purge, each with the stub that it leaves
     * @param evictions documents whose eviction has been reported to every remote peer
     * @param sidePuts the removals of expired purge records and evicted versions
     * @param chainFrom the first commit that the commit chain keeps
     */
    record Reap(
            long hlc,
            List<Evict> tombstones,
            List<DocumentKey> evictions,

            List<SidePut> sidePuts,
            long chainFrom,
            NodeEffects node)
            implements Change {
        public Reap {
            tombstones = List.copyOf(tombstones);
            evictions = List.copyOf(evictions);

            sidePuts = List.copyOf(sidePuts);
        }
    }

    /**
     * A step that changes this node's own indexes, and does not enter a server's replicated log. Makes no commit,
     * because no document changes.
     */
    record Indexing(long hlc, IndexStep step) implements Change {

        @Override
        public List<SidePut> sidePuts() {
            return List.of();
        }

        @Override
        public NodeEffects node() {
            return NodeEffects.NONE;
        }
    }

    /** A step of the change feeds. Makes no commit, but is published like one. */
    record Feeds(long hlc, FeedStep step) implements Change {

        @Override
        public List<SidePut> sidePuts() {
            return List.of();
        }

        @Override
        public NodeEffects node() {
            return NodeEffects.NONE;
        }
    }

    /**
     * Gives the store a new store id, and so new actors, because a remote peer knows a history under the old id that
     * this store lacks. Affects this node alone, and makes no commit.
     */
    record Renewal(long hlc, StoreId storeId) implements Change {

        @Override
        public List<SidePut> sidePuts() {
            return List.of();
        }

        @Override
        public NodeEffects node() {
            return NodeEffects.NONE;
        }
    }

    /** The effect of a transaction on one document. */
    sealed interface DocumentChange {
        DocumentKey key();
    }

    /**
     * One event on one document. Its delta is computed on demand, because a peer applies its own decisions without it.
     */
    @FunctionalInterface
    interface Event {
        Delta delta();
    }

    /**
     * Merges an event into the document.
     *
     * @param evicted if not null, the stored document is discarded first, and the event alone makes the new one
     * @param stub the document's stub after the event, which only this node keeps
     * @param edited the result that the decision has already computed; null if another node decided the change
     */
    record Write(
            DocumentKey key,
            Event event,
            @Nullable Evict evicted,
            Stub stub,
            @Nullable Edited edited) implements DocumentChange {

        public Delta delta() {
            return event.delta();
        }
    }

    /**
     * Evicts the document on this node.
     *
     * @param stub the stub that the document leaves
     * @param retained the copy to keep until a remote peer has its changes; null for none
     * @param carried the copy to keep until a server has the changes of other devices in it; null for none
     * @param keep how to record the stored version as a delivered eviction; null if it is not recorded
     */
    record Evict(
            DocumentKey key,
            Stub stub,
            @Nullable Edited retained,
            @Nullable Edited carried,
            @Nullable KeptEviction keep)
            implements DocumentChange {
        public Evict {
            if (retained != null && carried != null) {
                throw new AssertionError("one commit cannot retain two copies of " + key);
            }
        }

        public Evict(DocumentKey key, Stub stub, @Nullable Edited retained) {
            this(key, stub, retained, null, null);
        }

        public Evict(DocumentKey key, Stub stub) {
            this(key, stub, null);
        }
    }

    /**
     * Drops these users' retained copies of a document.
     *
     * @param isAlone false if a write or an eviction of the document follows in the same change. Otherwise the release
     *     counts as another eviction, since remote peers assume that this node still has the copies that it sent
     * @param keep how to record delivered copies as a delivered eviction; null if they are not recorded
     * @param isCarriedOn whether the copies join the carried one, because a server may lack other devices' changes in them
     */
    record Release(
            DocumentKey key,
            List<Integer> users,
            boolean isAlone,
            @Nullable KeptEviction keep,
            boolean isCarriedOn) implements DocumentChange {
        public Release(DocumentKey key, List<Integer> users, boolean isAlone, @Nullable KeptEviction keep) {
            this(key, users, isAlone, keep, false);
        }
    }

    /** Makes the copy of a delivered eviction a retained copy of the user with this number. */
    record Redeliver(DocumentKey key, int user) implements DocumentChange {}
}
