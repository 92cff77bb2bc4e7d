package io.ibid.cluster.archive;

import java.time.Instant;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.TimeUnit;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Runs the {@link ChainVerifier}s of a server one at a time, in slices, so that the retention and the checks of chains get
 * their turns. Confined to the upkeep thread.
 */
final class VerificationSchedule {
    /** The time between two slices. */
    static final long TICK_MS = 250;

    private static final long SLICE_MS = 1_000;

    /** With more databases, a store that charges for requests gets one in {@link #MS_PER_REQUEST}, on average. */
    static final int UNPACED_DATABASES = 8;

    private static final long MS_PER_REQUEST = 30_000;

    private final ArchiveSettings settings;
    private final Destination destination;
    private final Supplier<List<ChainVerifier>> verifiers;

    private @Nullable ChainVerifier current;
    private long pausedUntilMs = ArchiveClock.monotonicMs();

    /** @param verifiers those of the open databases, the main one first */
    VerificationSchedule(ArchiveSettings settings, Destination destination, Supplier<List<ChainVerifier>> verifiers) {
        this.settings = settings;
        this.destination = destination;
        this.verifiers = verifiers;
    }

    void tick() {
        List<ChainVerifier> all = verifiers.get();
        all.forEach(ChainVerifier::dropExpiredDamage);
        if (current != null && !all.contains(current)) {
            close();
        }
        long untilMs = ArchiveClock.monotonicMs() + SLICE_MS;
        while (ArchiveClock.monotonicMs() < untilMs) {
            ChainVerifier verifier = current != null ? current : next(all);
            if (verifier == null) {
                return;
            }
            verifier.work(untilMs);
            current = verifier.isReading() ? verifier : null;
            if (current == null && destination.isBilled()) {
                long intervalMs = TimeUnit.MICROSECONDS.toMillis(settings.baseIntervalUs());
                pausedUntilMs = ArchiveClock.monotonicMs() + pauseMs(verifier.takeRequests(), all.size(), intervalMs);
            }
        }
    }

    /** Returns the pause after a pass. It is short enough for every database to have its turn within the interval. */
    static long pauseMs(long requests, int databases, long intervalMs) {
        return databases <= UNPACED_DATABASES ? 0 : Math.min(requests * MS_PER_REQUEST, intervalMs / databases);
    }

    /** Every restore needs the main database. Of the others, the one that was verified longest ago is next. */
    private @Nullable ChainVerifier next(List<ChainVerifier> all) {
        if (all.isEmpty() || destination.outage() != null) {
            return null;
        }
        if (all.getFirst().isDue()) {
            return all.getFirst();
        }
        return ArchiveClock.monotonicMs() < pausedUntilMs
                ? null
                : all.stream()
                        .filter(ChainVerifier::isDue)
                        .min(Comparator.comparing(verifier ->
                                Objects.requireNonNullElse(verifier.status().time(), Instant.MIN)))
                        .orElse(null);
    }

    /** Ends the pass in flight. */
    void close() {
        if (current != null) {
            current.endPass();
            current = null;
        }
    }
}
