package io.ibid.postgres;

import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.postgres.table.Halt;
import io.ibid.server.feed.Connector;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** A thread that runs one task of a connector, and starts it again with backoff after each failure. Thread-safe. */
final class Worker {
    private static final Logger LOG = LoggerFactory.getLogger(Worker.class);
    private static final long FIRST_BACKOFF_MS = 50;

    /** A single failure is no problem yet: a connection may have broken long ago, while it was idle. */
    private static final int QUIET_FAILURES = 1;

    private static final String RETRIES = " The connector retries by itself, and no change is lost meanwhile.";

    /** Works until it fails or the worker stops. */
    interface Task {
        void run(Session session, Worker worker) throws SQLException, InterruptedException;
    }

    private final Session session;
    private final String name;
    private final Task task;
    private final Thread thread;
    private final Queue<Connection> connections = new ConcurrentLinkedQueue<>();
    private volatile boolean isStopping;
    private volatile Connector.@Nullable Problem problem;

    /** The failures since the last success. Confined to the worker's thread. */
    private int failures;

    Worker(Session session, String threadPrefix, String name, Task task) {
        this.session = session;
        this.name = name;
        this.task = task;
        // A platform thread, because reading the store would pin a virtual one.
        this.thread = Thread.ofPlatform().daemon().name(threadPrefix + name).unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    /** Closes the connection when the task ends, or when the worker is asked to stop. */
    Connection own(Connection connection) throws InterruptedException {
        connections.add(connection);
        if (isStopping) {
            throw new InterruptedException();
        }
        return connection;
    }

    boolean isStopping() {
        return isStopping;
    }

    Connector.@Nullable Problem problem() {
        return problem;
    }

    void onSuccess() {
        failures = 0;
        if (problem != null) {
            problem = null;
            LOG.info("The {} of {} works again", name, session);
        }
    }

    /** Shows why the task makes no progress, and pauses it. Unlike after a failure, the task keeps its state. */
    void onStall(SQLException cause) throws InterruptedException {
        failures = Math.max(failures, QUIET_FAILURES);
        report(SqlErrors.describe(cause), SqlErrors.remedy(cause), null);
        backOff();
    }

    private void backOff() throws InterruptedException {
        Thread.sleep(StoreThreshold.FEED_BACKOFF_MS.cap(FIRST_BACKOFF_MS << Math.min(failures, 10)));
    }

    private void run() {
        try {
            while (!isStopping && !session.store().database().isClosed()) {
                attempt();
                backOff();
            }
        } catch (InterruptedException stopping) {
            // Only requestStop() interrupts this thread.
        }
    }

    private void attempt() throws InterruptedException {
        try {
            task.run(session, this);
        } catch (Halt halt) {
            if (!isStopping) {
                session.halt(halt);
            }
        } catch (SQLException e) {
            Halt halt = name.equals("pull") ? SqlErrors.haltOfEncoding(e) : null;
            if (halt == null) {
                report(SqlErrors.describe(e), SqlErrors.remedy(e), null);
            } else if (!isStopping) {
                session.halt(halt);
            }
        } catch (PublicationOutage outage) {
            report(String.valueOf(outage.getMessage()), outage.remedy(), null);
        } catch (IbidException e) {
            report(String.valueOf(e.getMessage()), "Remove that cause.", null);
        } catch (RuntimeException | Error e) { // a dead thread would look like a healthy connector
            report("internal error", "Read the server's log.", e);
        } finally {
            abortConnections();
        }
    }

    private void report(String error, String remedy, @Nullable Throwable unexpected) {
        if (isStopping || session.store().database().isClosed()) {
            return;
        }
        Connector.Problem last = problem;
        if (++failures <= QUIET_FAILURES && unexpected == null) {
            LOG.info("The {} of {} starts again: {}", name, session, error);
            return;
        }
        problem = new Connector.Problem(error, remedy + RETRIES, last == null ? Instant.now() : last.since());
        if (last == null || !last.error().equals(error)) {
            LOG.warn("The {} of {} has failed, and will be retried: {}", name, session, error, unexpected);
        }
    }

    /** Aborting a connection ends a blocked read, which an interrupt does not. The task then starts again. */
    void abortConnections() {
        for (Connection connection = connections.poll(); connection != null; connection = connections.poll()) {
            try {
                connection.abort(Runnable::run);
            } catch (SQLException e) {
                LOG.debug("Cannot close a connection of {}", session, e);
            }
        }
    }

    void requestStop() {
        isStopping = true;
        thread.interrupt();
        abortConnections();
    }

    void awaitEnd(long deadlineNs) throws InterruptedException {
        thread.join(Duration.ofNanos(deadlineNs - System.nanoTime()));
    }
}
