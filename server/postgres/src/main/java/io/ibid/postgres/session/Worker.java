package io.ibid.postgres.session;

import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.StoreThreshold;
import io.ibid.postgres.table.Halt;
import io.ibid.server.feed.Connector;
import java.sql.Connection;
import java.sql.SQLException;
import java.time.Duration;
import java.time.Instant;
import java.util.Locale;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Runs the steps of one task, and opens the task again after each failure. One thread runs the steps, and any thread may
 * stop the worker or read its problem.
 */
public final class Worker {
    private static final Logger LOG = LoggerFactory.getLogger(Worker.class);
    private static final long FIRST_BACKOFF_MS = 50;

    /** A single failure is no problem yet: a connection may have broken long ago, while it was idle. */
    private static final int QUIET_FAILURES = 1;

    private static final String RETRIES = " The connector retries by itself, and no change is lost meanwhile.";

    private interface Action {
        void run() throws SQLException, InterruptedException;
    }

    private final ConnectorSession session;
    private final String name;
    private final ConnectorTask.Kind kind;
    private final ConnectorTask.Factory factory;
    private final Thread thread;
    private final Queue<Connection> connections = new ConcurrentLinkedQueue<>();
    private volatile boolean isStopping;
    private volatile Connector.@Nullable Problem problem;

    /** The failures since the last success. Confined to the worker's thread. */
    private int failures;

    /** Null before the first step, and after a failure. Confined to the worker's thread. */
    private @Nullable ConnectorTask task;

    Worker(ConnectorSession session, String threadPrefix, ConnectorTask.Kind kind, ConnectorTask.Factory factory) {
        this.session = session;
        this.kind = kind;
        this.name = kind.name().toLowerCase(Locale.ROOT);
        this.factory = factory;
        // A platform thread, because reading the store would pin a virtual one.
        this.thread = Thread.ofPlatform().daemon().name(threadPrefix + name).unstarted(this::run);
    }

    void start() {
        thread.start();
    }

    /** Closes the connection when the task ends, or when the worker is asked to stop. */
    public Connection own(Connection connection) throws InterruptedException {
        connections.add(connection);
        if (isStopping) {
            throw new InterruptedException();
        }
        return connection;
    }

    Connector.@Nullable Problem problem() {
        return problem;
    }

    public void onSuccess() {
        failures = 0;
        if (problem != null) {
            problem = null;
            LOG.info("The {} of {} works again", name, session);
        }
    }

    /** Shows why the task makes no progress, and pauses it. Unlike after a failure, the task keeps its state. */
    public void onStall(SQLException cause) throws InterruptedException {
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
                if (kind.needsStream()) {
                    session.awaitStreaming();
                }
                boolean wasOpen = isOpen();
                step();
                if (task == null) {
                    backOff();
                } else if (wasOpen) {
                    attempt(task::awaitWork);
                }
            }
        } catch (InterruptedException stopping) {
            // Only requestStop() interrupts this thread.
        } finally {
            closeTask();
        }
    }

    /** Opens the task, or else runs its next step. A failure closes the task, and becomes a problem or a halt. */
    public void step() throws InterruptedException {
        if (isStopping || (kind.needsStream() && !session.isStreaming())) {
            return;
        }
        attempt(task == null ? () -> task = factory.open(session, this) : task::step);
    }

    /** Whether the last step has left the task open. Only the thread that runs the steps may ask. */
    public boolean isOpen() {
        return task != null;
    }

    private void attempt(Action action) throws InterruptedException {
        try {
            action.run();
            return;
        } catch (Halt halt) {
            if (!isStopping) {
                session.halt(halt);
            }
        } catch (SQLException e) {
            Halt halt = kind == ConnectorTask.Kind.PULL ? SqlErrors.haltOfEncoding(e) : null;
            if (halt == null) {
                report(SqlErrors.describe(e), SqlErrors.remedy(e), null);
            } else if (!isStopping) {
                session.halt(halt);
            }
        } catch (StreamOutage outage) {
            report(String.valueOf(outage.getMessage()), outage.remedy(), null);
        } catch (IbidException e) {
            report(String.valueOf(e.getMessage()), "Remove that cause.", null);
        } catch (RuntimeException | Error e) { // a dead thread would look like a healthy connector
            report("internal error", "Read the server's log.", e);
        }
        closeTask();
    }

    private void closeTask() {
        try (ConnectorTask closed = task) {
            task = null;
            abortConnections();
        } catch (RuntimeException e) {
            LOG.warn("Cannot release the resources of the {} of {}", name, session, e);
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
        if (thread.getState() == Thread.State.NEW) {
            closeTask();
        } else {
            thread.join(Duration.ofNanos(deadlineNs - System.nanoTime()));
        }
    }
}
