package io.ibid.core.store.decision;

import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.env.Clock;
import io.ibid.core.env.Randomness;
import io.ibid.core.index.IndexSet;
import io.ibid.core.query.data.SystemTarget;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.change.NodeEffects;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.LossTable;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.image.ReferenceTrust;
import io.ibid.core.store.image.References;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.image.Stubs;
import io.ibid.core.store.image.Token;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.read.ReadSettings;
import io.ibid.core.store.read.SnapshotSource;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.DocumentId;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The newest state of the store, published or not, and what it takes to decide on changes to it. Only the holder of the
 * write lock may use it, and only during that turn.
 */
public final class Head {

    private final Clock wall;
    private final Randomness randomness;
    private final HybridClock clock;
    private Published newest;
    private @Nullable Spill spill;
    private long lease;
    private final LatestChanges latest = new LatestChanges();
    private int stubs = -1;
    private @Nullable Author author;
    private long authorEpoch = -1;
    private final OpeningId opening;

    /**
     * @param lease up to which time the clock may go without another write, as it is on disk
     * @param hardBoundMs see {@link HybridClock}
     */
    public Head(Published newest, long lease, Clock wall, Randomness randomness, long hardBoundMs) {
        this.newest = newest;
        this.lease = lease;
        this.wall = wall;
        this.randomness = randomness;
        boolean hasLease = !Ablation.NOLEASE.isOn();
        this.clock = new HybridClock(wall.wallMs(), hasLease ? lease : 0, hardBoundMs);
        this.opening = new OpeningId(wall, randomness);
        if (clock.last() == lease) {
            // Two copies of the store would otherwise continue from its lease with equal times.
            clock.observe(lease + (opening.value() & 0xffff), wall.wallMs());
        }
    }

    // ---- for the store

    /** The state behind the last batch that was written, durable or not. */
    public Published newest() {
        return newest;
    }

    /** Continues from the state behind a change. The one before is the caller's to close. */
    public void moveTo(Published next, Change change) {
        newest = next;
        if (change.node().lease() != 0) {
            lease = change.node().lease();
        }
        if (change.node().startsEpoch() || change instanceof Change.Renewal) {
            stubs = 0;
            author = null;
        }
    }

    /** Continues from a salvaged state, which may have another store id. The one before is the caller's to close. */
    public void restartAt(Published salvaged, long storedLease) {
        newest = salvaged;
        lease = storedLease;
        stubs = -1;
        author = null;
        latest.clear();
    }

    /** Where transactions may put what they write; null: nowhere. */
    public void spillTo(@Nullable Spill place) {
        spill = place;
    }

    /** Takes another {@link #opening} whenever the machine has been suspended from now on. */
    public void watchForSuspension() {
        opening.watchForSuspension();
    }

    // ---- for deciders

    public StoreId storeId() {
        return newest.storeId();
    }

    /** The newest commit, 0 for none. */
    public long commitId() {
        return image().head().commit();
    }

    /** What the store has of a document, tombstone or not; null for nothing. */
    public @Nullable Record record(DocumentKey key) {
        return image().record(key);
    }

    /** All events that the store has of a document; empty for nothing. */
    public VersionVector vv(DocumentKey key) {
        Record record = record(key);
        return record == null ? VersionVector.EMPTY : record.vv();
    }

    /** The resume token for a sender, or null. */
    public @Nullable Token token(StoreId sender) {
        return image().token(sender);
    }

    /** Whether a document has a token of this content, be it in a value that is not shown. */
    public boolean isReferenced(AttachmentId id) {
        return References.exist(image(), id);
    }

    /** Forgets which restricted credentials have uploaded the content. */
    public List<SidePut> uploadRemovals(AttachmentId id) {
        return ReferenceTrust.uploadRemovals(image(), id);
    }

    /** The indexes, and how far they have come. */
    public IndexSet indexes() {
        return image().indexes();
    }

    /** Begins a read-write transaction. */
    public Transaction transaction(WriteSettings settings) {
        opening.renewIfSuspended();
        return new Transaction(this, settings);
    }

    /**
     * Decides on a unit of another store.
     *
     * @return a {@code Need} when deltas build on what is not here, {@link Change#NOTHING} when nothing in it is new
     */
    public Proposal unit(IncomingUnit unit) {
        return unit(unit, new Refusals());
    }

    /** Likewise, and tells what of it is not taken; not to be believed when the answer is a {@code Need}. */
    public Proposal unit(IncomingUnit unit, Refusals refusals) {
        return new UnitDecision(this, unit, refusals).decide();
    }

    /** A change of side puts alone. */
    public Change beside(List<SidePut> sidePuts) {
        return new Change.Beside(lastTime(), sidePuts, NodeEffects.NONE);
    }

    /** A change of the local state. */
    public Change localState(List<SidePut> writes) {
        return new Change.LocalEntries(lastTime(), writes);
    }

    /** A change that adds rows to {@code system:losses}. */
    public Change addLosses(List<Loss> losses) {
        return localState(lossPuts(losses));
    }

    /**
     * The side puts with which another change adds rows to {@code system:losses}. Readers see them with the next
     * published state.
     */
    public List<SidePut> lossPuts(List<Loss> losses) {
        return LossTable.additions(image().snapshot(), losses, wallMs());
    }

    /** Gives the store a new id: it was restored to an older state, or runs twice. */
    public Change renewal() {
        return new Change.Renewal(lastTime(), GeneratedId.ofStore(randomness));
    }

    /** Notes documents of which a remote peer has an older version than this store. They must be here. */
    public Change addRepairs(StoreId remote, List<DocumentKey> documents) {
        return putRepairs(remote, documents, new byte[0]);
    }

    /** Documents that the remote peer is behind on, at most so many. */
    public List<DocumentKey> repairs(StoreId remote, int max) {
        return newest.repairs(remote, max);
    }

    /** The remote peer has them now. */
    public Change removeRepairs(StoreId remote, List<DocumentKey> documents) {
        return putRepairs(remote, documents, null);
    }

    private Change putRepairs(StoreId remote, List<DocumentKey> documents, byte @Nullable [] value) {
        return beside(documents.stream()
                .map(key -> new SidePut(Keys.repair(remote, image().collection(key.collection()), key.id()), value))
                .toList());
    }

    // ---- for the deciders of this capacity

    Image image() {
        return newest.image();
    }

    SystemTarget system() {
        return newest.system();
    }

    SnapshotSource source(ReadSettings settings) {
        return newest.snapshotSource(settings);
    }

    /** Where a transaction may put what it writes; null: nowhere. */
    @Nullable
    Spill spill() {
        return spill;
    }

    /** The author of this store in an epoch. */
    public Author author(long epoch) {
        Author known = author;
        if (known == null || authorEpoch != epoch) {
            Metadata.Identity identity = image().identity();
            known = Author.derive(identity.deviceKey(), identity.storeId().bytes(), epoch);
            author = known;
            authorEpoch = epoch;
        }
        return known;
    }

    /** The random id that tells this opening of the store from all others, also from those of its copies. */
    public int opening() {
        return opening.value();
    }

    DocumentId generateId() {
        return GeneratedId.ofDocument(randomness);
    }

    /** The time of a transaction. */
    long tick() {
        return clock.tick(wallMs());
    }

    /** Lets the clock continue from a time that a document has seen; false when it is too far ahead for that. */
    boolean adopt(long hlc) {
        return clock.observe(hlc, wallMs());
    }

    /** The time of the last event, without another tick. */
    long lastTime() {
        return clock.last();
    }

    long wallMs() {
        return wall.wallMs();
    }

    void observe(VersionVector vv) {
        clock.observe(vv, wallMs());
    }

    boolean isAcceptable(VersionVector vv) {
        return clock.isAcceptable(vv, wallMs());
    }

    long acceptableFromMs(VersionVector vv) {
        return clock.acceptableFromMs(vv);
    }

    /** A decided change was not written. When it comes again, it must not count as a causal gap. */
    public void onWriteRejected() {
        latest.clear();
    }

    LatestChanges latest() {
        return latest;
    }

    /** Times up to this one are believed. */
    long believedUpTo() {
        return HybridClock.at(wallMs() + StoreThreshold.CLOCK_ADOPTED_AHEAD_MS.value());
    }

    /** What must be written with a change that the clock's ticks up to now are part of. */
    NodeEffects effects(long epoch) {
        long ceiling = clock.ceiling();
        return new NodeEffects(
                ceiling == lease ? 0 : ceiling, epoch == image().identity().epoch() ? -1 : epoch);
    }

    /** Counts one more stub; true when there are too many of them. */
    boolean countsStub() {
        if (stubs < 0) {
            stubs = Stubs.count(image().snapshot());
        }
        return StoreThreshold.EVICTION_STUBS.isExceededBy(++stubs);
    }
}
