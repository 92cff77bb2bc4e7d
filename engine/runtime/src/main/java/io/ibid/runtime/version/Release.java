package io.ibid.runtime.version;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;

/** The version and the commit of this build. */
public final class Release {
    /** The version of this build. */
    public static final String VERSION = "0.7.0";

    private static final String UNKNOWN = "unknown";

    private Release() {}

    /**
     * Returns whether a remote peer or server reports a version before 0.3.0. Release 0.2.0 reports itself as 0.1.0.
     */
    public static boolean isBefore030(String reported) {
        return reported.startsWith("0.1.") || reported.startsWith("0.2.");
    }

    /** Returns whether a remote peer or server reports a version before 0.4.0. */
    public static boolean isBefore040(String reported) {
        return isBefore030(reported) || reported.startsWith("0.3.");
    }

    /** Returns whether a remote peer or server reports a version before 0.5.0. */
    public static boolean isBefore050(String reported) {
        return isBefore040(reported) || reported.startsWith("0.4.");
    }

    /** Returns whether a remote peer or server reports a version before 0.6.0. */
    public static boolean isBefore060(String reported) {
        return isBefore050(reported) || reported.startsWith("0.5.");
    }

    /** Returns the commit of a release as 40 hexadecimal digits, and {@code unknown} in any other build. */
    public static String commit() {
        try (InputStream in = Release.class.getResourceAsStream("release.properties")) {
            Properties properties = new Properties();
            if (in != null) {
                properties.load(in);
            }
            String released = properties.getProperty("commit", "");
            return released.isEmpty() ? UNKNOWN : released;
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot read the version from Ibid's jar", e);
        }
    }
}
