package io.ibid.core.sync.receive;

import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.shared.SessionContext;
import io.ibid.core.sync.shared.StagingQuota;
import io.ibid.core.sync.shared.SyncHost;
import io.ibid.core.sync.wire.FaultCode;
import io.ibid.core.sync.wire.Limits;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Lets a supplier send more as what has come is put away: of changes always, of downloads only while there is room at all. Whose changes use up the
 * room and do not end is cut. Loop only.
 */
final class FlowControl {
    private static final Logger log = Logs.of(FlowControl.class);

    private static final long LOOK_AGAIN_MS = 1_000;

    private final SyncHost host;
    private final SessionContext session;
    private final RemotePeer partner;
    private final ReceiveLanes lanes;
    private final UnitApplier application;
    private final StagingQuota quota;
    /** Since when changes without an end take room that others lack. */
    private long endlessFromMs = Long.MAX_VALUE;

    private boolean isWaitTold;
    private Timers.@Nullable Timer again;

    FlowControl(
            SyncHost host, SessionContext session, RemotePeer partner, ReceiveLanes lanes, UnitApplier application) {
        this.host = host;
        this.session = session;
        this.partner = partner;
        this.lanes = lanes;
        this.application = application;
        this.quota = host.scratch().quota();
    }

    /** Something has come, or was put away. */
    void look() {
        if (overflowsStaging()) {
            disconnect();
            return;
        }
        boolean mayDownload = mayDownload();
        for (int number = 0; number < (mayDownload ? Limits.LANES : 1); number++) {
            long total = lanes.toGrant(number);
            if (total > 0) {
                session.send(new Message.Credit(number, total));
            }
        }
        if (again == null && (!mayDownload || quota.isFull())) {
            // Others make room, and do not tell.
            again = host.env().timers().after(LOOK_AGAIN_MS, () -> {
                again = null;
                session.event(this::look);
            });
        }
    }

    private boolean mayDownload() {
        if (!lanes.isDownloading() || quota.mayDownload(this)) {
            return true;
        }
        host.downloads().broken().discardAll();
        if (quota.mayDownload(this)) {
            return true;
        }
        if (!isWaitTold) {
            isWaitTold = true;
            log.warn(
                    "a download from {} waits: too much is staged already for the {} bytes that staging_bytes_max allows",
                    partner.peerKey(),
                    host.config().stagingBytesMax());
        }
        return false;
    }

    /** Whether the unit on the live lane can never be staged, or has kept the staging area full for too long. */
    private boolean overflowsStaging() {
        long staged = lanes.liveBytes();
        long nowMs = host.env().clock().monotonicMs();
        // Less than a supplier may send in one go fills nothing, and behind a CUT it waits for us.
        boolean isEndless = quota.isFull() && staged > host.config().creditBytes() && !application.isBusy();
        endlessFromMs = isEndless ? Math.min(endlessFromMs, nowMs) : Long.MAX_VALUE;
        return staged > host.config().stagingBytesMax()
                || (isEndless && SyncThreshold.STAGING_FULL_MS.isReachedBy(nowMs - endlessFromMs));
    }

    /** The sender breaks no rule: it cannot know this peer's setting. */
    private void disconnect() {
        String cause = "a unit of more than " + lanes.liveBytes() + " bytes cannot be staged: staging_bytes_max allows "
                + host.config().stagingBytesMax() + " for all remote peers; raise it";
        log.warn("disconnecting {}: {}", partner.peerKey(), cause);
        host.blamed(partner, cause);
        session.fail(FaultCode.LIMIT, cause, SyncThreshold.STORAGE_BACKOFF_MS.value());
    }

    /** A unit has ended and was applied. */
    void applied() {
        endlessFromMs = Long.MAX_VALUE;
        if (!lanes.isDownloading()) {
            quota.endTurn(this);
        }
    }

    void close() {
        quota.endTurn(this);
        if (again != null) {
            again.cancel();
        }
    }
}
