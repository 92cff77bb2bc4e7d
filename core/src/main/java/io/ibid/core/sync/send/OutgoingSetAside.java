package io.ibid.core.sync.send;

import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.Record;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.peer.SetAsideList;
import io.ibid.core.sync.shared.SessionContext;
import io.ibid.core.sync.shared.SetAsideLedger;
import io.ibid.core.sync.shared.SyncHost;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.SetAsideReason;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;

/**
 * The sender's half of setting documents aside during one session. A document is set aside when the remote peer refuses it or when it
 * cannot be sent. It is cleared when a unit that carried it is acknowledged without a refusal.
 *
 * <p>When the list may be incomplete, because it overflowed or a REFUSED was lost, the next session refuses the resume token. The
 * reconciliation that follows sends all that the remote peer lacks, so each refusal is reported again. Loop only.
 */
final class OutgoingSetAside {
    /** In place of a lane: a CUT has closed the unit that carries the document. */
    private static final int CLOSED = -1;

    private final SyncHost host;
    private final SessionContext session;
    private final RemotePeer partner;
    private final SetAsideLedger ledger;

    /** Listed documents that are in flight again, each with its lane. */
    private final SortedMap<DocumentKey, Integer> inFlight = new TreeMap<>();

    private final List<DocumentKey> passedOver = new ArrayList<>();

    /** The list as the remote peer knows it. */
    private SetAsideList announced = SetAsideList.EMPTY;

    /** The number of its last REFUSED, as the remote peer states it before RESUME. */
    private long statedReport;

    /** Whether this session's reconciliation will have found all unlisted documents when it ends. */
    private boolean isFindingUnlisted;

    OutgoingSetAside(SyncHost host, SessionContext session, RemotePeer partner) {
        this.host = host;
        this.session = session;
        this.partner = partner;
        this.ledger = host.setAside(partner);
    }

    private SetAsideList list() {
        return ledger.current().outgoing();
    }

    boolean isListed(DocumentKey key) {
        return list().contains(key);
    }

    private void update(SetAsideList list) {
        ledger.update(ledger.current().withOutgoing(list));
    }

    // ---- the start of a session

    void stated(long report) {
        statedReport = report;
    }

    /** Handles RESUME. Returns whether the resume token must be refused. */
    boolean resume() {
        if (statedReport != 0 && statedReport != ledger.current().heardReport()) {
            update(list().withUnlisted(ledger.acknowledged()));
        }
        ledger.update(ledger.current().withHeardReport(statedReport));
        isFindingUnlisted = list().hasUnlisted();
        return isFindingUnlisted;
    }

    /** Clears the documents of collections that the remote peer wants no more, and returns the others for a retry. */
    List<DocumentKey> retries(Predicate<String> isWanted) {
        update(list().without(list().documents().keySet().stream()
                .filter(key -> !isWanted.test(key.collection()))
                .toList()));
        announce();
        return List.copyOf(list().documents().keySet());
    }

    // ---- setting aside

    /**
     * Handles a REFUSED.
     *
     * @return the documents that have changed since the last CUT, which deserve a retry
     */
    List<DocumentKey> on(Message.Refused refused, long lastCut) {
        SortedMap<DocumentKey, SetAsideList.Entry> entries = new TreeMap<>();
        List<DocumentKey> changed = new ArrayList<>();
        try (Published now = host.published()) {
            for (Message.Refusal refusal : refused.documents()) {
                Record record = refusal.reason().outlivesEviction()
                        ? now.recordOrRetained(refusal.key())
                        : now.record(refusal.key());
                if (record != null) {
                    entries.put(refusal.key(), entry(refusal.reason(), record));
                    if (record.commit() > lastCut) {
                        changed.add(refusal.key());
                    }
                }
            }
        }
        add(entries, refused.isTruncated());
        ledger.update(ledger.current().withHeardReport(refused.report()));
        ledger.refusedAsMisdated(refused.documents().stream()
                .filter(refusal -> refusal.reason() == SetAsideReason.CLOCK)
                .toList());
        return changed;
    }

    /** The record cannot be sent. The remote peer will never tell us, so the note is written at once. */
    void unsendable(Record record, SetAsideReason reason) {
        add(Collections.singletonMap(record.key(), entry(reason, record)), false);
        ledger.save();
    }

    private SetAsideList.Entry entry(SetAsideReason reason, Record record) {
        return new SetAsideList.Entry(reason, Math.min(ledger.acknowledged(), record.commit() - 1));
    }

    private void add(Map<DocumentKey, SetAsideList.Entry> entries, boolean areThereMore) {
        entries.keySet().forEach(key -> inFlight.remove(key));
        SetAsideList list = list().with(entries);
        if (areThereMore) {
            // A unit of a backfill may have carried documents of any commit, and the truncated report does not name
            // them.
            list = list.withUnlisted(Math.min(ledger.acknowledged(), list.leastMark()));
            inFlight.clear();
        }
        isFindingUnlisted &= !areThereMore && list.documents().keySet().containsAll(entries.keySet());
        update(list);
        announce();
    }

    // ---- clearing

    /** An entry of the document was written to a lane. */
    void sent(DocumentKey key, int lane) {
        if (list().contains(key)) {
            inFlight.put(key, lane);
        }
    }

    /** The document was evicted here, and may be retained. */
    void missing(DocumentKey key) {
        if (list().contains(key)) {
            try (Published now = host.published()) {
                if (list().isGone(key, now)) {
                    passedOver(key);
                }
            }
        }
    }

    /** The document is gone here, or the remote peer may not have it. */
    void passedOver(DocumentKey key) {
        if (list().contains(key)) {
            // Each update copies the list, so those of one run are cleared together.
            if (passedOver.isEmpty()) {
                host.env().timers().after(0, () -> session.event(this::clearPassedOver));
            }
            passedOver.add(key);
        }
    }

    private void clearPassedOver() {
        update(list().without(passedOver));
        passedOver.clear();
        announce();
    }

    void cut(int lane) {
        inFlight.replaceAll((key, itsLane) -> itsLane == lane ? CLOSED : itsLane);
    }

    /** @param isCaughtUp whether the remote peer has completed all its queries */
    void acknowledged(boolean isCaughtUp) {
        if (!inFlight.isEmpty()) {
            List<DocumentKey> accepted = inFlight.keySet().stream()
                    .filter(key -> Integer.valueOf(CLOSED).equals(inFlight.get(key)))
                    .toList();
            accepted.forEach(key -> inFlight.remove(key));
            update(list().without(accepted));
        }
        if (isFindingUnlisted && isCaughtUp) {
            isFindingUnlisted = false;
            update(list().withoutUnlisted());
        }
        announce();
    }

    /** Tells the remote peer how the list has changed, and starts a new session once there is room for unlisted documents. */
    void announce() {
        SetAsideList before = announced;
        SetAsideList now = list();
        if (now.equals(before)) {
            return;
        }
        announced = now;
        List<DocumentKey> cleared = before.documents().keySet().stream()
                .filter(key -> !now.contains(key))
                .toList();
        if (partner.reportsRefusals()) {
            send(new Message.SetAside(null, cleared));
            for (SetAsideReason reason : SetAsideReason.values()) {
                send(new Message.SetAside(reason, addedFor(reason, before, now)));
            }
        }
        if (!cleared.isEmpty() && now.hasUnlisted() && !isFindingUnlisted && now.isHalfEmpty()) {
            // From a timer, since the session must outlive the message that it is handling.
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
