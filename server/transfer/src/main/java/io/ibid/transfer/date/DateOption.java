package io.ibid.transfer.date;

import io.ibid.transfer.file.Warnings;
import io.ibid.transfer.message.CommandFailure;
import java.time.DateTimeException;
import java.time.ZoneId;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * One column of {@code --dates}, which is written {@code COLUMN[:ORDER][:YEAR][@ZONE]}.
 *
 * @param column the name of a column, or the path of a field with dots
 * @param order null if the values must prove it
 * @param firstYear the earliest year that two digits stand for, or null for the default
 * @param zone the zone of the values that name none, or null to store them without one
 */
public record DateOption(
        String column,
        @Nullable DateOrder order,
        @Nullable Integer firstYear,
        @Nullable ZoneId zone) {
    private static final String BARE_NAME = "[^,:@`]++";
    private static final Pattern ITEM = Pattern.compile("(?i)\\s*+(?:`(?<quoted>(?:[^`]++|``)*+)`|(?<bare>" + BARE_NAME
            + "))" + "(?::(?<order>dmy|mdy|ymd))?(?::(?<year>[12]\\d{3}))?(?:@(?<zone>[^,\\s]++))?\\s*+(?:,|$)");

    /** Parses the columns of one option, which are separated by commas. */
    public static List<DateOption> parse(String text) {
        List<DateOption> options = new ArrayList<>();
        Matcher item = ITEM.matcher(text);
        do {
            if (!item.lookingAt()) {
                throw CommandFailure.usage("--dates takes COLUMN[:dmy|mdy|ymd][:YEAR][@ZONE], and not "
                        + Warnings.quote(text) + "; put a name with a comma, a colon or an @ between backticks");
            }
            String order = item.group("order");
            options.add(new DateOption(
                    item.group("bare") == null
                            ? item.group("quoted").replace("``", "`")
                            : item.group("bare").strip(),
                    order == null ? null : DateOrder.valueOf(order.toUpperCase(Locale.ROOT)),
                    item.group("year") == null ? null : Integer.valueOf(item.group("year")),
                    item.group("zone") == null ? null : zoneOf(item.group("zone"))));
            item.region(item.end(), text.length());
        } while (item.regionStart() < text.length());
        return options;
    }

    private static ZoneId zoneOf(String name) {
        try {
            return ZoneId.of(name.equalsIgnoreCase("UTC") ? "UTC" : name);
        } catch (DateTimeException unknown) {
            throw CommandFailure.usage("--dates names the unknown zone " + Warnings.quote(name)
                    + "; give one such as UTC, Europe/Berlin or +01:00");
        }
    }

    int firstYearOrDefault() {
        return firstYear == null ? WrittenDate.DEFAULT_FIRST_YEAR : firstYear;
    }

    DateOption withOrder(DateOrder other) {
        return new DateOption(column, other, firstYear, zone);
    }

    DateOption withFirstYear(int other) {
        return new DateOption(column, order, other, zone);
    }

    DateOption withZone(String other) {
        return new DateOption(column, order, firstYear, ZoneId.of(other));
    }

    /** Returns the option as a user types it into a shell. */
    @Override
    public String toString() {
        boolean isBare = column.matches(BARE_NAME) && column.equals(column.strip());
        String text = (isBare ? column : "`" + column.replace("`", "``") + "`")
                + (order == null ? "" : ":" + order.word())
                + (firstYear == null ? "" : ":" + firstYear)
                + (zone == null ? "" : "@" + zone);
        return "--dates " + (text.matches("[\\p{L}\\w.:@/+-]+") ? text : "'" + text.replace("'", "'\\''") + "'");
    }
}
