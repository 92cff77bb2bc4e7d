package io.ibid.simulation;

import io.ibid.core.attachment.fetch.BlobCodec;
import io.ibid.core.channel.ChannelId;
import io.ibid.simulation.network.VirtualTime;
import java.util.function.BooleanSupplier;
import java.util.function.LongSupplier;

/** Runs the calm phase until the peers are idle, so that the oracles do not look too early. Every wait is bounded. */
final class Quiescence {
    /** The time without progress after which the peers count as idle. */
    static final long QUIET_US = 5_000_000;

    private static final long STAGING_POLL_US = 100_000;

    /** Another device may commit its peer info during the wait for the last one's heartbeat. */
    private static final int LATE_HEARTBEATS = 10;

    private static final long NEVER = Long.MIN_VALUE;

    private final VirtualTime time;
    private final BooleanSupplier isAnythingStaged;
    private final LongSupplier lastBuildStepUs;
    private long lastProgressUs;
    private long lastPeerInfoUs = NEVER;

    /** @param lastBuildStepUs when a peer last built tables. A unit of any size makes one commit, so only that shows its progress */
    Quiescence(VirtualTime time, BooleanSupplier isAnythingStaged, LongSupplier lastBuildStepUs) {
        this.time = time;
        this.isAnythingStaged = isAnythingStaged;
        this.lastBuildStepUs = lastBuildStepUs;
    }

    void onCommit() {
        lastProgressUs = time.nowUs();
    }

    /** The transfer of an attachment commits only at its end, so each piece counts as progress. */
    void onFrame(byte[] frame) {
        if (frame[0] == ChannelId.ATTACHMENTS.number() && frame[ChannelId.HEADER_BYTES] == BlobCodec.DATA) {
            lastProgressUs = time.nowUs();
        }
    }

    /** A device commits its peer info on a timer, however long it has been calm. */
    void onPeerInfo() {
        lastPeerInfoUs = time.nowUs();
    }

    /**
     * Runs while the peers make progress, such as passing on a repair of anti-entropy.
     *
     * @param heartbeatUs how long the empty unit may wait, after which a neighbour acknowledges a peer info
     */
    void await(long overtimeUs, long heartbeatUs) {
        long deadlineUs = time.nowUs() + overtimeUs;
        BooleanSupplier awaitsHeartbeat =
                () -> time.nowUs() < Math.min(lastPeerInfoUs, deadlineUs + LATE_HEARTBEATS * heartbeatUs) + heartbeatUs;
        do {
            // With tiny steps, the tables of each unit take seconds. So the deadline moves once for a peer that builds
            // some.
            while ((time.nowUs() < deadlineUs + (isBuilding() ? overtimeUs : 0) && isActive())
                    || awaitsHeartbeat.getAsBoolean()) {
                time.runUntil(time.nowUs() + QUIET_US);
            }
            finishUnitsInFlight();
        } while (awaitsHeartbeat.getAsBoolean());
    }

    private boolean isActive() {
        return isAnythingStaged.getAsBoolean() || time.nowUs() - lastProgressUs < QUIET_US || isBuilding();
    }

    private boolean isBuilding() {
        return time.nowUs() - lastBuildStepUs.getAsLong() < QUIET_US;
    }

    /**
     * Each round of anti-entropy offers the refused changes again, so the deadline may fall into such a unit. Bytes
     * that stay staged outlast this wait.
     */
    private void finishUnitsInFlight() {
        long deadlineUs = time.nowUs() + QUIET_US;
        while (time.nowUs() < deadlineUs && isAnythingStaged.getAsBoolean()) {
            time.runUntil(time.nowUs() + STAGING_POLL_US);
        }
    }
}
