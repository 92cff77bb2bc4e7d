package io.ibid.core.sync.session;

import io.ibid.core.env.CheckedPhase;
import io.ibid.core.env.Clock;
import io.ibid.core.env.LinkProfile;
import io.ibid.core.sync.wire.Message;
import io.ibid.core.threshold.SyncThreshold;
import java.util.ArrayDeque;
import java.util.Queue;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Paces the bulk data of one link, which is backfills, attachments and large units of the live lane, so that a small
 * change or an ACK never waits long behind it. Loop only.
 *
 * <p>The link's own queue says little, because socket buffers, proxies and radios hide seconds of data. So the pacer
 * keeps a congestion window from end to end. It follows bulk data with PINGs, called probes. The response to a probe
 * shows that the data before it has arrived, and by how much the round trip exceeds that of the empty link. The window
 * is sized to keep this queueing delay at a target, as in TCP Vegas. Only probes change the window, so an idle link
 * keeps it.
 */
final class Pacer {
    private static final long INITIAL_WINDOW_BYTES = 4 << 10;
    private static final long MIN_WINDOW_BYTES = 2 << 10;

    /** The least size of a piece, about one TCP segment. Smaller pieces would spend more than 3% on their headers. */
    private static final int MIN_PIECE_BYTES = 1_440;

    /**
     * The live lane may have this many windows in flight. It then finds capacity while other data fills the window, and
     * a late response does not leave the link idle. No change can overtake the live lane, so a shorter queue would gain
     * little.
     */
    private static final int LIVE_WINDOWS = 4;

    private static final int PROBES_PER_WINDOW = 4;
    private static final long MAX_PROBE_DISTANCE_BYTES = 256 << 10;

    /**
     * A queueing delay below this fraction of the target shows no bottleneck yet, and the window grows by
     * {@link #FAST_GROWTH}.
     */
    private static final int NEGLIGIBLE_DELAY_DIVISOR = 8;

    private static final int FAST_GROWTH = 4;
    private static final long SHRINK_AFTER_MS = 250;

    private enum Phase implements CheckedPhase<Phase> {
        /** The first window is not full yet. A small backfill needs no probe. */
        STARTING,
        /** Bulk data waits until the link is empty, so that the base round trip can be measured. */
        DRAINING,
        /**
         * Bulk data waits for the response to that measurement. Only a radio needs this: it packs a probe with the data
         * behind it.
         */
        MEASURING,
        PACING;

        @Override
        public boolean canBecome(Phase next) {
            return switch (this) {
                case STARTING, PACING -> next == DRAINING;
                case DRAINING -> next == MEASURING || next == PACING;
                case MEASURING -> next == PACING;
            };
        }
    }

    /**
     * @param position {@link #sentBytes} when the probe was sent
     * @param bytesAhead the bulk data that was in flight then
     * @param onResponse runs when the response has arrived
     */
    private record Probe(long payload, long sentAtMs, long position, long bytesAhead, Runnable onResponse) {}

    /** A run of responses whose delay has exceeded the target. */
    private record Lateness(long sinceMs, long bestFittingBytes) {}

    private final Clock clock;

    /**
     * Whether the link is a radio. A radio's route never grows, and a late response has usually waited for the other
     * direction. So its base round trip never rises, and its window at most doubles.
     */
    private final boolean isRadio;

    private final Consumer<Message> out;
    private final Queue<Probe> probes = new ArrayDeque<>(1);
    private Phase phase = Phase.STARTING;

    /** The payloads start far from those of keepalive PINGs, which are times. */
    private long nextPayload = Long.MIN_VALUE;

    // Totals of bulk data. Invariants: arrived <= probed <= sent, and a probe is in flight whenever the allowance is 0.
    private long sentBytes;
    private long probedBytes;
    private long arrivedBytes;

    private long windowBytes = INITIAL_WINDOW_BYTES;

    /** The round trip of the empty link; 0 until it is measured. */
    private long baseMs;

    private long baseMeasuredAtMs;
    private @Nullable Lateness lateness;

    Pacer(Clock clock, LinkProfile profile, Consumer<Message> out) {
        this.isRadio = profile == LinkProfile.BLUETOOTH_LE;
        this.clock = clock;
        this.out = out;
    }

    /** Returns the most bytes that the next piece of bulk data may have; 0 if it must wait. */
    int allowance() {
        return allowanceWithin(windowBytes);
    }

    /** As {@link #allowance}, for the live lane. */
    int liveAllowance() {
        return allowanceWithin(phase == Phase.PACING ? LIVE_WINDOWS * windowBytes : windowBytes);
    }

    private int allowanceWithin(long limitBytes) {
        long capacity = limitBytes - (sentBytes - arrivedBytes);
        if (phase == Phase.DRAINING || phase == Phase.MEASURING || capacity <= 0) {
            return 0;
        }
        long piece = phase == Phase.STARTING ? capacity : Math.min(capacity, windowBytes / PROBES_PER_WINDOW);
        return Math.clamp(piece, MIN_PIECE_BYTES, Integer.MAX_VALUE);
    }

    /** Called after a piece of bulk data was queued. */
    void onSent(int bytes) {
        sentBytes += bytes;
        if (phase == Phase.STARTING && allowance() == 0) {
            phase = phase.transitionTo(Phase.DRAINING, this);
        }
        probeIfDue();
    }

    /** Handles the response to any PING, and returns whether it has made space for bulk data. */
    boolean onResponse(long payload) {
        Probe probe = probes.peek();
        if (probe == null || probe.payload() != payload) {
            return false;
        }
        probes.remove();
        arrivedBytes = probe.position();
        long nowMs = clock.monotonicMs();
        long roundTripMs = Math.max(1, nowMs - probe.sentAtMs());
        baseMs = Math.min(baseMs, roundTripMs);
        resize(probe.bytesAhead(), roundTripMs, nowMs);
        if (phase == Phase.MEASURING) {
            // Bulk data goes next, even if the measurement took so long that another one is due.
            phase = phase.transitionTo(Phase.PACING, this);
        } else if (phase == Phase.PACING && SyncThreshold.PACING_REMEASURE_MS.isReachedBy(nowMs - baseMeasuredAtMs)) {
            phase = phase.transitionTo(Phase.DRAINING, this); // the route may have become longer
        }
        if (phase == Phase.DRAINING && arrivedBytes == sentBytes) {
            measureBase(roundTripMs, nowMs);
        }
        probeIfDue();
        probe.onResponse().run();
        return liveAllowance() > 0;
    }

    /**
     * Resizes the window after the link has carried so many bytes in one round trip. The window becomes the bytes that
     * the link carries in a round trip with the target delay.
     */
    private void resize(long bytes, long roundTripMs, long nowMs) {
        if (bytes == 0) {
            return;
        }
        long targetMs = Math.max(SyncThreshold.PACING_DELAY_MS.value(), baseMs);
        long delayMs = roundTripMs - baseMs;
        long fittingBytes = bytes * (baseMs + targetMs) / roundTripMs;
        if (SyncThreshold.PACING_DELAY_MS.observe(delayMs > targetMs)) {
            shrinkIfLateForLong(fittingBytes, nowMs);
            return;
        }
        lateness = null;
        if (!isRadio && delayMs <= targetMs / NEGLIGIBLE_DELAY_DIVISOR) {
            windowBytes = Math.max(windowBytes, FAST_GROWTH * bytes);
        } else {
            windowBytes = Math.max(windowBytes, Math.min(fittingBytes, 2 * bytes));
        }
    }

    /**
     * Shrinks the window if responses stay late. A busy processor or a short stall also delays some responses, so the
     * best response of a whole period counts.
     */
    private void shrinkIfLateForLong(long fittingBytes, long nowMs) {
        Lateness late = lateness == null
                ? new Lateness(nowMs, fittingBytes)
                : new Lateness(lateness.sinceMs(), Math.max(lateness.bestFittingBytes(), fittingBytes));
        if (nowMs - late.sinceMs() < SHRINK_AFTER_MS) {
            lateness = late;
        } else {
            windowBytes = Math.clamp(late.bestFittingBytes(), MIN_WINDOW_BYTES, windowBytes);
            lateness = null;
        }
    }

    /**
     * Sends a probe over the empty link. It can only lower the base from the last round trip, so a stall does not
     * distort it much.
     */
    private void measureBase(long lastRoundTripMs, long nowMs) {
        baseMs = isRadio && baseMs > 0 ? baseMs : lastRoundTripMs;
        baseMeasuredAtMs = nowMs;
        phase = phase.transitionTo(isRadio ? Phase.MEASURING : Phase.PACING, this);
        probe();
    }

    private void probeIfDue() {
        long unprobed = sentBytes - probedBytes;
        boolean isDue = phase == Phase.PACING
                && unprobed >= Math.min(windowBytes / PROBES_PER_WINDOW, MAX_PROBE_DISTANCE_BYTES);
        if (isDue || (unprobed > 0 && allowance() == 0)) {
            probe();
        }
        if (arrivedBytes > probedBytes || probedBytes > sentBytes) {
            throw new AssertionError("of " + sentBytes + " sent bytes, " + probedBytes + " are probed and "
                    + arrivedBytes + " have arrived: " + this);
        }
        if (probes.isEmpty() && allowance() == 0) {
            throw new AssertionError("no probe will reopen the window: " + this);
        }
    }

    private void probe() {
        probe(() -> {});
    }

    /** Sends a probe now, whether or not one is due. */
    void probe(Runnable onResponse) {
        Probe probe = new Probe(nextPayload++, clock.monotonicMs(), sentBytes, sentBytes - arrivedBytes, onResponse);
        probes.add(probe);
        probedBytes = sentBytes;
        out.accept(Message.Ping.request(probe.payload()));
    }

    @Override
    public String toString() {
        return "pacing=" + phase + " window=" + windowBytes + " in-flight=" + (sentBytes - arrivedBytes) + " base="
                + baseMs + "ms";
    }
}
