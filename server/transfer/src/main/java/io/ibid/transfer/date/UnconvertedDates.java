package io.ibid.transfer.date;

import io.ibid.transfer.file.Warnings;
import java.time.LocalDate;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Warns of each column of which at least half the texts with digits are dates, unless they are all in ISO 8601. */
final class UnconvertedDates {
    /** A file whose keys are data has any number of paths. */
    private static final int COLUMNS_MAX = 10_000;

    /** A column is settled once its dates or its other texts lead by so many, so that a large file costs little. */
    private static final int DECISIVE_LEAD = 1_000;

    private static final Pattern ISO =
            Pattern.compile("\\d{4}-\\d\\d-\\d\\d(?:[T ]\\d\\d:[\\d:.,]++ ?(?:Z|UTC|[-+][\\d:]++)?)?");

    /** Digits alone, and versions such as {@code 1.2.10}, {@code 1.12.26} and {@code 2024.1.3}. */
    private static final Pattern CODE_OR_VERSION =
            Pattern.compile("\\d+|(?!\\d\\d+\\.\\d\\d\\.\\d\\d$)\\d+\\.\\d+\\.\\d{1,2}");

    private final Map<String, DateTally> columns = new LinkedHashMap<>();

    private static final class DateTally {
        /** The dates minus the other texts. */
        long lead;

        /** The first date that is not in ISO 8601. */
        @Nullable
        DateCell example;
    }

    void observe(DateCell cell) {
        DateTally tally = columns.size() < COLUMNS_MAX
                ? columns.computeIfAbsent(cell.column(), column -> new DateTally())
                : columns.get(cell.column());
        if (tally == null || tally.lead <= -DECISIVE_LEAD || (tally.lead >= DECISIVE_LEAD && tally.example != null)) {
            return;
        }
        if (cell.text().chars().noneMatch(Character::isDigit)) {
            return; // a placeholder such as n/a counts for neither
        }
        if (ISO.matcher(cell.text()).matches()) {
            tally.lead++;
        } else if (looksLikeDate(cell.text())) {
            tally.lead++;
            tally.example = tally.example == null ? cell : tally.example;
        } else {
            tally.lead--;
        }
    }

    private static boolean looksLikeDate(String text) {
        WrittenDate date = CODE_OR_VERSION.matcher(text).matches() ? null : WrittenDate.parse(text);
        return date != null
                && Stream.of(DateOrder.values())
                        .anyMatch(order -> isPlausible(date.day(order, WrittenDate.DEFAULT_FIRST_YEAR)));
    }

    /** Excludes build numbers, as in {@code 6.1.7601}. The year 9999 is the usual one for "no end". */
    private static boolean isPlausible(@Nullable LocalDate day) {
        return day != null && ((day.getYear() >= 1600 && day.getYear() < 2200) || day.getYear() == 9999);
    }

    void reportTo(Warnings warnings) {
        columns.forEach((column, tally) -> {
            if (tally.example != null && tally.lead >= 0) {
                warnings.add(tally.example.warning("looks like a date, but stays text, which does not compare as one; "
                        + new DateOption(column, null, null, null) + " converts the column to ISO 8601"));
            }
        });
    }
}
