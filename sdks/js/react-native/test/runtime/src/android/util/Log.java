package android.util;

/** Writes warnings and errors to standard error. */
public final class Log {
    private static final int DEBUG = 3;
    private static final int WARN = 5;
    private static final int ERROR = 6;

    public static int println(int priority, String tag, String message) {
        if (priority >= WARN) {
            System.err.println("[" + priority + " " + tag + "] " + message);
        }
        return 0;
    }

    public static int d(String tag, String message) {
        return println(DEBUG, tag, message);
    }

    public static int w(String tag, String message) {
        return println(WARN, tag, message);
    }

    public static int e(String tag, String message) {
        return println(ERROR, tag, message);
    }

    public static int e(String tag, String message, Throwable cause) {
        cause.printStackTrace();
        return e(tag, message);
    }
}
