package io.ibid.server.admission;

import static io.ibid.server.threshold.ServerThreshold.HTTP_BODY_BUDGET_BYTES;
import static io.ibid.server.threshold.ServerThreshold.HTTP_BODY_BUDGET_WAIT_MS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_RUNNING_STATEMENTS;
import static io.ibid.server.threshold.ServerThreshold.HTTP_UNBUDGETED_BODY_BYTES;

import io.ibid.core.store.image.RequestIdTable;
import io.ibid.core.store.image.SidePut;
import io.ibid.core.store.read.Published;
import io.ibid.core.value.ParseBudget;
import io.ibid.runtime.statement.ResourceShare;
import io.ibid.server.http.BodyMemory;
import io.ibid.server.http.Deadline;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Format;
import io.ibid.server.http.ParsedBody;
import io.ibid.server.http.Rejection;
import io.ibid.server.threshold.ListenerThreshold;
import java.util.List;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** One client's share of the server. A request acquires all its resources through it. Thread-safe. */
public final class ClientShare implements ResourceShare {
    private static final long MEMORY_PAUSE_NS = 5_000_000;

    private final Admission admission;
    private final Client client;
    private final @Nullable DatabaseAdmission database;

    /** The worker that runs the statements of this share, if any. */
    private final @Nullable Worker worker;

    /** The name under which the request's writes store its id; null if it has none. */
    private final @Nullable String storedRequestId;

    ClientShare(Admission admission, Client client, @Nullable DatabaseAdmission database) {
        this(admission, client, database, null, null);
    }

    private ClientShare(
            Admission admission,
            Client client,
            @Nullable DatabaseAdmission database,
            @Nullable Worker worker,
            @Nullable String storedRequestId) {
        this.storedRequestId = storedRequestId;
        this.worker = worker;
        this.admission = admission;
        this.client = client;
        this.database = database;
    }

    /** Returns this share for a request whose writes store its id under this name. */
    public ClientShare withRequestId(String storedId) {
        return new ClientShare(admission, client, database, worker, storedId);
    }

    @Override
    public List<SidePut> requestRecord(Published state) {
        return storedRequestId == null
                ? List.of()
                : RequestIdTable.addition(
                        state.image().snapshot(), storedRequestId, ListenerThreshold.REMEMBERED_REQUEST_IDS.value());
    }

    private boolean isOperator() {
        return client.kind() == Client.Kind.OPERATOR;
    }

    private FairShare.Claim newClaim(Resource resource) {
        DatabaseLimits limits = database == null || isOperator() ? DatabaseLimits.NONE : database.limits();
        return admission.of(resource).newClaim(client, limits.maxOf(resource));
    }

    /** Acquires one unit, or returns null if that would exceed the share. */
    public @Nullable Lease tryTake(Resource resource) {
        FairShare.Claim claim = newClaim(resource);
        return claim.tryGrow(1) ? claim : null;
    }

    /**
     * Acquires one unit.
     *
     * @throws Rejection 429 if the credential has used up its share, and 503 if other credentials have used up the
     *     database's share
     */
    public Lease take(Resource resource) {
        return take(resource, 1);
    }

    /** Works like {@link #take(Resource)}, for several units. */
    public Lease take(Resource resource, long units) {
        FairShare.Claim claim = newClaim(resource);
        if (!tryGrow(claim, resource, units)) {
            throw rejection(resource);
        }
        return claim;
    }

    /** Works like {@link #take(Resource)}, but waits for the unit until the deadline. */
    public Lease await(Resource resource, Deadline deadline) throws InterruptedException {
        FairShare.Claim claim = newClaim(resource);
        if (!tryGrow(claim, resource, 1) && !claim.awaitGrowth(1, deadline.remainingMs())) {
            throw rejection(resource);
        }
        return claim;
    }

    private static boolean tryGrow(FairShare.Claim claim, Resource resource, long units) {
        boolean isGranted = claim.tryGrow(units);
        if (resource.threshold != null) {
            resource.threshold.observe(!isGranted);
        }
        return isGranted;
    }

    private Rejection rejection(Resource resource) {
        countRejection(resource);
        if (admission.of(resource).heldBy(client) > 0) {
            return Failure.tooManyRequests(
                            client.credential() + " has used up its share of the server's " + resource.noun
                                    + "; try again when one of its requests has ended",
                            resource.retrySeconds)
                    .rejection();
        }
        return new Failure(
                        503,
                        "http/unavailable",
                        "the database " + client.databaseId() + " has used up its share of the server's "
                                + resource.noun + "; try again later")
                .with("Retry-After", Integer.toString(resource.retrySeconds))
                .rejection();
    }

    private void countRejection(Resource resource) {
        if (database != null) {
            database.rejections(resource).increment();
        }
    }

    /** A statement's claim on a worker thread. */
    public final class Worker implements Lease {
        private final FairShare.Claim running = newClaim(Resource.RUNNING_STATEMENTS);
        private final FairShare.Claim undurable = newClaim(Resource.WAITING_STATEMENTS);
        private Lease waiting = () -> {};
        private Lease starting = () -> {};

        private Worker() {}

        /**
         * Calls {@code start} once the statement may run: immediately, or later on the thread that closes another
         * worker.
         *
         * @throws Rejection if too many statements are waiting
         */
        public void request(Runnable start) throws InterruptedException {
            starting = admission.processors.awaitStart(client);
            if (!HTTP_RUNNING_STATEMENTS.observe(!running.tryGrow(1))) {
                try {
                    start.run();
                } catch (RuntimeException | Error e) { // no thread could be created
                    close();
                    throw e;
                }
                return;
            }
            starting.close();
            waiting = take(Resource.WAITING_STATEMENTS);
            running.growLater(1, () -> {
                waiting.close();
                start.run();
            });
        }

        /** Called by the worker's thread before it runs the statement. */
        public void onStarted() {
            starting.close();
        }

        /** Returns the share for the statement that this worker runs. */
        public ClientShare share() {
            return new ClientShare(admission, client, database, this, storedRequestId);
        }

        /**
         * Moves the statement from the running to the waiting statements, if their share allows it, so that the next
         * statement can run. Otherwise one fsync, or one round trip to a cluster's log, could carry only as many writes
         * as may run concurrently.
         */
        private void awaitDurability() {
            if (undurable.tryGrow(1)) {
                running.close();
            }
        }

        /** Stops waiting. Returns false if the statement has already started. */
        public boolean withdraw() {
            boolean wasWaiting = running.withdraw();
            waiting.close();
            return wasWaiting;
        }

        @Override
        public void close() {
            starting.close();
            undurable.close();
            running.close();
        }
    }

    /** Returns whether several credentials have run statements lately. */
    public boolean isContended() {
        return admission.processors.isContendedWith(client);
    }

    public Worker newWorker() {
        return new Worker();
    }

    /**
     * Returns the memory for a request's body. A small body is not counted. A large one waits briefly for memory, and
     * is then rejected.
     */
    public BodyMemory newBodyMemory() {
        return new BodyMemory() {
            private FairShare.@Nullable Claim claim;
            private long coveredBytes;

            @Override
            public void cover(int bytes) throws InterruptedException {
                if (HTTP_UNBUDGETED_BODY_BYTES.isExceededBy(bytes) && bytes > coveredBytes) {
                    if (claim == null) {
                        claim = newClaim(Resource.BODY_MEMORY);
                    }
                    awaitBodyMemory(claim, bytes - coveredBytes);
                    coveredBytes = bytes;
                }
            }

            @Override
            public void close() {
                if (claim != null) {
                    claim.close();
                }
            }
        };
    }

    private void awaitBodyMemory(FairShare.Claim claim, long bytes) throws InterruptedException {
        boolean isGranted = !HTTP_BODY_BUDGET_BYTES.observe(!claim.tryGrow(bytes))
                || claim.awaitGrowth(bytes, HTTP_BODY_BUDGET_WAIT_MS.value());
        if (HTTP_BODY_BUDGET_WAIT_MS.observe(!isGranted)) {
            throw rejection(Resource.BODY_MEMORY);
        }
    }

    /**
     * Parses a body, and waits briefly if there is no memory for its values.
     *
     * @throws Rejection 413 if the values need more than a single credential can get, 429 or 503 if other requests hold
     *     the memory
     */
    public ParsedBody parse(Format format, byte[] body) {
        return new BodyParser(newClaim(Resource.PARSED_MEMORY), () -> rejection(Resource.PARSED_MEMORY))
                .parse(format, body);
    }

    /**
     * Returns a budget for an input that is read as a stream. The budget waits briefly when other requests hold the
     * memory.
     *
     * @param onRejected receives the 429 or 503 when that wait times out
     */
    public ParseBudget newParseBudget(String subject, Consumer<Failure> onRejected) {
        FairShare.Claim claim = newClaim(Resource.PARSED_MEMORY);
        return new ParseBudget(subject, claim.loneAmount(), ParseBudget.UNPOOLED_BYTES, new ParseBudget.Pool() {
            @Override
            public boolean tryReserve(long bytes) {
                try {
                    if (claim.awaitGrowth(bytes, HTTP_BODY_BUDGET_WAIT_MS.value())) {
                        return true;
                    }
                } catch (InterruptedException e) {
                    Thread.currentThread().interrupt();
                }
                onRejected.accept(rejection(Resource.PARSED_MEMORY).failure());
                return false;
            }

            @Override
            public void release(long bytes) {
                claim.shrink(bytes);
            }
        });
    }

    /**
     * Counts a request against the rate limits.
     *
     * @param isAdministration whether the request must get through while other clients exhaust the limits. Only the
     *     limit of a tenant's own key then applies
     * @throws Rejection 429
     */
    public void countRequest(boolean isAdministration) {
        DatabaseAdmission.InForce own = database == null || isOperator() ? null : database.inForce();
        RateLimiter keys = own == null || own.keys() == null ? admission.keyRate : own.keys();
        try {
            if (keys != null && !(isOperator() && isAdministration)) {
                keys.count(isOperator() ? "" : client.databaseId() + "/" + client.credential());
            }
            if (own != null && own.requests() != null && !isAdministration) {
                own.requests().count("");
            }
        } catch (Rejection e) {
            if (database != null) {
                database.rateRejections.increment();
            }
            throw e;
        }
    }

    public RequestIds requestIds() {
        return database == null ? admission.serverRequestIds : database.requestIds;
    }

    // ---- statements

    @Override
    public Permit beginRead() {
        return admission.processors.beginRead(client);
    }

    /** Works like {@link #beginRead}, but queues with the long reads from the start. */
    public Permit beginLongRead() {
        return admission.processors.beginLongRead(client);
    }

    @Override
    public Permit beginWrite() {
        admission.processors.onWrite(client);
        return database == null || client.kind() != Client.Kind.RESTRICTED
                ? Permit.FREE
                : database.writeScheduler.begin(
                        client.credential(), database.limits().writeLockMs());
    }

    @Override
    public void onAwaitingDurability() {
        if (worker != null) {
            worker.awaitDurability();
        }
    }

    @Override
    public boolean mayRaiseMemory() {
        return isOperator();
    }

    @Override
    public Memory memory() {
        FairShare.Claim claim = newClaim(Resource.STATEMENT_MEMORY);
        return new Memory() {
            @Override
            public long limitBytes() {
                return claim.loneAmount();
            }

            @Override
            public long availableBytes() {
                return claim.available();
            }

            @Override
            public boolean tryReserve(long bytes) {
                boolean isGranted = claim.tryGrow(bytes);
                if (!isGranted) {
                    countRejection(Resource.STATEMENT_MEMORY);
                }
                return isGranted;
            }

            @Override
            public boolean reserveOrPause(long bytes) {
                boolean isGranted = claim.tryGrow(bytes);
                if (!isGranted) {
                    LockSupport.parkNanos(MEMORY_PAUSE_NS);
                }
                return isGranted;
            }

            @Override
            public void reserve(long bytes) {
                claim.grow(bytes);
            }

            @Override
            public void release(long bytes) {
                claim.shrink(bytes);
            }
        };
    }
}
