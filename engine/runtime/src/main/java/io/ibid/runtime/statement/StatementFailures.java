package io.ibid.runtime.statement;

import static io.ibid.runtime.threshold.SdkThreshold.WARNED_STATEMENTS;

import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.runtime.logging.Excerpt;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logs the failures that an application may have dropped. A program repeats its statements, so the log gets only the
 * first, tenth, hundredth and so on of the failures with one statement and code. Thread-safe.
 */
public final class StatementFailures {
    private static final Logger LOG = Logs.of("io.ibid.statements");

    /** The characters with which a value begins in a message. */
    private static final String VALUE_STARTS = "\"'{[0123456789";

    /** So many characters identify a string that a message has without quotes. Fewer would match its ordinary words. */
    private static final int PROBE_CHARS = 4;

    /** Cleared when it grows too large. */
    private final Map<String, Long> counts = new ConcurrentHashMap<>();

    /**
     * A failure as the log shows it.
     *
     * @param place the excerpt of the statement, or what else has failed
     * @param message has no value of an argument, since the log leaves the device
     */
    public record FailureLine(String place, String code, String message) {
        /** @param arguments null if they are unknown */
        public static FailureLine of(String statement, Value.@Nullable Struct arguments, Throwable failure) {
            return failure instanceof IbidException known
                    ? of(statement, arguments, known.code().text(), String.valueOf(known.getMessage()))
                    : of(statement, arguments, failure.getClass().getName(), "The message is not logged");
        }

        /** Unless the statement has no arguments, the message is cut off before its first value. */
        public static FailureLine of(String statement, Value.@Nullable Struct arguments, String code, String message) {
            int lineEnd = message.indexOf('\n'); // further lines repeat the statement
            String shown = Excerpt.of(lineEnd < 0 ? message : message.substring(0, lineEnd));
            if (arguments == null || !arguments.isEmpty()) {
                int limit = arguments == null ? shown.length() : firstStringOf(arguments, shown);
                int end = 0;
                while (end < limit && VALUE_STARTS.indexOf(shown.charAt(end)) < 0) {
                    end++;
                }
                shown = end == shown.length() ? shown : shown.substring(0, end) + "...";
            }
            return new FailureLine(Excerpt.of(statement), Excerpt.of(code), shown);
        }
    }

    /** Returns where the message first has one of the value's strings, or else its length. */
    private static int firstStringOf(Value value, String message) {
        int first = message.length();
        if (value instanceof Value.Text text && text.value().length() >= PROBE_CHARS) {
            int at = message.indexOf(text.value().substring(0, PROBE_CHARS));
            return at < 0 ? first : at;
        } else if (value instanceof Value.Array array) {
            for (Value element : array.elements()) {
                first = Math.min(first, firstStringOf(element, message));
            }
        } else if (value instanceof Value.Struct struct) {
            for (int i = 0; i < struct.size(); i++) {
                first = Math.min(first, firstStringOf(struct.value(i), message));
            }
        }
        return first;
    }

    public void log(FailureLine line) {
        if (WARNED_STATEMENTS.isReachedBy(counts.size())) {
            counts.clear();
        }
        long count = counts.merge(line.code() + line.place(), 1L, (before, one) -> before + one);
        if (isPowerOfTen(count)) {
            String times = count == 1 ? "" : " " + count + " times";
            LOG.warn("A statement failed{} with {}: {}, in: {}", times, line.code(), line.message(), line.place());
        }
    }

    private static boolean isPowerOfTen(long count) {
        return count == 1 || (count % 10 == 0 && isPowerOfTen(count / 10));
    }

    /** Returns the message with which a transaction fails, if no code has observed the failure of its statement. */
    public static String unobserved(@Nullable String message) {
        return "The transaction was rolled back, because no code has observed that a statement failed."
                + " Wait for each statement, or handle its error: " + message;
    }
}
