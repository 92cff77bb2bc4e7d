package io.ibid.runtime.logging;

import io.ibid.core.value.Json;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.OffsetDateTime;
import org.jspecify.annotations.Nullable;
import org.slf4j.event.Level;

/** One line of the log. */
public record LogLine(
        OffsetDateTime time,
        Level level,
        String target,
        String message,
        @Nullable Throwable failure) {
    /** The name of the system collection that shows the latest lines. */
    public static final String COLLECTION = "logs";

    /**
     * Returns the time, such as {@code 2026-01-31T09:05:00.000120+00:00}. A {@code DateTimeFormatter} would add the
     * JDK's calendars to the Wasm.
     */
    private String timestamp() {
        String offset = time.getOffset().getTotalSeconds() == 0
                ? "+00:00"
                : time.getOffset().getId();
        return time.toLocalDate() + "T" + padded(time.getHour(), 2) + ":" + padded(time.getMinute(), 2) + ":"
                + padded(time.getSecond(), 2) + "." + padded(time.getNano() / 1_000, 6) + offset;
    }

    private static String padded(int number, int width) {
        String digits = Integer.toString(number);
        return "0".repeat(width - digits.length()) + digits;
    }

    String levelName() {
        return switch (level) {
            case ERROR -> "ERROR";
            case WARN -> "WARNING";
            case INFO -> "INFO";
            case DEBUG -> "DEBUG";
            case TRACE -> "VERBOSE";
        };
    }

    /** Formats the line for people: one line, followed by the stack trace of a failure. */
    public String text() {
        return timestamp() + " " + levelName() + " " + target + ": " + messageWithFailure();
    }

    public String messageWithFailure() {
        return failure == null ? message : message + System.lineSeparator() + stack(failure);
    }

    /** Formats the line for programs: a JSON object on one line, including the line break. */
    public String json() {
        StringBuilder out = new StringBuilder(160);
        out.append("{\"time\":");
        Json.appendText(out, timestamp());
        out.append(",\"level\":");
        Json.appendText(out, levelName());
        out.append(",\"target\":");
        Json.appendText(out, target);
        out.append(",\"message\":");
        Json.appendText(out, message);
        if (failure != null) {
            out.append(",\"exception\":");
            Json.appendText(out, stack(failure));
        }
        return out.append("}\n").toString();
    }

    private static String stack(Throwable failure) {
        StringWriter text = new StringWriter();
        failure.printStackTrace(new PrintWriter(text));
        return text.toString().stripTrailing();
    }
}
