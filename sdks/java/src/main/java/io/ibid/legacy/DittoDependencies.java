package io.ibid.legacy;

/**
 * Where a database that is opened with {@link io.ibid.Ditto#Ditto(DittoDependencies, DittoIdentity)} finds its place.
 */
public interface DittoDependencies {

    /** The database's own directory; one process at a time can open it. */
    String persistenceDirectory();

    /** Makes the directory and those around it where they are missing. */
    void ensureDirectoryExists(String path);
}
