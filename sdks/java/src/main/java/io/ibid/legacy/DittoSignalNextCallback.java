package io.ibid.legacy;

/** Signals that a callback is ready for the next result. */
@FunctionalInterface
public interface DittoSignalNextCallback {

    /** Allows the next result. Call it now or later, on any thread. Calling it again has no effect. */
    void signalNext();
}
