package io.ibid.core.sync.send;

import io.ibid.core.error.Ablation;
import io.ibid.core.store.Commit;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.sync.shared.SessionContext;
import io.ibid.core.sync.shared.SyncHost;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Moves a supplier's lanes on, a piece of each at a time and the live one first, and closes units with a CUT.
 *
 * <p>Each run reads at most one chunk's worth of documents for a lane and then lets others have the loop. A document that changes behind the
 * cursor moves ahead of it, so no snapshot is kept; the last run before a CUT reads the documents and the number of the CUT in one
 * snapshot.
 *
 * <p>Nothing is debounced: the first change after a silence leaves at once. While a CUT is unanswered the changes gather (their units get as
 * large as the partner's disk is slow), and after the batch window they are staged ahead. Loop only.
 */
final class SendPump {
    private final SyncHost host;
    private final SessionContext session;
    private final StoreId partner;
    private final RemoteSubscriptions queries;
    private final SendLanes lanes;
    private final RetainedOffers retained;
    private final SendUnit unit;
    private final SendProgress progress;
    private final Supplier<SortedMap<String, Long>> newTags;
    private final Backlog backlog;
    private final HeldInquiry inquiry;
    private final Alarm alarm;
    private final Pacer pace = new Pacer(SyncThreshold.LINK_QUEUE_BYTES.value());
    private boolean isRunning;
    private boolean isScheduled;
    /** Whether there is something to do once the link has sent what waits. */
    private boolean waitsForLink;

    /** @param newTags what the partner does not know of the filter yet; asked for once each time */
    SendPump(
            SyncHost host,
            SessionContext session,
            StoreId partner,
            RemoteSubscriptions queries,
            SendLanes lanes,
            RetainedOffers retained,
            SendUnit unit,
            SendProgress progress,
            Supplier<SortedMap<String, Long>> newTags) {
        this.host = host;
        this.session = session;
        this.partner = partner;
        this.queries = queries;
        this.lanes = lanes;
        this.retained = retained;
        this.unit = unit;
        this.progress = progress;
        this.newTags = newTags;
        this.backlog = new Backlog(lanes, host.ablation().has(Ablation.Switch.NODEPART));
        this.inquiry = new HeldInquiry(session, host.env().timers());
        this.alarm = new Alarm(host.env().clock(), host.env().timers(), this::wake);
    }

    /**
     * The partner has said where it stands. What an earlier session has brought from it is waited for: it may have evicted that since, and
     * takes the first CUT as word that this was dealt with.
     */
    void begin() {
        if (host.downloads().isApplying(partner)) {
            host.writer().submit(head -> Change.NOTHING, afterAllBefore -> session.event(this::start));
        } else {
            start();
        }
    }

    private void start() {
        try (Published published = host.published()) {
            queries.begin(published.commitId());
        }
        isRunning = true;
        wake();
    }

    /** Does some work soon. Whoever ends a reason to wait calls this. */
    void wake() {
        if (isRunning && !session.isEnded() && !isScheduled) {
            isScheduled = true;
            host.env().timers().after(0, () -> {
                isScheduled = false;
                session.event(this::run);
            });
        }
    }

    /** A commit was published. */
    void onCommit(Commit commit) {
        backlog.add(commit);
        wake();
    }

    void on(Message.Held answer) {
        inquiry.on(answer);
        wake();
    }

    private void run() {
        if (backlog.isOverrun()) {
            // The next session reads each document once, and asks what is held instead of watching it leave.
            session.fail(
                    FaultCode.BUSY,
                    "more than " + SyncThreshold.BACKLOG_COMMITS.value() + " commits wait to be looked at");
        } else if (!backlog.isEmpty() && backedUpLanes().isEmpty()) {
            backlog.look();
            wake();
        } else if (!SyncThreshold.LINK_QUEUE_BYTES.isExceededBy(session.queuedBytes())) {
            try (Published snapshot = host.published()) {
                if (backlog.isEmpty()) {
                    advance(snapshot);
                } else {
                    sendDeparted(snapshot);
                }
            }
        } else {
            waitsForLink = true;
        }
    }

    private List<SendLane> backedUpLanes() {
        return lanes.all().stream().filter(lane -> lane.cursor().isBackedUp()).toList();
    }

    /** A large commit can take any number of documents out of a query. They are sent as they are found, to bound the memory. */
    private void sendDeparted(Published snapshot) {
        for (SendLane lane : backedUpLanes()) {
            if (lane.sendOutOfTurn(snapshot)) {
                wake();
            }
        }
    }

    /** The link has sent all that waited. */
    void drained() {
        pace.drained(now());
        if (waitsForLink) {
            waitsForLink = false;
            wake();
        }
    }

    private void advance(Published snapshot) {
        boolean hasRoom = pace.hasRoom(session.queuedBytes(), now());
        waitsForLink |= !hasRoom;
        long waitMs = unit.isUnanswered() ? unit.lastCutAtMs() + host.config().batchWindowMs() - now() : 0;
        if (waitMs > 0) {
            alarm.after(waitMs); // or until the answer
        }
        boolean areRetainedOffered = waitMs <= 0 && retained.gather(snapshot);
        if (waitMs <= 0 && !areRetainedOffered && !lanes.live().stream().isFull()) {
            wake(); // else the live lane wakes us once it has sent
        }
        for (SendLane lane : lanes.all()) {
            if (lane == lanes.live() ? waitMs > 0 : !hasRoom) {
                lane.rest();
            } else if (lane.advance(snapshot)) {
                wake();
            }
        }
        if (unit.isUnanswered() || inquiry.isOpen()) {
            return;
        }
        Optional<SendLane> asking =
                lanes.all().stream().filter(SendLane::hasQuestion).findFirst();
        if (asking.isPresent()) {
            inquiry.ask(asking.get());
        } else if ((lanes.live().isCaughtUp() || isSplit()) && areRetainedOffered && !isWithheld()) {
            finish(snapshot);
        }
    }

    /** What the design does not do: closes a backfill without waiting for the live lane. */
    private boolean isSplit() {
        return host.ablation().has(Ablation.Switch.SPLITBACKFILL)
                && lanes.backfills().stream().anyMatch(SendLane::isCaughtUp);
    }

    /** Whether this database shows something now without what it depends on, which a unit would pass on. */
    private boolean isWithheld() {
        return host.downloads().preview().withholdsFrom(partner, lanes::concern)
                && !host.ablation().has(Ablation.Switch.DIRTYCUT);
    }

    /** The live lane has everything up to the head: closes the unit, now or at the next heartbeat, and with it a backfill that is as far. */
    private void finish(Published snapshot) {
        long at = snapshot.commitId();
        SendStream live = lanes.live().stream();
        SendLane backfill = lanes.backfills().stream()
                .filter(lane -> lane.isCaughtUp() && lane.stream().flush(snapshot))
                .findFirst()
                .orElse(null);
        if (backfill == null && lanes.areAllBehind()) {
            return; // what the partner would get now, it would get without what that depends on
        }
        boolean isEmpty = !unit.hasContent(live.sequence()) && live.isEmpty() && !live.needsAnswer();
        if (backfill == null && isEmpty && !isAwaited(at)) {
            long waitMs = unit.emptyWaitMs(at, progress.isForeignAfter(unit.lastCut()), now());
            if (waitMs != 0) {
                if (waitMs > 0) {
                    alarm.after(waitMs);
                }
                return;
            }
        }
        if (live.flush(snapshot)) { // else CREDIT wakes us
            cut(at, snapshot.chainTail(at).orElseThrow(), backfill);
        }
    }

    /** Whether the partner waits to hear that new queries are complete, or has no place to come back to yet. */
    private boolean isAwaited(long at) {
        LaneSubscriptions interest = lanes.live().interest();
        return interest.isIncomplete() || (unit.lastCut() == 0 && at > 0 && interest.size() > 0);
    }

    private void cut(long at, int tail, @Nullable SendLane backfill) {
        SendLane live = lanes.live();
        Message.Cut cut = new Message.Cut(
                at,
                tail,
                backfill == null ? 0 : backfill.number(),
                live.stream().sequence(),
                backfill == null ? 0 : backfill.stream().sequence(),
                queries.revision(),
                lanes.evictions().seen(),
                newTags.get());
        session.send(cut);
        unit.cut(cut, now());
        retained.cut();
        progress.cut(live.interest().isReopened(), false);
        if (backfill != null) {
            progress.cut(backfill.interest().isReopened(), true);
            lanes.join(backfill);
        }
        live.cut(at);
    }

    private long now() {
        return host.env().clock().monotonicMs();
    }

    /** The dictionaries may start again only between two streams. */
    boolean isQuiet() {
        return lanes.areEmpty() && SyncThreshold.IDLE_DICTIONARY_MS.isExceededBy(now() - unit.lastCutAtMs());
    }

    void close() {
        alarm.cancel();
        backlog.close();
    }
}
