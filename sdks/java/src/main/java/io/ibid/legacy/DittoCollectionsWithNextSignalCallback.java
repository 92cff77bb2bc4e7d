package io.ibid.legacy;

/** Receives the list of collections, and signals when it is ready for the next one. */
@FunctionalInterface
public interface DittoCollectionsWithNextSignalCallback {

    /** Receives a change. No further change is delivered until {@code signalNext} is called. */
    void update(DittoCollectionsEvent event, DittoSignalNextCallback signalNext) throws Exception;
}
