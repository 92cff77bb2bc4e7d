package io.ibid;

/** A registration, such as a listener, that stays active until it is cancelled. */
public interface DittoAsyncCancellable extends AutoCloseable {

    /** Cancels the registration, so that no further callback begins. Idempotent. */
    void cancel();

    /** The same as {@link #cancel()}. */
    @Override
    default void close() {
        cancel();
    }
}
