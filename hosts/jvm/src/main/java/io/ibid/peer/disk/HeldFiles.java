package io.ibid.peer.disk;

import io.ibid.peer.platform.Uninterruptibly;
import java.io.File;
import java.io.FileNotFoundException;
import java.io.IOException;
import java.nio.file.AccessDeniedException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.FileSystemException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.BiPredicate;
import org.jspecify.annotations.Nullable;

/**
 * Retries an operation that Windows refuses while another program holds the file, as virus scanners, indexers and
 * backups do. Thread-safe.
 */
public final class HeldFiles {
    static final boolean IS_WINDOWS = File.separatorChar == '\\';

    private static final long BACKOFF_MAX_MS = 100;

    private static volatile @Nullable BiPredicate<String, Path> simulation;

    private HeldFiles() {}

    /** An operation that has no effect if it fails. */
    public interface Attempt<T> {
        T run() throws IOException;
    }

    /** Runs the attempt with exponential backoff, until it succeeds or the pauses add up to the timeout. */
    static <T> T retry(Path path, long timeoutMs, Attempt<T> attempt) throws IOException {
        long waitedMs = 0;
        while (true) {
            try {
                return attempt.run();
            } catch (IOException e) {
                if (waitedMs >= timeoutMs || !mayBeHeld(path, e)) {
                    throw e;
                }
            }
            long backoffMs = Math.min(waitedMs + 1, BACKOFF_MAX_MS);
            Uninterruptibly.await(() -> Thread.sleep(backoffMs));
            waitedMs += backoffMs;
        }
    }

    /** Returns whether a held file can cause this failure. Java reports no error number, and translates the text. */
    static boolean mayBeHeld(Path path, IOException failure) {
        if (!IS_WINDOWS) {
            return failure instanceof SimulatedRefusal;
        }
        return failure instanceof SimulatedRefusal
                || failure.getClass() == FileSystemException.class // a sharing violation
                || failure instanceof AccessDeniedException // a held target, or a held file in a directory
                || failure instanceof DirectoryNotEmptyException // a deleted file may stay until it is closed
                || (failure instanceof FileNotFoundException && Files.isRegularFile(path));
    }

    /**
     * Applies the rules of Windows on another system, in order to verify Ibid there.
     *
     * @param isRefused gets {@code rename}, {@code replace} or {@code delete} and the path before each attempt; null
     *     ends the simulation
     */
    public static void simulate(@Nullable BiPredicate<String, Path> isRefused) {
        simulation = isRefused;
    }

    /** Returns whether a file can be replaced while a channel reads it. Windows can only rename or delete it then. */
    public static boolean canReplaceOpenFiles() {
        return !IS_WINDOWS && simulation == null;
    }

    /** Gives the simulation, if there is one, the chance to refuse an operation. */
    static void announce(String operation, Path path) throws IOException {
        BiPredicate<String, Path> isRefused = simulation;
        if (isRefused != null && isRefused.test(operation, path)) {
            throw new SimulatedRefusal(path);
        }
    }

    private static final class SimulatedRefusal extends FileSystemException {
        private static final long serialVersionUID = 1;

        SimulatedRefusal(Path path) {
            super(path.toString(), null, "another program holds the file");
        }
    }
}
