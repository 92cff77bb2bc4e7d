package io.ibid;

import io.ibid.core.env.Logs;
import io.ibid.peer.sdk.LibraryVersions;
import org.slf4j.Logger;

/** Writes to the library's log, with the application's own tags. */
public final class DittoLog {

    private DittoLog() {}

    /** Logs at the level {@link DittoLogLevel#ERROR}. */
    public static void e(String tag, String message) {
        logger(tag).error(message);
    }

    /** Logs at the level {@link DittoLogLevel#WARNING}. */
    public static void w(String tag, String message) {
        logger(tag).warn(message);
    }

    /** Logs at the level {@link DittoLogLevel#INFO}. */
    public static void i(String tag, String message) {
        logger(tag).info(message);
    }

    /** Logs at the level {@link DittoLogLevel#DEBUG}. */
    public static void d(String tag, String message) {
        logger(tag).debug(message);
    }

    /** Logs at the level {@link DittoLogLevel#VERBOSE}. */
    public static void v(String tag, String message) {
        logger(tag).trace(message);
    }

    private static Logger logger(String tag) {
        LibraryVersions.requireSlf4j();
        return Logs.of(tag);
    }
}
