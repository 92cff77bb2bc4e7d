package io.ibid.peer.runtime;

import org.jspecify.annotations.Nullable;

/** An open HTTP port. */
public interface HttpServer extends AutoCloseable {

    String host();

    /** Returns the port in use, also if the options asked for any free one. */
    int port();

    /**
     * Returns the key that this start has generated, which is shown once. Returns null if the key was configured, or
     * comes from an earlier start.
     */
    @Nullable
    String generatedApiKey();

    /** Closes the port, and waits at most ten seconds for the running requests. Idempotent. */
    @Override
    void close();
}
