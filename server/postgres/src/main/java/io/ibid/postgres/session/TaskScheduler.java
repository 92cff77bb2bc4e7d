package io.ibid.postgres.session;

import java.util.concurrent.TimeUnit;

/** Decides when the steps of a connector run. A test supplies its own clocks, and calls {@link Worker#step} itself. */
public interface TaskScheduler {
    /** Gives each worker a thread, and reads the system's clocks. */
    TaskScheduler THREADS = new TaskScheduler() {
        @Override
        public void start(ConnectorSession session) {
            session.startThreads();
        }

        @Override
        public long monotonicMs() {
            return TimeUnit.NANOSECONDS.toMillis(System.nanoTime());
        }

        @Override
        public long nowMs() {
            return System.currentTimeMillis();
        }
    };

    /** Runs the steps of the session's workers from now on. */
    void start(ConnectorSession session);

    long monotonicMs();

    /** Returns the time of the wall clock, by which stored waits expire. */
    long nowMs();
}
