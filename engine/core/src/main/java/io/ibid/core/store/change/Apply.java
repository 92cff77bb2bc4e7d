package io.ibid.core.store.change;

import io.ibid.core.crdt.Actor;
import io.ibid.core.crdt.Arrivals;
import io.ibid.core.crdt.Author;
import io.ibid.core.crdt.Delta;
import io.ibid.core.crdt.Document;
import io.ibid.core.crdt.Dot;
import io.ibid.core.crdt.HiddenStarts;
import io.ibid.core.crdt.HybridClock;
import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.LateEdits;
import io.ibid.core.crdt.LocalSeed;
import io.ibid.core.crdt.MergeOutcome;
import io.ibid.core.crdt.MergedEvents;
import io.ibid.core.crdt.Mistake;
import io.ibid.core.crdt.PlainStarts;
import io.ibid.core.crdt.PnDefaults;
import io.ibid.core.crdt.UndoActors;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.env.Logs;
import io.ibid.core.storage.Batch;
import io.ibid.core.store.hidden.HiddenCopies;
import io.ibid.core.store.hidden.HiddenCopyWriter;
import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.image.CommitChain;
import io.ibid.core.store.image.EvictedVersion;
import io.ibid.core.store.image.Eviction;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.image.LossTable;
import io.ibid.core.store.image.Metadata;
import io.ibid.core.store.image.PurgeRecords;
import io.ibid.core.store.image.ReferenceTrust;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.image.SignedVersion;
import io.ibid.core.store.image.Stub;
import io.ibid.core.store.image.UndeliveredBlobTable;
import io.ibid.core.store.record.AttachmentId;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Encoded;
import io.ibid.core.store.record.Keys;
import io.ibid.core.store.record.PlainDocument;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.RecordWriter;
import io.ibid.core.store.record.Signatory;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.core.value.ByteWriter;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Turns a decided change into a storage batch. This is a pure function of the change, its commit number and the
 * previous state. It uses neither the clock nor random numbers ({@code CoreArchitectureTest}), so all replicas that
 * apply the same changes in the same order have the same state.
 *
 * <p>Local and remote events go through the same CRDT merge. If the change was decided on exactly this state, as always
 * on a peer, the decision has already computed the merge, and its result is reused. A {@link PlainDocument} that is new
 * to this store needs no merge at all.
 *
 * <p>One instance per change; confined to the holder of the write lock.
 */
public final class Apply {
    private static final Logger log = Logs.of(Apply.class);

    /** Null while tables are prebuilt, whose owner empties the batch. */
    private final @Nullable ChangeWrite output;

    private final Image base;
    private final long commit;
    private final Change change;
    private final int opening;
    private final Batch batch = new Batch();
    private final RecordWriter writer;
    private final int knownActors;
    private final FeedWriter feeds;
    private final TableWriter tables;
    private final HiddenCopyWriter retained;
    private final PurgeRecords purgeRecords;
    private final List<Touch> touched = new ArrayList<>();

    /** Has each document once, because the queue of repairs looks for more in the store only after these have filled it. */
    private final Set<DocumentKey> repairs = new LinkedHashSet<>();

    private final List<Loss> forks = new ArrayList<>();
    private boolean evicts;
    private boolean hasWarned;
    private int staleCopies;
    /** Whether a unit has touched more documents than {@link #touched} may hold. */
    private boolean hasDroppedTouches;

    private Apply(Image base, long commit, Change change, Author author, int opening, @Nullable ChangeWrite output) {
        this.output = output;
        this.base = base;
        this.commit = commit;
        this.change = change;
        this.opening = opening;
        this.writer = new RecordWriter(base.names());
        this.knownActors = base.names().actors.size();
        boolean trustsReferences =
                !(change instanceof Change.Unit unit) || unit.unit().reception().trustsReferences();
        this.feeds = new FeedWriter(base, batch, commit, change);
        this.tables = new TableWriter(base, batch, feeds, commit, change.node(), author, trustsReferences);
        this.retained =
                new HiddenCopyWriter(base, batch, commit, copy -> writer.encode(copy, Arrivals.PENDING, change.hlc()));
        this.purgeRecords = new PurgeRecords(base);
    }

    /**
     * Applies a change. This may add provisional entries to the dictionaries.
     *
     * @param commit the number of the change's commit, or the newest commit if the change makes none
     * @param author this node's author, for the stubs, which only this node has
     * @param opening the id of the opening that has decided the change, for the commit chain
     * @param output receives the writes that exceed one batch; the returned batch then holds the remainder
     */
    public static Applied apply(
            Image base, long commit, Change change, Author author, int opening, ChangeWrite output) {
        return new Apply(base, commit, change, author, opening, output).run(output);
    }

    /** Returns an instance that only {@linkplain #addNew adds new documents}, for {@link PrebuiltTables}. */
    static Apply forNewDocuments(Image empty, long commit, Change.Unit change, Author author) {
        return new Apply(empty, commit, change, author, 0, null);
    }

    /** Returns a function that merges the accepted deltas of one document as {@link #apply} will, and writes nothing. */
    public static Function<List<IncomingUnit.Staged>, MergedEvents> preview(Image base, Change.Unit change) {
        Image unwritten = base.withNames(base.names().overlay());
        long commit = change.commitAfter(base.head().commit());
        return deltas -> new Apply(unwritten, commit, change, new Author(Actor.ZERO), 0, null).preview(deltas);
    }

    private MergedEvents preview(List<IncomingUnit.Staged> deltas) {
        hasWarned = true;
        DocumentKey key = deltas.getFirst().key();
        Held held = load(key);
        Document before = held.document().copy();
        for (IncomingUnit.Staged staged : deltas) {
            held = merge(held, staged, 0, null);
        }
        EvictedVersion evicted = EvictedVersion.find(base, key);
        return new MergedEvents(
                before,
                deltas.stream().map(IncomingUnit.Staged::delta).toList(),
                held.document(),
                evicted == null ? VersionVector.EMPTY : evicted.version());
    }

    /** Adds the entries of a document that is absent to {@link #batch()}. Its signature, if any, must be verified. */
    void addNew(IncomingUnit.Staged staged, int sender) {
        receive(staged, true, sender, null);
    }

    Batch batch() {
        return batch;
    }

    TableWriter tables() {
        return tables;
    }

    private Applied run(ChangeWrite output) {
        switch (change) {
            case Change.Local local -> {
                UndeliveredBlobTable.removedBy(local.sidePuts()).forEach(retained::giveUp);
                local.documents().forEach(this::document);
            }
            case Change.Unit unit -> {
                if (unit.makesCommit()) {
                    output.begin(unit.unit());
                }
                unit(unit);
                touched.sort(Comparator.comparing(Touch::key)); // as the index has them
            }
            case Change.Beside beside -> {}
            case Change.LocalEntries entries -> {}
            case Change.Reap reap -> reap(reap);
            case Change.Indexing indexing -> tables.indexes().step(indexing.step());
            case Change.Feeds step -> feeds.step(step.step());
            case Change.Renewal renewal -> tables.renew(renewal.storeId());
        }

        for (SidePut side : change.sidePuts()) {
            side.writeTo(batch, commit);
        }
        Metadata.Head head = base.head();
        if (change.makesCommit()) {
            byte[] link = CommitChain.next(head.link(), commit, change.hlc(), opening);
            CommitChain.append(batch, base.snapshot(), head.commit(), head.link(), commit, link);
            head = new Metadata.Head(commit, link, change.hlc());
            batch.put(Keys.meta(Keys.HEAD), head.encode());
        }
        tables.finish();
        retained.finish();
        return new Applied(
                batch,
                head,
                tables.identity(),
                tables.evictions(),
                tables.indexes().indexes(),
                feeds.finish(tables.identity().storeId()),
                !output.hasOverflowed() && !hasDroppedTouches ? touched : null,
                tables.collections(),
                evicts || !tables.evictedInPlace().isEmpty(),
                tables.evictedInPlace(),
                List.copyOf(repairs),
                tables.newReferences(),
                tables.withManyWriters());
    }

    private void reap(Change.Reap reap) {
        for (Change.Evict tombstone : reap.tombstones()) {
            Record record = base.record(tombstone.key());
            if (record != null && record.isTombstone()) {
                int collection = tables.collection(tombstone.key().collection());
                tables.reap(collection, record, tombstone.stub());
                purgeRecords.add(batch, collection, record);
                removeMergeMark(tombstone.key());
            }
        }
        for (DocumentKey reported : reap.evictions()) {
            tables.removeEviction(tables.collection(reported.collection()), reported);
        }

        CommitChain.drop(batch, base.snapshot(), reap.chainFrom());
    }

    /** Passes the batch to the output if it has grown too large. Called between documents. */
    private void flushIfFull() {
        if (output == null) {
            return;
        }
        output.flushIfFull(batch);
        if (output.hasOverflowed()) {
            touched.clear();
        }
    }

    // ---- local

    private void document(Change.DocumentChange what) {
        flushIfFull();
        int collection = tables.collection(what.key().collection());
        switch (what) {
            case Change.Evict evict -> {
                Record record = base.record(evict.key());
                if (record != null || evict.retained() != null || retained.hasReleased(evict.key())) {
                    evict(collection, evict.key(), record, evict.stub());
                }
                if (evict.retained() == null) {
                    removeMergeMark(evict.key());
                }
                retain(evict);
                recordVersion(collection, evict);
            }
            case Change.Release release -> release(collection, release);
            case Change.Redeliver(DocumentKey key, int user) -> {
                retained.redeliver(key, user, HybridClock.milliseconds(change.hlc()));
                evicts = true;
            }
            case Change.Write write -> {
                retain(write.evicted());
                recordVersion(collection, write.evicted());
                Edited edited = write.edited();
                if (edited != null && edited.fits(base)) {
                    tables.write(
                            collection,
                            write.key(),
                            edited.base(),
                            encoded(edited),
                            write.stub(),
                            () -> edited.record().vv(),
                            ChangeValue.LOCAL);
                    touched.add(new Touch(write.key(), false));
                } else {
                    merge(collection, write);
                }
            }
        }
    }

    /** Remote peers assume that we hold the copy that we sent them, so dropping it counts as another eviction. */
    private void release(int collection, Change.Release release) {
        DocumentKey key = release.key();
        List<HiddenCopies.Copy> copies = retained.release(key, release.users());
        if (copies.isEmpty()) {
            return;
        }
        if (release.isCarriedOn()) {
            retained.carryOn(key, copies, HybridClock.milliseconds(change.hlc()));
            evicts = true;
        }
        if (release.keep() != null) {
            retained.keepReleased(key, copies, release.keep());
        }
        Record record = base.record(key);
        if (record == null) {
            Set<AttachmentId> dropped = HiddenCopies.references(copies);
            dropped.removeAll(HiddenCopies.references(retained.copies(key)));
            ReferenceTrust.write(base, batch, key, dropped, Collections.emptySet(), true);
        }
        if (!release.isAlone()) {
            return;
        }
        VersionVector sent =
                copies.stream().map(copy -> copy.record().vv()).reduce(VersionVector.EMPTY, VersionVector::join);
        if (record == null) {
            evict(collection, key, null, Eviction.stubOf(base.eviction(collection, key.id())));
            removeMergeMark(key);
        } else if (!sent.isAtMost(record.vv())) {
            // A remote peer that has only the copy would otherwise see no reason to send it back.
            tables.evictInPlace(collection, key);
        }
    }

    private void removeMergeMark(DocumentKey key) {
        if (!change.node().isServer()) {
            retained.removeMergeMark(key);
        }
    }

    private Encoded encoded(Edited edited) {
        return edited.isEncodedFor(knownActors)
                ? edited.encoded()
                : writer.encode(edited.document(), Arrivals.PENDING, change.hlc());
    }

    private void evict(int collection, DocumentKey key, @Nullable Record record, Stub stub) {
        tables.evict(collection, key, record, stub);
        touched.add(new Touch(key, true));
        evicts = true;
    }

    private void retain(Change.@Nullable Evict evict) {
        if (evict != null && evict.keep() != null) {
            retained.keepEvicted(Objects.requireNonNull(base.record(evict.key())), evict.keep());
            evicts = true;
        }
        if (evict != null && evict.retained() != null) {
            retained.retain(evict.key(), encoded(evict.retained()));
            evicts = true;
        }
        if (evict != null && evict.carried() != null) {
            retained.carry(evict.key(), encoded(evict.carried()), HybridClock.milliseconds(change.hlc()));
            evicts = true;
        }
    }

    private void recordVersion(int collection, Change.@Nullable Evict evict) {
        Record record = evict != null && change.node().isServer() ? base.record(evict.key()) : null;
        if (record != null && DocumentKey.isUserCollection(record.key().collection())) {
            EvictedVersion evicted = EvictedVersion.after(base, record, commit, HybridClock.milliseconds(change.hlc()));
            batch.put(Keys.evictedVersion(collection, record.id()), evicted.encode());
        }
    }

    private void merge(int collection, Change.Write write) {
        Delta delta = write.delta();
        Record record = base.record(write.key());
        Document document = record == null || write.evicted() != null ? new Document() : mergeable(record);
        if (!document.applicable(delta)) {
            throw new AssertionError(
                    "a local change of " + write.key() + " builds on another state than " + document.vv());
        }
        if (document.merge(delta, commit).changed()) {
            // Uses the event's own time, as the decision did.
            put(
                    collection,
                    write.key(),
                    record,
                    document,
                    write.stub(),
                    delta.vv().maxHlc(),
                    ChangeValue.LOCAL);
            touched.add(new Touch(write.key(), false));
        }
    }

    private void put(
            int collection,
            DocumentKey key,
            @Nullable Record record,
            Document document,
            @Nullable Stub stub,
            long nowHlc,
            ChangeValue entry) {
        Encoded encoded = writer.encode(document, commit, change.hlc());
        if (encoded.removals() > 0 && Removals.purge(document, nowHlc)) {
            encoded = writer.encode(document, commit, change.hlc());
        }
        tables.write(collection, key, record, encoded, stub, document::vv, entry);
        flushIfFull();
    }

    // ---- units

    /**
     * A document into which deltas of the unit have been merged. It is written once, after its last delta.
     *
     * @param signed the signed versions that have arrived, each with its signed form
     */
    private record Held(
            @Nullable Record record, Document document, boolean changed, int origin, List<SignedVersion> signed) {

        Held(@Nullable Record record, Document document) {
            this(record, document, false, 0, List.of());
        }
    }

    private void unit(Change.Unit unit) {
        int sender = base.names().stores.number(unit.unit().sender());
        boolean sameState = unit.version() == base.version();
        PrebuiltTables prebuilt = unit.unit().prebuilt();
        if (prebuilt != null) {
            prebuilt.join(base, tables, undo -> {
                batch.add(undo);
                flushIfFull();
            });
        }
        try (IncomingUnit.Deltas deltas = unit.unit().open()) {
            int position = 0;
            for (IncomingUnit.Staged staged = deltas.next(); staged != null; staged = deltas.next(), position++) {
                if (!unit.accepted().get(position)) {
                    if (unit.behind().get(position)) {
                        addRepair(staged.key());
                    }
                } else if (!unit.repeated().contains(position)) {
                    Signatory signer = unit.signatories().at(position);
                    receive(
                            ifVerified(staged, signer),
                            sameState && unit.absent().get(position),
                            sender,
                            signer);
                }
            }
            for (int[] chain : unit.repeated().chains()) {
                DocumentKey key = deltas.again(chain[0]).key();
                Held held = load(key);
                for (int link : chain) {
                    if (unit.accepted().get(link)) {
                        Signatory signer = unit.signatories().at(link);
                        held = merge(held, ifVerified(deltas.again(link), signer), sender, signer);
                    }
                }
                write(key, held);
            }
        }
        if (!forks.isEmpty()) {
            log.warn(
                    "Store {} has sent {} documents that two histories of one peer have written; see system:losses",
                    unit.unit().sender(),
                    forks.size());
            LossTable.additions(base.snapshot(), forks, HybridClock.milliseconds(change.hlc()))
                    .forEach(side -> side.writeTo(batch, commit));
        }
        if (staleCopies > 0) {
            log.info(
                    "store {} sent {} stale copies of documents whose tombstones were purged; the deletions stand and are sent to it (stale_peer_policy)",
                    unit.unit().sender(),
                    staleCopies);
        }
    }

    /** Drops a signature that the decision has not verified. */
    private static IncomingUnit.Staged ifVerified(IncomingUnit.Staged staged, @Nullable Signatory signer) {
        return signer == null ? staged.signed(null) : staged;
    }

    /** Applies the only delta of a document. */
    private void receive(IncomingUnit.Staged staged, boolean absent, int sender, @Nullable Signatory signer) {
        PlainDocument plain = staged.plain();
        if (absent && plain != null && !hasPast(staged.key()) && mistakeIn(staged.key()) == null) {
            VersionSignature signature = signatures().keepsSignatures() ? staged.signature() : null;
            feeds.onMerge(staged.key(), signer, VersionVector.EMPTY, staged);
            insert(
                    staged.key(),
                    plain,
                    sender,
                    signature == null ? List.of() : List.of(new SignedVersion(signature, null)));
            returnSignature(staged.key(), signer);
        } else {
            Held held = absent ? absent(staged.key()) : load(staged.key());
            write(staged.key(), merge(held, staged, sender, signer));
        }
    }

    /** Whether an absent document has left a retained copy or a purge record, which its return must take into account. */
    private boolean hasPast(DocumentKey key) {
        return !retained.copies(key).isEmpty() || purgeRecords.contains(tables.collection(key.collection()), key.id());
    }

    /** Stores a document that is entirely new to this store, without a merge. */
    private void insert(DocumentKey key, PlainDocument document, int sender, List<SignedVersion> signed) {
        tables.write(
                tables.collection(key.collection()),
                key,
                null,
                writer.encode(document, removed -> Removals.purge(removed, change.hlc())),
                null,
                document::vv,
                new ChangeValue(false, sender, false, 0, signed));
        flushIfFull();
        touch(key, sender);
    }

    /** A device's signature expires. So a server sends its own to the reader that has delivered the version. */
    private void returnSignature(DocumentKey key, @Nullable Signatory signer) {
        if (signer instanceof Signatory.DeviceUser
                && !signatures().keepsSignatures()
                && !((Change.Unit) change).unit().reception().admits(key)) {
            addRepair(key);
        }
    }

    /** Stores a repair, because the sender has an older version of the document. */
    private void addRepair(DocumentKey key) {
        StoreId sender = ((Change.Unit) change).unit().sender();
        if (sender.equals(base.identity().storeId())) {
            return; // no remote peer has sent the unit
        }
        batch.put(
                Keys.repair(sender, tables.collection(key.collection()), key.id()),
                new ByteWriter(10).varint(commit).toByteArray());
        flushIfFull();
        if (!StoreThreshold.QUEUED_REPAIR_DOCUMENTS.isReachedBy(repairs.size())) {
            repairs.add(key);
        }
    }

    private Held load(DocumentKey key) {
        Record record = base.record(key);
        return record == null ? absent(key) : new Held(record, mergeable(record));
    }

    /** Returns the document into which a delta is merged. Any delta replaces a local seed. */
    private static Document mergeable(Record record) {
        Document document = record.document();
        return LocalSeed.is(document.vv()) ? new Document() : document;
    }

    /**
     * Returns the starting point for an absent document. An evicted one comes back with the changes of its retained
     * copy.
     */
    private Held absent(DocumentKey key) {
        Document document = new Document();
        Record copy = retained.toMerge(key);
        if (copy != null) {
            document.merge(copy.document().extract(Known.NOTHING), commit);
        }
        return new Held(null, document);
    }

    private Held merge(Held held, IncomingUnit.Staged staged, int sender, @Nullable Signatory signer) {
        Document document = held.document();
        Delta delta = staged.delta();
        if (!document.applicable(delta)) {
            throw new AssertionError("a delta of " + staged.key() + " was accepted that builds on more than is here");
        }
        Delta deletion = purgedDeletion(staged, document);
        VersionVector before = document.vv();
        Delta local = settlesLateEdits(before, delta.vv()) ? document.extract(Known.NOTHING) : null;
        feeds.onMerge(staged.key(), signer, before, staged);
        MergeOutcome outcome = document.merge(delta, commit);
        SignedVersion arrived = deletion != null ? null : signedVersion(staged, document);
        boolean isAmended = local != null && outcome.changed() && LateEdits.settle(local, delta, document, commit);
        if (deletion != null) {
            document.merge(deletion, commit);
            staleCopies++;
        }
        isAmended |=
                outcome.changed() && HiddenStarts.reveal(document, before, delta.vv(), this::settlesEditsOf, commit);
        isAmended |= outcome.changed() && PlainStarts.settle(document, before, delta.vv(), commit);
        isAmended |= outcome.changed() && PnDefaults.settle(document, before, delta.vv(), commit);
        if (outcome.receiverKnewMore() || deletion != null || isAmended) {
            addRepair(staged.key());
        }
        if (outcome.isForked() && !StoreThreshold.LOSS_ROWS.isReachedBy(forks.size())) {
            forks.add(Loss.FORKED_DOCUMENT.withDocument(staged.key()));
        }
        if (outcome.equivocations() > 0 && !hasWarned) {
            hasWarned = true;
            log.warn(
                    "store {} has different values than this store for the same write to document {} in {}: one copy is forged or corrupt",
                    base.names().stores.name(sender),
                    staged.key().id(),
                    staged.key().collection());
        }
        int origin = document.vv().equals(delta.vv()) ? sender : 0;
        if (origin == 0 && !outcome.changed() && deletion == null && held.record() != null) {
            // Only a signature is new, so the origin still has the whole document.
            origin = held.changed()
                    ? held.origin()
                    : ChangeValue.of(base, held.record()).origin();
        }
        returnSignature(staged.key(), signer);
        boolean changed = held.changed() || outcome.changed() || held.record() == null || arrived != null;
        List<SignedVersion> signed = held.signed();
        if (arrived != null) {
            signed = new ArrayList<>(signed);
            signed.add(arrived);
        }
        return new Held(held.record(), document, changed, origin, signed);
    }

    private ChangeValue entryOf(DocumentKey key, Held held) {
        if (!signatures().keepsSignatures()) {
            return new ChangeValue(false, held.origin(), false, ownCommit(key, held.record()), List.of());
        }
        ChangeValue before = held.record() == null ? ChangeValue.LOCAL : ChangeValue.of(base, held.record());
        List<SignedVersion> signed = List.of();
        if (!before.signed().isEmpty() || !held.signed().isEmpty()) {
            MaximalVersions versions = new MaximalVersions(signatures(), key, held.record(), before.signed());
            held.signed().forEach(versions::add);
            signed = versions.storedWith(held.document());
        }
        VersionVector vv = held.document().vv();
        boolean isMerged = held.origin() == 0
                ? before.isReceived() || SignedVersion.join(held.signed(), vv).equals(vv)
                : before.isMerged() || (before.isReceived() && before.origin() != held.origin());
        long ownCommit = held.record() == null ? ownCommit(key, null) : before.lastOwnCommit(held.record());
        return new ChangeValue(false, held.origin(), isMerged, ownCommit, signed);
    }

    /**
     * Returns the commit of this store's last write of the document, or 0. The changes of a retained copy count as
     * written by the commit that merges them.
     */
    private long ownCommit(DocumentKey key, @Nullable Record before) {
        if (!((Change.Unit) change).unit().reception().tracksOwnCommits()) {
            return 0;
        }
        if (before == null) {
            return retained.toMerge(key) == null ? 0 : commit;
        }
        return ChangeValue.of(base, before).lastOwnCommit(before);
    }

    private boolean settlesLateEdits(VersionVector local, VersionVector remote) {
        if (local.isEmpty() || !(UndoActors.occurIn(local) || UndoActors.occurIn(remote))) {
            return false;
        }
        return switch (((Change.Unit) change).unit().reception().settlement()) {
            case NONE -> false;
            case OWN_EDITS -> hasOwnEditBeyond(local, remote);
            case ALL_EDITS -> true;
        };
    }

    private boolean settlesEditsOf(Actor actor) {
        return switch (((Change.Unit) change).unit().reception().settlement()) {
            case NONE -> false;
            case OWN_EDITS -> base.identity().actors().test(actor);
            case ALL_EDITS -> true;
        };
    }

    private boolean hasOwnEditBeyond(VersionVector local, VersionVector remote) {
        List<Actor> unsent = IntStream.range(0, local.size())
                .filter(i -> !remote.covers(new Dot(local.hlc(i), local.actor(i))))
                .mapToObj(local::actor)
                .toList();
        return !unsent.isEmpty() && unsent.stream().anyMatch(base.identity().actors());
    }

    private SignatureRules signatures() {
        return ((Change.Unit) change).unit().reception().signatures();
    }

    /** Returns the signed version of a verified delta that was just merged; null if it is not to be stored. */
    private @Nullable SignedVersion signedVersion(IncomingUnit.Staged staged, Document merged) {
        VersionSignature signature = staged.signature();
        if (signature == null
                || !signatures().keepsSignatures()
                || !(staged.isWhole() || merged.vv().equals(staged.vv()))) {
            return null;
        }
        return new SignedVersion(
                signature,
                signature.signedForm(
                        staged.vv(), staged.isWhole() ? staged.delta().slots() : merged.slots()));
    }

    /**
     * Returns the deletion that the sender has missed, if the delta is a stale copy of a document whose tombstone was
     * purged here. Otherwise returns null.
     */
    private @Nullable Delta purgedDeletion(IncomingUnit.Staged staged, Document here) {
        DocumentKey key = staged.key();
        Reception reception = ((Change.Unit) change).unit().reception();
        // A reader could replay any signed version, and claim that policy.
        if (reception.resurrects() && reception.admits(key)) {
            return null;
        }
        return purgeRecords.deletionUndoneBy(staged.delta(), tables.collection(key.collection()), key.id(), here.vv());
    }

    private @Nullable Mistake mistakeIn(DocumentKey key) {
        return ((Change.Unit) change).undone().get(key);
    }

    private Held undo(DocumentKey key, Held merged) {
        Mistake mistake = mistakeIn(key);
        if (mistake == null || !mistake.undo(merged.document(), anyToken -> true)) {
            return merged;
        }
        merged.document().stamp(commit);
        addRepair(key);
        return new Held(merged.record(), merged.document(), /* changed= */ true, /* origin= */ 0, merged.signed());
    }

    private void write(DocumentKey key, Held merged) {
        Held held = undo(key, merged);
        if (held.changed()) {
            if (held.record() == null) {
                retained.releaseReturned(key, held.document());
            }
            put(
                    tables.collection(key.collection()),
                    key,
                    held.record(),
                    held.document(),
                    null,
                    change.hlc(),
                    entryOf(key, held));
            touch(key, held.origin());
        }
    }

    private void touch(DocumentKey key, int origin) {
        if (!StoreThreshold.UNIT_TOUCHED_DOCUMENTS.isReachedBy(touched.size())) {
            touched.add(new Touch(
                    key, false, origin == 0 ? null : base.names().stores.name(origin)));
        } else {
            hasDroppedTouches = true;
        }
    }
}
