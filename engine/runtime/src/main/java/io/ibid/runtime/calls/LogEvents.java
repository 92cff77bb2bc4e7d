package io.ibid.runtime.calls;

import io.ibid.core.value.Value;
import org.slf4j.event.Level;

/** Sends each line of a host's log to the watch {@code log.observe}. Any thread. */
public record LogEvents(Call watch) {
    public void send(Level level, String message) {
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
