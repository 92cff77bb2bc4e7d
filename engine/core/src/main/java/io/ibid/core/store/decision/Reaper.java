package io.ibid.core.store.decision;

import io.ibid.core.crdt.HybridClock;
import io.ibid.core.storage.Cursor;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.image.CommitChain;
import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.Eviction;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.PurgeRecords;
import io.ibid.core.store.image.SavedSegment;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.image.StoredResumeToken;
import io.ibid.core.store.image.Stub;
import io.ibid.core.store.record.Corruption;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.ByteReader;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToLongFunction;
import org.jspecify.annotations.Nullable;

/**
 * One scan for data that the store may purge: expired tombstones, evictions that were reported to every remote peer,
 * and old parts of the commit chain. The scan runs in steps, each a change of its own, so that other writers run in
 * between. Call {@link #step} until {@link #isDone}.
 *
 * <p>docs/internals/storage.md, "Purging", explains when a tombstone may be purged. Requires the write lock.
 */
public final class Reaper {

    /**
     * The settings of a purge.
     *
     * @param tombstoneTtlMs how long a tombstone is kept, counted from the DELETE; a negative value keeps it for ever
     * @param batchSize how many entries one step handles
     * @param chainCommitsKept how many of the newest commits the chain keeps; older resume tokens cannot be checked
     * @param purgeRecordMs how long after a DELETE the store recognizes stale copies of the document
     * @param evictedVersionMs how long after an EVICT a server recognizes the evicted version
     */
    public record Rule(
            long tombstoneTtlMs, int batchSize, long chainCommitsKept, long purgeRecordMs, long evictedVersionMs) {
        /** Creates a rule that keeps all purge records and evicted versions. */
        public Rule(long tombstoneTtlMs, int batchSize, long chainCommitsKept) {
            this(tombstoneTtlMs, batchSize, chainCommitsKept, Long.MAX_VALUE, Long.MAX_VALUE);
        }

        public Rule {
            if (batchSize < 1) {
                throw new IllegalArgumentException("a batch of " + batchSize + " entries");
            }
        }
    }

    /** Decides whether a deletion has reached all remote peers that need it. */
    @FunctionalInterface
    public interface Guard {
        /** @param commit the tombstone's commit in this store */
        boolean mayPurge(DocumentKey key, long commit);

        /**
         * Whether a sync scope withholds the collection from this store's servers. Its deletions then wait for another scope, for two years
         * or more.
         */
        default boolean isWithheld(String collection) {
            return false;
        }
    }

    private static final long HOUR_MS = 3_600_000;

    /** A shorter retention of purge records saves disk, and must not also drop deletions that were never sent. */
    private static final long WITHHELD_MS = 730 * 24 * HOUR_MS;

    private final Rule rule;
    private final ToLongFunction<StoredResumeToken> reportedUpTo;
    private byte @Nullable [] nextTombstone = Keys.tombstonesFrom(0);
    private byte @Nullable [] nextEviction = {Keys.EVICTED};
    private byte @Nullable [] nextPurgeRecord = Keys.purgeRecords();
    private final ExpirySample sample = new ExpirySample();
    private long reaped;
    private List<DocumentKey> lastPurged = List.of();

    /**
     * @param reportedUpTo returns this store's commit up to which evictions were reported to the remote peer of a token
     */
    public Reaper(Rule rule, ToLongFunction<StoredResumeToken> reportedUpTo) {
        this.rule = rule;
        this.reportedUpTo = reportedUpTo;
    }

    /** Whether the scan has reached the end. */
    public boolean isDone() {
        return nextTombstone == null && nextEviction == null && nextPurgeRecord == null;
    }

    /** Returns the number of tombstones purged so far. */
    public long reaped() {
        return reaped;
    }

    /** Returns the tombstones that the last step purges. */
    public List<DocumentKey> lastPurged() {
        return lastPurged;
    }

    /** Decides the next step. */
    public Change step(Head head, Guard guard) {
        Image image = head.image();
        Epochs epochs = new Epochs(head, image.identity().epoch());
        List<Change.Evict> tombstones = new ArrayList<>();
        List<DocumentKey> evictions = new ArrayList<>();

        List<SidePut> removals = new ArrayList<>();
        if (nextTombstone != null) {
            nextTombstone = expired(head, guard, nextTombstone, epochs, tombstones);
        } else if (nextEviction != null) {
            nextEviction = reportedEvictions(head, nextEviction, epochs, evictions);
        } else if (nextPurgeRecord != null) {
            nextPurgeRecord = expiredPurgeRecords(head, nextPurgeRecord, removals);
        }
        reaped += tombstones.size();
        lastPurged = tombstones.stream().map(Change.Evict::key).toList();
        // The newest folded block always stays, so that a check can tell a lost block from a dropped one.
        long chainFrom = Math.max(0, head.commitId() - Math.max(CommitChain.BLOCK, rule.chainCommitsKept));
        boolean dropsChain = StoreThreshold.KEPT_CHAIN_COMMITS.observe(
                CommitChain.first(image.snapshot(), head.commitId()) + CommitChain.BLOCK <= chainFrom);
        return tombstones.isEmpty() && evictions.isEmpty() && removals.isEmpty() && !dropsChain && !epochs.hasEnded()
                ? Change.NOTHING
                : new Change.Reap(
                        head.lastTime(), tombstones, evictions, removals, chainFrom, head.effects(epochs.epoch));
    }

    /** Collects expired tombstones. Returns the key at which the next step resumes, or null at the end. */
    private byte @Nullable [] expired(
            Head head, Guard guard, byte[] from, Epochs epochs, List<Change.Evict> tombstones) {
        Image image = head.image();
        if (rule.tombstoneTtlMs < 0) {
            return null;
        }
        // A tombstone of an hour may be as young as the hour's end.
        long endHour = Math.floorDiv(head.wallMs() - rule.tombstoneTtlMs, HOUR_MS);
        if (endHour <= 0) {
            return null;
        }
        byte[] end = Keys.tombstonesFrom((int) Math.min(endHour, Integer.MAX_VALUE));
        try (Cursor cursor = image.snapshot().scan(from, end, false)) {
            for (int seen = 0; cursor.next(); seen++) {
                if (seen == rule.batchSize) {
                    return cursor.key();
                }
                DocumentKey key = image.documentKey(cursor.key(), 1 + Integer.BYTES);
                int hour = Keys.reader(cursor.key()).fixed32();
                if (guard.isWithheld(key.collection())
                        && leastAgeMs(head, hour) < Math.max(WITHHELD_MS, rule.purgeRecordMs)) {
                    cursor.seek(Keys.after(Keys.tombstones(hour, image.collection(key.collection()))));
                    continue;
                }
                Record record = image.record(key);
                if (record == null || !record.isTombstone()) {
                    throw Corruption.of(cursor.key(), "the document has no tombstone", null);
                }
                if (guard.mayPurge(key, record.commit())) {
                    Stub stub = Eviction.stubOf(image.eviction(image.collection(key.collection()), key.id()))
                            .afterRemoval(
                                    record.vv(), head.author(image.identity().epoch()), head.opening());
                    epochs.stub(stub.ownHlc());
                    tombstones.add(new Change.Evict(key, stub));
                }
            }
        }
        return null;
    }

    private byte @Nullable [] reportedEvictions(Head head, byte[] from, Epochs epochs, List<DocumentKey> evictions) {
        Image image = head.image();
        long reported = SavedSegment.LaneRow.leastOwnCommit(image.snapshot());
        for (StoredResumeToken token : image.tokens().values()) {
            reported = Math.min(reported, reportedUpTo.applyAsLong(token));
        }
        try (Cursor cursor = image.snapshot().scan(from, Keys.after(new byte[] {Keys.EVICTED}), false)) {
            for (int seen = 0; cursor.next(); seen++) {
                if (seen == rule.batchSize) {
                    return cursor.key();
                }
                byte[] value = cursor.value();
                Eviction eviction = Corruption.read(cursor.key(), () -> Eviction.decode(new ByteReader(value)));
                Stub stub = eviction.stub();
                epochs.endIfOld(stub);
                if (eviction.commit() > 0 && eviction.commit() <= reported && stub.ownHlc() == 0) {
                    evictions.add(image.documentKey(cursor.key(), 1));
                }
            }
        }
        return null;
    }

    /** Also collects the expired evicted versions. */
    private byte @Nullable [] expiredPurgeRecords(Head head, byte[] from, List<SidePut> removals) {
        try (Cursor cursor = head.image().snapshot().scan(from, Keys.after(Keys.evictedVersions()), false)) {
            for (int seen = 0; cursor.next(); seen++) {
                if (seen == rule.batchSize) {
                    return cursor.key();
                }
                boolean isEviction = Keys.isEvictedVersion(cursor.key());
                int hour = isEviction
                        ? EvictedVersion.decode(cursor.key(), cursor.value()).hour()
                        : PurgeRecords.Entry.decode(cursor.key(), cursor.value())
                                .hour();

                boolean isExpired = leastAgeMs(head, hour) >= (isEviction ? rule.evictedVersionMs : rule.purgeRecordMs);
                if (isExpired) {
                    removals.add(new SidePut(cursor.key(), null));
                }
                byte[] collection = Keys.withoutIdHash(cursor.key());
                sample.add(collection, isExpired);
                if (sample.skipsRest()) {
                    return Keys.after(collection);
                }
            }
        }
        return null;
    }

    private static long leastAgeMs(Head head, int hour) {
        return head.wallMs() - (hour + 1L) * HOUR_MS;
    }

    /** Counts the stubs that this step leaves. If there are too many, or one is too old, the store continues under a new actor. */
    private static final class Epochs {
        private final Head head;
        private long epoch;

        Epochs(Head head, long epoch) {
            this.head = head;
            this.epoch = epoch;
        }

        void stub(long ownHlc) {
            if (ownHlc != 0 && head.countsStub() && !hasEnded()) {
                epoch++;
            }
        }

        /** A stub without a lineage stems from a write in this epoch, so the epoch is at least as old as that write. */
        void endIfOld(Stub stub) {
            if (!hasEnded()
                    && stub.ownHlc() != 0
                    && stub.lineage() == null
                    && StoreThreshold.EVICTION_STUB_MS.isExceededBy(
                            head.wallMs() - HybridClock.milliseconds(stub.ownHlc()))) {
                epoch++;
            }
        }

        boolean hasEnded() {
            return epoch != head.image().identity().epoch();
        }
    }
}
