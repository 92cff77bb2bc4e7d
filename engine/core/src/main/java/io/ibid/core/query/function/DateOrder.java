package io.ibid.core.query.function;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.time.LocalDate;
import java.time.ZoneOffset;
import org.jspecify.annotations.Nullable;

/**
 * The order of dates that are strings. Indexes order strings by their text, which is the order of time only within one
 * offset. So dates with different offsets compare by their instants, and a sort fails where the text contradicts the
 * time. See docs/internals/decisions/queries.md.
 */
public final class DateOrder {
    /** Every date that is a string sorts after this one, and before {@link #AFTER_ALL}. */
    public static final Value BEFORE_ALL = Value.of("0");

    public static final Value AFTER_ALL = Value.of(":");

    private static final int SHORTEST_DATE = "2026-03-15T10:30Z".length();
    private static final int LONGEST_OFFSET = "+09:00".length();

    private DateOrder() {}

    /** Returns the milliseconds since 1970 of a string that is a date with a zone, and any other value as it is. */
    public static Value instantOf(Value value) {
        Moment moment = zoned(value);
        return moment == null ? value : Value.of(moment.epochMs());
    }

    /** Returns whether the value is a date, be it a string or a number. */
    public static boolean isDate(Value value) {
        return Moment.of(value) != null;
    }

    /** Returns whether the value is a string that is a date with a zone. */
    public static boolean isZoned(Value value) {
        return zoned(value) != null;
    }

    /** Returns the offset of a string that is a date with a zone, and null for any other value. */
    public static @Nullable Integer offsetMinutes(Value value) {
        Moment moment = zoned(value);
        return moment == null ? null : moment.time().getOffset().getTotalSeconds() / 60;
    }

    /** Returns whether a date has a capital T before its time, like the results of {@link #minuteNear}. */
    public static boolean hasUsualForm(Value date) {
        return ((Value.Text) date).value().charAt("2026-03-15".length()) == 'T';
    }

    /** Returns the text with which the UTC dates of a later or earlier minute begin. */
    public static Value minuteNear(Value date, int minutes, Value otherwise) {
        Moment moment = Moment.of(date);
        Moment near = moment == null ? null : Moment.ofEpochMs(moment.epochMs() + minutes * 60_000L);
        return near == null
                ? otherwise
                : Value.of(
                        near.time().toLocalDateTime().withSecond(0).withNano(0).toString());
    }

    /** Returns false only if the value is no date with a zone. It parses nothing. */
    public static boolean mayBeZoned(Value value) {
        return value instanceof Value.Text(String text)
                && text.length() >= SHORTEST_DATE
                && text.charAt(4) == '-'
                && text.charAt(13) == ':';
    }

    private static @Nullable Moment zoned(Value value) {
        return mayBeZoned(value) ? Moment.of(value) : null;
    }

    /** Returns a string that sorts before every date at or after this one, whatever its offset is. */
    public static Value textBefore(Value date) {
        return dayNear(date, -1, BEFORE_ALL);
    }

    /** Returns a string that sorts after every date at or before this one, whatever its offset is. */
    public static Value textAfter(Value date) {
        return dayNear(date, 2, AFTER_ALL);
    }

    private static Value dayNear(Value date, int days, Value otherwise) {
        Moment moment = Moment.of(date);
        LocalDate day = moment == null
                ? null
                : moment.time()
                        .withZoneSameInstant(ZoneOffset.UTC)
                        .toLocalDate()
                        .plusDays(days);
        return day == null || day.getYear() > 9999 ? otherwise : Value.of(day.toString());
    }

    /**
     * Returns a value in the form in which it compares with another, if one of them is a time of the clock: as a number
     * if both are dates, and otherwise as it is.
     *
     * @throws IbidException if a date without a zone meets a number
     */
    public static Value comparableWith(Value other, Value value) {
        if (lacksZoneFor(other, value)) {
            throw new IbidException(
                    ErrorCode.QUERY_EVALUATION,
                    "the date " + quoted(value) + " has no time zone, so it does not compare with the clock;"
                            + " read it as UTC with date_cast and a format, such as date_cast(day, 'YYYY-MM-DD')");
        }
        return isNumber(other) || isZoned(other) ? instantOf(value) : value;
    }

    /** Returns whether a value is a date that needs a zone to compare with this time. */
    public static boolean lacksZoneFor(Value time, Value value) {
        return isNumber(time) && Moment.lacksZone(value);
    }

    /** Fails if a date that is a string is added to a time of the clock, or subtracted. */
    public static void requireNoText(Value operand) {
        if (isZoned(operand) || Moment.lacksZone(operand)) {
            throw new IbidException(
                    ErrorCode.QUERY_EVALUATION,
                    "the date " + quoted(operand) + " is a string, and clock() is a number;"
                            + " convert the date with date_cast, or use date_diff");
        }
    }

    private static boolean isNumber(Value value) {
        return value instanceof Value.Int || value instanceof Value.Float;
    }

    /**
     * Compares two values in the total order.
     *
     * @throws IbidException if they are dates with different offsets, and the one that sorts first is the later one
     */
    public static int compare(Value a, Value b) {
        int order = ValueOrder.compare(a, b);
        if (mayDifferInOffset(a, b) && Integer.signum(order) * Integer.signum(byTime(a, b, order)) < 0) {
            throw contradiction(a, b);
        }
        return order;
    }

    public static Value less(Value a, Value b) {
        return mayDifferInOffset(a, b) ? Value.of(byTime(a, b, ValueOrder.compare(a, b)) < 0) : Comparison.less(a, b);
    }

    public static Value lessOrEqual(Value a, Value b) {
        return mayDifferInOffset(a, b)
                ? Value.of(byTime(a, b, ValueOrder.compare(a, b)) <= 0)
                : Comparison.lessOrEqual(a, b);
    }

    /** Returns false only if the values are not two dates with different offsets. It parses nothing. */
    public static boolean mayDifferInOffset(Value a, Value b) {
        if (!mayBeZoned(a) || !mayBeZoned(b)) {
            return false;
        }
        String x = ((Value.Text) a).value();
        String y = ((Value.Text) b).value();
        return !(x.endsWith("Z") && y.endsWith("Z"))
                && !x.regionMatches(x.length() - LONGEST_OFFSET, y, y.length() - LONGEST_OFFSET, LONGEST_OFFSET);
    }

    /** Returns the order in time of two dates with different offsets, and {@code byText} for any other values. */
    private static int byTime(Value a, Value b, int byText) {
        Moment x = zoned(a);
        Moment y = zoned(b);
        return x == null || y == null || x.time().getOffset().equals(y.time().getOffset())
                ? byText
                : Long.compare(x.epochMs(), y.epochMs());
    }

    private static IbidException contradiction(Value a, Value b) {
        return new IbidException(
                ErrorCode.QUERY_EVALUATION,
                "the dates " + quoted(a) + " and " + quoted(b) + " have different offsets, and their text gives another"
                        + " order than their time; sort by date_cast(d) for the time, or by substr(d, 0, 19) for"
                        + " the local time");
    }

    private static String quoted(Value date) {
        return "'" + ((Value.Text) date).value() + "'";
    }
}
