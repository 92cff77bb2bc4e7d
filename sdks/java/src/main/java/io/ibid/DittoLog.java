package io.ibid;

import io.ibid.core.env.Logs;

/** Writes to the library's log, with the application's own tags. */
public final class DittoLog {

    private DittoLog() {}

    /** Logs at the level {@link DittoLogLevel#ERROR}. */
    public static void e(String tag, String message) {
        Logs.of(tag).error(message);
    }

    /** Logs at the level {@link DittoLogLevel#WARNING}. */
    public static void w(String tag, String message) {
        Logs.of(tag).warn(message);
    }

    /** Logs at the level {@link DittoLogLevel#INFO}. */
    public static void i(String tag, String message) {
        Logs.of(tag).info(message);
    }

    /** Logs at the level {@link DittoLogLevel#DEBUG}. */
    public static void d(String tag, String message) {
        Logs.of(tag).debug(message);
    }

    /** Logs at the level {@link DittoLogLevel#VERBOSE}. */
    public static void v(String tag, String message) {
        Logs.of(tag).trace(message);
    }
}
