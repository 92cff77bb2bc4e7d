package io.ibid.cluster.objects.store;

import static io.ibid.cluster.objects.store.ObjectThreshold.OBJECT_REQUEST_MS;
import static io.ibid.cluster.objects.store.ObjectThreshold.OBJECT_RETRY_MS;
import static io.ibid.cluster.objects.store.ObjectThreshold.OBJECT_THROTTLED_MS;

import io.ibid.core.env.Backoff;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.util.concurrent.Callable;
import java.util.concurrent.CancellationException;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executors;
import java.util.concurrent.FutureTask;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.ThreadPoolExecutor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.BooleanSupplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Keeps a slow or unresponsive object store from blocking its callers. Thread-safe.
 *
 * <ul>
 * <li>Each request runs on a bounded pool, and its caller waits for a limited time. So even a hung mount, which ignores
 *     interrupts, blocks only threads of this pool.
 * <li>A timeout or a {@link TransientFailure} is retried with exponential backoff and jitter. When the retries run out,
 *     the call fails with {@code cluster/unavailable}.
 * <li>Brief throttling is retried too, but is no outage.
 * <li>A circuit breaker opens once no request has had a response for the whole retry period. Calls then fail
 *     immediately, until a {@link #probe} succeeds.
 * </ul>
 */
public final class GuardedStore implements AutoCloseable {
    private static final Logger LOG = LoggerFactory.getLogger(GuardedStore.class);

    /** Twice the requests of a {@link ReadAhead}, so that writes do not queue behind it. */
    private static final int THREADS = 64;

    private static final long FIRST_BACKOFF_MS = 100;
    private static final long MAX_BACKOFF_MS = 4_000;
    private static final long CANCEL_CHECK_MS = 100;

    /** How long a start or a probe waits. */
    public static final long BRIEF_MS = 5_000;

    private final ObjectStore store;
    private final ThreadPoolExecutor threads = new ThreadPoolExecutor(
            THREADS,
            THREADS,
            1,
            TimeUnit.MINUTES,
            new LinkedBlockingQueue<>(),
            Thread.ofPlatform().daemon().name("ibid-object-request-", 1).factory());

    /** The current outage, or null if the latest request had a response. */
    private final AtomicReference<@Nullable Outage> outage = new AtomicReference<>();

    private record Outage(long sinceMs, String lastFailure) {}

    /** @param store closed with this */
    public GuardedStore(ObjectStore store) {
        this.store = store;
        threads.allowCoreThreadTimeOut(true);
    }

    /**
     * Returns a view of the store for one task. Closing the view has no effect.
     *
     * @param retryMs how long each call may take, if that is less than usual
     * @param isCancelled ends a call as an interrupt does
     */
    public ObjectStore client(long retryMs, BooleanSupplier isCancelled) {
        return new Client(retryMs, isCancelled);
    }

    public String location() {
        return store.location();
    }

    /** See {@link ObjectStore#advice}. */
    public @Nullable String advice() {
        return store.advice();
    }

    /** Returns the latest failure during an outage, and otherwise null. */
    public @Nullable String outage() {
        Outage present = outage.get();
        return present == null ? null : present.lastFailure();
    }

    /**
     * Checks the circuit breaker.
     *
     * @throws IbidException {@code cluster/unavailable} while it is open
     */
    public void requireAvailable() {
        Outage present = outage.get();
        if (present != null && OBJECT_RETRY_MS.isReachedBy(nowMs() - present.sinceMs())) {
            throw unavailable(present.lastFailure(), null);
        }
    }

    /** During an outage, finds out whether it is over by reading a small object. */
    public void probe(String key) {
        if (outage.get() != null) {
            try {
                byte[] unused =
                        new Client(BRIEF_MS, () -> false).attempt("read " + key, () -> store.get(key), BRIEF_MS);
            } catch (TransientFailure failure) {
                onFailure(failure, nowMs());
            } catch (IbidException e) {
                LOG.debug("The probe of the object store has failed: {}", e.getMessage());
            }
        }
    }

    private void onResponse() {
        if (outage.getAndSet(null) != null) {
            LOG.info("The object store {} responds again", location());
        }
    }

    private void onFailure(TransientFailure failure, long startMs) {
        String text = String.valueOf(failure.getMessage());
        if (outage.getAndUpdate(earlier -> new Outage(earlier == null ? startMs : earlier.sinceMs(), text)) == null) {
            LOG.warn("A request to the object store has failed, and will be retried: {}", text);
        }
    }

    private static IbidException unavailable(@Nullable String failure, @Nullable Throwable cause) {
        return new IbidException(ErrorCode.CLUSTER_UNAVAILABLE, failure + "; try again later", cause);
    }

    private static long nowMs() {
        return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
    }

    private final class Client implements ObjectStore {
        private final long retryMs;
        private final BooleanSupplier isCancelled;

        Client(long retryMs, BooleanSupplier isCancelled) {
            this.retryMs = retryMs;
            this.isCancelled = isCancelled;
        }

        @Override
        public void put(String key, byte[] content) {
            Object unused = call("write " + key, Executors.callable(() -> store.put(key, content)));
        }

        @Override
        public byte @Nullable [] get(String key) {
            return call("read " + key, () -> store.get(key));
        }

        @Override
        public Page list(String prefix, String after, String position) {
            return call("list " + prefix, () -> store.list(prefix, after, position));
        }

        @Override
        public void delete(String key) {
            Object unused = call("delete " + key, Executors.callable(() -> store.delete(key)));
        }

        @Override
        public String location() {
            return store.location();
        }

        @Override
        public @Nullable String advice() {
            return store.advice();
        }

        private <T extends @Nullable Object> T call(String operation, Callable<T> request) {
            long startMs = nowMs();
            long deadlineMs = startMs + Math.min(retryMs, OBJECT_RETRY_MS.value());
            Backoff backoff = new Backoff(FIRST_BACKOFF_MS, MAX_BACKOFF_MS);
            while (true) {
                requireAvailable();
                long attemptMs = nowMs();
                try {
                    return attempt(operation, request, deadlineMs - nowMs());
                } catch (TransientFailure failure) {
                    if (failure instanceof TransientFailure.Throttled
                            && !OBJECT_THROTTLED_MS.isReachedBy(nowMs() - startMs)) {
                        LOG.debug("The object store throttles a request: {}", failure.getMessage());
                    } else {
                        onFailure(failure, attemptMs);
                    }
                    long backoffMs = backoff.nextDelayMs();
                    long pauseMs = ThreadLocalRandom.current().nextLong(backoffMs / 2, backoffMs);
                    if (nowMs() + 2 * pauseMs >= deadlineMs) {
                        throw unavailable(failure.getMessage(), failure);
                    }
                    pause(operation, pauseMs);
                }
            }
        }

        <T extends @Nullable Object> T attempt(String operation, Callable<T> request, long leftMs) {
            long startMs = nowMs();
            long limitMs = Math.clamp(leftMs, 1, OBJECT_REQUEST_MS.startTimer());
            FutureTask<T> task = new FutureTask<>(request);
            try {
                threads.execute(task);
                T result = await(operation, task, startMs + limitMs);
                onResponse();
                return result;
            } catch (TimeoutException e) {
                OBJECT_REQUEST_MS.expired();
                throw new TransientFailure(describe(operation, "no response within " + limitMs + " ms"), e);
            } catch (ExecutionException e) {
                if (e.getCause() instanceof TransientFailure failure) {
                    throw failure;
                }
                onResponse();
                throw e.getCause() instanceof IbidException rejection
                        ? rejection
                        : new IbidException(ErrorCode.STORE_BACKEND, describe(operation, "" + e.getCause()), e);
            } catch (RejectedExecutionException | CancellationException e) {
                throw interrupted(operation);
            } finally {
                task.cancel(true);
                threads.remove(task);
            }
        }

        private <T extends @Nullable Object> T await(String operation, FutureTask<T> task, long deadlineMs)
                throws ExecutionException, TimeoutException {
            while (true) {
                requireWanted(operation);
                try {
                    return task.get(Math.min(CANCEL_CHECK_MS, deadlineMs - nowMs()), TimeUnit.MILLISECONDS);
                } catch (TimeoutException e) {
                    if (nowMs() >= deadlineMs) {
                        throw e;
                    }
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        private void pause(String operation, long ms) {
            for (long endMs = nowMs() + ms; nowMs() < endMs; ) {
                requireWanted(operation);
                try {
                    Thread.sleep(Math.clamp(endMs - nowMs(), 0, CANCEL_CHECK_MS));
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
            }
        }

        private void requireWanted(String operation) {
            if (Thread.currentThread().isInterrupted() || isCancelled.getAsBoolean() || threads.isShutdown()) {
                throw interrupted(operation);
            }
        }

        private IbidException interrupted(String operation) {
            return new IbidException(ErrorCode.STORE_CLOSED, describe(operation, "the transfer was interrupted"));
        }

        private String describe(String operation, String reason) {
            return "cannot " + operation + " in the object store " + location() + ": " + reason;
        }
    }

    @Override
    public void close() {
        threads.shutdownNow();
        store.close();
    }
}
