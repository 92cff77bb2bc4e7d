package io.ibid;

/**
 * Receives the latest result of an observed query, with backpressure: the listener signals when it is ready for the
 * next result.
 *
 * <p>Extends {@link DittoChangeListenerWithDiff} so that overload resolution picks this interface, the more specific
 * one, for a lambda with two untyped parameters.
 */
@FunctionalInterface
public interface DittoChangeListenerWithNextSignal extends DittoChangeListenerWithDiff {

    /**
     * Receives a result.
     *
     * @param signalNext run it, now or later and on any thread, to allow the next result. No result is delivered until
     *     then. Running it again has no effect
     */
    void onChange(DittoQueryResult result, Runnable signalNext) throws Exception;

    /** The store never calls this overload. */
    @Override
    default void onChange(DittoQueryResult result, DittoDiff diff) throws Exception {
        onChange(result, () -> {});
    }
}
