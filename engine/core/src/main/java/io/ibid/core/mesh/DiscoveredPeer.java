package io.ibid.core.mesh;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Randomness;
import io.ibid.core.error.IbidException;
import io.ibid.core.mesh.CandidateStatus.State;
import io.ibid.core.threshold.TransportThreshold;
import java.util.Objects;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * One {@link Candidate}, and what this peer has learned by dialing it. Loop only, except for {@link #status}.
 *
 * <pre>
 * Idle --> Dialing --> Linked
 *  ^          |          |
 *  +----------+----------+
 * </pre>
 */
final class DiscoveredPeer {
    private static final long FIRST_BACKOFF_MS = 250;
    private static final long LONG_OUTAGE_BACKOFF_MS = 30_000;

    private sealed interface Phase {}

    private record Idle(long dueMs) implements Phase {}

    /** The remote peer has not authenticated yet. A link over one of the cancelled transports is no longer wanted. */
    private record Dialing(long sinceMs, Predicate<String> cancelled) implements Phase {}

    private record Linked(long sinceMs) implements Phase {}

    private final PeerKey self;
    private final String source;
    private final Candidate candidate;
    private Phase phase;
    private @Nullable PeerKey key;
    private long edgeHash;
    private String address = "";

    /** The number of consecutive attempts that failed, or whose link did not last. */
    private int failures;

    private @Nullable ConnectionFailure lastFailure;
    private long declinedUntilMs = Long.MIN_VALUE;
    private volatile CandidateStatus status;

    DiscoveredPeer(PeerKey self, String source, Candidate candidate, long nowMs) {
        this.self = self;
        this.source = source;
        this.candidate = candidate;
        this.phase = new Idle(nowMs);
        this.edgeHash = mix(self.hashCode(), candidate.addresses().hashCode());
        this.status = new CandidateStatus(source, candidate, null, State.PENDING, "", null);
        try {
            setKey(PeerKey.parse(candidate.keyPrefix()));
        } catch (IbidException onlyAPrefix) {
            key = null;
        }
    }

    private void setKey(PeerKey known) {
        key = known;
        edgeHash = edgeHash(self, known);
    }

    /**
     * Returns a non-negative pseudo-random number that both ends of a link compute alike. It breaks ties without
     * favoring any peer.
     */
    static long edgeHash(PeerKey a, PeerKey b) {
        return mix(mix(a) + mix(b), 0);
    }

    private static long mix(PeerKey key) {
        long hash = 0;
        for (byte next : key.bytes()) {
            hash = mix(hash, next);
        }
        return hash;
    }

    private static long mix(long a, long b) {
        long bits = (a * 31 + b + 1) * 0x9e3779b97f4a7c15L;
        bits = (bits ^ (bits >>> 32)) * 0xd6e8feb86659fd93L;
        return (bits ^ (bits >>> 32)) & Long.MAX_VALUE;
    }

    /** Completes a key prefix from the presence graph. */
    void resolveKey(MeshTopology topology) {
        PeerKey found = key == null && !candidate.keyPrefix().isEmpty() ? topology.find(candidate.keyPrefix()) : null;
        if (found != null) {
            setKey(found);
        }
    }

    // ---- attempts

    void onDial(long nowMs) {
        phase = new Dialing(nowMs, transport -> false);
    }

    void cancelDial(Predicate<String> transports) {
        if (phase instanceof Dialing dial) {
            phase = new Dialing(dial.sinceMs(), dial.cancelled().or(transports));
        }
    }

    boolean isDialCancelled(String transport) {
        return phase instanceof Dialing dial && dial.cancelled().test(transport);
    }

    void onIdentified(PeerKey peer, String at, long nowMs) {
        phase = new Linked(nowMs);
        setKey(peer);
        address = at;
    }

    /**
     * Backs off exponentially, with jitter. A link that a peer closes soon counts as a failure, so that two peers that
     * disagree cannot flap. A link that worked until it broke starts the backoff over.
     */
    void onEnded(MeshLinks.Outcome outcome, long nowMs, Randomness randomness) {
        boolean hasLasted =
                phase instanceof Linked(long sinceMs) && TransportThreshold.STABLE_LINK_MS.isReachedBy(nowMs - sinceMs);
        failures = hasLasted ? 0 : outcome.hasBroken() ? 1 : failures + 1;
        lastFailure = outcome.failure();
        if (outcome.isDeclined()) {
            declinedUntilMs = nowMs + TransportThreshold.DECLINED_MS.value();
        }
        long delayMs = backoffMs();
        phase = new Idle(nowMs + Math.max(outcome.retryAfterMs(), delayMs - randomness.below(delayMs / 4 + 1)));
    }

    void abortAttempt(long nowMs, Randomness randomness) {
        if (!(phase instanceof Idle)) {
            ConnectionFailure failure = new ConnectionFailure(ConnectionFailure.Kind.CLOSED, "the heap was full");
            onEnded(new MeshLinks.Outcome(failure, false, 0), nowMs, randomness);
        }
    }

    /** Returns the backoff. Most outages are short, so its cap is low at first. */
    private long backoffMs() {
        long doubledMs = failures == 0 ? 0 : FIRST_BACKOFF_MS << Math.min(failures - 1, Short.SIZE);
        return TransportThreshold.SHORT_OUTAGE_FAILURES.isExceededBy(failures)
                ? LONG_OUTAGE_BACKOFF_MS
                : TransportThreshold.SHORT_BACKOFF_MS.cap(doubledMs);
    }

    /** Resets the backoff and clears the failed dials, because their cause may be gone. */
    void resetBackoff(long nowMs) {
        failures = 0;
        lastFailure = null;
        declinedUntilMs = Long.MIN_VALUE;
        if (phase instanceof Idle) {
            phase = new Idle(nowMs);
        }
    }

    // ---- state

    String source() {
        return source;
    }

    Candidate candidate() {
        return candidate;
    }

    @Nullable
    PeerKey key() {
        return key;
    }

    long edgeHash() {
        return edgeHash;
    }

    int failures() {
        return failures;
    }

    @Nullable
    ConnectionFailure lastFailure() {
        return lastFailure;
    }

    /**
     * Returns the time from which the peer may be dialed; {@link Long#MAX_VALUE} during an attempt, and for this peer
     * itself.
     */
    long dueMs() {
        return phase instanceof Idle(long dueMs) && !self.equals(key) ? dueMs : Long.MAX_VALUE;
    }

    boolean isDialing() {
        return phase instanceof Dialing;
    }

    /** Returns the time at which the pending dial began, or {@link Long#MIN_VALUE} if there is none. */
    long dialingSinceMs() {
        return phase instanceof Dialing dial ? dial.sinceMs() : Long.MIN_VALUE;
    }

    /** Returns whether the peer has recently rejected or closed a link for which it had no capacity or no use. */
    boolean hasDeclined(long nowMs) {
        return declinedUntilMs != Long.MIN_VALUE && !TransportThreshold.DECLINED_MS.observe(nowMs >= declinedUntilMs);
    }

    long declinedUntilMs() {
        return declinedUntilMs;
    }

    /** Any thread. */
    CandidateStatus status() {
        return status;
    }

    /**
     * @param place the peer's place in the mesh: CONNECTED, RELAYED, PENDING, or AT_CAPACITY if this peer has no
     *     capacity for it
     */
    void publishStatus(State place) {
        State state = self.equals(key) ? State.SELF : place == State.PENDING ? stateOfFailure() : place;
        ConnectionFailure failure = state == State.CONNECTED ? null : lastFailure;
        CandidateStatus before = status;
        if (before.state() != state
                || !Objects.equals(before.peer(), key)
                || !Objects.equals(before.failure(), failure)
                || !before.address().equals(address)) {
            status = new CandidateStatus(source, candidate, key, state, address, failure);
        }
    }

    private State stateOfFailure() {
        if (lastFailure == null) {
            return State.PENDING;
        }
        return switch (lastFailure.kind()) {
            case AT_CAPACITY -> State.AT_CAPACITY;
            case OTHER_SYNC_GROUP -> State.OTHER_GROUP;
            default -> lastFailure.isUnreachable() ? State.UNREACHABLE : State.REJECTED;
        };
    }
}
