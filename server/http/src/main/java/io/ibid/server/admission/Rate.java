package io.ibid.server.admission;

import java.util.concurrent.TimeUnit;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** A number of requests in a number of seconds. All of them may arrive in one burst. */
public record Rate(int requests, long seconds) {
    private static final Pattern TEXT = Pattern.compile("([1-9][0-9]{0,8})/([1-9][0-9]{0,3})?(s|m|min|h)");

    /** Parses {@code 100/s}, {@code 600/m}, {@code 5/10s} or {@code 1000/h}. Returns null for any other string. */
    public static @Nullable Rate parse(String text) {
        Matcher parts = TEXT.matcher(text);
        if (!parts.matches()) {
            return null;
        }
        TimeUnit unit = switch (parts.group(3)) {
            case "s" -> TimeUnit.SECONDS;
            case "h" -> TimeUnit.HOURS;
            default -> TimeUnit.MINUTES;
        };
        return new Rate(
                Integer.parseInt(parts.group(1)),
                unit.toSeconds(parts.group(2) == null ? 1 : Integer.parseInt(parts.group(2))));
    }

    @Override
    public String toString() {
        return requests + " requests in " + seconds + " s";
    }
}
