package io.ibid.core.sync.receive;

import io.ibid.core.env.Logs;
import io.ibid.core.store.change.Refusals;
import io.ibid.core.store.image.Acknowledgement;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.context.SessionContext;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.progress.PeerProgress;
import io.ibid.core.sync.setaside.SetAsideList;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.sync.wire.SetAsideReason;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The receiver's half of setting documents aside during one session. It lists the documents that we have refused,
 * reports them to the sender, and knows when a retry can succeed.
 *
 * <p>Reports are numbered, and the number is on disk no later than the resume token that passes the refused changes. So
 * a sender that has missed a report notices that in its next session. Loop only.
 */
final class IncomingSetAside {
    private static final Logger log = Logs.of(IncomingSetAside.class);

    private final ReceiveContext context;
    private final PeerProgress progress;

    /** All refusals of this session; null while there are none, to keep an idle session small. */
    private @Nullable Refusals total;

    IncomingSetAside(ReceiveContext context) {
        this.context = context;
        this.progress = context.progress();
    }

    private SetAsideList list() {
        return progress.setAside().incoming();
    }

    private void setList(SetAsideList list) {
        progress.setSetAside(progress.setAside().withIncoming(list));
    }

    /**
     * Called before RESUME. The sender names all that it has set aside, so our list starts
     * empty.
     */
    void start() {
        setList(SetAsideList.EMPTY);
        try (Published now = context.published()) {
            // A unit whose write was unconfirmed may have been stored after all, and its report was never sent.
            long stored = Acknowledgement.lastRefusalReport(
                    now.image(), context.remote().peerKey().bytes());
            progress.setLastReport(Math.max(progress.lastReport(), stored));
        }
        if (progress.lastReport() != 0) {
            context.session().send(new Message.Refused(progress.lastReport(), false, List.of()));
        }
    }

    /**
     * Returns whether this is the first session after those of release 0.1.0, which had no reports. The sender counts the changes
     * that we refused in those sessions as delivered, and only a reconciliation brings them again. Called once in a
     * session.
     */
    boolean takeUnreported() {
        boolean wasUnreported = progress.setAside().wasUnreported();
        progress.setSetAside(progress.setAside().withReports());
        return wasUnreported;
    }

    /** Returns the number of the next report, for a unit that is about to be decided. */
    long nextReport() {
        return progress.lastReport() + 1;
    }

    /** Returns the write that stores the number of a report. Any thread. */
    static SidePut reportPut(RemotePeer remote, long report) {
        return Acknowledgement.refusalReport(remote.peerKey().bytes(), report);
    }

    Refusals refusals() {
        return total == null ? new Refusals() : total;
    }

    /**
     * Lists and reports the changes that were left out of an applied unit. Called before the unit's ACK, and also when
     * the session has ended meanwhile.
     */
    void report(Refusals refusals, long report) {
        if (refusals.isEmpty()) {
            return;
        }
        count(refusals);
        if (!refusals.needsReport()) {
            return;
        }
        progress.setLastReport(report);
        // A unit that has only queued repairs has not stored the number.
        List<SidePut> puts = List.of(reportPut(context.remote(), report));
        context.host().writer().submit(head -> head.sidePutsOnly(puts), ignored -> {});

        SortedMap<DocumentKey, SetAsideList.Entry> entries = new TreeMap<>();
        List<Message.Refusal> reported = new ArrayList<>();
        refusals.documents().forEach((key, refused) -> {
            SetAsideReason reason = reason(refused.reason());
            entries.put(key, new SetAsideList.Entry(reason, refused.retryAtMs()));
            reported.add(new Message.Refusal(key, reason, refused.heldHlc()));
        });
        SetAsideList list = list().without(entries.keySet()).with(entries);
        setList(refusals.isTruncated() ? list.withUnlisted(SetAsideList.NO_MARK - 1) : list);
        SessionContext session = context.session();
        session.event(() -> session.send(new Message.Refused(report, refusals.isTruncated(), reported)));
    }

    /** Adds the refusals to those of the session, and logs the first one for each reason. */
    private void count(Refusals refusals) {
        Refusals earlier = refusals();
        refusals.examples().forEach((reason, key) -> {
            if (earlier.count(reason) == 0) {
                String text = "refused a change of document " + key.id() + " in " + key.collection()
                        + ", and any like it: " + reason.text();
                log.warn("{}: {}", context.remote().peerKey(), text);
                context.reportError(text);
            }
        });
        earlier.add(refusals);
        total = earlier;
    }

    private static SetAsideReason reason(Refusals.Reason reason) {
        return switch (reason) {
            case CLOCK -> SetAsideReason.CLOCK;
            case PERMISSION -> SetAsideReason.PERMISSION;
            case BOUNDS -> SetAsideReason.BOUNDS;
            case MEMORY -> SetAsideReason.MEMORY;
            case SUBSCRIPTION -> throw new AssertionError("an unwanted document is listed as refused");
        };
    }

    void on(Message.SetAside notice) {
        SetAsideReason reason = notice.reason();
        if (reason == null) {
            setList(list().without(notice.documents()));
        } else {
            SortedMap<DocumentKey, SetAsideList.Entry> entries = new TreeMap<>();
            notice.documents().forEach(key -> entries.put(key, new SetAsideList.Entry(reason, SetAsideList.NO_MARK)));
            if (reason == SetAsideReason.UNKNOWN) {
                // A sender of an earlier release does not know the reason that we have given it.
                entries.keySet().removeAll(list().documents().keySet());
            }
            setList(list().with(entries));
        }
    }

    /** Removes and returns the documents that were refused for lack of a right, and that pass the test. */
    List<DocumentKey> takeForbidden(Predicate<DocumentKey> isPermitted) {
        List<DocumentKey> due = new ArrayList<>();
        list().documents().forEach((key, entry) -> {
            if (entry.reason() == SetAsideReason.PERMISSION && isPermitted.test(key)) {
                due.add(key);
            }
        });
        if (!due.isEmpty()) {
            setList(list().without(due));
        }
        return due;
    }

    /** Removes and returns the documents that are worth a retry now. A new refusal lists them again. */
    List<DocumentKey> takeDue() {
        long nowMs = context.wallMs();
        if (list().leastMark() > nowMs) {
            return List.of();
        }
        List<DocumentKey> due = new ArrayList<>();
        list().documents().forEach((key, entry) -> {
            if (entry.mark() <= nowMs) {
                due.add(key);
            }
        });
        setList(list().without(due));
        return due;
    }
}
