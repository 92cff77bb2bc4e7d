package io.ibid.core.mesh;

import io.ibid.core.env.LinkProfile;
import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.RadioScheduler.Sighting;
import io.ibid.core.threshold.TransportThreshold;
import java.nio.ByteBuffer;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;

/**
 * A device whose advertisement a radio has heard, from then until it is out of range. Loop only, except for
 * {@link #sighting}.
 */
final class HeardDevice {
    private static final int PREFIX_MASK = 0xff_ffff;

    /**
     * A prefix is the second to fifth character of the key in base64, so it ends two bits before the fourth byte does.
     */
    private static final int PREFIX_SHIFT = 2;

    private static final int PREFIX_TEXT_LENGTH = "pkA".length() + 4;
    private static final int WEAK_DBM = -80;

    private final int prefix;
    private final Candidate candidate;
    private volatile Sighting sighting;
    private String handle = "";
    private long handleSeenMs;

    /**
     * The handles whose dial has failed, oldest first. A stranger can replay a token, so another handle replaces such a
     * one.
     */
    private final Deque<String> failedHandles = new ArrayDeque<>();

    /** How long the radio had listened in total when it last noticed the device. */
    private long listenedMs;

    /** The time since which the device has been in range without a link. */
    private long unlinkedSinceMs;

    /** False from a failed dial or a lost link until the next sighting. */
    private boolean isConfirmed;

    HeardDevice(String transport, LinkProfile profile, int prefix, long nowMs) {
        if ((prefix & ~PREFIX_MASK) != 0) {
            throw new IllegalArgumentException("the key prefix " + prefix + " has more than 24 bits");
        }
        byte[] key = ByteBuffer.allocate(PeerKey.LENGTH)
                .putInt(prefix << PREFIX_SHIFT)
                .array();
        String text = PeerKey.of(key).toString().substring(0, PREFIX_TEXT_LENGTH);
        this.prefix = prefix;
        this.candidate = new Candidate(List.of(addressOf(transport, prefix)), text, profile, false);
        this.sighting = new Sighting(addressOf(transport, prefix), text, 0, nowMs, true);
        this.unlinkedSinceMs = nowMs;
    }

    static int prefixOf(PeerKey key) {
        return (ByteBuffer.wrap(key.bytes()).getInt() >>> PREFIX_SHIFT) & PREFIX_MASK;
    }

    static String addressOf(String transport, int prefix) {
        return transport + ":" + Integer.toHexString(prefix + PREFIX_MASK + 1).substring(1);
    }

    void onSeen(String newHandle, int rssi, long nowMs, long radioListenedMs) {
        if (!failedHandles.contains(newHandle)
                || failedHandles.contains(handle)
                || TransportThreshold.FRESH_SIGHTING_MS.isExceededBy(nowMs - handleSeenMs)) {
            handle = newHandle;
            handleSeenMs = nowMs;
        }
        listenedMs = radioListenedMs;
        isConfirmed = true;
        sighting = new Sighting(address(), candidate.keyPrefix(), rssi, nowMs, true);
    }

    /** A link over the radio shows that the device is in range, even if it has stopped advertising. */
    void onLinkAlive(long radioListenedMs) {
        listenedMs = radioListenedMs;
    }

    void onLinkLost(long nowMs) {
        unlinkedSinceMs = nowMs;
        isConfirmed = false;
    }

    void onDialFailed(String dialed) {
        if (failedHandles.contains(dialed)) {
            failedHandles.clear(); // every handle has been tried
        } else if (TransportThreshold.FAILED_HANDLES.isReachedBy(failedHandles.size())) {
            failedHandles.remove();
        }
        failedHandles.add(dialed);
        isConfirmed = false;
    }

    void onOutOfRange() {
        Sighting last = sighting;
        sighting = new Sighting(last.address(), last.keyPrefix(), last.rssi(), last.lastSeenMs(), false);
    }

    /** @param stretch how many times longer than in a continuous scan the next sighting may take */
    boolean isFresh(long nowMs, int stretch) {
        return isConfirmed
                && !TransportThreshold.FRESH_SIGHTING_MS.isExceededBy((nowMs - sighting.lastSeenMs()) / stretch);
    }

    /** Returns the time from which the peer with this prefix may dial the device. */
    long dialableAtMs(int ownPrefix, long nowMs) {
        return ownPrefix < prefix || TransportThreshold.YIELD_MS.isReachedBy(nowMs - unlinkedSinceMs)
                ? nowMs
                : unlinkedSinceMs + TransportThreshold.YIELD_MS.value();
    }

    boolean isWeak() {
        return sighting.rssi() < WEAK_DBM;
    }

    boolean isInRange() {
        return sighting.isInRange();
    }

    long listenedMs() {
        return listenedMs;
    }

    String handle() {
        return handle;
    }

    String address() {
        return sighting.address();
    }

    Candidate candidate() {
        return candidate;
    }

    /** Any thread. */
    Sighting sighting() {
        return sighting;
    }
}
