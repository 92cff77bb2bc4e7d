package io.ibid.peer.platform;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;

/**
 * Checks that the process can open more files. Some classes of the JDK need a descriptor when they are first used, and
 * stay unusable if they get none. So opening a database and starting sync fail before they reach those classes.
 */
public final class Descriptors {
    private static final int SPARE = 16;

    /** Windows has neither this file nor a limit that matters. */
    private static final File NULL_DEVICE = new File("/dev/null");

    private Descriptors() {}

    /**
     * @param action an infinitive, such as "start sync"
     * @throws IbidException {@code store/backend} if few descriptors are left
     */
    public static synchronized void requireSpare(String action) {
        try {
            if (NULL_DEVICE.canRead()) {
                openAtOnce(SPARE);
            }
        } catch (IOException refusal) {
            throw new IbidException(
                    ErrorCode.STORE_BACKEND,
                    "Cannot " + action + ": the process has too many open files, and fewer than " + SPARE
                            + " file descriptors are left. Try again later, or raise the limit (ulimit -n)",
                    refusal);
        }
    }

    private static void openAtOnce(int count) throws IOException {
        try (InputStream unused = new FileInputStream(NULL_DEVICE)) {
            if (count > 1) {
                openAtOnce(count - 1);
            }
        }
    }
}
