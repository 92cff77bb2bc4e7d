package io.ibid.peer.platform;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Information about processes. Android has no {@code ProcessHandle}, but it has Linux's {@code /proc}. */
public final class Processes {
    private static final String HANDLE = "java.lang.ProcessHandle";

    private Processes() {}

    public static long currentId() {
        OptionalMethod current = findInHandle("current");
        if (current != null) {
            return (Long) OptionalMethod.require(HANDLE, "pid").call(current.call(null));
        }
        try {
            return Long.parseLong(Files.readSymbolicLink(Path.of("/proc/self")).toString());
        } catch (IOException e) {
            throw new UncheckedIOException("cannot read this process's id from /proc/self", e);
        }
    }

    /**
     * Returns when a living process started. The result is empty if that is unknown, and for a zombie, which has no
     * command.
     */
    public static Optional<Instant> startOf(long id) {
        OptionalMethod of = findInHandle("of", long.class);
        return of == null ? Optional.empty() : ((Optional<?>) of.call(null, id)).flatMap(Processes::startOfHandle);
    }

    /** Returns when this process started. In a new JVM, this is much faster than {@link #startOf}. */
    public static Optional<Instant> currentStart() {
        OptionalMethod current = findInHandle("current");
        return current == null ? Optional.empty() : startOfHandle(current.call(null));
    }

    private static Optional<Instant> startOfHandle(Object process) {
        Object info = OptionalMethod.require(HANDLE, "info").call(process);
        return detail(info, "command").isPresent()
                ? Optional.ofNullable((Instant) detail(info, "startInstant").orElse(null))
                : Optional.empty();
    }

    private static @Nullable OptionalMethod findInHandle(String name, Class<?>... parameters) {
        return RuntimePlatform.isAndroid() ? null : OptionalMethod.find(HANDLE, name, parameters);
    }

    private static Optional<?> detail(Object info, String name) {
        return (Optional<?>) OptionalMethod.require(HANDLE + "$Info", name).call(info);
    }
}
