package io.ibid.legacy;

import java.io.File;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;

/** Keeps the database in the folder {@code ditto} of a directory of the application. */
public class DefaultDittoDependencies implements DittoDependencies {
    private final File baseDir;

    /** @param baseDir the parent directory, which is created if it is missing */
    public DefaultDittoDependencies(File baseDir) {
        this.baseDir = Objects.requireNonNull(baseDir, "baseDir");
    }

    /** Returns the directory that was passed to the constructor. */
    public final File getBaseDir() {
        return baseDir;
    }

    @Override
    public String persistenceDirectory() {
        return new File(baseDir, "ditto").getAbsolutePath();
    }

    /** @throws UncheckedIOException if the directory cannot be created */
    @Override
    public void ensureDirectoryExists(String path) {
        try {
            Files.createDirectories(Path.of(path));
        } catch (IOException e) {
            throw new UncheckedIOException("Cannot create the directory " + path, e);
        }
    }
}
