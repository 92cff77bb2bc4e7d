package io.ibid;

/** Receives the lines of the log. */
@FunctionalInterface
public interface DittoLogCallback {

    /** Called for each line in order, on a logging thread. New lines are dropped while 10,000 are waiting. */
    void log(DittoLogLevel level, String message) throws Exception;
}
