package io.ibid.transfer.date;

import java.text.Normalizer;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalTime;
import java.time.Month;
import java.time.YearMonth;
import java.time.temporal.ChronoField;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The parts of a date as a file spells it, before its column has decided what they mean.
 *
 * @param numbers the three numbers in their written order, with their leading zeros. A month's name is its number
 * @param separator the character between the numbers; empty if the spelling has none, or has words
 * @param ownOrder the order that a leading year or a month's name shows, or null
 * @param zone an offset, a zone's id or an abbreviation, or null
 */
record WrittenDate(
        List<String> numbers,
        String separator,
        @Nullable DateOrder ownOrder,
        @Nullable LocalTime time,
        @Nullable String zone) {
    static final int DEFAULT_FIRST_YEAR = 1950;

    private static final int CHARACTERS_MIN = "1/2/26".length();
    private static final int CHARACTERS_MAX = 100;

    private static final Pattern INVISIBLE = Pattern.compile("\\p{Cf}");
    private static final Pattern BLANKS = Pattern.compile("\\s+");
    private static final Pattern SHORT_HOURS = Pattern.compile("(?<=[-+])(?=\\d:)");

    /** The end of {@code 14.03.2026 09:00-11:00} is no offset. */
    private static final Pattern RANGE_OF_TIMES = Pattern.compile(" \\d?\\d:\\d\\d-\\d?\\d:\\d\\d$");

    private static final String WEEKDAY = "(?:(?<weekday>\\p{L}[\\p{L}-]*+)\\.?,? )?";
    private static final String ORDINAL = "(?:st|nd|rd|th|er)?";
    private static final String GAP = "(?: de | of |[-./, ]{0,3})";
    private static final String TIME = "(?:(?:T|,? (?:at |um |- )?)(?=\\d+(?:[:.]| ?[ap]\\.? ?m))(?<hour>\\d{1,2})"
            + "(?:[:.](?<minute>\\d\\d)(?:[:.](?<second>\\d\\d)(?:[.,](?<fraction>\\d{1,9}))?)?)?"
            + "(?: ?(?<half>[ap])\\.? ?m\\.?(?![a-z])| Uhr)?"
            + "(?: ?(?:UTC|GMT)?(?<offset>[-+](?:\\d?\\d:\\d\\d|\\d{4}|\\d{1,2}))(?: ?[(\\[].+[)\\]]| [a-z]{3,5})?"
            + "| ?(?<zone>Z|[a-z]{3,5}|[a-z]+/[\\w/+-]+))?)?";

    private static final Pattern NUMERIC =
            spelling("(?<a>\\d{1,4}) ?(?<separator>[-./]) ?(?<b>\\d{1,2}) ?\\k<separator> ?(?<c>\\d{1,4})\\.?");
    private static final List<Pattern> SPELLINGS = List.of(
            NUMERIC,
            spelling("(?<a>\\d{1,4})" + ORDINAL + GAP + "(?<b>\\p{L}{3,}+)" + GAP + "(?<c>\\d{1,4})"),
            spelling("(?<a>\\p{L}{3,}+)" + GAP + "(?<b>\\d{1,2})" + ORDINAL + "[-./, ]{1,2}(?<c>\\d{2,4})"),
            spelling("(?<a>\\d{4})[年년] ?(?<b>\\d{1,2})[月월] ?(?<c>\\d{1,2})[日일]"),
            spelling("(?<a>(?:19|20)\\d\\d)(?<b>\\d\\d)(?<c>\\d\\d)"));

    private static Pattern spelling(String date) {
        return Pattern.compile(WEEKDAY + date + TIME, Pattern.CASE_INSENSITIVE);
    }

    /** Returns null if the text is not spelled as a date, or if its time does not exist. */
    static @Nullable WrittenDate parse(String text) {
        if (text.length() < CHARACTERS_MIN || text.length() > CHARACTERS_MAX) {
            return null;
        }
        // NFKC turns narrow and no-break spaces, and full-width digits, into plain ones.
        String visible = INVISIBLE
                .matcher(Normalizer.normalize(text, Normalizer.Form.NFKC))
                .replaceAll("");
        String plain = BLANKS.matcher(visible.strip()).replaceAll(" ");
        for (Pattern spelling : SPELLINGS) {
            Matcher parts = spelling.matcher(plain);
            if (parts.matches() && !RANGE_OF_TIMES.matcher(plain).find()) {
                return of(parts, spelling.equals(NUMERIC) ? parts.group("separator") : "");
            }
        }
        return null;
    }

    private static @Nullable WrittenDate of(Matcher parts, String separator) {
        if (parts.group("weekday") != null && !CalendarNames.isWeekday(parts.group("weekday"))) {
            return null;
        }
        String[] numbers = {parts.group("a"), parts.group("b"), parts.group("c")};
        DateOrder order = null;
        for (int i = 0; i < 2; i++) {
            if (!Character.isDigit(numbers[i].charAt(0))) {
                Month month = CalendarNames.month(numbers[i]);
                if (month == null) {
                    return null;
                }
                numbers[i] = Integer.toString(month.getValue());
                order = i == 0 ? DateOrder.MDY : DateOrder.DMY;
            }
        }
        try {
            return new WrittenDate(
                    List.of(numbers),
                    separator,
                    numbers[0].length() == 4 ? DateOrder.YMD : order,
                    parts.group("hour") == null ? null : timeOf(parts),
                    parts.group("offset") == null
                            ? parts.group("zone")
                            : SHORT_HOURS.matcher(parts.group("offset")).replaceFirst("0"));
        } catch (DateTimeException impossibleTime) {
            return null;
        }
    }

    private static LocalTime timeOf(Matcher parts) {
        int hour = Integer.parseInt(parts.group("hour"));
        if (parts.group("half") != null) {
            hour = ChronoField.CLOCK_HOUR_OF_AMPM.checkValidIntValue(hour) % 12
                    + (parts.group("half").equalsIgnoreCase("p") ? 12 : 0);
        }
        String nanos = (Objects.requireNonNullElse(parts.group("fraction"), "") + "000000000").substring(0, 9);
        return LocalTime.of(
                hour,
                Integer.parseInt(Objects.requireNonNullElse(parts.group("minute"), "0")),
                Integer.parseInt(Objects.requireNonNullElse(parts.group("second"), "0")),
                Integer.parseInt(nanos));
    }

    boolean hasShortYear() {
        return numbers.getFirst().length() < 4 && numbers.getLast().length() < 4;
    }

    /**
     * Returns the day that this is in a column of the given order, or null if there is none. The date's own order takes
     * precedence, except that {@code 26-Mar-14} begins with the year if the column does.
     */
    @Nullable
    LocalDate day(DateOrder ofColumn, int firstYear) {
        boolean followsColumn = ownOrder == DateOrder.DMY && ofColumn == DateOrder.YMD && hasShortYear();
        String letters = (ownOrder == null || followsColumn ? ofColumn : ownOrder).name();
        String writtenYear = numbers.get(letters.indexOf('Y'));
        String writtenDay = numbers.get(letters.indexOf('D'));
        int month = Integer.parseInt(numbers.get(letters.indexOf('M')));
        if ((writtenYear.length() != 2 && writtenYear.length() != 4)
                || writtenDay.length() > 2
                || month < 1
                || month > 12) {
            return null;
        }
        int year = Integer.parseInt(writtenYear);
        YearMonth yearMonth =
                YearMonth.of(hasShortYear() ? firstYear + Math.floorMod(year - firstYear, 100) : year, month);
        int day = Integer.parseInt(writtenDay);
        return yearMonth.isValidDay(day) ? yearMonth.atDay(day) : null;
    }
}
