package io.ibid.postgres.session;

import java.sql.SQLException;

/**
 * One activity of a connector, in steps. Only {@link #awaitWork} waits for time to pass or for another task, so one thread
 * can run the steps of all tasks in any order. After a failure, the {@link Worker} closes the task and opens a new one.
 */
public interface ConnectorTask extends AutoCloseable {
    enum Kind {
        PULL,
        PUSH,
        WATCH,
        MONITOR;

        /** Whether the task must pause until the pull has completed the copy and checked the slot. */
        boolean needsStream() {
            return this == PUSH || this == WATCH;
        }
    }

    /** Opens a task, and gives its connections to the worker. */
    interface Factory {
        ConnectorTask open(ConnectorSession session, Worker worker) throws SQLException, InterruptedException;
    }

    /** Does the next piece of work, if one is due. A step may wait for PostgreSQL and for the store. */
    void step() throws SQLException, InterruptedException;

    /** Waits until another step may have work. */
    default void awaitWork() throws InterruptedException {}

    @Override
    default void close() {}
}
