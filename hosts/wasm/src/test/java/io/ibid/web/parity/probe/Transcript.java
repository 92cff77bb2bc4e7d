package io.ibid.web.parity.probe;

import io.ibid.core.platform.Hex;
import io.ibid.core.value.Value;
import java.time.DateTimeException;
import java.util.Arrays;
import java.util.Collection;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

/** What one case observed, as lines of ASCII that must be equal on the JVM and in Wasm. */
public final class Transcript {
    public static final String FAILED = "The case failed: ";

    private static final int SHOWN_CHARACTERS = 300;
    private static final StringBuilder LINES = new StringBuilder();
    private static int linesLeft;

    /** Ends a case that has written enough. */
    private static final class Full extends Error {}

    private Transcript() {}

    static String of(ThrowingCallable run, int maxLines) {
        LINES.setLength(0);
        linesLeft = maxLines;
        Throwable failure = catchThrowable(run);
        return failure == null || linesLeft == 0 ? LINES.toString() : LINES + FAILED + failure + "\n";
    }

    public static void add(Object observed) {
        if (linesLeft == 0) {
            throw new Full();
        }
        String text = describe(observed instanceof ThrowingCallable code ? catchThrowable(code) : observed);
        linesLeft = Math.max(0, linesLeft - 1);
        for (int i = 0; i < Math.min(text.length(), SHOWN_CHARACTERS); i++) {
            char c = text.charAt(i);
            if (c >= ' ' && c <= '~') {
                LINES.append(c);
            } else {
                LINES.append('<').append(Integer.toHexString(c)).append('>');
            }
        }
        LINES.append(text.length() > SHOWN_CHARACTERS ? "... " + text.hashCode() : "")
                .append('\n');
    }

    /** Adds a line for each call, with its result or what it threw. */
    static void calls(Object inputs, Callable<?>... calls) {
        String label = describe(inputs);
        for (int i = 0; i < calls.length; i++) {
            Object result;
            try {
                result = calls[i].call();
            } catch (Exception e) {
                result = e;
            }
            add("call " + i + " of " + label + ": " + describe(result));
        }
    }

    public static Throwable catchThrowable(ThrowingCallable code) {
        try {
            code.call();
            return null;
        } catch (Throwable thrown) {
            return thrown;
        }
    }

    public static Throwable catchThrowableOfType(Class<?> type, ThrowingCallable code) {
        return catchThrowable(code);
    }

    /**
     * Omits details that Java does not specify: the order of hash tables, the JDK's messages, and the text of arbitrary
     * objects.
     */
    private static String describe(Object observed) {
        return switch (observed) {
            case null -> "null";
            case CharSequence text -> text.toString();
            case byte[] bytes -> Hex.format(bytes);
            case int[] numbers -> Arrays.toString(numbers);
            case long[] numbers -> Arrays.toString(numbers);
            case Object[] elements -> describe(Arrays.asList(elements));
            case Value value -> value.toString();
            case Float number -> Double.toString(number);
            case Number number -> number.toString();
            case Boolean truth -> truth.toString();
            case Character character -> character.toString();
            case Enum<?> constant -> constant.name();
            case Optional<?> optional -> describe(optional.orElse(null));
            case Map<?, ?> map -> describe(map.entrySet());
            case Map.Entry<?, ?> entry -> describe(entry.getKey()) + "=" + describe(entry.getValue());
            case Set<?> set ->
                set.stream().map(Transcript::describe).sorted().collect(Collectors.joining(", ", "{", "}"));
            case Collection<?> list ->
                list.stream().map(Transcript::describe).collect(Collectors.joining(", ", "[", "]"));
            case DateTimeException e -> "no such date";
            case IndexOutOfBoundsException e -> "out of bounds";
            case Throwable thrown ->
                thrown.getClass().getName().startsWith("io.ibid.")
                        ? thrown.toString()
                        : thrown.getClass().getName();
            default -> "an object";
        };
    }

    /** Stands for AssertJ's {@code isEqualTo}, which also compares the objects that a line cannot show. */
    public static Object isEqualTo(Object actual, Object expected) {
        add(Objects.deepEquals(actual, expected));
        return actual;
    }
}
