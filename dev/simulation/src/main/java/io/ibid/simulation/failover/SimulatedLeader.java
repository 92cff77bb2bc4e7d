package io.ibid.simulation.failover;

import static io.ibid.core.threshold.StoreThreshold.LOG_BATCH_BYTES;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.Login;
import io.ibid.core.database.Database;
import io.ibid.core.database.DatabaseConfig;
import io.ibid.core.env.Env;
import io.ibid.core.env.Link;
import io.ibid.core.env.Offload;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.memory.MemoryAccounts;
import io.ibid.core.replication.Term;
import io.ibid.core.settings.Parameters;
import io.ibid.core.storage.Batch;
import io.ibid.core.storage.MemoryStorage;
import io.ibid.core.storage.Snapshot;
import io.ibid.core.storage.Storage;
import io.ibid.core.store.Store;
import io.ibid.core.store.image.Residence;
import io.ibid.core.store.image.StoreIdentity;
import io.ibid.core.sync.context.SyncConfig;
import io.ibid.simulation.machine.SimulatedBlobs;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.machine.SimulatedSignatures;
import io.ibid.simulation.network.SimulatedNetwork;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** The production database of one leader term. It uses that {@link Term} as its storage. */
final class SimulatedLeader implements SimulatedNetwork.Port {
    private static final long HEAP_BYTES = 1 << 20;
    private static final long WORK_US = 500;

    private record Waiter(BooleanSupplier isDone, Consumer<@Nullable Throwable> done) {}

    private final FailoverContext run;
    private final ServerProcess process;
    private final Term term;
    private final List<Waiter> waiters = new ArrayList<>();
    private final ArrayDeque<Runnable> linkEvents = new ArrayDeque<>();
    private @Nullable Database database;
    /**
     * The jobs that have started and not yet completed. Closing waits for them, as it waits for the threads of a real
     * database.
     */
    private int runningJobs;

    private boolean isClosed;

    SimulatedLeader(FailoverContext run, ServerProcess process, Term term) {
        this.run = run;
        this.process = process;
        this.term = term;
    }

    /** Blocks while the database recovers or creates its store. */
    void open() {
        byte[] key = new byte[PeerKey.LENGTH];
        key[0] = 3;
        MemoryAccounts memory = MemoryAccounts.ofHeap(HEAP_BYTES);
        Env env = new Env(
                process,
                process,
                this::startTimer,
                this::work,
                this::work,
                fsyncs(),
                run.network().links(FailoverContext.ADDRESS, this),
                new SimulatedSignatures(PeerKey.of(key)),
                new SimulatedBlobs(),
                Store.cached(new BlockingStorage(), memory),
                new MemoryStorage(),
                memory);
        StoreIdentity identity = new StoreIdentity(SimulatedPeer.DATABASE, key, Residence.CLUSTER);
        SyncConfig sync = SyncConfig.of(SimulatedPeer.DATABASE, PeerKey.of(key), true);
        runningJobs++;
        try {
            database = new Database(env, new DatabaseConfig(identity, new Parameters(true, new TreeMap<>()), sync));
        } finally {
            runningJobs--;
        }
        database.store().limitBatches(LOG_BATCH_BYTES.cap(run.batchBytes()));
        // A server that reads the log late may open its term after the next term's leader has begun to serve.
        boolean isNewest = run.log().noteOpened(term);
        if (isNewest) {
            run.onOpened().accept(database);
        }
        database.sync().start();
        if (isNewest) {
            run.network().open(FailoverContext.ADDRESS, this);
        }
    }

    Term term() {
        return term;
    }

    boolean isOpen() {
        return database != null && isUp();
    }

    Database database() {
        return Objects.requireNonNull(database);
    }

    /** Returns false while jobs are still running. */
    boolean tryClose() {
        if (runningJobs > 0) {
            return false;
        }
        if (database != null) {
            database.sync().stop();
            isClosed = true;
            database.close();
        }
        isClosed = true;
        return true;
    }

    /** Calls {@code done} once a condition on the term holds or throws, without blocking a thread. */
    void when(BooleanSupplier condition, Consumer<@Nullable Throwable> done) {
        waiters.add(new Waiter(condition, done));
        wakeWaiters();
    }

    void wakeWaiters() {
        waiters.removeIf(waiter -> {
            try {
                if (!waiter.isDone().getAsBoolean()) {
                    return false;
                }
                soon(() -> waiter.done().accept(null));
            } catch (IbidException e) {
                soon(() -> waiter.done().accept(e));
            }
            return true;
        });
    }

    private void soon(Runnable task) {
        process.after(process.below(WORK_US), () -> {
            if (!isClosed) {
                task.run();
            }
        });
    }

    private Timers.Timer startTimer(long delayMs, Runnable task) {
        boolean[] isCancelled = new boolean[1];
        process.after(delayMs * 1_000, () -> {
            if (!isClosed && !isCancelled[0]) {
                task.run();
            }
        });
        return () -> isCancelled[0] = true;
    }

    private void work(Runnable job, Consumer<@Nullable Throwable> done) {
        soon(() -> {
            runningJobs++;
            Throwable failure = null;
            try {
                job.run();
            } catch (RuntimeException e) { // passed to the caller, as a thread pool would
                failure = e;
            }
            Throwable outcome = failure;
            soon(() -> {
                runningJobs--;
                done.accept(outcome);
            });
        });
    }

    /**
     * Returns the executor of fsyncs. Its job is always the storage's {@code sync}, which runs as a waiter, so that the
     * fsyncs of two leaders may end in any order.
     */
    private Offload fsyncs() {
        return (sync, done) -> soon(() -> {
            long ticket = term.flush();
            when(() -> term.isDurable(ticket), done);
        });
    }

    @Override
    public boolean isUp() {
        return process.isUp() && !isClosed;
    }

    @Override
    public byte[] credential() {
        Login login = database().sync().access().login();
        return login.equals(Login.NONE) ? new byte[0] : login.grant().encode();
    }

    @Override
    public byte[] authenticate(boolean claimsServer, byte[] credential) {
        if (credential.length == 0 && credential().length > 0) {
            throw new IbidException(ErrorCode.PERMISSION_DENIED, "both peers need a login");
        }
        return credential.length == 0 ? Grant.unrestricted(claimsServer).encode() : credential;
    }

    /** A paused process accepts connections, and reads from them when it resumes. */
    @Override
    public Link.Handler accepted(Link link) {
        Link.Handler session = database().sync().accept(link);
        return new Link.Handler() {
            @Override
            public void received(byte[] frame) {
                inOrder(() -> session.received(frame));
            }

            @Override
            public void drained() {
                inOrder(session::drained);
            }

            @Override
            public void closed(String reason) {
                inOrder(() -> session.closed(reason));
            }
        };
    }

    /** A second pause may end before the first would have, so each task takes the oldest event, and not its own. */
    private void inOrder(Runnable event) {
        linkEvents.add(event);
        process.after(0, () -> {
            if (!isClosed) {
                linkEvents.remove().run();
            }
        });
    }

    private final class BlockingStorage implements Storage {
        private long syncs;

        @Override
        public Snapshot snapshot() {
            return term.snapshot();
        }

        @Override
        public void write(Batch batch) {
            process.block(term::acceptsWrite);
            term.write(batch);
        }

        @Override
        public void sync() {
            long ticket = term.flush();
            process.block(() -> term.isDurable(ticket));
            syncs++;
        }

        @Override
        public long syncs() {
            return syncs;
        }

        @Override
        public void close() {}
    }
}
