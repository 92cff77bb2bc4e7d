package io.ibid.runtime.version;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.Properties;
import java.util.stream.IntStream;

/** The version and the commit of this build. */
public final class Release {
    /** The version of this build. */
    public static final String VERSION = "0.7.0";

    private static final String UNKNOWN = "unknown";

    private Release() {}

    /** Returns whether this build can work with a program that reports this version. */
    public static boolean isSupported(String reported) {
        return IntStream.rangeClosed(1, 5).noneMatch(minor -> reported.startsWith("0." + minor + "."));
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
