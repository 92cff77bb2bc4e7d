package io.ibid.server.http;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Keeps connections from using up the process's file descriptors. The store needs some, and the web server stops
 * listening permanently when it cannot accept a connection. {@link Connections} keeps a port below the limit.
 */
final class ConnectionLimit {
    /** The web server's value for no limit. */
    static final int NONE = -1;

    private static final int RESERVED_DESCRIPTORS = 2_048;
    private static final Pattern OPEN_FILES = Pattern.compile("Max open files +([0-9]{1,9}) ");

    private ConnectionLimit() {}

    /**
     * Returns this process's limit of connections. Only Linux reports the limit of descriptors without the module
     * {@code jdk.management}, which a trimmed runtime lacks.
     */
    static int ofProcess() {
        try {
            return of(Files.readString(Path.of("/proc/self/limits")));
        } catch (IOException notLinux) {
            return NONE;
        }
    }

    /** Computes the limit of connections from the contents of {@code /proc/self/limits}. */
    static int of(String limits) {
        Matcher softLimit = OPEN_FILES.matcher(limits);
        if (!softLimit.find()) {
            return NONE;
        }
        int descriptors = Integer.parseInt(softLimit.group(1));
        return descriptors - Math.min(descriptors / 2, RESERVED_DESCRIPTORS);
    }
}
