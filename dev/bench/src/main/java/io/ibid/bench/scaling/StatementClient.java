package io.ibid.bench.scaling;

import java.io.IOException;
import java.util.Map;

/** One database, reached through an SDK or HTTP. Confined to one thread. */
interface StatementClient extends AutoCloseable {
    enum Action {
        /** Runs a statement, and reads the value of each row. */
        EXECUTE,
        /** Registers the client's one observer, and waits for its first result. */
        OBSERVE,
        /** Runs a statement, and waits for the observer's next result. */
        CHANGE,
        /** Waits {@link #IDLE_MS}. */
        IDLE,
        /** Ends the observer. */
        CANCEL
    }

    /** Ten times the least interval at which observers of system collections are refreshed. */
    int IDLE_MS = 100;

    /** @throws io.ibid.bench.BenchmarkFailure if the statement fails */
    Usage perform(Action action, String statement, Map<String, Object> arguments)
            throws IOException, InterruptedException;

    @Override
    void close();
}
