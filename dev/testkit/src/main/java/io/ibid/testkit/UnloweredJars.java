package io.ibid.testkit;

import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Finds the jars as they were before the build lowered their lambdas. ArchUnit needs those, because it would otherwise
 * not know which method a lambda's body belongs to.
 */
public final class UnloweredJars {
    private UnloweredJars() {}

    /** Returns the same place in the unlowered jar, or the argument if it is in no lowered jar. */
    public static URI of(URI place) {
        String text = place.toString();
        if (!text.startsWith("jar:")) {
            return place;
        }
        int end = text.indexOf("!/");
        Path jar = Path.of(URI.create(text.substring("jar:".length(), end)));
        Path original = jar.resolveSibling("unlowered").resolve(jar.getFileName());
        return Files.exists(original) ? URI.create("jar:" + original.toUri() + text.substring(end)) : place;
    }
}
