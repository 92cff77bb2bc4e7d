package io.ibid.runtime.calls;

import io.ibid.core.value.Value;
import java.util.function.BiConsumer;
import org.slf4j.event.Level;

/** The watch {@code log.observe}, which gets each line of a host's log. */
public final class LogEvents {
    /** The log of a host. */
    public interface Source {
        /**
         * Adds a listener, which any thread may call, and returns the action that removes it.
         *
         * @param isVerbose whether a log that has no minimum level of its own passes on the level TRACE
         */
        Runnable watch(boolean isVerbose, BiConsumer<Level, String> listener);
    }

    private LogEvents() {}

    public static void register(Calls calls, Source log) {
        calls.register(
                "log.observe",
                watch -> watch.onCancel(log.watch(watch.flag("isVerbose"), (level, line) -> send(watch, level, line))));
    }

    private static void send(Call watch, Level level, String message) {
        watch.emit(Value.Struct.EMPTY.with("level", Value.of(nameOf(level))).with("message", Value.of(message)));
    }

    /** Returns the name of a level in Ditto's API. */
    public static String nameOf(Level level) {
        return switch (level) {
            case ERROR -> "Error";
            case WARN -> "Warning";
            case INFO -> "Info";
            case DEBUG -> "Debug";
            case TRACE -> "Verbose";
        };
    }
}
