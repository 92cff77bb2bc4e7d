package io.ibid.core.sync.receive;

import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.image.Acknowledgement;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.peer.SetAsideList;
import io.ibid.core.sync.shared.SessionContext;
import io.ibid.core.sync.shared.SetAsideLedger;
import io.ibid.core.sync.shared.SyncHost;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.SetAsideReason;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The receiver's half of setting documents aside during one session: lists what was refused, reports it to the sender, and knows when
 * asking again can help.
 *
 * <p>Reports are numbered, and the number is on disk no later than the resume token that passes the refused changes. So a sender that
 * has missed a report notices that in its next session. Loop only.
 */
final class IncomingSetAside {
    private final SyncHost host;
    private final SessionContext session;
    private final RemotePeer partner;
    private final SetAsideLedger ledger;

    IncomingSetAside(SyncHost host, SessionContext session, RemotePeer partner) {
        this.host = host;
        this.session = session;
        this.partner = partner;
        this.ledger = host.setAside(partner);
    }

    private SetAsideList list() {
        return ledger.current().incoming();
    }

    private void update(SetAsideList list) {
        ledger.update(ledger.current().withIncoming(list));
    }

    /** Comes before RESUME. A sender that hears of refusals names all that it has set aside, so our list starts empty. */
    void resume() {
        if (partner.reportsRefusals()) {
            update(SetAsideList.EMPTY);
            if (ledger.lastReport() != 0) {
                session.send(new Message.Refused(ledger.lastReport(), false, List.of()));
            }
        }
    }

    /**
     * Whether this is the first session with reports after sessions without. The sender takes for delivered what was refused in those,
     * and only a reconciliation brings it again. Asked once in a session.
     */
    boolean beginsReports() {
        boolean wasUnreported = ledger.current().wasUnreported();
        ledger.update(ledger.current().withUnreported(!partner.reportsRefusals()));
        return wasUnreported && partner.reportsRefusals();
    }

    /** The number of the next report, for a unit that is about to be decided. */
    long nextReport() {
        return ledger.lastReport() + 1;
    }

    /** Stores the number of a report. Any thread. */
    SidePut put(long report) {
        return Acknowledgement.refusalReport(partner.peerKey().bytes(), report);
    }

    /** A unit was applied without these changes. Comes before its ACK, and also when the session has ended meanwhile. */
    void refused(Refusals refusals, long report) {
        if (!refusals.needsReport()) {
            return;
        }
        ledger.setLastReport(report);
        // A unit that made no commit has not stored the number.
        host.writer().submit(head -> head.beside(List.of(put(report))), ignored -> {});

        SortedMap<DocumentKey, SetAsideList.Entry> entries = new TreeMap<>();
        List<Message.Refusal> reported = new ArrayList<>();
        refusals.documents().forEach((key, refused) -> {
            SetAsideReason reason = reason(refused.reason());
            entries.put(key, new SetAsideList.Entry(reason, refused.retryAtMs()));
            reported.add(new Message.Refusal(key, reason, refused.heldHlc()));
        });
        SetAsideList list = list().without(entries.keySet()).with(entries);
        update(refusals.isTruncated() ? list.withUnlisted(SetAsideList.NO_MARK - 1) : list);
        if (partner.reportsRefusals()) {
            session.event(() -> session.send(new Message.Refused(report, refusals.isTruncated(), reported)));
        }
    }

    private static SetAsideReason reason(Refusals.Reason reason) {
        return switch (reason) {
            case CLOCK -> SetAsideReason.CLOCK;
            case PERMISSION -> SetAsideReason.PERMISSION;
            case BOUNDS -> SetAsideReason.BOUNDS;
            case SUBSCRIPTION -> throw new AssertionError("an unwanted document is listed as refused");
        };
    }

    void on(Message.SetAside notice) {
        SetAsideReason reason = notice.reason();
        if (reason == null) {
            update(list().without(notice.documents()));
        } else {
            SortedMap<DocumentKey, SetAsideList.Entry> entries = new TreeMap<>();
            notice.documents().forEach(key -> entries.put(key, new SetAsideList.Entry(reason, SetAsideList.NO_MARK)));
            update(list().with(entries));
        }
    }

    /** Removes and returns the documents that are worth asking for again now. A new refusal lists them again. */
    List<DocumentKey> takeDue() {
        long nowMs = host.env().clock().wallMs();
        if (list().leastMark() > nowMs) {
            return List.of();
        }
        List<DocumentKey> due = new ArrayList<>();
        list().documents().forEach((key, entry) -> {
            if (entry.mark() <= nowMs) {
                due.add(key);
            }
        });
        update(list().without(due));
        return due;
    }

    /** Returns, once, whether documents were refused that neither side has listed. Only a reconciliation finds those. */
    boolean takeUnlisted() {
        boolean hadUnlisted = list().hasUnlisted() && !partner.reportsRefusals();
        if (hadUnlisted) {
            update(list().withoutUnlisted());
        }
        return hadUnlisted;
    }
}
