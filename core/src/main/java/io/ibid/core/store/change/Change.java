package io.ibid.core.store.change;

import io.ibid.core.crdt.Delta;
import io.ibid.core.store.image.IndexStep;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.image.Stub;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import java.util.BitSet;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A decided change of state. Applying it is a pure function of the change, the commit id and the state before, so a
 * list of changes gives every replica that applies it the same state. Immutable.
 */
public sealed interface Change extends Proposal {

    /** Nothing to do: no commit, no batch. */
    @SuppressWarnings("ClassInitializationDeadlock") // an interface is not initialised with its implementations
    Change NOTHING = new Beside(0, List.of(), NodeEffects.NONE);

    /** The hybrid clock when it was decided; part of the commit chain, and what ages are measured against. */
    long hlc();

    /** The same transaction of another time: what the design does not do. */
    default Change at(long otherHlc) {
        return this instanceof Local local
                ? new Local(otherHlc, local.documents(), local.sidePuts(), local.node())
                : this;
    }

    /** Values written in the same batch. */
    List<SidePut> sidePuts();

    /** What it means for this node alone; not for the log of a server. */
    NodeEffects node();

    /** Whether applying it makes a commit. */
    default boolean makesCommit() {
        return switch (this) {
            case Local local -> true;
            case Unit unit -> !unit.accepted().isEmpty();
            case Beside beside -> false;
            case LocalEntries entries -> false;
            case Reap reap -> false;
            case Indexing indexing -> false;
            case Feeds feeds -> false;
            case Renewal renewal -> false;
        };
    }

    /**
     * A transaction of this database.
     *
     * @param documents each document once, always the same; of a transaction larger than memory read from disk, until
     *     the next one begins
     */
    record Local(long hlc, Iterable<DocumentChange> documents, List<SidePut> sidePuts, NodeEffects node)
            implements Change {
        public Local {
            sidePuts = List.copyOf(sidePuts);
        }
    }

    /**
     * A unit of another store, all floors checked. Without a delta that is accepted it makes no commit, and only notes
     * what the sender is behind on.
     *
     * @param accepted the positions of the deltas to merge, in the order of {@link IncomingUnit#open}
     * @param repeated the deltas of documents that have more than one
     * @param behind positions of deltas that bring nothing, of documents of which more is known here than the sender
     *     has shown
     * @param absent the accepted positions whose document was not here when it was decided; good only on the state
     *     {@code version}
     * @param version the state that was decided on
     * @param late how many documents lacked something until now that what is shown depends on
     */
    record Unit(
            long hlc,
            IncomingUnit unit,
            BitSet accepted,
            Repetitions repeated,
            BitSet behind,
            BitSet absent,
            long version,
            int late,
            List<SidePut> sidePuts,
            NodeEffects node)
            implements Change {

        public Unit {
            sidePuts = List.copyOf(sidePuts);
        }
    }

    /** Side puts alone. */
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
     * Discards what nobody needs any more. Makes no commit: no reader sees a difference.
     *
     * @param tombstones each with the stub that it leaves
     * @param evictions documents whose eviction every remote peer was told of
     * @param copies documents whose stub drops its copy
     * @param sidePuts the removals of expired purge records
     * @param chainFrom the first commit whose part of the chain is kept
     */
    record Reap(
            long hlc,
            List<Evict> tombstones,
            List<DocumentKey> evictions,
            List<DocumentKey> copies,
            List<SidePut> sidePuts,
            long chainFrom,
            NodeEffects node)
            implements Change {
        public Reap {
            tombstones = List.copyOf(tombstones);
            evictions = List.copyOf(evictions);
            copies = List.copyOf(copies);
            sidePuts = List.copyOf(sidePuts);
        }
    }

    /** A step at the indexes of this node alone; not for the log of a server. Makes no commit: no document changes. */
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
     * The store continues as another one, and so under another actor: a peer knows a history under its id that it does
     * not know itself. Of this node alone. Makes no commit.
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

    /** What a transaction does to one document. */
    sealed interface DocumentChange {
        DocumentKey key();
    }

    /** One event on one document. Worked out when asked for: a peer applies what it has decided without it. */
    @FunctionalInterface
    interface Event {
        Delta delta();
    }

    /**
     * Merges an event into the document.
     *
     * @param evicted the document is discarded first, and the event is all there is of it
     * @param stub the document's stub after the event; of this node alone
     * @param edited what is known about the result already; null when the change comes from elsewhere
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
     * @param keep what to keep of the stored version, which is delivered; null for nothing
     */
    record Evict(
            DocumentKey key,
            Stub stub,
            @Nullable Edited retained,
            @Nullable Keep keep) implements DocumentChange {
        public Evict(DocumentKey key, Stub stub, @Nullable Edited retained) {
            this(key, stub, retained, null);
        }

        public Evict(DocumentKey key, Stub stub) {
            this(key, stub, null);
        }
    }

    /**
     * Drops these users' retained copies of a document.
     *
     * @param isAlone false if a write or an eviction of the document follows in the same change. Otherwise the release
     *     counts as another eviction, since remote peers take this node to have what it sent
     * @param keep what to keep of the copies, if they are delivered; null for nothing
     */
    record Release(
            DocumentKey key,
            List<Integer> users,
            boolean isAlone,
            @Nullable Keep keep) implements DocumentChange {}

    /**
     * Makes a {@link io.ibid.core.store.image.DeliveredEviction} of a version that leaves this node.
     *
     * @param commit a server whose resume token has reached it has the version
     */
    record Keep(long wallMs, long commit, boolean hasCopy) {}

    /** Makes the copy of a delivered eviction a retained copy of the present user. */
    record Redeliver(DocumentKey key) implements DocumentChange {}
}
