package io.ibid.server.http;

/** The memory for the body of one request. Confined to the request's thread. */
public interface BodyMemory extends AutoCloseable {
    /**
     * Reserves memory for a buffer of this size, replacing any smaller reservation.
     *
     * @throws Rejection 429 or 503 if no memory becomes free in time
     */
    void cover(int bytes) throws InterruptedException;

    @Override
    void close();
}
