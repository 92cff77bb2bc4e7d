package io.ibid.core.sync.receive;

import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.Record;
import io.ibid.core.store.record.VersionSignature;
import io.ibid.core.sync.context.SyncConfig;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Limits;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Grants the sender credit as its changes are staged: always on the live lane, and on backfill lanes only while the
 * {@link StagingQuota} allows it. Ends a session whose live lane fills the quota without a CUT. Loop only.
 */
final class FlowControl {
    private static final Logger log = Logs.of(FlowControl.class);

    private static final long POLL_MS = 1_000;
    private static final long NOT_HOGGING = Long.MAX_VALUE;

    private final ReceiveContext context;
    private final ReceiveLanes lanes;
    private final UnitApplier unit;
    private final ReusableSegments reusable;
    private final StagingQuota quota;
    private final EarlyVerification verification;

    /** The monotonic time since which the live lane has occupied a full quota without a CUT. */
    private long hoggingSinceMs = NOT_HOGGING;

    private boolean hasLoggedPause;
    private Timers.@Nullable Timer poll;

    FlowControl(ReceiveContext context, ReceiveLanes lanes, UnitApplier unit, ReusableSegments reusable) {
        this.reusable = reusable;
        this.context = context;
        this.lanes = lanes;
        this.unit = unit;
        this.quota = context.registry().staging().quota();
        this.verification = new EarlyVerification(context, this::grantCredit);
    }

    /** Called when the entries of a CHUNK are staged. */
    void onStaged(List<Message.Entry> entries) {
        verification.add(entries);
        grantCredit();
    }

    /** Sends the CREDIT messages that are due. Called when changes have arrived or were flushed. */
    void grantCredit() {
        if (quota.isFull()) {
            context.registry().interrupted().discardAll();
            reusable.discard();
        }
        if (overflowsStaging()) {
            disconnect();
            return;
        }
        if (verification.isRunning()) {
            return;
        }
        boolean mayBackfill = mayBackfill();
        for (int lane = 0; lane < (mayBackfill ? Limits.LANES : 1); lane++) {
            long total = lanes.grant(lane);
            if (total > 0) {
                context.session().send(new Message.Credit(lane, total));
            }
        }
        if (poll == null && (!mayBackfill || quota.isFull())) {
            // Other sessions free space without notifying this one.
            poll = context.env().timers().after(POLL_MS, () -> {
                poll = null;
                context.session().event(this::grantCredit);
            });
        }
    }

    private boolean mayBackfill() {
        if (!lanes.hasBackfill() || quota.tryAdmitBackfill(this)) {
            return true;
        }
        context.registry().interrupted().discardAll();
        if (quota.tryAdmitBackfill(this)) {
            return true;
        }
        if (!hasLoggedPause) {
            hasLoggedPause = true;
            log.warn(
                    "The backfill from {} is paused until space is free: too much is staged for the {} bytes of staging_bytes_max",
                    context.remote().peerKey(),
                    context.config().stagingBytesMax());
        }
        return false;
    }

    /** Returns whether the unit on the live lane can never be staged, or has kept the quota full for too long. */
    private boolean overflowsStaging() {
        SyncConfig config = context.config();
        long staged = lanes.liveBytes();
        long nowMs = context.monotonicMs();
        // A lane that holds only one credit window is not to blame. Nor is a lane behind a pending CUT, where the
        // sender waits for us.
        boolean isHogging = quota.isFull() && staged > config.creditBytes() && !unit.hasPendingCut();
        hoggingSinceMs = isHogging ? Math.min(hoggingSinceMs, nowMs) : NOT_HOGGING;
        return staged > config.stagingBytesMax() || (isHogging && quota.mustGiveWay(hoggingSinceMs, nowMs));
    }

    /** Ends the session without a penalty. The sender has broken no rule, since it cannot know this peer's setting. */
    private void disconnect() {
        String cause = "a unit of more than " + lanes.liveBytes() + " bytes cannot be staged: staging_bytes_max allows "
                + context.config().stagingBytesMax() + " for all remote peers; raise it";
        log.warn("Disconnecting {}: {}", context.remote().peerKey(), cause);
        context.reportError(cause);
        context.session().fail(FaultCode.LIMIT, cause, SyncThreshold.STORAGE_BACKOFF_MS.value());
        // A resumed unit would overflow again. A unit that is sent anew may fit, since it holds only the latest
        // versions.
        context.registry().interrupted().discard(context.sender());
    }

    void onUnitAcknowledged() {
        hoggingSinceMs = NOT_HOGGING;
        if (!lanes.hasBackfill()) {
            quota.releasePriority(this);
        }
    }

    void close() {
        quota.releasePriority(this);
        if (poll != null) {
            poll.cancel();
        }
    }

    /**
     * Verifies the signatures of devices' whole entries while they arrive, so that the decision finds them in the verifier's
     * cache and does not hold the write lock for them. It decides nothing. The sender gets no credit while entries wait
     * here, which bounds their number. Loop only.
     */
    private static final class EarlyVerification {
        private final ReceiveContext context;
        private final Runnable onIdle;

        /** The entries that are not verified yet. A worker has the first ones whenever there are any. */
        private List<Message.Entry> unverified = new ArrayList<>();

        EarlyVerification(ReceiveContext context, Runnable onIdle) {
            this.context = context;
            this.onIdle = onIdle;
        }

        boolean isRunning() {
            return !unverified.isEmpty();
        }

        void add(List<Message.Entry> entries) {
            boolean wasRunning = isRunning();
            for (Message.Entry entry : entries) {
                if (entry.signature() != null
                        && !context.remote().isServer()
                        && entry.delta().floor().isEmpty()) {
                    unverified.add(entry);
                }
            }
            if (!wasRunning && isRunning()) {
                start();
            }
        }

        private void start() {
            List<Message.Entry> entries = List.copyOf(unverified);
            List<PeerKey> authorities = context.access().login().authorities();
            Published snapshot = context.published();
            context.scan(
                    snapshot,
                    () -> entries.stream().allMatch(entry -> verify(entry, snapshot, authorities)),
                    ignored -> {
                        unverified = new ArrayList<>(unverified.subList(entries.size(), unverified.size()));
                        if (unverified.isEmpty()) {
                            onIdle.run();
                        } else {
                            start();
                        }
                    });
        }

        /** Runs off the loop. A version that is stored already needs no check. */
        private boolean verify(Message.Entry entry, Published snapshot, List<PeerKey> authorities) {
            Record stored = snapshot.record(entry.key());
            VersionSignature signature = entry.signature();
            return signature == null
                    || (stored != null && entry.delta().vv().isAtMost(stored.vv()))
                    || context.access()
                                    .verifier()
                                    .verify(
                                            authorities,
                                            entry.key(),
                                            signature.signedForm(
                                                    entry.delta().vv(),
                                                    entry.delta().slots()),
                                            signature)
                            != null;
        }
    }
}
