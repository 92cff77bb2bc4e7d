package io.ibid.core.sync.send;

import io.ibid.core.crdt.Known;
import io.ibid.core.crdt.VersionVector;
import io.ibid.core.store.image.ChangeEntry;
import io.ibid.core.store.image.ChangeScan;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.shared.RecentChanges;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * Where a supplier stands in its own history, and which documents it owes besides. A position is a commit and a document, since one
 * commit may hold more documents than a chunk. Loop only.
 */
final class ChangeCursor {
    private final LaneSubscriptions interest;
    private final StoreId partner;
    private final Suspects suspects;
    private final RecentChanges fresh;
    private final Evictions evictions;

    private long commit;
    private @Nullable DocumentKey document;

    /** Nothing most of the time. */
    private @Nullable OutOfTurn besides;

    /** Up to here the partner has put away what is selected. */
    private Message.@Nullable Milestone staged;

    private long passedOver;
    /** Tombstones of before this hour are left out where the partner has nothing. */
    private long tombstonesFromHour;

    /** Takes what is to be sent. */
    interface Sink {
        /** @param isAwaited whether the partner is known to lack it */
        void append(DocumentKey key, Record record, Known known, boolean isAwaited);

        /** The document is to be sent, but was evicted here. */
        void missing(DocumentKey key);

        /** All up to this document of the commit has been appended, or need not be. */
        void passed(long commit, DocumentKey document);

        /** Whether nothing more shall be read in this run. */
        boolean isFull();
    }

    /** @param suspects gets the documents that no query selects any more and that the partner may hold all the same */
    ChangeCursor(
            LaneSubscriptions interest, StoreId partner, Suspects suspects, RecentChanges fresh, Evictions evictions) {
        this.interest = interest;
        this.partner = partner;
        this.suspects = suspects;
        this.fresh = fresh;
        this.evictions = evictions;
    }

    private OutOfTurn besides() {
        OutOfTurn now = besides;
        if (now == null) {
            now = new OutOfTurn();
            besides = now;
        }
        return now;
    }

    void needed(DocumentKey key, VersionVector vector) {
        besides().needed.put(key, vector);
    }

    void forgotten(DocumentKey key) {
        besides().forgotten.put(key, true);
    }

    void owed(DocumentKey key) {
        besides().owed.put(key, true);
    }

    void retry(DocumentKey key) {
        besides().retried.put(key, true);
    }

    void arrived(DocumentKey key) {
        besides().addArrived(key);
    }

    /** The partner begins with nothing, and would forget tombstones of before this hour at once. */
    void beginWithTombstonesFrom(long hour) {
        tombstonesFromHour = hour;
    }

    int queuedEvictions() {
        return besides == null ? 0 : besides.forgotten.size();
    }

    /** Whether so many departed documents wait that no more should be looked for before these are sent. */
    boolean isBackedUp() {
        return besides != null && SyncThreshold.TRACKED_DOCUMENTS.isReachedBy(besides.owed.size());
    }

    /** Documents that wait to be sent out of turn. */
    private int outOfTurn() {
        return besides == null ? 0 : besides.size();
    }

    long passedOver() {
        return passedOver;
    }

    /** Everything behind this commit is looked at again, whatever became of it out of turn: a filter may have kept it away. */
    void moveBackTo(long since) {
        if (besides != null) {
            besides.clearSent();
        }
        staged = null;
        if (since < commit) {
            startAt(since);
        }
    }

    /** The partner has kept what was sent in an earlier session. What it holds of the time before must be looked at again where queries have conditions. */
    void carryOn(long since, Message.Milestone reached) {
        if (interest.isUnfiltered()) {
            commit = reached.commit();
            document = reached.document();
        } else {
            startAt(since);
            staged = reached;
        }
    }

    private boolean isStaged(ChangeEntry entry) {
        Message.Milestone reached = staged;
        if (reached == null || entry.commit() != reached.commit()) {
            return reached != null && entry.commit() < reached.commit();
        }
        return reached.document() == null || entry.key().compareTo(reached.document()) <= 0;
    }

    void startAt(long since) {
        commit = since;
        document = null;
    }

    /** Where it stands in the history. */
    BacklogEstimate.Place place() {
        return new BacklogEstimate.Place(interest.collections(), commit, document);
    }

    /** A unit ends here. */
    void cut(long head) {
        startAt(head);
        tombstonesFromHour = 0;
        if (outOfTurn() == 0) {
            besides = null;
        } else {
            besides().cut();
        }
    }

    /** Hands over what is to be sent next; true when nothing is left in the snapshot. */
    boolean gather(Published snapshot, Sink sink) {
        // The scan itself finds departed documents, once the remote peer has answered HELD with a filter.
        return gatherOutOfTurn(snapshot, sink) && scan(snapshot, sink) && outOfTurn() == 0;
    }

    /** Hands over only the documents that wait out of turn; true when none is left. */
    boolean gatherOutOfTurn(Published snapshot, Sink sink) {
        while (outOfTurn() > 0) {
            OutOfTurn waiting = besides();
            if (sink.isFull()) {
                return false;
            }
            Map.Entry<DocumentKey, VersionVector> need = waiting.needed.pollFirstEntry();
            if (need != null) {
                send(snapshot, sink, need.getKey(), new Known.ByVector(need.getValue()), true, true);
                continue;
            }
            Map.Entry<DocumentKey, Boolean> retried = waiting.retried.pollFirstEntry();
            if (retried != null) {
                probe(snapshot, sink, retried.getKey());
                continue;
            }
            Map.Entry<DocumentKey, Boolean> lost = waiting.forgotten.pollFirstEntry();
            if (lost != null) {
                send(snapshot, sink, lost.getKey(), Known.NOTHING, false, true);
                continue;
            }
            DocumentKey key = waiting.owed.pollFirstEntry().getKey();
            long since = interest.since(key.collection());
            Known known = since == Long.MAX_VALUE ? Known.NOTHING : new Known.ByCommit(since);
            send(snapshot, sink, key, known, true, false);
        }
        return true;
    }

    /** Sends a delta without content, which the remote peer refuses, accepts as known, or answers with NEED. A tombstone goes whole. */
    private static void probe(Published snapshot, Sink sink, DocumentKey key) {
        Record record = snapshot.record(key);
        if (record == null) {
            sink.missing(key);
        } else {
            sink.append(key, record, record.isTombstone() ? Known.NOTHING : new Known.ByVector(record.vv()), true);
        }
    }

    private void send(Published snapshot, Sink sink, DocumentKey key, Known known, boolean isOwed, boolean isAwaited) {
        Record record = snapshot.record(key);
        if (record == null) {
            sink.missing(key);
        } else if (isOwed || interest.selects(key.collection(), record)) {
            sink.append(key, record, known, isAwaited);
            besides().addSent(key, record.commit());
        }
    }

    private boolean scan(Published snapshot, Sink sink) {
        if (interest.size() == 0) {
            return true;
        }
        if (document == null && fresh.lead(commit, snapshot.commitId())) {
            return takeFresh(snapshot, sink);
        }
        try (ChangeScan scan = snapshot.changes(interest.collections(), commit, document)) {
            for (int i = 0; !SyncThreshold.CHANGE_SCAN_ENTRIES.isReachedBy(i); i++) {
                if (sink.isFull() || suspects.isFull()) {
                    return false;
                }
                ChangeEntry entry = scan.next();
                if (entry == null) {
                    return true;
                }
                if (isWanted(entry)) {
                    look(sink, entry, recordOf(snapshot, entry));
                }
                commit = entry.commit();
                document = entry.key();
                if (!isStaged(entry)) {
                    sink.passed(commit, document);
                }
            }
        }
        return false;
    }

    private boolean takeFresh(Published snapshot, Sink sink) {
        for (ChangeEntry entry : fresh.after(commit)) {
            if (sink.isFull() || suspects.isFull()) {
                return false; // goes on in the index
            }
            if (interest.concerns(entry.key().collection()) && isWanted(entry)) {
                Record record = snapshot.record(entry.key());
                // Else the index has it no more: a later entry follows.
                if (record != null && record.commit() == entry.commit()) {
                    look(sink, entry, record);
                }
            }
            commit = entry.commit();
            document = entry.key();
        }
        startAt(snapshot.commitId());
        return true;
    }

    /** Whether the document has to be looked at. */
    private boolean isWanted(ChangeEntry entry) {
        if (entry.evicted() || entry.commit() <= interest.since(entry.key().collection()) || isFromPartner(entry)) {
            return false;
        }
        return besides == null || !besides.wasSent(entry.key(), entry.commit());
    }

    private static Record recordOf(Published snapshot, ChangeEntry entry) {
        Record record = snapshot.record(entry.key());
        if (record == null) {
            throw new AssertionError("the change index names " + entry.key() + ", which is not there");
        }
        return record;
    }

    private void look(Sink sink, ChangeEntry entry, Record record) {
        DocumentKey key = entry.key();
        long base = interest.base(key.collection(), record);
        if (base < 0) {
            passedOver++;
            if (entry.commit() > interest.unwatchedSince(key.collection()) && suspects.add(key)) {
                owed(key);
            }
        } else if (base == 0 && record.isTombstone() && record.tombstoneHour() < tombstonesFromHour) {
            passedOver++;
        } else if (entry.commit() > base && !isStaged(entry)) {
            sink.append(
                    key,
                    record,
                    besides != null && besides.mayHaveArrived(key) ? Known.NOTHING : new Known.ByCommit(base),
                    false);
        }
    }

    private boolean isFromPartner(ChangeEntry entry) {
        return partner.equals(entry.origin())
                && !evictions.mayConcern(entry.key())
                && entry.commit() > interest.originsFrom(entry.key().collection());
    }
}
