package io.ibid.testkit;

import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiPredicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.BeforeEachCallback;
import org.junit.jupiter.api.extension.ExtensionContext;

/**
 * Fails a test on Linux in which Ibid renames, replaces or deletes a file that this process has open or mapped, or a
 * folder with such a file. The operation itself proceeds, so code that tolerates a failure cannot hide it.
 *
 * <p>On Windows, Ibid waits for a file that another thread is just reading. This check waits too, so that such a race
 * never decides a test.
 */
public final class WindowsRules implements BeforeAllCallback, BeforeEachCallback, AfterEachCallback, AfterAllCallback {
    private static final File DESCRIPTORS = new File("/proc/self/fd");
    private static final boolean IS_LINUX = System.getProperty("os.name").equals("Linux");
    private static final Duration POLL = Duration.ofMillis(5);

    private final Duration timeout;
    private final AtomicReference<@Nullable AssertionError> violation = new AtomicReference<>();

    public WindowsRules() {
        this(Duration.ofSeconds(10));
    }

    /** @param timeout how long a file may stay open before that is a violation */
    public WindowsRules(Duration timeout) {
        this.timeout = timeout;
    }

    @Override
    public void beforeAll(ExtensionContext context) throws ReflectiveOperationException {
        start();
    }

    @Override
    public void beforeEach(ExtensionContext context) throws ReflectiveOperationException {
        start(); // the test before may have installed a simulation of its own
    }

    @Override
    public void afterEach(ExtensionContext context) {
        verify();
    }

    @Override
    public void afterAll(ExtensionContext context) throws ReflectiveOperationException {
        simulate(null);
        verify();
    }

    public void start() throws ReflectiveOperationException {
        simulate((operation, path) -> {
            if (IS_LINUX && violation.get() == null) {
                check(operation, path);
            }
            return false;
        });
    }

    /** Throws the first violation since the last call, with the stack of the operation. */
    public void verify() {
        AssertionError first = violation.getAndSet(null);
        if (first != null) {
            throw first;
        }
    }

    /** Uses reflection, because the test kit is built before the host. */
    private static void simulate(@Nullable BiPredicate<String, Path> isRefused) throws ReflectiveOperationException {
        Class.forName("io.ibid.peer.disk.HeldFiles")
                .getMethod("simulate", BiPredicate.class)
                .invoke(null, isRefused);
    }

    private void check(String operation, Path path) {
        // Every system refuses to delete a folder that has files.
        if (Files.isSymbolicLink(path) || (operation.equals("delete") && Files.isDirectory(path))) {
            return;
        }
        long deadline = System.nanoTime() + timeout.toNanos();
        for (Optional<String> held = heldAt(path); held.isPresent() && !isExempt(operation); held = heldAt(path)) {
            if (System.nanoTime() - deadline >= 0) {
                violation.compareAndSet(
                        null,
                        new AssertionError("Windows would refuse to " + operation + " " + path + ", because "
                                + held.get() + " is open or mapped"));
                return;
            }
            LockSupport.parkNanos(POLL.toNanos());
        }
    }

    /**
     * Returns whether the caller may rename or delete an open file. {@code FileBlobs} opens only channels, for which
     * Windows allows that, but {@code /proc} does not show how a file was opened. {@code DirectoryLock} expects the
     * refusal, and deletes its files again once they are closed.
     */
    private static boolean isExempt(String operation) {
        List<String> exempt =
                List.of("io.ibid.peer.runtime.folder.FileBlobs", "io.ibid.peer.runtime.folder.DirectoryLock");
        return !operation.equals("replace")
                && StackWalker.getInstance()
                        .walk(frames -> frames.anyMatch(frame -> exempt.contains(frame.getClassName())));
    }

    /** Returns an open or mapped file at or below the path. */
    private static Optional<String> heldAt(Path path) {
        String real;
        try {
            real = path.toRealPath().toString();
        } catch (IOException absent) {
            return Optional.empty();
        }
        return Stream.concat(openFiles(), mappedFiles())
                .filter(file -> file.equals(real) || file.startsWith(real + "/"))
                .findFirst();
    }

    private static Stream<String> openFiles() {
        return Stream.of(Objects.requireNonNull(DESCRIPTORS.listFiles())).flatMap(descriptor -> {
            try {
                return Stream.of(Files.readSymbolicLink(descriptor.toPath()).toString());
            } catch (IOException closedMeanwhile) {
                return Stream.empty();
            }
        });
    }

    private static Stream<String> mappedFiles() {
        try (InputStream maps = new FileInputStream("/proc/self/maps")) {
            return new String(maps.readAllBytes(), StandardCharsets.UTF_8)
                    .lines()
                    .filter(line -> line.contains("/"))
                    .map(line -> line.substring(line.indexOf('/')));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
