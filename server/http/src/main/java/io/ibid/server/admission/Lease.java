package io.ibid.server.admission;

/** A part of a {@link Resource} that a request holds. */
public interface Lease extends AutoCloseable {
    /** Releases the resource. Idempotent, and any thread may call it. */
    @Override
    void close();
}
