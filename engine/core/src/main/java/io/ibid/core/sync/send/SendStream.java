package io.ibid.core.sync.send;

import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.CounterStarts;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.env.Logs;
import io.ibid.core.memory.MemoryUse;
import io.ibid.core.relay.RelayPolicy;
import io.ibid.core.relay.VersionSigner;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.store.decision.OwnChanges;
import io.ibid.core.store.hidden.WriteRightsHistory;
import io.ibid.core.store.image.SignedVersion;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.PlainFields;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.peer.Access;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.send.EntryBuffer.ScanProgress;
import io.ibid.core.sync.wire.EntryBounds;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.ProtocolException;
import io.ibid.core.sync.wire.SetAsideReason;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.event.Level;

/**
 * The byte stream of one lane. Checks each document against our sync scopes and the remote peer's permissions, encodes
 * its entry, and sends the bytes in CHUNKs under the peer's flow control. Credit and sequence numbers count for the
 * whole session, so the stream outlives a backfill. Loop only.
 */
final class SendStream {
    private static final Logger log = Logs.of(SendStream.class);

    /** The most CHUNKs that one step of a scan in id order fills. */
    private static final int READ_AHEAD_CHUNKS = 4;

    /** Stands in place of an encoded signature if there is none. */
    private static final byte[] UNSIGNED = {};

    enum Delivery {
        /** The remote peer is known to lack the document. */
        CONTENT,
        /** A lazy peer may get the change from another sender, so it is sent only a digest. */
        DIGEST_IF_LAZY
    }

    /** Whether the lane sends changes or only their digests. */
    private enum Push {
        EAGER,
        /** The lane is eager, but the remote peer probably gets the changes of this unit from another sender. */
        DIGESTS_UNTIL_CUT,
        /** The remote peer has asked for digests with MODE. */
        LAZY
    }

    private final int number;
    private final SendContext context;
    private final Supplier<SortedMap<String, Long>> tagChanges;
    private final int chunkBytes;
    private final EntryBuffer buffer;

    /** The total credit. Never decreases, and {@link #sentBytes} never exceeds it. */
    private long grantedBytes = SyncThreshold.INITIAL_CREDIT_BYTES.value();

    private long sentBytes;
    private long sentChunks;
    private long documentsSinceCut;
    private long bytesSinceCut;
    /**
     * Whether the live lane is paced from its first byte until its first CUT. It is, unless the last session delivered
     * everything, because this link may break before one large frame has crossed it.
     */
    private boolean isCatchingUp;

    /** The {@linkplain LaneScan baseline} by which the entries and their checkpoints are ordered; 0 for none. */
    private long baseline;

    /** Only the live lane can be other than eager. */
    private Push push = Push.EAGER;

    /** Allocated on demand and dropped at the CUT, to keep idle sessions small. */
    private @Nullable WriteRightsHistory rightsHistory;

    /** @param tagChanges called once for each CHUNK, which carries the result */
    SendStream(int number, SendContext context, Supplier<SortedMap<String, Long>> tagChanges) {
        this.number = number;
        this.context = context;
        this.isCatchingUp = !context.host().progress(context.remote()).wasCaughtUp();
        this.tagChanges = tagChanges;
        this.buffer = new EntryBuffer(
                number, context.out(), context.staging(), context.env().memory().of(MemoryUse.SYNC_STAGING));
        this.chunkBytes = Math.min(
                context.config().chunkBytes(), context.session().profile().frameBytes());
    }

    int number() {
        return number;
    }

    private boolean isLive() {
        return number == 0;
    }

    /** Returns a number that grows whenever the lane adds to its unit. */
    long sequence() {
        return sentChunks;
    }

    long bytesSinceCut() {
        return bytesSinceCut;
    }

    void on(Message.Mode mode) {
        setPush(mode.isLazy() ? Push.LAZY : Push.EAGER);
    }

    void sendDigestsUntilCut() {
        setPush(isLazy() ? push : Push.DIGESTS_UNTIL_CUT);
    }

    private void setPush(Push next) {
        if (!isLive() && next != Push.EAGER) {
            throw new AssertionError("the backfill on lane " + number + " would send digests: " + context.session());
        }
        push = next;
    }

    boolean isCatchingUp() {
        return isCatchingUp;
    }

    boolean isLazy() {
        return push == Push.LAZY;
    }

    // ---- entries

    /** Appends the document's delta against the base, unless the remote peer may not receive the document. */
    void append(DocumentKey key, Record record, Known base, Delivery delivery) {
        // Only the live lane settles a repair: the next ACK may not cover a backfill.
        boolean isRepair = isLive() && context.repairs().markSent(key);
        if (record.isLocalSeed()) {
            context.setAside().clearUnlessRetained(key);
        } else if (checkAccess(key) || (isRepair && Ablation.REPAIR_OUT_OF_SCOPE.isOn())) {
            boolean mayBeHeld = delivery == Delivery.DIGEST_IF_LAZY;
            appendWithSignature(record, base, push != Push.EAGER && mayBeHeld, isRepair && mayBeHeld);
        } else {
            context.setAside().onSent(key, number); // the CUT reports that it is withheld, and its ACK clears it
        }
    }

    private void appendWithSignature(Record record, Known guessed, boolean isDigest, boolean isRepair) {
        RelayPolicy relay = context.access().relayPolicy(context.remote());
        if (relay.isSentAsUsual(record.key())) {
            write(record, guessed, isDigest);
            return;
        }
        RelayPolicy.Offer offer;
        VersionVector earlierWork;
        Known base;
        try (Published snapshot = context.published()) {
            offer = relay.offer(
                    snapshot,
                    record,
                    record.commit() <= baseline ? VersionSigner.Order.BY_ID : VersionSigner.Order.BY_COMMIT);
            earlierWork = offer.sendsStored() && relay.isForbidden(record.key())
                    ? workOfEarlierUsers(snapshot, record)
                    : null;
            // The reader that has delivered this version lacks only the signature.
            boolean isReturned = isRepair && context.remote().storeId().equals(snapshot.origin(record.key()));
            base = isReturned && offer.signature() != null ? new Known.ByVector(record.vv()) : guessed;
        }
        writeSigned(record, offer.signed(), isDigest ? record.vv() : probablyHeld(record, offer, base));
        if (offer.hasLapsed()) {
            context.permits().onLapsed(record.key());
        }
        if (earlierWork != null) {
            // The server refuses this digest only if it has lost that work. The tag makes a wider login send the
            // document.
            context.tags().include(record.key().collection());
            writeDigest(record, earlierWork);
        } else if (offer.sendsStored() && isNeedlessDeletion(record, relay)) {
            context.tags().include(record.key().collection());
            context.setAside().clearUnlessRetained(record.key());
        } else if (offer.sendsStored()) {
            write(
                    record,
                    base,
                    isDigest,
                    isDigest && !relay.remoteNeedsSignature(record.key()) ? UNSIGNED : encode(offer.signature()));
            if (relay.isForbidden(record.key())) {
                onForbiddenChange(record);
            }
        } else if (offer.signed().isEmpty()) {
            onUnsignedChangesWithheld(record.key());
            context.setAside().clearUnlessRetained(record.key());
        } else if (!record.vv().isAtMost(SignedVersion.join(offer.signed(), record.vv()))) {
            onUnsignedChangesWithheld(record.key());
        } else if (context.remote().isServer() && !isDigest) {
            // A server skips a version that it has evicted if a reader brings it, but accepts it from a wider login.
            context.tags().include(record.key().collection());
        }
    }

    /** Returns the events for which a digest suffices, as when only a signature is new. A backfill sends no digests. */
    private VersionVector probablyHeld(Record record, RelayPolicy.Offer offer, Known base) {
        return offer.signed().isEmpty() || !isLive() || base.equals(Known.NOTHING)
                ? VersionVector.EMPTY
                : record.document().extract(base).floor();
    }

    /**
     * Writes each signed version whole, or as a digest if the remote peer probably holds it. Returns false if one
     * exceeds the limits of the wire.
     */
    boolean writeSigned(Record record, List<SignedVersion> versions, VersionVector held) {
        boolean areWritten = true;
        for (SignedVersion version : versions) {
            VersionVector vv = version.vv(record.vv());
            boolean isDigest = vv.isAtMost(held);
            Delta delta = isDigest ? Delta.digest(vv) : version.signedForm(record);
            areWritten &= writeDelta(record, delta, isDigest, encode(version.signature()));
        }
        return areWritten;
    }

    /** Returns the bytes of a signature that is about to be written, and sends the permits that it needs. */
    private byte[] encode(@Nullable VersionSignature signature) {
        if (signature == null) {
            return UNSIGNED;
        }
        context.permits().sendFor(signature);
        return signature.encode();
    }

    /** Gives the collection a tag, so that a wider login sends the changes after all. */
    private void onUnsignedChangesWithheld(DocumentKey key) {
        context.tags().include(key.collection());
        context.statistics().countUnsigned(key);
    }

    /**
     * Returns this store's events in the document, if earlier users have delivered them all to this server; else null.
     */
    private @Nullable VersionVector workOfEarlierUsers(Published snapshot, Record record) {
        return context.remote().isServer()
                        && !record.isTombstone()
                        && OwnChanges.areOfEarlierUsers(snapshot.image(), record)
                ? new OwnChanges(snapshot, context.host().deliveries()).versionToDeliver(record)
                : null;
    }

    /**
     * Handles a sent change of a document that our login may not write. A receiver does not refuse every such change:
     * it ignores the deletion of a document that it lacks, and a server ignores the events that it has evicted. So the
     * collection gets a tag, by which a wider login sends the change again. If a deleted document may exist elsewhere,
     * the deletion must also stay undelivered. So its digest follows, which a server does refuse.
     */
    private void onForbiddenChange(Record record) {
        context.tags().include(record.key().collection());
        if (record.isTombstone()
                && context.remote().isServer()
                && context.setAside().mayBeUndelivered(record)
                && mayExistElsewhere(record)) {
            writeDigest(record, record.vv());
        }
    }

    /**
     * Returns whether a forbidden deletion has nothing to deliver. A server that publishes sets would refuse it, since it
     * cannot tell whether this peer knows that the deletion is forbidden.
     */
    private boolean isNeedlessDeletion(Record record, RelayPolicy relay) {
        return context.remote().publishesSets()
                && record.isTombstone()
                && relay.isForbidden(record.key())
                && !mayExistElsewhere(record);
    }

    /** Called when this peer's own rights have changed. */
    void dropRightsHistory() {
        rightsHistory = null;
    }

    /** Returns whether another author has written the document, or earlier rights may have let it leave this device. */
    private boolean mayExistElsewhere(Record record) {
        if (rightsHistory == null) {
            try (Published snapshot = context.published()) {
                rightsHistory = WriteRightsHistory.of(snapshot.image());
            }
        }
        // A vector is sorted, so the actors of one author stand together.
        VersionVector vv = CounterStarts.withoutShared(record.vv());
        return vv.isEmpty()
                || !Author.isSame(vv.actor(0), vv.actor(vv.size() - 1))
                || rightsHistory.covers(record.key());
    }

    /** Like {@link SendContext#mayShare}, but counts the documents that are withheld. */
    private boolean checkAccess(DocumentKey key) {
        Access access = context.access();
        RemotePeer remote = context.remote();
        String collection = key.collection();
        if (!access.isInScope(remote, collection)) {
            if (context.statistics().countWithheldByScope(collection) == 1) {
                // Two cases need no warning: a server subscribes to every collection, and a device may get a
                // BigPeerOnly collection from its server.
                SyncScope scope = access.scopes().of(collection);
                boolean isMeant = remote.isServer() || remote.claimsServer() || scope == SyncScope.BIG_PEER_ONLY;
                log.atLevel(isMeant ? Level.DEBUG : Level.WARN)
                        .log(
                                "Not sending collection {} to remote peer {}, which subscribes to it: its sync scope is {}",
                                collection,
                                remote.peerKey(),
                                scope.text());
            }
            return false;
        }
        if (!access.mayRead(remote, key)) {
            context.statistics().countWithheldByPermission(collection);
            return false;
        }
        return true;
    }

    /**
     * Writes an entry without checking access. If it exceeds the limits of the wire, sets the document aside and
     * returns false.
     */
    boolean write(Record record, Known base, boolean isDigest) {
        return write(record, base, isDigest, UNSIGNED);
    }

    /** Like {@link #write}, for a whole hidden copy. */
    boolean writeCopy(Record copy, @Nullable VersionSignature signature) {
        return write(copy, Known.NOTHING, false, encode(signature));
    }

    /** Like {@link #write}, for a digest of some of the document's events. */
    boolean writeDigest(Record record, VersionVector events) {
        return writeDelta(record, Delta.digest(events), true, UNSIGNED);
    }

    private boolean write(Record record, Known base, boolean isDigest, byte[] signature) {
        DocumentKey key = record.key();
        PlainFields plain = isDigest || !PlainFields.isWantedWhole(record, base) || buffer.mayBeStaged(key, record.vv())
                ? null
                : context.host().recentChanges().plainFields(record);
        if (plain != null && EntryBounds.surelyFits(key, plain, record.sizeBytes(), signature.length)) {
            buffer.append(key, plain, signature);
            onWritten(key);
            return true;
        }
        Delta delta = isDigest ? Delta.digest(record.vv()) : record.document().extract(base);
        return writeDelta(record, delta, isDigest, signature);
    }

    private boolean writeDelta(Record record, Delta delta, boolean isDigest, byte[] signature) {
        DocumentKey key = record.key();
        int recordBytes = isDigest ? 0 : record.sizeBytes();
        if (EntryBounds.isTooLarge(key, delta, recordBytes, signature.length)) {
            context.setAside().addUnsendable(record, SetAsideReason.TOO_LARGE);
            return false;
        }
        buffer.append(key, delta, signature);
        onWritten(key);
        return true;
    }

    private void onWritten(DocumentKey key) {
        documentsSinceCut++;
        context.statistics().countSentDocument();
        context.host().peers().traffic().countSentDocument();
        context.setAside().onSent(key, number);
    }

    /** Handles a queued document that has been evicted here. */
    void skipMissing(DocumentKey key) {
        if (context.mayShare(key)) {
            context.setAside().clearIfGone(key);
        } else {
            context.setAside().onSent(key, number);
        }
        if (isLive()) {
            context.repairs().markSent(key);
        }
    }

    // ---- checkpoints

    /**
     * Records that the stream holds all entries of the scan up to this document of the commit. The CHUNK that sends the
     * last of those bytes reports the checkpoint, so the remote peer can resume there if the link breaks.
     */
    void checkpoint(long commit, DocumentKey document, Message.@Nullable ScanPosition checked) {
        buffer.checkpoint(new ScanProgress(commit, document, checked));
    }

    boolean hasUnreportedCheckpoint() {
        return buffer.hasCheckpoint();
    }

    /** Flushes, and reports the last checkpoint in an empty CHUNK. Returns false if that must wait. */
    boolean sendCheckpoint(Published snapshot) {
        if (!flush(snapshot)) {
            return false;
        }
        Message.LaneCheckpoint checkpoint = takeCheckpoint(snapshot);
        if (checkpoint != null) {
            context.session()
                    .send(new Message.Chunk(
                            number, nextSequence(), snapshot.commitId(), tagChanges.get(), 0, List.of(), checkpoint));
        }
        return true;
    }

    /** Returns whether the link may not last as long as the transfer. */
    boolean expectsInterruption() {
        return isCatchingUp;
    }

    /**
     * Called when the remote peer has put the entries of an earlier session on the lane. They count as in flight until
     * an ACK, and need a CUT.
     */
    void onResumed() {
        sentChunks++;
        documentsSinceCut++;
        context.statistics().countSentDocument();
    }

    long baseline() {
        return baseline;
    }

    /** Discards the unreported checkpoints, because the scan starts again with this baseline. */
    void restartScan(long newBaseline) {
        baseline = newBaseline;
        buffer.discardCheckpoints();
    }

    private Message.@Nullable LaneCheckpoint takeCheckpoint(Published snapshot) {
        ScanProgress last = buffer.takeCheckpoint();
        if (last == null) {
            return null;
        }
        long readAt = snapshot.commitId();
        long checkedAt = last.checked() == null ? last.commit() : last.checked().commit();
        // The wire has only the unsigned differences of these commits.
        if (baseline > checkedAt || checkedAt > last.commit() || last.commit() > readAt) {
            throw new AssertionError("a checkpoint of lane " + number + " is out of order: baseline=" + baseline
                    + " checked=" + checkedAt + " commit=" + last.commit() + " readAt=" + readAt);
        }
        return new Message.LaneCheckpoint(
                last.commit(),
                last.document(),
                readAt,
                snapshot.chainTail(readAt).orElseThrow(),
                last.checked(),
                baseline);
    }

    // ---- flow control

    void on(Message.Credit credit) {
        if (credit.total() < grantedBytes) {
            throw new ProtocolException(
                    "CREDIT on lane " + number + " decreases from " + grantedBytes + " to " + credit.total());
        }
        grantedBytes = credit.total();
    }

    /** Returns how many more bytes the remote peer allows. */
    long credit() {
        return Ablation.IGNORE_CREDIT.isOn() ? Long.MAX_VALUE : grantedBytes - sentBytes;
    }

    boolean maySend() {
        return allowance() > 0 && !context.setAside().isSaving();
    }

    /** Returns the most bytes of the next CHUNK. */
    private long allowance() {
        SessionContext session = context.session();
        if (isPaced()) {
            return Math.min(credit(), isLive() ? session.liveAllowance() : session.bulkAllowance());
        }
        return Math.min(credit(), unpacedBytes() - bytesSinceCut);
    }

    private boolean isPaced() {
        return !isLive() || isCatchingUp || SyncThreshold.UNPACED_BYTES.observe(bytesSinceCut >= unpacedBytes());
    }

    private long unpacedBytes() {
        return Math.min(
                SyncThreshold.UNPACED_BYTES.value(), context.session().profile().unpacedBytes());
    }

    boolean isFlushed() {
        return buffer.isEmpty();
    }

    /**
     * Returns whether the unsent bytes fill a CHUNK, or a REUSE is due. No more entries should be appended until that
     * is sent.
     */
    boolean isFull() {
        return buffer.hasReference() || buffer.hasChunkEnd() || buffer.sendableBytes() >= chunkBytes;
    }

    /**
     * Like {@link #isFull}, for a scan that is open. A scan in id order begins with a seek in every sorted file, so its
     * steps grow with the bytes that it has sent. They stay short while many sessions share the loop and the memory.
     */
    boolean hasReadAhead() {
        if (!isFull()) {
            return false;
        }
        long aheadBytes = Math.min(bytesSinceCut / READ_AHEAD_CHUNKS, (long) READ_AHEAD_CHUNKS * chunkBytes);
        return baseline == 0
                || buffer.hasReference()
                || buffer.sendableBytes() >= aheadBytes
                || context.session().isCrowded();
    }

    void sendFullChunks(Published snapshot) {
        while (isFull() && maySend()) {
            sendNext(snapshot);
        }
    }

    /**
     * Sends all unsent bytes. Returns false if a CUT must still wait, for credit, for pacing, or for the list of
     * set-aside documents to be saved.
     */
    boolean flush(Published snapshot) {
        buffer.releaseHeld();
        while (!isFlushed() && maySend()) {
            sendNext(snapshot);
        }
        return isFlushed() && !context.setAside().isSaving();
    }

    /** Counts a CHUNK or a REUSE, and returns its sequence number. */
    private long nextSequence() {
        if (context.setAside().isSaving()) {
            throw new AssertionError(
                    "lane " + number + " would pass a document that is set aside only in memory: " + context.session());
        }
        return ++sentChunks;
    }

    private void sendNext(Published snapshot) {
        long sequence = nextSequence();
        if (buffer.sendableBytes() > 0) {
            sendChunk(sequence, snapshot);
        } else {
            if (!context.staging().awaitsCut()) {
                throw new AssertionError(
                        "a REUSE would name changes that the remote peer may have freed: " + context.staging());
            }
            EntryBuffer.Reference staged = buffer.takeReference();
            context.session().send(new Message.Reuse(number, staged.isPiece(), staged.index(), snapshot.commitId()));
        }
    }

    private void sendChunk(long sequence, Published snapshot) {
        int length = (int) Math.min(Math.min(buffer.sendableBytes(), chunkBytes), allowance());
        if (length <= 0 || length > credit()) {
            throw new AssertionError(
                    "a CHUNK of " + length + " bytes on lane " + number + ", whose credit is " + credit());
        }
        buffer.onTaken(length);
        boolean isPaced = isPaced();
        sentBytes += length;
        bytesSinceCut += length;
        context.statistics().countSentBytes(length);
        // The last CHUNK needs no checkpoint, since a CUT follows it.
        Message.LaneCheckpoint checkpoint = buffer.isEmpty() ? null : takeCheckpoint(snapshot);
        context.session()
                .send(new Message.Chunk(
                        number, sequence, snapshot.commitId(), tagChanges.get(), length, List.of(), checkpoint));
        if (isPaced) {
            context.session().onBulkSent(length);
        }
    }

    void close() {
        buffer.close();
    }

    void onCut() {
        if (!isFlushed()) {
            throw new AssertionError("a CUT would pass unsent entries: " + buffer);
        }
        context.statistics().onCut(documentsSinceCut, bytesSinceCut);
        context.setAside().onCut(number);
        if (isLive()) {
            context.repairs().onCut();
        }
        isCatchingUp = false;
        setPush(isLazy() ? push : Push.EAGER);
        documentsSinceCut = 0;
        bytesSinceCut = 0;
        rightsHistory = null;
        restartScan(0);
    }
}
