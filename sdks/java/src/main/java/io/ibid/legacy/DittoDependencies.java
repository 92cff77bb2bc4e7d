package io.ibid.legacy;

/**
 * Supplies the directory of a database that is opened with
 * {@link io.ibid.Ditto#Ditto(DittoDependencies, DittoIdentity)}.
 */
public interface DittoDependencies {

    /** Returns the database's own directory. Only one process at a time can open it. */
    String persistenceDirectory();

    /** Creates the directory and its parents if they are missing. */
    void ensureDirectoryExists(String path);
}
