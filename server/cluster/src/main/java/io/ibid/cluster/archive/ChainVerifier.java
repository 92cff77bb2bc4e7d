package io.ibid.cluster.archive;

import io.ibid.core.env.Backoff;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.server.database.DatabaseArchive;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.TimeUnit;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Reads back the chain of one database's newest state, after the start and then once in each base interval. It records
 * damage in the {@link VerificationLog}, which makes the {@link Shipper} begin a new base. Confined to the upkeep thread,
 * but any thread may call {@link #status}.
 */
final class ChainVerifier {
    private static final Logger LOG = LoggerFactory.getLogger(ChainVerifier.class);

    /** Providers charge for downloads, so a larger base is read only once in {@link #LARGE_BASE_INTERVAL_US}. */
    static final long LARGE_BASE_BYTES = 256L << 20;

    static final long LARGE_BASE_INTERVAL_US = TimeUnit.DAYS.toMicros(7);

    private static final long RETRY_MS = TimeUnit.MINUTES.toMillis(1);
    private static final long MIN_PATIENCE_MS = TimeUnit.MINUTES.toMillis(10);

    /** @param suspected the damage that an earlier run has recorded in this chain; null for the newest chain */
    private record Pass(
            ChainEnd chain, VerificationLog.@Nullable Damage suspected, boolean readsLargeBase, ChainReading reading) {}

    private final ArchiveSession session;
    private final DatabaseFiles files;
    private final VerificationLog log;
    private final Supplier<@Nullable ChainEnd> newest;
    private final BooleanSupplier isCancelled;

    /** The damage from earlier runs that is not read again yet. The operator may have put the object back. */
    private final Deque<VerificationLog.Damage> inherited;

    private @Nullable Pass pass;
    private long requests;
    private final Backoff backoff = new Backoff(RETRY_MS, delayMs -> Math.min(delayMs, intervalMs()));

    // These times are readings of the monotonic clock.
    private final Map<VerificationLog.Damage, Long> expiryCheckDueMs = new HashMap<>();
    private long dueMs = ArchiveClock.monotonicMs();
    private long notBeforeMs = dueMs;
    private volatile long intactMs = dueMs;

    private volatile @Nullable String failure;

    /** @param newest returns null while the database has no complete base */
    ChainVerifier(
            ArchiveSession session,
            DatabaseKey database,
            VerificationLog log,
            Supplier<@Nullable ChainEnd> newest,
            BooleanSupplier isCancelled) {
        this.session = session;
        this.files = session.destination().filesOf(database, isCancelled);
        this.log = log;
        this.newest = newest;
        this.isCancelled = isCancelled;
        this.inherited = new ArrayDeque<>(log.damages());
    }

    DatabaseArchive.Verification status() {
        boolean isOverdue = ArchiveClock.monotonicMs() - intactMs > Math.max(MIN_PATIENCE_MS, 3 * intervalMs());
        return new DatabaseArchive.Verification(
                log.verified(),
                log.damages().stream().map(VerificationLog.Damage::problem).toList(),
                isOverdue,
                failure);
    }

    private long intervalMs() {
        return TimeUnit.MICROSECONDS.toMillis(session.settings().baseIntervalUs());
    }

    boolean isReading() {
        return pass != null;
    }

    boolean isDue() {
        long nowMs = ArchiveClock.monotonicMs();
        return nowMs >= notBeforeMs && newest.get() != null && (nowMs >= dueMs || !inherited.isEmpty());
    }

    /** Returns roughly how many requests the passes have needed since the last call. */
    long takeRequests() {
        long taken = requests;
        requests = 0;
        return taken;
    }

    /** Begins or continues a pass, and returns at its end or soon after a reading of the monotonic clock. */
    void work(long untilMs) {
        try {
            read(untilMs);
        } catch (RuntimeException | OutOfMemoryError e) {
            endPass();
            notBeforeMs = ArchiveClock.monotonicMs() + backoff.nextDelayMs();
            report(e);
        }
    }

    private void read(long untilMs) {
        Pass current = pass;
        VerificationLog.Damage suspected =
                current != null ? current.suspected() : ArchiveClock.monotonicMs() < dueMs ? inherited.peek() : null;
        ChainEnd chain = current != null ? current.chain() : suspected != null ? suspected.chain() : newest.get();
        if (chain == null) {
            return;
        }
        try {
            current = current != null ? current : begin(chain, suspected);
            pass = current;
            while (current.reading().advance()) {
                if (ArchiveClock.monotonicMs() >= untilMs) {
                    return;
                }
            }
            onIntact(current);
        } catch (IbidException e) {
            onDamaged(chain, suspected, ChainCheck.damageIn(e));
        }
        endPass();
        inherited.remove(suspected);
        backoff.reset();
        failure = null;
    }

    private Pass begin(ChainEnd end, VerificationLog.@Nullable Damage suspected) {
        ChainCheck.Chain chain = ChainCheck.list(files, end.generation(), end.write());
        long bytes = chain.base().bytes();
        boolean readsBase =
                suspected != null || isBaseDue(bytes, session.clock().nowUs() - log.largeBaseReadUs());
        requests += 2L * chain.descriptors()
                + 1
                + chain.segments().size()
                + (readsBase ? chain.base().parts() : 0);
        return new Pass(
                end,
                suspected,
                readsBase && bytes > LARGE_BASE_BYTES,
                new ChainReading(files.files(), chain, readsBase));
    }

    /** @param sinceLargeBaseUs the time since a large base was read; negative if the clock was ahead then */
    static boolean isBaseDue(long bytes, long sinceLargeBaseUs) {
        return bytes <= LARGE_BASE_BYTES || Math.abs(sinceLargeBaseUs) >= LARGE_BASE_INTERVAL_US;
    }

    private void onIntact(Pass ended) {
        if (ended.suspected() != null) {
            log.remove(ended.suspected());
        } else {
            log.onVerified(session.clock().nowUs(), ended.readsLargeBase());
            intactMs = ArchiveClock.monotonicMs();
            dueMs = intactMs + intervalMs();
        }
    }

    private void onDamaged(ChainEnd chain, VerificationLog.@Nullable Damage suspected, String problem) {
        claim();
        if (suspected != null) {
            if (files.isGone(chain.generation())) {
                log.remove(suspected);
            }
            return;
        }
        ChainEnd present = newest.get();
        boolean isReplaced = present != null && !present.base().equals(chain.base());
        if (!isReplaced || !files.isGone(chain.base())) { // else the retention has overtaken the pass
            log.add(new VerificationLog.Damage(chain, problem));
        }
        // The new base is read back too. A store that damages every base must not cause an endless stream of them.
        notBeforeMs = ArchiveClock.monotonicMs() + upkeepIntervalMs();
    }

    /** Drops the damage that the retention has deleted. Makes no request unless the archive is damaged. */
    void dropExpiredDamage() {
        long nowMs = ArchiveClock.monotonicMs();
        expiryCheckDueMs.keySet().retainAll(log.damages());
        for (VerificationLog.Damage damage : log.damages()) {
            // Within the retention, a generation that is gone is itself a loss.
            long waitMs = inherited.contains(damage)
                    ? upkeepIntervalMs()
                    : session.settings().retention().toMillis();
            if (expiryCheckDueMs.computeIfAbsent(damage, found -> nowMs + waitMs) <= nowMs) {
                expiryCheckDueMs.put(damage, nowMs + upkeepIntervalMs());
                dropIfGone(damage);
            }
        }
    }

    private void dropIfGone(VerificationLog.Damage damage) {
        try {
            if (files.isGone(damage.chain().generation())) {
                claim();
                log.remove(damage);
            }
        } catch (RuntimeException e) {
            report(e);
        }
    }

    private long upkeepIntervalMs() {
        return TimeUnit.MICROSECONDS.toMillis(session.settings().upkeepIntervalUs());
    }

    /** Fails if the disk is only unmounted, which loses nothing. */
    private void claim() {
        session.destination().claim(session.marker(), isCancelled);
    }

    private void report(Throwable cause) {
        if (!(cause instanceof IbidException known && known.code() == ErrorCode.STORE_CLOSED)) {
            failure = cause instanceof IbidException ? cause.getMessage() : cause.toString();
            LOG.warn(
                    "Verifying the archive of the database {} has failed, and will be retried: {}",
                    files.id(),
                    failure);
        }
    }

    /** Ends the downloads. */
    void endPass() {
        if (pass != null) {
            pass.reading().close();
            pass = null;
        }
    }
}
