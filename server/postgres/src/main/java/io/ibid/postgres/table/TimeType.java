package io.ibid.postgres.table;

import io.ibid.core.value.Value;
import java.time.DateTimeException;
import java.time.LocalDate;
import java.time.LocalDateTime;
import java.time.LocalTime;
import java.time.OffsetDateTime;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.regex.Pattern;

/**
 * Dates and times. A timestamp has the form that the SDKs write, with three digits of fraction, so that both compare as
 * strings; only a key keeps its microseconds. The input is parsed here, because PostgreSQL would accept {@code now},
 * guess a zone, or drop the parts that a column lacks.
 *
 * @param fractionDigits how many digits of a second the column stores
 */
record TimeType(Kind kind, int fractionDigits, boolean isKey) implements ColumnType {
    private static final int MICROSECOND_DIGITS = 6;
    private static final int NANOSECOND_DIGITS = 9;
    private static final String CLOCK = " ([01]\\d|2[0-3]):[0-5]\\d:[0-5]\\d(\\.\\d{0,5}[1-9])?";
    private static final int DATE_LENGTH = "2026-03-15".length();
    private static final int SECONDS_LENGTH = "2026-03-15 10:30:45".length();
    private static final String UTC = "+00";

    enum Kind {
        INSTANT("2026-03-15T10:30:45.120Z", beyondIso(CLOCK + "\\+00")),
        TIMESTAMP("2026-03-15T10:30:45.120, with Z or without a zone", beyondIso(CLOCK)),
        DATE("2026-03-15", beyondIso("")),
        TIME("10:30:45", "24:00:00");

        private final String example;

        /** A regular expression for PostgreSQL's output of values that have no ISO form. They keep that spelling. */
        private final String special;

        Kind(String example, String special) {
            this.example = example;
            this.special = special;
        }

        private static String beyondIso(String clock) {
            return "-?infinity|[1-9]\\d{4,6}%1$s|\\d{4}%1$s BC".formatted("-\\d\\d-\\d\\d" + clock);
        }
    }

    /** @param modifier PostgreSQL's typmod */
    static TimeType of(Kind kind, int modifier) {
        return new TimeType(kind, modifier < 0 ? MICROSECOND_DIGITS : modifier, false);
    }

    @Override
    public Value fromSql(String text) {
        if (kind == Kind.DATE || kind == Kind.TIME || text.indexOf(' ') != DATE_LENGTH || text.endsWith("BC")) {
            return Value.of(text);
        }
        int end = text.length() - (kind == Kind.INSTANT ? UTC.length() : 0);
        String fraction = end > SECONDS_LENGTH ? text.substring(SECONDS_LENGTH + 1, end) : "";
        int digits = isKey && fraction.length() > 3 ? MICROSECOND_DIGITS : 3;
        return Value.of(text.substring(0, SECONDS_LENGTH).replace(' ', 'T') + "."
                + (fraction + "000").substring(0, digits) + (kind == Kind.INSTANT ? "Z" : ""));
    }

    @Override
    public String toSql(Value value) throws UnfitValue {
        if (!(value instanceof Value.Text(String text))) {
            throw UnfitValue.expected("a string such as " + kind.example, value);
        }
        try {
            String iso = text.replace(' ', 'T');
            return switch (kind) {
                case INSTANT ->
                    format(OffsetDateTime.parse(iso)
                                    .withOffsetSameInstant(ZoneOffset.UTC)
                                    .toLocalDateTime())
                            + UTC;
                case TIMESTAMP ->
                    format(LocalDateTime.parse(iso.endsWith("Z") ? iso.substring(0, iso.length() - 1) : iso));
                case DATE -> format(LocalDate.parse(iso));
                case TIME -> format(LocalTime.parse(iso));
            };
        } catch (DateTimeException notIso) {
            if (Pattern.matches(kind.special, text)) {
                return text;
            }
            throw new UnfitValue(UnfitValue.INVALID_TIME, "the string does not have the form " + kind.example);
        }
    }

    private String format(LocalDateTime timestamp) throws UnfitValue {
        return format(timestamp.toLocalDate()) + " " + format(timestamp.toLocalTime());
    }

    private static String format(LocalDate date) throws UnfitValue {
        if (date.getYear() < 1 || date.getYear() > 9999) {
            throw new UnfitValue(UnfitValue.INVALID_TIME, "the year is not between 1 and 9999");
        }
        return date.toString();
    }

    private String format(LocalTime time) throws UnfitValue {
        if (time.toNanoOfDay() % (int) Math.pow(10, NANOSECOND_DIGITS - fractionDigits) != 0) {
            throw new UnfitValue(
                    UnfitValue.INVALID_TIME, "the seconds would be rounded to " + fractionDigits + " places");
        }
        return DateTimeFormatter.ISO_LOCAL_TIME.format(time);
    }

    @Override
    public ColumnType asKey() {
        return new TimeType(kind, fractionDigits, true);
    }
}
