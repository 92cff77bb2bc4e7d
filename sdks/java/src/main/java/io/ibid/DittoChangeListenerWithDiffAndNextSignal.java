package io.ibid;

/**
 * Receives the latest result of an observed query and its diff from the previous one, with backpressure: the listener
 * signals when it is ready for the next result.
 */
@FunctionalInterface
public interface DittoChangeListenerWithDiffAndNextSignal {

    /**
     * Receives a result.
     *
     * @param signalNext run it, now or later and on any thread, to allow the next result. No result is delivered until
     *     then. Running it again has no effect
     */
    void onChange(DittoQueryResult result, DittoDiff diff, Runnable signalNext) throws Exception;
}
