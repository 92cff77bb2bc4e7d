package io.ibid.core.store.decision;

import io.ibid.core.crdt.VersionVector;
import io.ibid.core.env.CheckedPhase;
import io.ibid.core.env.Clock;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.BulkWrite;
import io.ibid.core.storage.Cursor;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.change.IncomingUnit;
import io.ibid.core.store.change.PrebuiltTables;
import io.ibid.core.store.change.Proposal;
import io.ibid.core.store.change.Reception;
import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.change.UnitAuthors;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.PurgeRecords;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.threshold.SyncThreshold;
import io.ibid.core.value.SeenKeys;
import java.util.BitSet;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Decides the new documents of a device's unit in short steps, while the rest of the unit may still arrive, and adds
 * them to {@link PrebuiltTables}. The steps also find the <em>redundant</em> deltas, whose versions the store has
 * already. Other writes run between the steps, and the documents that they change are withdrawn from both. The unit's
 * commit then decides and applies only the <em>remainder</em>: the deltas that no step has settled, or were withdrawn.
 *
 * <p>The tables become <em>stale</em> if anything else changes on which they depend, such as an index or the login.
 * Nothing is lost then, because the unit is still staged. Guarded by the write lock.
 */
public final class UnitPrebuild {
    /** Withdrawing more at once, as after another sender's backfill, would hold the lock longer than a step may. */
    private static final int CHANGED_DOCUMENTS_MAX = 1_000;

    /** The same holds for reading more entries of the change index. */
    private static final int SCANNED_CHANGES_MAX = 10_000;

    private enum Phase implements CheckedPhase<Phase> {
        /** Deltas may have arrived that no step has read. */
        READING,
        /** The last step has read all deltas that had arrived. */
        CAUGHT_UP,
        STALE;

        @Override
        public boolean canBecome(Phase next) {
            return this != STALE;
        }

        @Override
        public boolean isOnHotPath() {
            return true;
        }
    }

    private final StoreId sender;
    private final IncomingUnit.Deltas deltas;
    private final PrebuiltTables tables;
    private final long startHlc;
    private final int collectionsAtStart;

    /** The position of the first delta of each document. */
    private final SeenKeys<DocumentKey> seen;

    // Invariant: each position below size is in exactly one of the next three sets.

    /** The positions of the deltas that are in the tables and not withdrawn. */
    private final BitSet built = new BitSet();

    /** The positions of the deltas that the commit must apply. */
    private final BitSet remainder = new BitSet();

    /** The positions of the deltas that the commit may omit. None of them is in the tables or in the remainder. */
    private final BitSet redundant = new BitSet();

    /** The collections of the deltas that were added to the tables or found redundant. */
    private final SortedSet<String> collections = new TreeSet<>();

    private final LatestChanges news = new LatestChanges();

    /** The number of deltas that the steps have read. */
    private int size;

    /** The version with the greatest time in the tables. */
    private VersionVector newest = VersionVector.EMPTY;

    // The state up to which the tables were validated.
    private Reception reception;
    private long validatedCommit;
    private long validatedPurges;

    private Phase phase = Phase.READING;

    /**
     * The result of one step.
     *
     * @param entries must be added to the bulk write, after those of the earlier steps
     * @param isCaughtUp whether the step has read all deltas that have arrived
     */
    public record Step(Batch entries, boolean isCaughtUp) {}

    /**
     * @param deltas a scan that yields more deltas after its end, once they have arrived
     * @param commitsAhead how far the unit's commit number lies ahead of the head; at least 1
     */
    public UnitPrebuild(
            Head head,
            StoreId sender,
            Reception reception,
            IncomingUnit.Deltas deltas,
            BulkWrite bulk,
            long commitsAhead) {
        this.sender = sender;
        this.reception = reception;
        this.deltas = deltas;
        seen = UnitDecision.seenKeys(deltas);
        startHlc = head.tick();
        collectionsAtStart = head.image().collections();
        validatedCommit = head.commitId();
        validatedPurges = head.purges();
        tables = new PrebuiltTables(
                bulk,
                head.image(),
                validatedCommit + commitsAhead,
                startHlc,
                head.author(head.image().identity().epoch()),
                new Arriving(sender, reception, deltas),
                deltas::again);
    }

    /**
     * Reads further deltas. The caller must then write a change, even an empty one, which stores the new names. If
     * either fails, the tables must be discarded.
     *
     * @return null if the tables are stale
     */
    public @Nullable Step step(Head head, Reception current, Clock clock) {
        if (!validate(head, current)) {
            return null;
        }
        Image image = head.image();
        UnitDecision decision = new UnitDecision(head, new Arriving(sender, current, deltas), new Refusals());
        Traces traces = new Traces(image);
        long startMs = clock.monotonicMs();
        VersionVector observed = VersionVector.EMPTY;
        IncomingUnit.Staged staged;
        while ((staged = deltas.next()) != null) {
            int position = size++;
            int earlier = seen.put(staged.key(), position);
            Record stored = traces.record(staged.key());
            if (earlier >= 0) {
                seen.put(staged.key(), earlier);
                withdraw(earlier);
                remainder.set(position);
            } else if (stored != null && decision.isRedundant(staged, stored)) {
                redundant.set(position);
                collections.add(staged.key().collection());
            } else if (stored != null
                    || traces.hasPast(staged.key())
                    || isRecentTombstone(staged)
                    || !decision.acceptsAsNew(staged)) {
                remainder.set(position);
            } else {
                built.set(position);
                if (!tables.add(staged, image)) {
                    withdraw(position);
                } else if (!staged.vv().equals(observed)) {
                    observed = staged.vv();
                    observe(head, observed);
                }
            }
            assertInOneSet(position);
            if (SyncThreshold.PREBUILD_STEP_BYTES.isReachedBy(tables.pendingBytes())
                    || SyncThreshold.PREBUILD_STEP_MS.isReachedBy(clock.monotonicMs() - startMs)) {
                break;
            }
        }
        collections.addAll(tables.collections());
        phase = phase.transitionTo(staged == null ? Phase.CAUGHT_UP : Phase.READING, this);
        return tables.fit(image) ? new Step(tables.take(), staged == null) : null;
    }

    /** The lifetime of such a tombstone would count from the first step, and so from before its deletion. */
    private boolean isRecentTombstone(IncomingUnit.Staged staged) {
        return staged.plain() == null
                && Long.compareUnsigned(staged.vv().maxHlc(), startHlc) > 0
                && staged.delta().isTombstone();
    }

    private void observe(Head head, VersionVector vv) {
        head.observe(vv);
        news.add(vv, head.believedUpTo());
        if (Long.compareUnsigned(vv.maxHlc(), newest.maxHlc()) > 0) {
            newest = vv;
        }
    }

    private void withdraw(int position) {
        if (built.get(position)) {
            tables.withdraw(position);
        }
        remainder.set(position);
        built.clear(position);
        redundant.clear(position);
        assertInOneSet(position);
    }

    private void assertInOneSet(int position) {
        int sets =
                (built.get(position) ? 1 : 0) + (remainder.get(position) ? 1 : 0) + (redundant.get(position) ? 1 : 0);
        if (sets != 1 || position >= size) {
            throw new AssertionError("the delta at position " + position + " is in " + sets + " sets: " + this);
        }
        if (tables.isWithdrawn(position) && !remainder.get(position)) {
            throw new AssertionError("the commit would omit the withdrawn delta at position " + position + ": " + this);
        }
    }

    /** Withdraws the documents that other writes have changed, and returns whether the tables are still valid. */
    private boolean validate(Head head, Reception current) {
        if (phase == Phase.STALE) {
            return false;
        }
        Image image = head.image();
        boolean hasCommits = head.commitId() != validatedCommit;
        boolean isValid = tables.fit(image)
                && head.isAcceptable(newest)
                && (!hasCommits || head.purges() == validatedPurges) // a purge may hide commits from the change index
                && collections.stream().allMatch(collection -> current.upholds(reception, collection));
        if (isValid && hasCommits) {
            isValid = tryWithdrawChanged(image);
        }
        if (!isValid) {
            phase = phase.transitionTo(Phase.STALE, this);
            return false;
        }
        reception = current;
        validatedCommit = head.commitId();
        validatedPurges = head.purges();
        return true;
    }

    /** Returns false if too many documents have changed, or if the entries of one cannot be undone. */
    private boolean tryWithdrawChanged(Image image) {
        BitSet changed = findChanged(image);
        if (changed == null) {
            return false;
        }
        for (int at = changed.nextSetBit(0); at >= 0; at = changed.nextSetBit(at + 1)) {
            withdraw(at);
            if (tables.isWithdrawn(at) && !tables.canUndo(at, image)) {
                return false;
            }
        }
        return true;
    }

    /** Returns the positions of the documents that other writes have changed, or null if there are too many. */
    private @Nullable BitSet findChanged(Image image) {
        BitSet changed = new BitSet();
        int scanned = 0;
        int found = 0;
        try (ChangeScan changes = image.changes(collections, validatedCommit, null)) {
            for (ChangeEntry change = changes.next(); change != null; change = changes.next()) {
                found += mark(change.key(), changed) ? 1 : 0;
                if (++scanned > SCANNED_CHANGES_MAX || found > CHANGED_DOCUMENTS_MAX) {
                    return null;
                }
            }
        }
        new HiddenCopies(image).forEachAfter(validatedCommit, key -> mark(key, changed));
        return changed;
    }

    /** Sets the document's position, and returns whether the unit has the document. */
    private boolean mark(DocumentKey key, BitSet positions) {
        int position = seen.find(key);
        if (position >= 0) {
            positions.set(position);
        }
        return position >= 0;
    }

    /** Returns the number of documents that are in the tables and not withdrawn. */
    public int documents() {
        return built.cardinality();
    }

    /**
     * Decides the unit, as {@link Head#unit(IncomingUnit, Refusals)} does. The steps must have read all its deltas, and
     * their entries must be in the bulk write. The change uses the tables unless they are stale or save no work.
     */
    public Proposal decide(Head head, IncomingUnit unit, Refusals refusals) {
        if (!validate(head, unit.reception())) {
            return head.unit(unit, refusals);
        }
        if (phase != Phase.CAUGHT_UP) {
            throw new AssertionError("the commit would omit the deltas from position " + size + " on: " + this);
        }
        if (documents() <= tables.withdrawnCount()) {
            IntStream positions = IntStream.range(0, size).filter(position -> !redundant.get(position));
            return head.unit(redundant.isEmpty() ? unit : new Remainder(unit, positions, null), refusals);
        }
        head.observe(newest);
        Proposal proposal = head.unit(new Remainder(unit, remainder.stream(), tables), refusals);
        if (proposal instanceof Change.Unit) {
            head.latest().add(news);
        }
        return proposal;
    }

    @Override
    public String toString() {
        return "prebuild " + phase + " sender=" + sender + " deltas=" + size + " built=" + built.cardinality()
                + " remainder=" + remainder.cardinality() + " redundant=" + redundant.cardinality();
    }

    /** Finds what one state of the store has of a document: a record, an eviction, a copy or a purge record. */
    private final class Traces {
        private final Image image;
        private final HiddenCopies retained;
        private final PurgeRecords purged;
        private final BitSet sought = new BitSet();
        private final BitSet withRecords = new BitSet();

        Traces(Image image) {
            this.image = image;
            retained = new HiddenCopies(image);
            purged = new PurgeRecords(image);
        }

        @Nullable
        Record record(DocumentKey key) {
            int collection = image.collection(key.collection());
            return collection != 0 && mayHaveRecords(collection) ? image.record(collection, key) : null;
        }

        boolean hasPast(DocumentKey key) {
            int collection = image.collection(key.collection());
            return collection != 0
                    && (image.eviction(collection, key.id()) != null
                            || !retained.copies(key).isEmpty()
                            || purged.contains(collection, key.id()));
        }

        /** One seek spares the lookup of each document. In an older collection it might pass many removed keys. */
        private boolean mayHaveRecords(int collection) {
            if (collection <= collectionsAtStart) {
                return true;
            }
            if (!sought.get(collection)) {
                sought.set(collection);
                byte[] prefix = Keys.documents(collection);
                try (Cursor records = image.snapshot().scan(prefix, Keys.after(prefix), false)) {
                    withRecords.set(collection, records.next());
                }
            }
            return withRecords.get(collection);
        }
    }

    /** The unit before its CUT. */
    private record Arriving(StoreId sender, Reception reception, Deltas open) implements IncomingUnit {
        @Override
        public List<SidePut> sidePuts() {
            return List.of();
        }
    }

    /** The unit without the deltas that are redundant or stay in the tables. */
    private final class Remainder implements IncomingUnit {
        private final IncomingUnit whole;
        private final int[] positions;
        private final @Nullable PrebuiltTables prebuilt;

        Remainder(IncomingUnit whole, IntStream positions, @Nullable PrebuiltTables prebuilt) {
            this.whole = whole;
            this.positions = positions.toArray();
            this.prebuilt = prebuilt;
        }

        @Override
        public @Nullable PrebuiltTables prebuilt() {
            return prebuilt;
        }

        @Override
        public StoreId sender() {
            return sender;
        }

        @Override
        public @Nullable UnitAuthors authors() {
            return whole.authors();
        }

        /** Estimates the size by the average delta. */
        @Override
        public long stagedBytes() {
            return whole.stagedBytes() / size * positions.length;
        }

        @Override
        public Reception reception() {
            return whole.reception();
        }

        @Override
        public boolean isEvictedUnseen(DocumentKey key) {
            return whole.isEvictedUnseen(key);
        }

        @Override
        public List<SidePut> sidePuts() {
            return whole.sidePuts();
        }

        @Override
        public Deltas open() {
            return new Deltas() {
                private int next;

                @Override
                public @Nullable Staged next() {
                    return next < positions.length ? again(next++) : null;
                }

                @Override
                public Staged again(int position) {
                    return deltas.again(positions[position]);
                }

                @Override
                public void close() {}
            };
        }
    }
}
