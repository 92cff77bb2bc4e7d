package io.ibid.core.sync.send;

import io.ibid.core.crdt.Known;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.context.ListingQueue;
import io.ibid.core.sync.context.RecentChanges;
import io.ibid.core.sync.send.SendStream.Delivery;
import io.ibid.core.sync.subscription.Shortlist;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.Ablation;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Picks the documents that one lane sends, and the base of each delta. It takes the documents of its {@link SendQueue}
 * first, then {@linkplain LaneScan scans} for those that its subscriptions select. Loop only.
 */
final class SendLane {
    /** The position of a lane that was not opened yet, from which any rewind succeeds. */
    private static final long UNOPENED = Long.MAX_VALUE;

    private final SendContext context;
    private final BackfillOrder order;
    private final SendStream stream;
    private final LaneSubscriptions subscriptions = new LaneSubscriptions();
    private final HeldInquiry.Candidates candidates;

    // The scan has passed this commit up to this document, or all of the commit if the document is null.
    // A commit may hold more documents than a CHUNK. Before the stream's baseline, the document is null.
    private long commit = UNOPENED;
    private @Nullable DocumentKey document;

    /** Allocated on demand and dropped at the CUT, to keep idle sessions small. */
    private @Nullable SendQueue queue;

    /**
     * The checkpoint up to which the remote peer has staged the changes of an earlier session. It is set while a
     * resumed lane scans those changes again.
     */
    private Message.@Nullable LaneCheckpoint stagedUpTo;

    /**
     * The position up to which the stream holds all departures. Null until the unit has had a full page of HELD
     * candidates.
     */
    private Message.@Nullable ScanPosition checked;

    /**
     * Tombstones older than this hour are not sent to a peer that starts with nothing, since it would purge them at
     * once.
     */
    private long oldestTombstoneHour;

    /** Set when the lane is rewound to commit 0 or resumed, until no index helps or the shortlist is passed. */
    private @Nullable IndexedBackfill indexed;

    /** Set from the first change that the scan of the store does not send, until the CUT. */
    private @Nullable NarrowedCatchUp catchUp;

    /** Allocated on demand and dropped at the CUT. Only the live lane skips commits. */
    private @Nullable SkippedCommits skipped;

    /** Whether this is the live lane, and it has passed all changes from before the session. */
    private boolean hasReturned;

    /** Set from a change of sets until its documents are in the stream. The lane reports no checkpoint meanwhile. */
    private @Nullable GainedDocuments gained;

    SendLane(SendContext context, BackfillOrder order, SendStream stream) {
        this.context = context;
        this.order = order;
        this.stream = stream;
        this.candidates = new HeldInquiry.Candidates(context, stream.expectsInterruption());
    }

    int number() {
        return stream.number();
    }

    SendStream stream() {
        return stream;
    }

    LaneSubscriptions subscriptions() {
        return subscriptions;
    }

    HeldInquiry.Candidates candidates() {
        return candidates;
    }

    // ---- the scan position

    BacklogEstimate.Position position() {
        return new BacklogEstimate.Position(subscriptions.collections(), commit, document, stream.baseline());
    }

    /** Like {@link #position}, without the collections whose few documents are looked up. */
    BacklogEstimate.Position scanPosition() {
        return new BacklogEstimate.Position(subscriptions.scannedCollections(), commit, document, stream.baseline());
    }

    private void seek(long toCommit, @Nullable DocumentKey toDocument) {
        if (toDocument != null && toCommit < stream.baseline()) {
            throw new AssertionError("lane " + this + " cannot stop within commit " + toCommit
                    + ", before its baseline " + stream.baseline());
        }
        commit = toCommit;
        document = toDocument;
    }

    /** Moves the scan past one change. Only {@link #rewindTo} and {@link #resume} move it back. */
    private void pass(long changedAt, DocumentKey key) {
        if (changedAt < commit) {
            throw new AssertionError("the scan of lane " + this + " would go back to commit " + changedAt);
        }
        seek(changedAt, key);
    }

    /** Moves the scan past commits in which the lane would find nothing. */
    void skipTo(long head) {
        seek(head, null);
    }

    boolean hasReturned() {
        return hasReturned;
    }

    /**
     * Makes the scan pass commits that concern no subscription, once it gets there. Returns false if it must read them. Until
     * the lane {@link #hasReturned}, such a commit may have changed a document again that left a subscription between sessions.
     * That needs a condition on fields in a collection that the commits have changed.
     */
    boolean trySkip(long first, long last, List<SkippedDocuments> changes) {
        if (!hasReturned && changes.stream().anyMatch(this::mayHideDeparture)) {
            return false;
        }
        if (skipped == null) {
            skipped = new SkippedCommits();
        }
        return skipped.tryAdd(first, last);
    }

    private boolean mayHideDeparture(SkippedDocuments changed) {
        return changed.count() > 0 && subscriptions.hasConditionOn(changed.collection());
    }

    /**
     * Rescans everything after the commit. That includes documents already taken from the queue, which a scope may have
     * withheld.
     */
    void rewindTo(long since) {
        if (queue != null) {
            queue.clearSent();
        }
        endRescan();
        if (since < commit) {
            seek(since, null);
        }
        // The subscriptions may have changed.
        dropShortlist();
        candidates.dropFilters();
        skipped = null;
        stream.restartScan(commit == 0 && number() != 0 ? order.choose(subscriptions) : stream.baseline());
        indexed = commit == 0 ? IndexedBackfill.fromStart(context, candidates, stream.baseline()) : null;
    }

    private void endRescan() {
        stagedUpTo = null;
        checked = null;
    }

    /** Continues from where an earlier session was interrupted. */
    void resume(Message.BackfillOffer offer) {
        Message.LaneCheckpoint checkpoint = offer.checkpoint();
        endRescan(); // if RESUME has more offers than there are lanes, the last lane resumes twice
        stream.restartScan(Ablation.RESUME_IN_COMMIT_ORDER.isOn() ? 0 : checkpoint.baseline());
        boolean isOfCut = checkpoint.document() == null;
        if (subscriptions.areUnfiltered() || isOfCut) {
            seek(checkpoint.commit(), checkpoint.document());
        } else {
            // A rescan finds the HELD candidates that were not settled, and sends nothing that is staged.
            checked = checkpoint.checked();
            seek(
                    checked == null ? subscriptions.since() : checked.commit(),
                    checked == null ? null : checked.document());
            stagedUpTo = checkpoint;
        }
        if (number() != 0) {
            indexed = IndexedBackfill.resumed(context, candidates, stream.baseline());
        }
        offer.needed().forEach(this::enqueueNeeded);
        stream.onResumed();
    }

    /**
     * Starts the subscription's backfill after the commit at which it was reconciled; 0 if the remote peer has nothing.
     */
    void finishReconciliation(RemoteSubscription subscription, long reconciledAt) {
        subscription.finishReconciliation(reconciledAt);
        // The reconciliation did not cover documents that a scope withheld at that time.
        rewindTo(subscriptions.hasReopenedCollection() ? 0 : reconciledAt);
    }

    /** Leaves out the tombstones that are older than this hour, until the next CUT. */
    void skipTombstonesBefore(long hour) {
        oldestTombstoneHour = hour;
    }

    void onCut(long head) {
        stream.onCut();
        subscriptions.onCut(head);
        candidates.onCut();
        seek(head, null);
        dropShortlist();

        skipped = null;
        oldestTombstoneHour = 0;
        endRescan();
        if (queuedDocuments() == 0) {
            queue = null;
        } else {
            queue().onCut();
        }
    }

    /** Returns the shortlists' memory. Must be called before the lane is discarded. */
    void dropShortlist() {
        dropIndexed();
        dropCatchUp();
    }

    private void dropCatchUp() {
        if (catchUp != null) {
            catchUp.close();
            catchUp = null;
        }
    }

    private void dropIndexed() {
        if (indexed != null) {
            indexed.close();
            indexed = null;
        }
    }

    // ---- the queue

    private SendQueue queue() {
        if (queue == null) {
            queue = new SendQueue();
        }
        return queue;
    }

    void enqueueNeeded(Message.NeededDocument needed) {
        queue().add(new SendQueue.Needed(needed.key(), needed.vector()));
    }

    void enqueueRetry(DocumentKey key) {
        queue().add(new SendQueue.Retry(key));
    }

    void enqueueEvicted(DocumentKey key) {
        queue().add(new SendQueue.Evicted(key));
    }

    void enqueueRepair(DocumentKey key) {
        queue().add(new SendQueue.Stale(key));
    }

    /** Notes that the document has entered the subscriptions, so the remote peer probably has no base for a delta. */
    void noteArrival(DocumentKey key) {
        queue().noteArrival(key);
    }

    /**
     * Returns whether so many stale documents are queued that they must be sent before more departures are looked for.
     */
    boolean hasFullQueue() {
        return queue != null && queue.isFull();
    }

    int queuedEvictions() {
        return queue == null ? 0 : queue.evictions();
    }

    /** Returns whether no document is queued, partly sent, or still to be asked about. */
    boolean isDrained() {
        return queuedDocuments() == 0 && stream.isFlushed() && candidates.isEmpty() && gained == null;
    }

    private int queuedDocuments() {
        return queue == null ? 0 : queue.size();
    }

    // ---- gained documents

    /** The tags change with a gain, and the checkpoints that are not reported yet would claim its documents. */
    void onWidened(SetFilter filter, ServedSets.Shift shift) {
        if (gained == null) {
            gained = new GainedDocuments(context, filter, subscriptions);
        }
        gained.add(shift);
        if (!shift.gained().isEmpty()) {
            stream.restartScan(stream.baseline());
            candidates.dropFilters();
            dropCatchUp();
            queue().clearSent(); // the narrower rights may have withheld these
        }
    }

    boolean isLookingUp() {
        return gained != null && gained.isLookingUp();
    }

    /** Returns whether the lane continues only once its HELD candidates are settled. */
    boolean endsCandidatePage() {
        return candidates.isFull() || (gained != null && gained.isExhausted());
    }

    /** Returns true once all gained documents are appended. The queue must be empty. */
    private boolean appendGained(Published snapshot) {
        for (int i = 0; gained != null; i++) {
            GainedDocuments documents = gained;
            if (stream.isFull() || SyncThreshold.CHANGE_SCAN_ENTRIES.isReachedBy(i) || documents.isLookingUp()) {
                return false;
            }
            SendQueue.Item item = candidates.isFull() ? null : documents.poll(snapshot);
            if (item != null) {
                appendGained(item, snapshot.record(item.key()));
            } else if (documents.isLookingUp() || !candidates.areSettled()) {
                return false;
            } else if (documents.isExhausted()) {
                gained = null;
            } else {
                candidates.nextPage();
            }
        }
        return true;
    }

    /** The remote peer may hold an older version of a document that no subscription selects now. */
    private void appendGained(SendQueue.Item item, @Nullable Record record) {
        String collection = item.key().collection();
        if (record == null || !subscriptions.covers(collection)) {
            return;
        }
        if (subscriptions.selects(collection, record)) {
            // A backfill may not have brought the document yet, and a progressive batch cannot ask for it.
            append(number() == 0 ? item : new SendQueue.Evicted(item.key()), record);
        } else if (candidates.add(item.key())) {
            append(new SendQueue.Stale(item.key()), record);
        }
    }

    // ---- sending

    /**
     * Reads at most a few CHUNKs' worth of documents, and sends full CHUNKs as far as the credit allows. The scan waits
     * until all subscriptions are reconciled: before that it could report no checkpoint, would delay the
     * reconciliations, and would have to start again.
     *
     * @return whether the lane has reached the snapshot's commit, and holds less than a CHUNK of unsent bytes
     */
    boolean advance(Published snapshot) {
        if (commit > snapshot.commitId()) {
            throw new AssertionError("lane " + this + " is not open, or is ahead of commit " + snapshot.commitId());
        }
        if (stream.hasUnreportedCheckpoint() && subscriptions.isReconciling()) {
            throw new AssertionError("lane " + this + " would report a checkpoint during a reconciliation");
        }
        boolean isAtHead = !stream.isFull()
                && appendQueued(snapshot)
                && !subscriptions.isReconciling()
                && appendGained(snapshot)
                && checkpointDepartures(snapshot)
                && scan(snapshot, 0)
                && queuedDocuments() == 0 // the scan queues departures once HELD was answered with a filter
                && !stream.isFull();
        hasReturned |= isAtHead && number() == 0;
        stream.sendFullChunks(snapshot);
        return isAtHead;
    }

    /** Like {@link #advance}, but does not scan. */
    void sendQueued(Published snapshot) {
        appendQueued(snapshot);
        stream.sendFullChunks(snapshot);
    }

    /**
     * Returns whether the lane must wait for credit, for the disk, for a reconciliation, for a HELD response, or for
     * its shortlist.
     */
    boolean isBlocked() {
        return !stream.maySend()
                || (subscriptions.isReconciling() && queuedDocuments() == 0)
                || isLookingUp()
                || (endsCandidatePage() && !candidates.areSettled())
                || (catchUp != null && catchUp.isWaiting())
                || (indexed != null && indexed.isWaiting());
    }

    /** Returns true when the queue is empty, false when the stream is full first. */
    private boolean appendQueued(Published snapshot) {
        while (queuedDocuments() > 0) {
            if (stream.isFull()) {
                return false;
            }
            SendQueue.Item item = queue().remove();
            snapshot.syncReads().count();
            Record record = snapshot.record(item.key());
            if (record == null) {
                stream.skipMissing(item.key());
            } else {
                append(item, record);
            }
        }
        return true;
    }

    private void append(SendQueue.Item item, Record record) {
        switch (item) {
            case SendQueue.Needed needed ->
                appendOnce(item.key(), record, new Known.ByVector(needed.vector()), Delivery.CONTENT);
            case SendQueue.Retry(DocumentKey key) -> {
                // The delta has no content. The peer refuses it, accepts it as known, or responds with NEED. A
                // tombstone is sent whole.
                Known base = record.isTombstone() ? Known.NOTHING : new Known.ByVector(record.vv());
                stream.append(key, record, base, Delivery.CONTENT);
            }
            case SendQueue.Evicted(DocumentKey key) -> {
                if (subscriptions.selects(key.collection(), record)) {
                    appendOnce(key, record, Known.NOTHING, Delivery.CONTENT);
                }
            }
            case SendQueue.Stale(DocumentKey key) -> {
                long since = subscriptions.since(key.collection());
                Known base = since == Long.MAX_VALUE ? Known.NOTHING : new Known.ByCommit(since);
                appendOnce(key, record, base, Delivery.DIGEST_IF_LAZY);
            }
        }
    }

    /** Appends a queued document, and keeps the scan from sending the same version again. */
    private void appendOnce(DocumentKey key, Record record, Known base, Delivery delivery) {
        stream.append(key, record, base, delivery);
        queue().noteSent(key, record.commit());
    }

    /**
     * Advances {@link #checked}, and reports it at the end of a page. The queue must be empty. Returns false while that
     * report must wait.
     */
    private boolean checkpointDepartures(Published snapshot) {
        if (queuedDocuments() > 0) {
            throw new AssertionError("a checkpoint would pass the queued departures of lane " + this);
        }
        boolean endsPage = candidates.isFull();
        if (!candidates.areSettled() || (!endsPage && checked == null)) {
            return true;
        }
        DocumentKey reached = document;
        if (reached != null && context.mayRead(reached)) {
            checked = new Message.ScanPosition(commit, reached);
            if (stagedUpTo != null && isStaged(commit, reached)) {
                stream.checkpoint(stagedUpTo.commit(), Objects.requireNonNull(stagedUpTo.document()), checked);
            } else {
                stream.checkpoint(commit, reached, checked);
            }
            if (endsPage && !stream.sendCheckpoint(snapshot)) {
                return false;
            }
        }
        if (endsPage) {
            candidates.nextPage();
        }
        return true;
    }

    /** Continues the scan, and returns whether it has reached the snapshot's commit. */
    private boolean scan(Published snapshot, int entriesRead) {
        if (subscriptions.isEmpty()) {
            return true;
        }
        if (indexed != null && !indexed.plan(subscriptions, snapshot)) {
            dropIndexed();
        }
        List<Shortlist> shortlists = new ArrayList<>(0);
        if (indexed != null) {
            Shortlist shortlist = indexed.poll(snapshot);
            if (shortlist == null) {
                return false;
            }
            if (shortlist.endsBefore(commit, document)) {
                dropIndexed();
            } else {
                shortlists.add(shortlist);
            }
        }
        if (catchUp != null) {
            if (catchUp.isWaiting()) {
                return false;
            }
            Shortlist shortlist = catchUp.shortlistAt(commit, document);
            if (shortlist != null) {
                shortlists.add(shortlist);
            }
        }
        RecentChanges recent = context.host().recentChanges();
        return shortlists.isEmpty()
                        && document == null
                        && commit >= stream.baseline()
                        && recent.covers(commit, snapshot.commitId())
                ? scanRecent(snapshot, recent)
                : scanStore(snapshot, shortlists, entriesRead);
    }

    /**
     * Adds the lane's collections from the position on: the pinned and the shortlisted documents, and the changes of
     * the others.
     */
    private void addSources(LaneScan scan, Published snapshot, List<Shortlist> shortlists) {
        SortedSet<String> scanned = subscriptions.scannedCollections();
        boolean isOfCell = context.remote().isUpstream()
                && !context.access().scopes().byCollection().isEmpty();
        if (scanned == null && (subscriptions.kept() != null || isOfCell)) {
            scanned = new TreeSet<>(snapshot.image().existing(null)); // their positions or scopes differ
        }
        if (scanned != null) {
            scanned.removeIf(this::staysInCell);
            for (Shortlist shortlist : shortlists) {
                scanned.removeAll(shortlist.collections());
                scan.addListed(shortlist.entries(), commit, document);
                scan.addChanges(shortlist.collections(), shortlist.commit(), shortlist.document());
            }
            addCollectionsAhead(scan, scanned);
        }
        scan.addChanges(scanned, commit, document);
        List<ChangeEntry> pinned = subscriptions.pinnedDocuments().stream()
                .filter(key ->
                        shortlists.stream().noneMatch(list -> list.collections().contains(key.collection())))
                .flatMap(key -> Stream.ofNullable(snapshot.lastChange(key)))
                .sorted(LaneScan.order(stream.baseline()))
                .toList();
        scan.addListed(pinned, commit, document);
    }

    /**
     * Adds the collections that the remote peer has up to a later commit than the lane's position, each from that
     * commit, and removes them from the set. Otherwise one new collection would cause a scan of all reconciled ones.
     */
    private void addCollectionsAhead(LaneScan scan, SortedSet<String> collections) {
        for (String collection : List.copyOf(collections)) {
            long since = subscriptions.since(collection);
            if (since > commit && since >= stream.baseline()) {
                collections.remove(collection);
                scan.addChanges(new TreeSet<>(List.of(collection)), since, null);
            }
        }
    }

    private boolean scanStore(Published snapshot, List<Shortlist> shortlists, int entriesRead) {
        int i = entriesRead;
        try (LaneScan scan = new LaneScan(snapshot, stream.baseline())) {
            addSources(scan, snapshot, shortlists);
            for (; ; i++) {
                if (SyncThreshold.CHANGE_SCAN_ENTRIES.isReachedBy(i) || stream.hasReadAhead() || candidates.isFull()) {
                    return false;
                }
                LaneScan.Step step = scan.next();
                if (step == null) {
                    return true;
                }
                if (skipped != null && skipped.contains(step.commit())) {
                    skipTo(skipped.lastOfRange(step.commit()));
                    break;
                }
                ChangeEntry entry = step.change();
                boolean isUnwanted = examine(step, snapshot, shortlists);
                pass(step.commit(), entry.key());
                boolean isReadable = context.mayRead(entry.key());
                // A checkpoint names its document to the remote peer.
                if (!isStaged(step.commit(), entry.key()) && isReadable) {
                    stream.checkpoint(step.commit(), entry.key(), checked);
                }
                if ((isUnwanted || !isReadable) && requestListIfDue(entry, shortlists)) {
                    return false;
                }
            }
        }
        // The scan continues behind skipped commits at once, since further ones may arrive before each step.
        return scan(snapshot, i);
    }

    /** Appends the step's document if the remote peer needs it. Returns whether it is evicted or not selected. */
    private boolean examine(LaneScan.Step step, Published snapshot, List<Shortlist> shortlists) {
        snapshot.syncReads().count();
        context.host().scanTurns().countEntry();
        ChangeEntry entry = step.change();
        if (step.isSuperseded() || !mayBeNew(entry)) {
            return entry.evicted();
        }
        Record record = step.record() != null ? step.record() : snapshot.record(entry.key());
        if (record != null && record.commit() == entry.commit()) {
            return !appendIfSelected(entry, record);
        }
        if (!isListed(entry.key().collection(), entry, shortlists)) {
            throw new AssertionError("the change index names a version of " + entry.key() + " that is not stored");
        }
        return false;
    }

    /** Returns whether a list stands for the collection's change index at the position of this entry. */
    private static boolean isListed(String collection, ChangeEntry position, List<Shortlist> shortlists) {
        return shortlists.stream()
                .anyMatch(list ->
                        list.collections().contains(collection) && !list.endsBefore(position.commit(), position.key()));
    }

    /** Called after the scan has passed a change without sending it. Returns whether the lane now waits for a list. */
    private boolean requestListIfDue(ChangeEntry unsent, List<Shortlist> shortlists) {
        if (commit <= stream.baseline() || isListed(unsent.key().collection(), unsent, shortlists)) {
            return false;
        }
        if (catchUp == null) {
            catchUp = new NarrowedCatchUp(context, subscriptions);
        }
        boolean isDue = catchUp.onUnsent(unsent);
        if (isDue) {
            catchUp.request(commit, unsent.key(), collection -> isListed(collection, unsent, shortlists), requester());
        }
        return isDue;
    }

    ListingQueue.Requester requester() {
        return hasReturned ? ListingQueue.Requester.CONNECTED : ListingQueue.Requester.RETURNING;
    }

    /** Nearly all changes of a cell are withheld from its centre, so they are not read. A scope that opens rewinds the scan. */
    private boolean staysInCell(String collection) {
        return context.remote().isUpstream() && !context.access().isInScope(context.remote(), collection);
    }

    private boolean scanRecent(Published snapshot, RecentChanges recent) {
        for (ChangeEntry entry : recent.after(commit)) {
            if (stream.isFull() || candidates.isFull()) {
                return false; // the next step continues in the index
            }
            if ((skipped == null || !skipped.contains(entry.commit()))
                    && subscriptions.covers(entry.key().collection())
                    && !staysInCell(entry.key().collection())
                    && mayBeNew(entry)) {
                snapshot.syncReads().count();
                Record record = snapshot.record(entry.key());
                // If the document has changed again, a later entry follows.
                if (record != null && record.commit() == entry.commit()) {
                    appendIfSelected(entry, record);
                }
            }
            pass(entry.commit(), entry.key());
        }
        seek(snapshot.commitId(), null);
        return true;
    }

    /**
     * Returns whether the remote peer may lack this change, as far as the index entry shows without reading the
     * document.
     */
    private boolean mayBeNew(ChangeEntry entry) {
        return !entry.evicted()
                && entry.commit() > subscriptions.since(entry.key().collection())
                && !isHeldByOrigin(entry)
                && (queue == null || queue.sentAt(entry.key()) != entry.commit());
    }

    /** Returns whether this version came from the remote peer, and the peer cannot have evicted it since. */
    private boolean isHeldByOrigin(ChangeEntry entry) {
        return context.remote().storeId().equals(entry.origin())
                && !context.evictions().mayContain(entry.key())
                && entry.commit() > subscriptions.originTrustedAfter(entry.key().collection());
    }

    /** Returns whether a subscription selects the document. */
    private boolean appendIfSelected(ChangeEntry entry, Record record) {
        DocumentKey key = entry.key();
        long base = subscriptions.baseCommit(key.collection(), record);
        if (base == LaneSubscriptions.NOT_SELECTED) {
            context.statistics().countWithheldBySubscription(1);
            if (entry.commit() > subscriptions.departuresUnknownAfter(key.collection()) && candidates.add(key)) {
                enqueueRepair(key);
            }
        } else if (base == 0 && record.isTombstone() && record.tombstoneHour() < oldestTombstoneHour) {
            context.statistics().countWithheldBySubscription(1);
        } else if (entry.commit() > base && !isStaged(entry.commit(), entry.key())) {
            stream.append(key, record, guessKnown(key, base), Delivery.DIGEST_IF_LAZY);
            if (SyncThreshold.TRACKED_DOCUMENT_BYTES.isExceededBy(record.sizeBytes())) {
                // A document that changes faster than it travels would keep the unit open for ever if it were sent
                // whole after each change.
                queue().noteSent(key, record.commit());
            }
        }
        return base != LaneSubscriptions.NOT_SELECTED;
    }

    /**
     * Returns the version of a selected document that the remote peer probably has, counting the entries of this unit.
     */
    private Known guessKnown(DocumentKey key, long base) {
        long sentAt = queue == null ? 0 : queue.sentAt(key);
        if (sentAt > base) {
            return new Known.ByCommit(sentAt);
        }
        return queue != null && queue.mayHaveArrived(key) ? Known.NOTHING : new Known.ByCommit(base);
    }

    private boolean isStaged(long changedAt, DocumentKey key) {
        if (stagedUpTo == null || changedAt > stagedUpTo.commit()) {
            return false;
        }
        DocumentKey last = stagedUpTo.document();
        return Math.max(changedAt, stream.baseline()) < stagedUpTo.commit() || last == null || key.compareTo(last) <= 0;
    }

    @Override
    public String toString() {
        return number() + ": at=" + (commit == UNOPENED ? "none" : commit) + " queued=" + queuedDocuments() + " credit="
                + stream.credit();
    }
}
