package io.ibid.core.sync.send;

import io.ibid.core.env.Logs;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.OwnChanges;
import io.ibid.core.store.hidden.LocalAuthors;
import io.ibid.core.store.image.ChangeValue;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.Loss;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.context.SyncHost;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.progress.PeerProgress;
import io.ibid.core.sync.setaside.SetAsideList;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.SetAsideReason;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.slf4j.Logger;

/**
 * The sender's half of setting documents aside during one session. A document is set aside when the remote peer refuses
 * it or when it cannot be sent. It is cleared when a unit that carried it is acknowledged without a refusal.
 *
 * <p>When the list may be incomplete, because it overflowed or a REFUSED was lost, the next session rejects the resume
 * token. The reconciliation that follows sends all that the remote peer lacks, so each refusal is reported again. Loop
 * only.
 */
final class OutgoingSetAside {
    private static final Logger log = Logs.of(OutgoingSetAside.class);

    /** In place of a lane: a CUT has closed the unit that carries the document. */
    private static final int CLOSED = -1;

    private final SyncHost host;
    private final SessionContext session;
    private final RemotePeer remote;
    private final PeerProgress progress;
    private final Runnable onSaved;

    /** The listed documents that are in flight again, each with its lane. */
    private final SortedMap<DocumentKey, Integer> inFlight = new TreeMap<>();

    /** Listed documents that a timer is about to clear. */
    private final List<DocumentKey> toClear = new ArrayList<>();

    /** The list in the state that the remote peer knows. */
    private SetAsideList announced = SetAsideList.EMPTY;

    /** The number of the remote peer's last REFUSED, as that peer states it before RESUME. */
    private long statedReport;

    /** Whether this session's reconciliation will have found all unlisted documents when it ends. */
    private boolean isFindingUnlisted;

    /** How many unsendable documents are listed in memory but not yet on disk. */
    private int unsavedDocuments;

    /** @param onSaved called whenever {@link #isSaving} may have become false */
    OutgoingSetAside(SyncHost host, SessionContext session, RemotePeer remote, Runnable onSaved) {
        this.host = host;
        this.session = session;
        this.remote = remote;
        this.onSaved = onSaved;
        this.progress = host.progress(remote);
    }

    private SetAsideList list() {
        return progress.setAside().outgoing();
    }

    boolean isListed(DocumentKey key) {
        return list().contains(key);
    }

    /** Returns whether nothing is set aside as far as the remote peer knows. */
    boolean isEmpty() {
        return announced.isEmpty();
    }

    boolean mayBeUndelivered(Record record) {
        return record.commit() > Math.min(progress.intactUpTo(), list().mark(record.key()));
    }

    private void update(SetAsideList list) {
        progress.setSetAside(progress.setAside().withOutgoing(list));
    }

    // ---- the start of a session

    void setStatedReport(long report) {
        statedReport = report;
    }

    /** Returns whether the list may be incomplete, so that the resume token must be rejected. */
    boolean onResume() {
        if (statedReport != 0 && statedReport != progress.setAside().receivedReport()) {
            update(list().withUnlisted(progress.intactUpTo()));
        }
        progress.setSetAside(progress.setAside().withReceivedReport(statedReport));
        isFindingUnlisted = list().hasUnlisted();
        return isFindingUnlisted;
    }

    boolean isFindingUnlisted() {
        return isFindingUnlisted;
    }

    /**
     * Clears the documents that the remote peer no longer wants or may no longer read, and returns the others for a
     * retry.
     */
    List<DocumentKey> startRetries(Predicate<DocumentKey> isDue) {
        update(list().without(list().documents().keySet().stream()
                .filter(isDue.negate())
                .toList()));
        announceChanges();
        return List.copyOf(list().documents().keySet());
    }

    // ---- setting aside

    /**
     * Handles a REFUSED.
     *
     * @param ofOthers the documents of which the unit has carried only other users' copies, besides any stored version
     * @return the documents that deserve a retry, because the refusal may have meant an earlier version or another
     *     user's copy
     */
    List<DocumentKey> on(Message.Refused refused, SendUnit unit, Set<DocumentKey> ofOthers) {
        SortedMap<DocumentKey, SetAsideList.Entry> entries = new TreeMap<>();
        List<DocumentKey> changed = new ArrayList<>();
        List<DocumentKey> unlisted = new ArrayList<>();
        List<DocumentKey> lost = new ArrayList<>();
        try (Published now = host.published()) {
            for (Message.Refusal refusal : refused.documents()) {
                DocumentKey key = refusal.key();
                Record record = now.recordOrRetained(key);
                if (record == null || (ofOthers.contains(key) && !mayBeMeant(record, unit, now))) {
                    unlisted.add(key);
                } else {
                    entries.put(key, new SetAsideList.Entry(refusal.reason(), markOf(record, now)));
                    if (mayHaveReplacedRefused(record, unit, now) || ofOthers.contains(key)) {
                        changed.add(key);
                    } else if (refusal.reason() == SetAsideReason.PERMISSION && isLostByServer(key, now)) {
                        lost.add(key);
                    }
                }
            }
        }
        send(new Message.SetAside(
                null, unlisted.stream().filter(ofOthers::contains).toList()));
        add(entries, refused.isTruncated());
        progress.setSetAside(progress.setAside().withReceivedReport(refused.report()));
        listLosses(lost);
        host.misdated()
                .onRefused(refused.documents().stream()
                        .filter(refusal -> refusal.reason() == SetAsideReason.CLOCK)
                        .toList());
        return changed;
    }

    /** Returns the last commit that counts as synced although the remote peer cannot get the document. */
    private long markOf(Record record, Published now) {
        long unchangedUpTo = host.recentChanges().history().unchangedUpTo(record.key(), progress.intactUpTo());
        long mark = isOnlyCarried(record, now) ? SetAsideList.NO_MARK : Math.min(unchangedUpTo, record.commit() - 1);
        long undelivered = undeliveredCommit(record.key(), now);
        return undelivered > 0 ? Math.min(mark, undelivered - 1) : mark;
    }

    /**
     * Returns the commit of this store's change of the stored document, if that change awaits delivery to this remote
     * peer; else 0. An acknowledgement may have passed it while a sync scope or a subscription withheld it.
     */
    private long undeliveredCommit(DocumentKey key, Published now) {
        Record stored = now.record(key);
        if (stored == null || !host.deliveries().endsAt(remote.isServer(), key.collection())) {
            return 0;
        }
        long commit = ChangeValue.of(now.image(), stored).lastOwnCommit(stored);
        return host.deliveries().isSettled(stored, commit) ? 0 : commit;
    }

    /** Returns whether this peer only passes on what others have signed, so that a refusal holds back no commit of its own. */
    private boolean isOnlyCarried(Record record, Published now) {
        if (!host.access().relayPolicy(remote).isForbidden(record.key())
                || now.retained().get(record.key()) != null) {
            return false;
        }
        ChangeValue entry = ChangeValue.of(now.image(), record);
        long ownCommit = entry.lastOwnCommit(record);
        return entry.signed().isEmpty() ? entry.isReceived() && ownCommit == 0 : ownCommit <= progress.intactUpTo();
    }

    /**
     * Returns whether the stored version may be free of the refused change. Even before the CUT, the user may have
     * given that change up, and another peer may have sent the document back.
     */
    private static boolean mayHaveReplacedRefused(Record record, SendUnit unit, Published now) {
        boolean isReceived = now.origin(record.key()) != null;
        return record.commit() > (isReceived ? unit.carriesChangesAfter() : unit.lastCut());
    }

    /** Returns whether the unit may have carried a change of the stored document that the remote peer lacks. */
    private boolean mayBeMeant(Record record, SendUnit unit, Published now) {
        return !remote.storeId().equals(now.origin(record.key()))
                && (isListed(record.key()) || record.commit() > unit.carriesChangesAfter());
    }

    /**
     * Returns whether a server's refusal of the document shows that the server has lost the work of an earlier user.
     */
    private boolean isLostByServer(DocumentKey key, Published now) {
        Record record = now.record(key);
        return remote.isServer()
                && record != null
                && now.retained().get(key) == null
                && OwnChanges.areOfEarlierUsers(now.image(), record);
    }

    /**
     * Moves the documents from this list to {@code system:losses}, so that they do not count as the present user's
     * work. Their collections have filter tags, so a login that may write the documents sends them again.
     */
    private void listLosses(List<DocumentKey> documents) {
        if (documents.isEmpty()) {
            return;
        }
        Loss loss = new Loss(
                Loss.SERVER_ROLLBACK,
                "The server " + remote.peerKey() + " lacks a change that an earlier user has made on this device, and"
                        + " the present login may not write the document. A login that may write it sends it again.");
        log.warn("{} See system:losses", loss.detail());
        host.writer().submit(head -> head.addLosses(underAuthors(loss, documents, head.newest())), decided -> {
            if (decided instanceof Decided.Failed(Throwable cause)) {
                log.warn("Listing the losses failed, and is retried in the next session: {}", cause.getMessage());
            } else {
                session.event(() -> clearLost(documents));
            }
        });
    }

    private static List<Loss> underAuthors(Loss loss, List<DocumentKey> documents, Published now) {
        LocalAuthors authors = new LocalAuthors(now.image());
        List<Loss> losses = new ArrayList<>();
        for (DocumentKey key : documents) {
            Record record = now.record(key);
            String author = record == null ? null : authors.ofStored(record);
            losses.add(loss.withDocument(key).withUser(author == null ? LoginTable.UNKNOWN_USER : author));
        }
        return losses;
    }

    private void clearLost(List<DocumentKey> documents) {
        try (Published now = host.published()) {
            // The present user may have changed a document meanwhile.
            documents.stream().filter(key -> isLostByServer(key, now)).forEach(this::clearSoon);
        }
    }

    /**
     * Lists a document that exceeds the limits of the wire. The remote peer will never report it, so the list is saved
     * at once.
     */
    void addUnsendable(Record record, SetAsideReason reason) {
        try (Published now = host.published()) {
            add(Collections.singletonMap(record.key(), new SetAsideList.Entry(reason, markOf(record, now))), false);
        }
        progress.save();
        unsavedDocuments++;
        host.writer().submit(head -> Change.NOTHING, afterSave -> {
            unsavedDocuments--;
            onSaved.run();
        });
    }

    /**
     * Returns whether a crash would lose the record that a document was left out. Until the list is saved, no CHUNK or
     * CUT may move the remote peer's position past that document.
     */
    boolean isSaving() {
        return unsavedDocuments > 0;
    }

    private void add(Map<DocumentKey, SetAsideList.Entry> entries, boolean isTruncated) {
        entries.keySet().forEach(key -> inFlight.remove(key));
        SetAsideList list = list().with(entries);
        if (isTruncated) {
            // A backfill may have carried documents of any commit, and the truncated report does not name them.
            list = list.withUnlisted(Math.min(progress.intactUpTo(), list.leastMark()));
            inFlight.clear();
        }
        isFindingUnlisted &= !isTruncated && list.documents().keySet().containsAll(entries.keySet());
        update(list);
        announceChanges();
    }

    // ---- clearing

    /** Called for every entry that is written to a lane, or that a sync scope withholds from it. */
    void onSent(DocumentKey key, int lane) {
        if (list().contains(key)) {
            inFlight.put(key, lane);
        }
    }

    /** Clears a document that was evicted here, unless its retained copy is still to be delivered. */
    void clearIfGone(DocumentKey key) {
        if (list().contains(key)) {
            try (Published now = host.published()) {
                if (list().isGone(key, now)) {
                    clearSoon(key);
                }
            }
        }
    }

    /**
     * Clears a document whose stored version this peer may not send, unless the document is listed for the present
     * user's retained copy.
     */
    void clearUnlessRetained(DocumentKey key) {
        if (list().contains(key)) {
            try (Published now = host.published()) {
                if (now.retained().get(key) == null) {
                    clearSoon(key);
                }
            }
        }
    }

    /** Returns whether a listed document waits for the CUT of the live lane. */
    boolean awaitsCut() {
        return inFlight.containsValue(0);
    }

    private void clearSoon(DocumentKey key) {
        if (list().contains(key)) {
            // Each update copies the list, so the documents of one step are cleared together.
            if (toClear.isEmpty()) {
                host.env().timers().after(0, () -> session.event(this::clearNow));
            }
            toClear.add(key);
        }
    }

    private void clearNow() {
        update(list().without(toClear));
        toClear.clear();
        announceChanges();
    }

    void onCut(int lane) {
        inFlight.replaceAll((key, itsLane) -> itsLane == lane ? CLOSED : itsLane);
    }

    /**
     * @param isCaughtUp whether the remote peer has completed all its subscriptions
     * @param hasRefusedCopy such a document stays listed although its stored version was accepted
     */
    void onAck(boolean isCaughtUp, Predicate<DocumentKey> hasRefusedCopy) {
        if (!inFlight.isEmpty()) {
            List<DocumentKey> accepted = inFlight.keySet().stream()
                    .filter(key -> Integer.valueOf(CLOSED).equals(inFlight.get(key)))
                    .toList();
            accepted.forEach(key -> inFlight.remove(key));
            update(list().without(
                            accepted.stream().filter(hasRefusedCopy.negate()).toList()));
        }
        if (isFindingUnlisted && isCaughtUp) {
            isFindingUnlisted = false;
            update(list().withoutUnlisted());
        }
        announceChanges();
    }

    /**
     * Sends the changes of the list in SET_ASIDE, and starts a new session once there is capacity for unlisted
     * documents.
     */
    void announceChanges() {
        SetAsideList before = announced;
        SetAsideList now = list();
        if (now.equals(before)) {
            return;
        }
        announced = now;
        List<DocumentKey> cleared = before.documents().keySet().stream()
                .filter(key -> !now.contains(key))
                .toList();
        send(new Message.SetAside(null, cleared));
        for (SetAsideReason reason : SetAsideReason.values()) {
            send(new Message.SetAside(reason, addedFor(reason, before, now)));
        }
        if (!cleared.isEmpty() && now.hasUnlisted() && !isFindingUnlisted && now.isHalfEmpty()) {
            // The session fails from a timer, since it must outlive the message that it is handling.
            host.env()
                    .timers()
                    .after(
                            0,
                            () -> session.fail(
                                    FaultCode.BUSY, "reconnect to retry more documents that were set aside"));
        }
    }

    private static List<DocumentKey> addedFor(SetAsideReason reason, SetAsideList before, SetAsideList now) {
        List<DocumentKey> added = new ArrayList<>();
        now.documents().forEach((key, entry) -> {
            SetAsideList.Entry earlier = before.documents().get(key);
            if (entry.reason() == reason && (earlier == null || earlier.reason() != reason)) {
                added.add(key);
            }
        });
        return added;
    }

    private void send(Message.SetAside notice) {
        if (!notice.documents().isEmpty()) {
            session.send(notice);
        }
    }
}
