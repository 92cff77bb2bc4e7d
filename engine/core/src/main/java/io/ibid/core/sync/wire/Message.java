package io.ibid.core.sync.wire;

import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.env.Signatures;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.PlainDocument;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.value.ByteReader;
import io.ibid.core.value.ByteWriter;
import io.ibid.core.value.Value;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * A message of a session. Each record names the role that sends it in one direction: the sender of changes, their
 * receiver, or both. The package's documentation lists the steps for a new message type. Immutable; arrays must not be
 * modified.
 */
public sealed interface Message {

    /** No collection has a filter. */
    SortedMap<String, Long> NO_TAGS = Collections.emptySortedMap();

    /** Returns the name in docs/internals/wire.md, for errors and traces. */
    default String label() {
        return MessageType.of(this).name();
    }

    /**
     * Both: the handshake, and the first message of each peer.
     *
     * @param protocol the version of the protocol, 1
     * @param peerKey the device's public key, 33 bytes
     * @param head the peer's newest durable commit
     * @param hlc the peer's hybrid clock
     * @param nonce 16 random bytes that identify this link
     * @param capabilities {@link #MANDATORY}, and the optional bits
     * @param frameBytesMax the largest frame that the peer accepts
     * @param tombstoneTtlHours 0 means for ever
     * @param credential empty if none is needed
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

        /**
         * The sixteen capability bits that every peer since release 0.6.0 sets. A HELLO without one of them is refused.
         * The other bits describe a peer's configuration.
         */
        public static final long MANDATORY = 94_296_654;

        /** The peer reads compressed frames. */
        public static final long LZ4 = 1;
        /** The peer's {@code stale_peer_policy} is RESURRECT. */
        public static final long RESURRECTS = 128;
        /** The peer has a login or issues them. It exchanges revocations, and vouches for references to attachments. */
        public static final long LOGINS = 256;
        /** Entries may carry a server's signature, which the peer verifies and passes on. A server signs. */
        public static final long SIGNED_VERSIONS = 65_536;
        /** The link carries a token, which the peer exchanges after {@link FaultCode#RIGHTS}. */
        public static final long EXCHANGES = 2_097_152;
        /** A device follows the sets of its login by {@link Sets}, and a server lets it. */
        public static final long FOLLOWS_SETS = 4_194_304;
        /** Entries may carry a device's signature, which a {@link Permit} backs. A device signs. */
        public static final long PERMITS = 536_870_912;
        /** {@link HeldStep.AskOfQueries} is understood. */
        public static final long HELD_BY_QUERY = 1_073_741_824;

        public static final int PEER_KEY_BYTES = 33;
        public static final int NONCE_BYTES = 16;
    }

    /**
     * Receiver: adds and removes subscriptions. Revisions count from 1, and query ids are never reused in a session.
     */
    record Subs(long revision, List<Query> added, List<Long> removed) implements Message {
        public Subs {
            added = List.copyOf(added);
            removed = List.copyOf(removed);
        }
    }

    /**
     * One subscription of a SUBS.
     *
     * @param id {@link #EVERYTHING} stands for all user collections, has no text, and is for servers only
     * @param text in canonical form
     * @param since the position up to which the receiver has what the query selects; unused if the token in RESUME
     *     covers the query
     */
    record Query(long id, String text, Value.Struct arguments, Position since) {
        public static final long EVERYTHING = 0;
    }

    /**
     * A position in the sender's history.
     *
     * @param commit 0 for none, and then the other fields are 0 too
     * @param chain the first bytes of the sender's commit chain at the commit
     * @param tag the tag of the collection's filter at the commit
     */
    record Position(long commit, int chain, long tag) {
        public static final Position NONE = new Position(0, 0, 0);
    }

    /**
     * Receiver: presents its resume token. Sent once, after the first SUBS.
     *
     * @param storeId the sender's store that the token refers to; unused without a token
     * @param commit the receiver has, durably, all that the queries selected at this commit; 0 if there is no token
     * @param evicted the documents that the receiver has evicted since
     * @param backfills the interrupted backfills that the receiver could resume
     * @param droppedCommit the commit of a token that the receiver has dropped because of too many evictions; 0 for none
     */
    record Resume(
            StoreId storeId,
            long commit,
            int chain,
            List<Long> queries,
            SortedMap<String, Long> tags,
            List<DocumentKey> evicted,
            List<BackfillOffer> backfills,
            long droppedCommit)
            implements Message {
        public Resume {
            queries = List.copyOf(queries);
            evicted = List.copyOf(evicted);
            backfills = List.copyOf(backfills);
        }

        /** Without a dropped token. */
        public Resume(
                StoreId storeId,
                long commit,
                int chain,
                List<Long> queries,
                SortedMap<String, Long> tags,
                List<DocumentKey> evicted,
                List<BackfillOffer> backfills) {
            this(storeId, commit, chain, queries, tags, evicted, backfills, 0);
        }

        /** Without interrupted backfills. */
        public Resume(
                StoreId storeId,
                long commit,
                int chain,
                List<Long> queries,
                SortedMap<String, Long> tags,
                List<DocumentKey> evicted) {
            this(storeId, commit, chain, queries, tags, evicted, List.of());
        }

        /** Returns the sender's commit up to which the receiver's store has applied units; 0 for none or unknown. */
        public long receivedUpTo() {
            return Math.max(commit, droppedCommit);
        }
    }

    /**
     * The position of a lane's scan: it has sent everything of the commits before {@code commit}, and of that commit up
     * to the document.
     *
     * @param document null if the whole commit was sent
     * @param readAt the commit of the snapshot that the lane last read
     * @param chain the first bytes of the commit chain at {@code readAt}
     * @param checked up to here the lane has also sent the documents that left its queries; null if that is not stated
     * @param baseline the scan treats all commits up to this one as a part of it, so no position is earlier; 0 for none
     */
    record LaneCheckpoint(
            long commit,
            @Nullable DocumentKey document,
            long readAt,
            int chain,
            @Nullable ScanPosition checked,
            long baseline) {
        public LaneCheckpoint(long commit, @Nullable DocumentKey document, long readAt, int chain) {
            this(commit, document, readAt, chain, null, 0);
        }
    }

    /** A lane's scan has passed this document of this commit. */
    record ScanPosition(long commit, DocumentKey document) {}

    /**
     * An interrupted lane whose staged part the receiver has kept.
     *
     * @param queries those of a backfill; empty for the live lane, whose queries the token names
     * @param tags the sender's filter at the checkpoint
     * @param needed the documents that must be sent again, although they precede the checkpoint
     */
    record BackfillOffer(
            List<Long> queries, LaneCheckpoint checkpoint, SortedMap<String, Long> tags, List<NeededDocument> needed) {
        public BackfillOffer {
            queries = List.copyOf(queries);
            needed = List.copyOf(needed);
        }
    }

    /**
     * Receiver, before RESUME: the changes that it has kept from earlier sessions, named by their hashes. The sender
     * may {@link Reuse} each item once, until the ACK of a CUT that leaves no backfill open.
     *
     * @param pieces the {@link Piece}s of entries that have arrived in part
     * @param baseline that of the {@link LaneCheckpoint}s with which the runs arrived; 0 for none
     */
    record Staged(List<Run> runs, List<ContentHash> pieces, long baseline) implements Message {
        public Staged {
            runs = List.copyOf(runs);
            pieces = List.copyOf(pieces);
        }
    }

    /**
     * Consecutive entries that the receiver has staged.
     *
     * @param first {@link ContentHash#ofVersion} of the first entry
     */
    record Run(int first, int entries, ContentHash hash) {}

    /** Sender: the lane's stream continues with this run or piece of {@link Staged}, as if a CHUNK had carried it. */
    record Reuse(int lane, boolean isPiece, int index, long readAt) implements Message {}

    /**
     * Sender: opens a lane.
     *
     * @param queries the queries that start from nothing; the receiver opens a {@link Recon} for each
     * @param returning a backfill's other queries, which resume from the positions that the receiver has stated
     * @param resumedBackfill which backfill of RESUME the lane resumes, counted from 1; 0 for none
     * @param commit where the lane starts; 0 for the beginning. The live lane resumes if this is the commit of its
     *     checkpoint
     * @param documents an estimate of the documents to send; 0 if unknown
     * @param bytes an estimate of their size; 0 if unknown
     */
    record ResumeOk(
            long revision,
            int lane,
            List<Long> queries,
            List<Long> returning,
            int resumedBackfill,
            long commit,
            long documents,
            long bytes)
            implements Message {
        public ResumeOk {
            queries = List.copyOf(queries);
            returning = List.copyOf(returning);
        }

        /** For a lane that resumes no backfill. */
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

    /** Sender: the resume token is invalid for these collections, or for all if the list is empty. */
    record Reset(Reason reason, List<String> collections) implements Message {
        public Reset {
            collections = List.copyOf(collections);
        }

        /** Returns the RESET that has the same cause, and leaves no collection its position. */
        public Reset forAll() {
            return new Reset(reason == Reason.RIGHTS ? Reason.FILTER : reason, List.of());
        }

        /** The code on the wire is the ordinal plus 1. */
        public enum Reason {
            /** The token is for another store. */
            STORE,
            /** The sender's history differs from the token's at that commit. */
            CHAIN,
            /** The token's commit is newer than the sender's newest. */
            AHEAD,
            /** The sender has purged tombstones that are newer than the token. */
            REAPED,
            /** The sender no longer keeps the chain of the token's commit. */
            OLD,
            /** The sender may have lost track of documents that are set aside. */
            REFUSALS,
            /** The receiver's permissions have changed. */
            FILTER,
            /**
             * The filters of the named collections have changed. No query stays live, but the other collections
             * continue from the token's commit.
             */
            RIGHTS;

            /**
             * Returns whether the receiver has seen commits that the sender does not have, which means that the sender
             * was restored or copied.
             */
            public boolean provesRestore() {
                return this == CHAIN || this == AHEAD;
            }
        }
    }

    /**
     * Sender: a piece of a lane's stream of entries.
     *
     * @param sequence counts the CHUNKs of the lane from 1
     * @param readAt the commit of the snapshot that the entries were read from
     * @param tags the filter tags that have changed, by collection
     * @param length the bytes of the stream in this piece, which count against the credit
     * @param entries those that end in this piece; empty when sending, because the bytes come from the
     *     {@link LaneWriter}
     * @param checkpoint the lane's position after this piece; null if none is stated
     */
    record Chunk(
            int lane,
            long sequence,
            long readAt,
            SortedMap<String, Long> tags,
            int length,
            List<Entry> entries,
            @Nullable LaneCheckpoint checkpoint)
            implements Message {
        public Chunk {
            entries = List.copyOf(entries);
        }

        /** Without a checkpoint. */
        public Chunk(
                int lane, long sequence, long readAt, SortedMap<String, Long> tags, int length, List<Entry> entries) {
            this(lane, sequence, readAt, tags, length, entries, null);
        }
    }

    /** One document's change. Entries are equal if their keys and deltas are, in whichever form they hold them. */
    final class Entry {
        private final DocumentKey key;
        private final @Nullable Delta delta;
        private final @Nullable PlainDocument plain;
        private final @Nullable VersionSignature signature;
        private final boolean isSkipped;
        private final long baseBytes;

        public Entry(DocumentKey key, Delta delta) {
            this(key, delta, null, null, false, 0);
        }

        Entry(DocumentKey key, PlainDocument plain) {
            this(key, null, plain, null, false, 0);
        }

        private Entry(
                DocumentKey key,
                @Nullable Delta delta,
                @Nullable PlainDocument plain,
                @Nullable VersionSignature signature,
                boolean isSkipped,
                long baseBytes) {
            this.key = key;
            this.delta = delta;
            this.plain = plain;
            this.signature = signature;
            this.isSkipped = isSkipped;
            this.baseBytes = baseBytes;
        }

        static Entry skipped(DocumentKey key, VersionVector vv) {
            return new Entry(key, Delta.digest(vv).requireValid(), null, null, true, 0);
        }

        /**
         * Returns whether the entry's values needed more memory than a message may take. Its delta is then only a
         * digest.
         */
        public boolean isSkipped() {
            return isSkipped;
        }

        public DocumentKey key() {
            return key;
        }

        /** Returns a writer's signature on the entry's version; null for none. */
        public @Nullable VersionSignature signature() {
            return signature;
        }

        public Entry withSignature(@Nullable VersionSignature byWriter) {
            return new Entry(key, delta, plain, byWriter, isSkipped, baseBytes);
        }

        /** Returns the size of the base from which the entry was rebuilt, which has taken no credit; 0 for none. */
        public long baseBytes() {
            return baseBytes;
        }

        Entry withBaseBytes(long bytes) {
            return new Entry(key, delta, plain, signature, isSkipped, bytes);
        }

        /** Decodes a plain document at each call. */
        public Delta delta() {
            return delta == null ? Objects.requireNonNull(plain).toDelta() : delta;
        }

        /** Returns null unless the delta is a plain document. */
        public @Nullable PlainDocument plain() {
            return plain;
        }

        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Entry that && key.equals(that.key) && delta().equals(that.delta());
        }

        @Override
        public int hashCode() {
            return key.hashCode();
        }

        @Override
        public String toString() {
            return "Entry[key=" + key + ", delta=" + delta() + "]";
        }
    }

    /**
     * Sender: closes a unit, which is all that was sent since the previous CUT. The receiver applies it atomically.
     *
     * @param commit the receiver has everything up to this commit once the unit is applied
     * @param chain the first bytes of the commit chain at the commit
     * @param backfillLane the backfill that completes with this unit; 0 for none
     * @param sequence the unit's last CHUNK on lane 0
     * @param backfillSequence the unit's last CHUNK on the backfill lane
     * @param revision the last SUBS that the unit takes into account
     * @param forgetSeen the last FORGET that the unit takes into account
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

    /** Both: one step in the reconciliation of the query with this id. */
    record Recon(long query, ReconStep step) implements Message {}

    /** Both: one step in finding out which of a collection's documents the receiver holds. */
    record Held(String collection, HeldStep step) implements Message {}

    /** Receiver: the unit that ended with the CUT of this commit is durable. */
    record Ack(long commit) implements Message {}

    /**
     * Receiver: answers a CUT instead of ACK. Nothing was applied, because these deltas build on versions that the
     * receiver lacks.
     */
    record Need(List<NeededDocument> documents) implements Message {
        public Need {
            documents = List.copyOf(documents);
        }
    }

    /** A document to send again, with the receiver's version vector; an empty vector asks for the whole document. */
    record NeededDocument(DocumentKey key, VersionVector vector) {}

    /**
     * Receiver: reports evicted documents, which must be sent whole from now on. Numbers count from 1; the list in
     * RESUME is number 0.
     */
    record Forget(long number, List<DocumentKey> documents) implements Message {
        public Forget {
            documents = List.copyOf(documents);
        }
    }

    /**
     * Receiver: it has left out the changes of these documents. Comes before the ACK of their unit. Before RESUME it
     * names no document, and states the number of the last report of an earlier session.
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
     * @param heldHlc where the reason is the clock: the greatest time in the receiver's own version; otherwise, and
     *     without one, 0
     */
    record Refusal(DocumentKey key, SetAsideReason reason, long heldHlc) {}

    /** Sender: these documents do not sync for this reason, or, without a reason, they are no longer set aside. */
    record SetAside(@Nullable SetAsideReason reason, List<DocumentKey> documents) implements Message {
        public SetAside {
            documents = List.copyOf(documents);
        }
    }

    /**
     * Receiver: flow control. The lane's CHUNKs may carry this many bytes in total since the session began. Never
     * decreases.
     */
    record Credit(int lane, long total) implements Message {}

    /**
     * Receiver: whether lane 0 carries changes (eager, the initial mode) or only their
     * {@linkplain Delta#digest digests} (lazy).
     */
    record Mode(boolean isLazy) implements Message {}

    /**
     * Both: a device asks its server, through neighbours, whether its sets have changed.
     *
     * @param signature the device's
     */
    record RightsQuestion(HeldRights held, Value.Binary signature, int hopsLeft) implements Message {
        byte[] encode() {
            return held.writeTo(new ByteWriter())
                    .bytes(signature.bytes())
                    .varint(hopsLeft)
                    .toByteArray();
        }

        static RightsQuestion read(ByteReader in) {
            return new RightsQuestion(
                    HeldRights.read(in), new Value.Binary(in.bytes(Signatures.BYTES)), in.varint(Byte.MAX_VALUE));
        }
    }

    /**
     * Both: the server has other sets than a {@link RightsQuestion} names.
     *
     * @param signature the certificate authority's
     */
    record RightsChanged(HeldRights held, Value.Binary signature) implements Message {
        byte[] encode() {
            return held.writeTo(new ByteWriter()).bytes(signature.bytes()).toByteArray();
        }

        static RightsChanged read(ByteReader in) {
            return new RightsChanged(HeldRights.read(in), new Value.Binary(in.bytes(Signatures.BYTES)));
        }
    }

    /** Sender: an encoded {@code WritePermit}, for the signatures of later entries and of those that the receiver holds. */
    @SuppressWarnings("ArrayRecordComponent")
    record Permit(byte[] encoded) implements Message {
        @Override
        public String toString() {
            return "Permit[" + encoded.length + " bytes]";
        }
    }

    /** Both: the credential of a new login, which replaces that of HELLO. */
    @SuppressWarnings("ArrayRecordComponent")
    record Renew(byte[] credential) implements Message {
        /** Without the credential, which may be a secret. */
        @Override
        public String toString() {
            return "Renew[" + credential.length + " bytes]";
        }
    }

    /** Both: one step by which a device follows the sets of its login. */
    record Sets(SetsStep step) implements Message {}

    /** Both: a keepalive probe, or its reply with the same payload. */
    record Ping(boolean isReply, long payload) implements Message {
        public static Ping request(long payload) {
            return new Ping(false, payload);
        }

        public Ping reply() {
            return new Ping(true, payload);
        }
    }

    /** Both: ERROR, the last message of a session. */
    record Fault(FaultCode code, String text, long retryAfterMs) implements Message {}
}
