package io.ibid;

/** An object that holds resources until it is closed. */
public interface DittoResource extends AutoCloseable {

    /** Releases the resources. Idempotent. */
    @Override
    void close();

    boolean isClosed();
}
