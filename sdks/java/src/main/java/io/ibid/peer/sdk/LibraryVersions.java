package io.ibid.peer.sdk;

import com.fasterxml.jackson.core.Version;
import com.fasterxml.jackson.databind.cfg.PackageVersion;
import org.slf4j.event.Level;

/** Reports a Jackson or an SLF4J that is too old. An application's build can impose one in place of the SDK's. */
public final class LibraryVersions {
    private static final int JACKSON_MINOR_MIN = 15;

    private LibraryVersions() {}

    /**
     * Checks SLF4J. Call this before the first use of a class that has a logger.
     *
     * @throws IllegalStateException if SLF4J is older than 2.0
     */
    public static void requireSlf4j() {
        try {
            Level unused = Level.intToLevel(Level.INFO.toInt()); // new in 2.0; SLF4J has no API for its version
        } catch (NoSuchMethodError | NoClassDefFoundError e) {
            throw new IllegalStateException(
                    "Ibid needs SLF4J 2.0 or newer, which the application lacks. Upgrade org.slf4j:slf4j-api and its"
                            + " provider, such as Logback",
                    e);
        }
    }

    /**
     * Checks Jackson after a conversion has failed to link. Many conversions work with older versions, so no check
     * precedes them.
     *
     * @throws IllegalStateException if Jackson is too old
     */
    static void requireJackson(LinkageError failure) {
        for (Version found :
                new Version[] {PackageVersion.VERSION, com.fasterxml.jackson.core.json.PackageVersion.VERSION}) {
            if (found.getMinorVersion() < JACKSON_MINOR_MIN) {
                throw new IllegalStateException(
                        "Ibid needs Jackson 2." + JACKSON_MINOR_MIN
                                + " or newer to convert objects, and the application has "
                                + found.getArtifactId() + " " + found
                                + ". Upgrade all of Jackson's artifacts, or use maps",
                        failure);
            }
        }
    }
}
