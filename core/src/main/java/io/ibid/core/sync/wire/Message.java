package io.ibid.core.sync.wire;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.Value;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * What one side of a session tells the other. A session is two directions at once: in each one side is the supplier of changes, the
 * other their receiver. Immutable; arrays are not to be changed. docs/wire.md has the bytes.
 */
public sealed interface Message {

    /** No collection has a filter. */
    SortedMap<String, Long> NO_TAGS = Collections.emptySortedMap();

    /** The name in the protocol, for errors and traces. */
    default String label() {
        return MessageType.of(this).name();
    }

    /**
     * Opens a session; the first message of each side.
     *
     * @param protocol the version of the protocol, 1
     * @param peerKey the device's public key, 33 bytes
     * @param head the sender's newest durable commit
     * @param hlc the sender's hybrid clock
     * @param nonce 16 random bytes of this link
     * @param capabilities {@link #LZ4}, {@link #LANES}, {@link #LAZY}, {@link #REFUSALS}, {@link #LARGE_VECTORS}, {@link #RESURRECTS}
     * @param frameBytesMax the greatest frame that the sender takes
     * @param tombstoneTtlHours 0: for ever
     * @param credential empty when none is needed
     */
    @SuppressWarnings("ArrayRecordComponent")
    record Hello(
            long protocol,
            String databaseId,
            byte[] peerKey,
            StoreId storeId,
            boolean isServer,
            long head,
            long hlc,
            byte[] nonce,
            long capabilities,
            int frameBytesMax,
            long tombstoneTtlHours,
            byte[] credential)
            implements Message {

        public static final long PROTOCOL = 1;
        public static final long LZ4 = 1;
        /** New queries may come on lanes of their own; otherwise everything comes on lane 0. */
        public static final long LANES = 2;
        /** {@link Mode} is served. */
        public static final long LAZY = 4;

        /** {@link Refused} and {@link SetAside} are sent and understood. */
        public static final long REFUSALS = 8;
        /** Entries may have any number of actors and dots. */
        public static final long LARGE_VECTORS = 64;
        /** The sender's {@code stale_peer_policy} is RESURRECT. */
        public static final long RESURRECTS = 128;

        public static final int PEER_KEY_BYTES = 33;
        public static final int NONCE_BYTES = 16;
    }

    /** Receiver: changes the set of queries that it wants. Revisions count from 1; query ids are never reused in a session. */
    record Subs(long revision, List<Query> added, List<Long> removed) implements Message {
        public Subs {
            added = List.copyOf(added);
            removed = List.copyOf(removed);
        }
    }

    /**
     * One query of a SUBS.
     *
     * @param id {@link #EVERYTHING} for all user collections, which only servers may ask for; it has no text
     * @param text canonical
     * @param since up to where the receiver has what the query selects; not used for queries that the token of RESUME covers
     */
    record Query(long id, String text, Value.Struct arguments, Place since) {
        public static final long EVERYTHING = 0;
    }

    /**
     * A place in the supplier's history.
     *
     * @param commit 0 for none; then the rest is 0 too
     * @param chain the first bytes of the supplier's commit chain there
     * @param tag the filter of the collection there
     */
    record Place(long commit, int chain, long tag) {
        public static final Place NONE = new Place(0, 0, 0);
    }

    /**
     * Receiver: where it stands. Once, after the first SUBS.
     *
     * @param storeId the store that the token speaks of; with commit 0 there is no token and this is not used
     * @param commit everything up to it is durable at the receiver, for the queries named
     * @param forgotten documents that the receiver has evicted since
     * @param unfinished downloads that broke off
     */
    record Resume(
            StoreId storeId,
            long commit,
            int chain,
            List<Long> queries,
            SortedMap<String, Long> tags,
            List<DocumentKey> forgotten,
            List<Unfinished> unfinished)
            implements Message {
        public Resume {
            queries = List.copyOf(queries);
            forgotten = List.copyOf(forgotten);
            unfinished = List.copyOf(unfinished);
        }

        /** Without downloads that broke off. */
        public Resume(
                StoreId storeId,
                long commit,
                int chain,
                List<Long> queries,
                SortedMap<String, Long> tags,
                List<DocumentKey> forgotten) {
            this(storeId, commit, chain, queries, tags, forgotten, List.of());
        }
    }

    /**
     * How far a backfill has come: everything that it had to send of the commits before, and of this one up to the document, was sent.
     *
     * @param document null: all of the commit
     * @param readAt the commit of the snapshot that it was read from last
     * @param chain the first bytes of the commit chain there
     */
    record Milestone(long commit, @Nullable DocumentKey document, long readAt, int chain) {}

    /**
     * A download that broke off, and that the receiver still has.
     *
     * @param queries what it was for
     * @param tags the supplier's filter then
     * @param needed documents that have to come again all the same
     */
    record Unfinished(List<Long> queries, Milestone reached, SortedMap<String, Long> tags, List<Wanted> needed) {
        public Unfinished {
            queries = List.copyOf(queries);
            needed = List.copyOf(needed);
        }
    }

    /**
     * Supplier: a lane is open.
     *
     * @param queries those that begin from nothing: the receiver says of each with a {@link Recon} what it has
     * @param returning of a backfill: its other queries, which go on from where the receiver has said they stood
     * @param unfinished of a backfill: which of the downloads named in RESUME it carries on with, from 1; 0 for none
     * @param commit what the lane starts from, 0 for the beginning
     * @param documents how many there are in the collections of these queries, roughly
     * @param bytes 0, reserved
     */
    record ResumeOk(
            long revision,
            int lane,
            List<Long> queries,
            List<Long> returning,
            int unfinished,
            long commit,
            long documents,
            long bytes)
            implements Message {
        public ResumeOk {
            queries = List.copyOf(queries);
            returning = List.copyOf(returning);
        }

        /** Of a lane that carries on with nothing. */
        public ResumeOk(
                long revision,
                int lane,
                List<Long> queries,
                List<Long> returning,
                long commit,
                long documents,
                long bytes) {
            this(revision, lane, queries, returning, 0, commit, documents, bytes);
        }
    }

    /** Supplier: the token is void for these collections, or for all when none is named. */
    record Reset(Reason reason, List<String> collections) implements Message {
        public Reset {
            collections = List.copyOf(collections);
        }

        /** Numbered from 1. */
        public enum Reason {
            STORE,
            CHAIN,
            AHEAD,
            REAPED,
            OLD,
            ECHO,
            FILTER
        }
    }

    /**
     * Supplier: a piece of a lane's stream of entries.
     *
     * @param sequence from 1 on each lane
     * @param readAt the commit of the snapshot it was read from
     * @param tags filters per collection, when they changed
     * @param length bytes of the stream in this piece: what counts against the credit
     * @param entries those that end in this piece; a writer leaves them empty and takes the bytes from its {@link LaneWriter}
     * @param reached how far the backfill is with this piece; null where it is not said
     */
    record Chunk(
            int lane,
            long sequence,
            long readAt,
            SortedMap<String, Long> tags,
            int length,
            List<Entry> entries,
            @Nullable Milestone reached)
            implements Message {
        public Chunk {
            entries = List.copyOf(entries);
        }

        /** Without a word on how far it is. */
        public Chunk(
                int lane, long sequence, long readAt, SortedMap<String, Long> tags, int length, List<Entry> entries) {
            this(lane, sequence, readAt, tags, length, entries, null);
        }
    }

    /** One document's change. */
    record Entry(DocumentKey key, Delta delta) {}

    /**
     * Supplier: what came since the last CUT is a unit, to be applied whole.
     *
     * @param commit the receiver has everything up to it once the unit is applied
     * @param chain the first bytes of the commit chain there
     * @param backfillLane the lane that is completed together with lane 0; 0 when none is
     * @param sequence the last CHUNK of lane 0 that belongs to it
     * @param backfillSequence likewise of the backfill lane
     * @param revision the SUBS that it was made for
     * @param forgetSeen the last FORGET that it takes into account
     */
    record Cut(
            long commit,
            int chain,
            int backfillLane,
            long sequence,
            long backfillSequence,
            long revision,
            long forgetSeen,
            SortedMap<String, Long> tags)
            implements Message {}

    /** Both: what the receiver lacks of a query, by its number, see {@link Reconciling}. */
    record Recon(long query, Reconciling step) implements Message {}

    /** Both: which documents of a collection the receiver holds, see {@link Holding}. */
    record Held(String collection, Holding holding) implements Message {}

    /** Receiver: everything up to the CUT of this commit is durable. */
    record Ack(long commit) implements Message {}

    /** Receiver: the other answer to a CUT: nothing was applied, these documents lack what their entries build on. */
    record Need(List<Wanted> documents) implements Message {
        public Need {
            documents = List.copyOf(documents);
        }
    }

    /** A document to send again, by what the receiver has of it; empty: nothing. */
    record Wanted(DocumentKey key, VersionVector vector) {}

    /** Receiver: it has evicted these documents. Numbers count from 1; the list of RESUME is number 0. */
    record Forget(long number, List<DocumentKey> documents) implements Message {
        public Forget {
            documents = List.copyOf(documents);
        }
    }

    /**
     * Receiver: it has left out the changes of these documents. Comes before the ACK of their unit. Before RESUME it names no document,
     * and states the number of the last report of an earlier session.
     *
     * @param report counts the receiver's reports to this peer, from 1
     * @param isTruncated whether it has refused more than it names
     */
    record Refused(long report, boolean isTruncated, List<Refusal> documents) implements Message {
        public Refused {
            documents = List.copyOf(documents);
        }
    }

    /**
     * One refused document.
     *
     * @param heldHlc where the reason is the clock: the greatest time in the receiver's own version; otherwise, and without one, 0
     */
    record Refusal(DocumentKey key, SetAsideReason reason, long heldHlc) {}

    /** Sender: these documents do not sync for this reason, or, without a reason, they are no longer set aside. */
    record SetAside(@Nullable SetAsideReason reason, List<DocumentKey> documents) implements Message {
        public SetAside {
            documents = List.copyOf(documents);
        }
    }

    /** Receiver: how many bytes of CHUNKs the lane may have carried in all. Only grows. */
    record Credit(int lane, long total) implements Message {}

    /** Receiver: whether lane 0 carries changes (eager, as in the beginning) or only says which there are (lazy), see {@link Delta#digest}. */
    record Mode(boolean isLazy) implements Message {}

    /** Both: are you there, and the answer, which repeats the number. */
    record Ping(boolean isAnswer, long echo) implements Message {}

    /** Both: the session ends, and why. The last message. */
    record Fault(FaultCode code, String text, long retryAfterMs) implements Message {}
}
