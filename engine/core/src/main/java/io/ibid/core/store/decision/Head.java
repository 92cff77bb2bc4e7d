package io.ibid.core.store.decision;

import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.UserMark;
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
import io.ibid.core.store.image.StoredResumeToken;
import io.ibid.core.store.image.Stubs;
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
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.ObjIntConsumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The newest state of the store, published or not, together with the clock and the other means of deciding changes to
 * it. It may be used only while the write lock is held.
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
    private boolean isServer;
    private long purges;
    private final Map<Class<?>, Object> caches = new LinkedHashMap<>();

    /**
     * @param lease the stored time up to which the clock may advance without writing a new lease
     * @param hardBoundMs see {@link HybridClock}
     */
    public Head(Published newest, long lease, Clock wall, Randomness randomness, long hardBoundMs) {
        this.newest = newest;
        this.lease = lease;
        this.wall = wall;
        this.randomness = randomness;
        boolean hasLease = !Ablation.IGNORE_CLOCK_LEASE.isOn();
        this.clock = new HybridClock(wall.wallMs(), hasLease ? lease : 0, hardBoundMs);
        this.opening = new OpeningId(wall, randomness);
        if (clock.last() == lease) {
            // Two copies of the store would otherwise continue from its lease with equal times.
            clock.observe(lease + (opening.value() & 0xffff), wall.wallMs());
        }
    }

    // ---- for the store

    /** Returns the state after the last written batch, which may not be durable yet. */
    public Published newest() {
        return newest;
    }

    /** Moves to the state after a change. The caller closes the previous state. */
    public void moveTo(Published next, Change change) {
        newest = next;
        if (change instanceof Change.Reap reap
                && !(reap.tombstones().isEmpty() && reap.evictions().isEmpty())) {
            purges++;
        }
        if (change.node().lease() != 0) {
            lease = change.node().lease();
        }
        if (change.node().startsEpoch() || change instanceof Change.Renewal) {
            stubs = 0;
            author = null;
        }
    }

    /** Moves to a salvaged state, which may have another store id. The caller closes the previous state. */
    public void restartAt(Published salvaged, long storedLease) {
        newest = salvaged;
        lease = storedLease;
        stubs = -1;
        author = null;
        latest.clear();
        caches.clear();
    }

    /** Sets where transactions spill their writes. With null they stay in memory. */
    public void spillTo(@Nullable Spill place) {
        spill = place;
    }

    /** From now on, draws a new {@link #opening} id whenever the machine has been suspended. */
    public void watchForSuspension() {
        opening.watchForSuspension();
    }

    /** From now on, records the version of each evicted document and the first arrivals of memberships. */
    public void keepServerRecords() {
        isServer = true;
    }

    // ---- for deciders

    public StoreId storeId() {
        return newest.storeId();
    }

    /** Returns the newest commit, or 0 if there is none. */
    public long commitId() {
        return image().head().commit();
    }

    /** Returns the stored record of a document, which may be a tombstone, or null if there is none. */
    public @Nullable Record record(DocumentKey key) {
        return image().record(key);
    }

    /** Returns the version vector of a stored document, which is empty if there is none. */
    public VersionVector vv(DocumentKey key) {
        Record record = record(key);
        return record == null ? VersionVector.EMPTY : record.vv();
    }

    /** Returns the resume token for a sender, or null. */
    public @Nullable StoredResumeToken token(StoreId sender) {
        return image().token(sender);
    }

    /** Whether a document has a token of this blob, even in a value that is not shown. */
    public boolean isReferenced(AttachmentId id) {
        return References.exist(image(), id);
    }

    /** Returns the removals of the rows that record which restricted credentials have uploaded the blob. */
    public List<SidePut> uploadRemovals(AttachmentId id) {
        return ReferenceTrust.uploadRemovals(image(), id);
    }

    /** Returns the indexes and the progress of their builds. */
    public IndexSet indexes() {
        return image().indexes();
    }

    /** Returns the one instance of a class in which deciders cache what they derive from the store. A salvage drops it. */
    public <T> T cache(Class<T> type, Supplier<T> empty) {
        return type.cast(caches.computeIfAbsent(type, absent -> empty.get()));
    }

    /** Begins a read-write transaction. */
    public Transaction transaction(WriteSettings settings) {
        opening.renewIfSuspended();
        return new Transaction(this, settings);
    }

    /**
     * Decides a unit from another store.
     *
     * @return a {@code Need} if deltas build on writes that this store lacks, {@link Change#NOTHING} if the unit has
     *     nothing new
     */
    public Proposal unit(IncomingUnit unit) {
        return unit(unit, new Refusals());
    }

    /**
     * As {@link #unit(IncomingUnit)}, and records the rejected changes in {@code refusals}. These are void if the
     * result is a {@code Need}.
     */
    public Proposal unit(IncomingUnit unit, Refusals refusals) {
        return unit(unit, refusals, (staged, position) -> {});
    }

    /** As {@link #unit(IncomingUnit, Refusals)}, and shows each delta with its position to the observer. */
    public Proposal unit(IncomingUnit unit, Refusals refusals, ObjIntConsumer<IncomingUnit.Staged> observer) {
        return new UnitDecision(this, unit, refusals).decide(observer);
    }

    /** Returns a change that consists only of side puts. */
    public Change sidePutsOnly(List<SidePut> sidePuts) {
        return new Change.Beside(lastTime(), sidePuts, NodeEffects.NONE);
    }

    /** Returns a change of the local state. */
    public Change localState(List<SidePut> writes) {
        return new Change.LocalEntries(lastTime(), writes);
    }

    /** Returns a change that adds rows to {@code system:losses}. */
    public Change addLosses(List<Loss> losses) {
        return localState(lossPuts(losses));
    }

    /**
     * Returns the side puts with which another change adds rows to {@code system:losses}. Readers see them with the
     * next published state.
     */
    public List<SidePut> lossPuts(List<Loss> losses) {
        return LossTable.additions(image().snapshot(), losses, wallMs());
    }

    /** Returns the change that gives the store a new id, because it was restored to an older state or runs twice. */
    public Change renewal() {
        return new Change.Renewal(lastTime(), GeneratedId.ofStore(randomness));
    }

    /** Stores repairs: documents of this store of which the remote peer has an older version. */
    public Change addRepairs(StoreId remote, List<DocumentKey> documents) {
        return putRepairs(remote, documents, new byte[0]);
    }

    /** Returns up to {@code max} documents of which the remote peer has an older version. */
    public List<DocumentKey> repairs(StoreId remote, int max) {
        return newest.repairs(remote, max);
    }

    /** Removes repairs that the remote peer has received. */
    public Change removeRepairs(StoreId remote, List<DocumentKey> documents) {
        return putRepairs(remote, documents, null);
    }

    private Change putRepairs(StoreId remote, List<DocumentKey> documents, byte @Nullable [] value) {
        return sidePutsOnly(documents.stream()
                .map(key -> new SidePut(Keys.repair(remote, image().collection(key.collection()), key.id()), value))
                .toList());
    }

    // ---- for the deciders in this package

    boolean isServer() {
        return isServer;
    }

    Image image() {
        return newest.image();
    }

    SystemTarget system() {
        return newest.system();
    }

    SnapshotSource source(ReadSettings settings) {
        return newest.snapshotSource(settings);
    }

    /** Returns where a transaction may spill its writes, or null if they must stay in memory. */
    @Nullable
    Spill spill() {
        return spill;
    }

    /** Returns the author of this store in an epoch. */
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

    /**
     * Returns the random id that distinguishes this opening of the store from all others, including those of its
     * copies.
     */
    public int opening() {
        return opening.value();
    }

    DocumentId generateId() {
        return GeneratedId.ofDocument(randomness);
    }

    /** Advances the clock, and returns the time for a transaction. */
    long tick() {
        return tick(UserMark.NONE);
    }

    long tick(UserMark mark) {
        return clock.tick(wallMs(), mark);
    }

    /** Advances the clock to a time from a document. Returns false if that time is too far ahead. */
    boolean adopt(long hlc) {
        return clock.observe(hlc, wallMs());
    }

    /** Returns the time of the last event, without advancing the clock. */
    long lastTime() {
        return clock.last();
    }

    public long wallMs() {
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

    /** Called when a decided change was not written. When the change comes again, it must not count as a causal gap. */
    public void onWriteRejected() {
        latest.clear();
    }

    /** Returns how many changes since the opening have purged entries of the change index. */
    long purges() {
        return purges;
    }

    LatestChanges latest() {
        return latest;
    }

    /** Returns the greatest time that is still plausible. */
    long believedUpTo() {
        return HybridClock.at(wallMs() + StoreThreshold.CLOCK_ADOPTED_AHEAD_MS.value());
    }

    /** Returns the lease and epoch that a change must store, to cover the clock's ticks so far. */
    NodeEffects effects(long epoch) {
        long ceiling = clock.ceiling();
        return new NodeEffects(
                ceiling == lease ? 0 : ceiling, epoch == image().identity().epoch() ? -1 : epoch, isServer);
    }

    /** Counts one more stub, and returns whether there are too many. */
    boolean countsStub() {
        if (stubs < 0) {
            stubs = Stubs.count(image().snapshot());
        }
        return StoreThreshold.EVICTION_STUBS.isExceededBy(++stubs);
    }

    /**
     * The random id of one opening of a store, which is part of its actors and of its commit chain. It is not stored,
     * so a store that is rolled back or copied continues under another one.
     *
     * <p>A snapshot of a virtual machine's memory does keep the id. When such a machine resumes, its wall clock jumps
     * ahead of its monotonic clock, and the id can then be drawn again. Confined to the holder of the write lock.
     */
    private static final class OpeningId {
        private final Clock clock;
        private final Randomness randomness;
        private int value;
        private boolean watchesForSuspension;

        /** The wall clock minus the monotonic clock, at the last check. */
        private long clockOffsetMs;

        OpeningId(Clock clock, Randomness randomness) {
            this.clock = clock;
            this.randomness = randomness;
            this.value = draw();
        }

        int value() {
            return value;
        }

        void watchForSuspension() {
            watchesForSuspension = true;
            clockOffsetMs = clock.wallMs() - clock.monotonicMs();
        }

        void renewIfSuspended() {
            if (!watchesForSuspension) {
                return;
            }
            long offsetMs = clock.wallMs() - clock.monotonicMs();
            if (StoreThreshold.SUSPENSION_MS.isExceededBy(offsetMs - clockOffsetMs)) {
                value = draw();
            }
            clockOffsetMs = offsetMs;
        }

        private int draw() {
            return (int) randomness.below(1L << Integer.SIZE);
        }
    }
}
