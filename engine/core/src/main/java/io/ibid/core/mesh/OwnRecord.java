package io.ibid.core.mesh;

import io.ibid.core.env.Clock;
import io.ibid.core.env.CoalescingTimer;
import io.ibid.core.env.Env;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Offload;
import io.ibid.core.env.Signatures;
import io.ibid.core.mesh.PeerRecord.Version;
import io.ibid.core.threshold.ChannelThreshold;
import io.ibid.core.threshold.TransportThreshold;
import java.util.function.Function;
import java.util.function.IntSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * This peer's own presence record. It signs a new version after a change, at most once a second. A peer without links
 * signs nothing, since no peer would receive the record. If it returns to the same neighbours, its last record is true
 * again, and they need no new one. Loop only.
 */
final class OwnRecord {
    private static final Logger log = Logs.of(OwnRecord.class);

    /** The total rate of new records that all peers of a mesh with radios may produce. */
    private static final long RADIO_MESH_BYTES_PER_SECOND = 1_500;

    private enum Phase {
        /** Sync has never started, so nothing is signed. */
        UNUSED,
        /** The record is true, or its successor is scheduled. */
        VALID,
        /** This peer has no links, and the record ignores the changes since it lost them. */
        SUSPENDED,
        /**
         * The record is from before a time without links, and no longer true. It is withheld until its successor is
         * signed.
         */
        OUTDATED
    }

    private final Clock clock;
    private final CoalescingTimer updateTimer;
    private final Offload offload;
    private final Signatures signatures;
    private final Function<Version, PeerRecord> current;
    private final IntSupplier peersSharingAirtime;
    private final Runnable onSigned;
    private @Nullable SignedRecord signed;
    private Phase phase = Phase.UNUSED;
    private long epoch;
    private long signedAtMs;
    /** Also true while a record is being signed, so that records are signed in the order of their versions. */
    private boolean isScheduled;

    /**
     * @param current describes this peer as it is now
     * @param peersSharingAirtime the size of the mesh if this peer has a Bluetooth link, and else 0
     */
    OwnRecord(
            Env env,
            Offload offload,
            Function<Version, PeerRecord> current,
            IntSupplier peersSharingAirtime,
            Runnable onSigned) {
        this.peersSharingAirtime = peersSharingAirtime;
        this.clock = env.clock();
        this.updateTimer = new CoalescingTimer(env.timers(), this::update);
        this.offload = offload;
        this.signatures = env.signatures();
        this.current = current;
        this.onSigned = onSigned;
        this.epoch = clock.wallMs();
        this.signedAtMs = clock.monotonicMs() - ChannelThreshold.PRESENCE_OWN_INTERVAL_MS.value();
    }

    /** Returns null until the first record of this epoch is signed, and while the record is withheld. */
    @Nullable
    SignedRecord signed() {
        return phase == Phase.VALID ? signed : null;
    }

    boolean isOlderThan(Version version) {
        return version.isAfter(
                signed == null ? new Version(epoch, -1) : signed.record().version());
    }

    /**
     * Begins an epoch after that of a newer record, which an earlier run of this peer wrote with a clock that was
     * ahead.
     */
    void supersede(Version newer) {
        if (newer.epoch() < Long.MAX_VALUE) {
            epoch = newer.epoch() + 1;
            signed = null;
        }
    }

    /**
     * Drops the present record and one that is being signed, so that neither is sent any more. The next one begins a
     * new epoch.
     */
    void withdraw() {
        supersede(new Version(epoch, 0));
    }

    /** Allows signing. Returns false if it was allowed already. */
    boolean tryBegin() {
        if (phase != Phase.UNUSED) {
            return false;
        }
        phase = Phase.VALID;
        return true;
    }

    /** Handles a new link. It must be called before anything is sent on that link. */
    void onLinkUp() {
        if (phase == Phase.SUSPENDED) {
            boolean isTrue =
                    signed != null && current.apply(signed.record().version()).hasSameFields(signed.record());
            phase = isTrue ? Phase.VALID : Phase.OUTDATED;
        }
    }

    /** Schedules a new version, because the record may have changed. */
    void scheduleUpdate() {
        if (phase != Phase.UNUSED && !isScheduled) {
            isScheduled = true;
            long restMs = ChannelThreshold.PRESENCE_OWN_INTERVAL_MS.value()
                    - ChannelThreshold.PRESENCE_OWN_INTERVAL_MS.cap(clock.monotonicMs() - signedAtMs);
            updateTimer.schedule(Math.max(ChannelThreshold.PRESENCE_BATCH_MS.value(), Math.max(restMs, radioRestMs())));
        }
    }

    /**
     * Returns the pause between two records. Every record crosses every radio. So, as in RTCP, the pause grows with the
     * mesh, and the traffic does not.
     */
    private long radioRestMs() {
        long meshBytes = signed == null ? 0 : (long) signed.size() * peersSharingAirtime.getAsInt();
        long intervalMs = TransportThreshold.PRESENCE_INTERVAL_MS.cap(1_000 * meshBytes / RADIO_MESH_BYTES_PER_SECOND);
        return signedAtMs + intervalMs - clock.monotonicMs();
    }

    private void update() {
        PeerRecord before = signed == null ? null : signed.record();
        PeerRecord now = current.apply(
                new Version(epoch, before == null ? 0 : before.version().sequence() + 1));
        if (before != null && phase != Phase.OUTDATED && (now.hasSameFields(before) || !now.hasLinks())) {
            phase = now.hasSameFields(before) ? Phase.VALID : Phase.SUSPENDED;
            isScheduled = false;
            return;
        }
        SignedRecord[] result = new SignedRecord[1];
        // The first signature of a process takes long.
        offload.run(() -> result[0] = SignedRecord.of(now, signatures), failure -> {
            isScheduled = false;
            signedAtMs = clock.monotonicMs();
            if (failure != null) {
                log.error("Cannot announce this peer to the mesh: signing its presence record failed", failure);
                return;
            }
            if (now.version().epoch() == epoch) {
                signed = result[0];
                phase = Phase.VALID;
                onSigned.run();
            }
            scheduleUpdate(); // for changes made meanwhile
        });
    }
}
