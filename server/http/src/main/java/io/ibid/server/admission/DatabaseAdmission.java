package io.ibid.server.admission;

import static io.ibid.server.threshold.ServerThreshold.DISK_QUOTA_CHECK_MS;

import io.ibid.core.database.DiskQuota;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.platform.ThreadPool;
import io.ibid.server.database.HostedDatabase;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.LongAdder;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The state of admission control for one database: the operator's current limits, and the counts of rejected requests.
 * Thread-safe.
 */
public final class DatabaseAdmission {
    private static final Logger LOG = LoggerFactory.getLogger(DatabaseAdmission.class);
    private static final String SECTION = "limits";

    /**
     * The pause after a measurement, as a multiple of its duration. So measuring a database with many attachments takes
     * at most a twentieth of one thread's time.
     */
    private static final int REST_PER_MEASUREMENT = 19;

    final WriteScheduler writeScheduler;
    final RequestIds requestIds = new RequestIds();
    final LongAdder rateRejections = new LongAdder();

    private final HostedDatabase database;
    private final ThreadPool diskChecks;
    private final Map<Resource, LongAdder> rejections = new ConcurrentHashMap<>();
    private final AtomicBoolean isCheckingDisk = new AtomicBoolean();
    private final ReentrantLock changes = new ReentrantLock();
    private volatile InForce inForce = new InForce(DatabaseLimits.NONE, null, null);

    /** The limits with their rate limiters. A limiter is null if its rate is not set. */
    record InForce(
            DatabaseLimits limits,
            @Nullable RateLimiter requests,
            @Nullable RateLimiter keys) {}

    DatabaseAdmission(HostedDatabase database, ThreadPool diskChecks) {
        this.database = database;
        this.diskChecks = diskChecks;
        this.writeScheduler = new WriteScheduler(database.open()::isWriteLockContended);
        enforce(new DatabaseLimits(database.configuration().section(SECTION)));
    }

    InForce inForce() {
        return inForce;
    }

    public DatabaseLimits limits() {
        return inForce.limits();
    }

    /**
     * Changes some limits, durably.
     *
     * @throws IbidException {@code validation/invalid}
     */
    public void change(Value.Struct changed) {
        changes.lock();
        try {
            DatabaseLimits next = limits().with(changed);
            if (next.diskBytes() != DiskQuota.UNLIMITED
                    && !database.open().options().server()) {
                throw DatabaseLimits.invalid("only the databases of a server have a disk quota");
            }
            database.configuration().update(SECTION, stored -> next.fields());
            enforce(next);
        } finally {
            changes.unlock();
        }
    }

    private void enforce(DatabaseLimits next) {
        inForce = new InForce(next, limiter(next.requestRate(), "database"), limiter(next.keyRate(), "key"));
        database.open().diskQuota().setLimit(next.diskBytes());
        if (next.diskBytes() != DiskQuota.UNLIMITED && !isCheckingDisk.getAndSet(true)) {
            scheduleDiskCheck(0);
        }
    }

    private static @Nullable RateLimiter limiter(@Nullable Rate rate, String clientKind) {
        return rate == null ? null : new RateLimiter(rate, clientKind);
    }

    private void scheduleDiskCheck(long restMs) {
        diskChecks.schedule(Math.max(restMs, DISK_QUOTA_CHECK_MS.startTimer()), this::checkDisk);
    }

    private void checkDisk() {
        DISK_QUOTA_CHECK_MS.expired();
        if (database.isReleased()) {
            return;
        }
        long startNs = System.nanoTime();
        try {
            if (limits().diskBytes() != DiskQuota.UNLIMITED) {
                database.open().diskQuota().refresh();
            }
        } catch (RuntimeException e) {
            if (!database.isReleased()) {
                LOG.warn("Measuring the database {} for its disk quota failed: {}", database.id(), e.getMessage());
            }
        }
        scheduleDiskCheck(REST_PER_MEASUREMENT * TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - startNs));
    }

    /** Returns the counter of the requests that were denied this resource. */
    public LongAdder rejections(Resource resource) {
        return rejections.computeIfAbsent(resource, any -> new LongAdder());
    }

    public long rateRejections() {
        return rateRejections.sum();
    }

    public long writeLockTimeouts() {
        return writeScheduler.timeouts.sum();
    }
}
