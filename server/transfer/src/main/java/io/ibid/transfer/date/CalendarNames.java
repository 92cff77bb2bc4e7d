package io.ibid.transfer.date;

import java.text.Normalizer;
import java.time.DayOfWeek;
import java.time.Month;
import java.time.format.TextStyle;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The names of months and weekdays, in languages among which no name stands for two months. */
final class CalendarNames {
    private static final List<String> LANGUAGES =
            List.of("en", "da", "de", "de-AT", "es", "fr", "it", "nb", "nl", "pl", "pt", "ru", "sv");
    private static final List<TextStyle> STYLES =
            List.of(TextStyle.FULL, TextStyle.FULL_STANDALONE, TextStyle.SHORT, TextStyle.SHORT_STANDALONE);
    private static final Pattern ACCENTS_AND_DOTS = Pattern.compile("[\\p{M}.]");

    /** Starts with two abbreviations of spreadsheets that the JDK may lack. */
    private static final Map<String, Month> MONTHS = new HashMap<>(Map.of("mrz", Month.MARCH, "sept", Month.SEPTEMBER));

    private static final Set<String> WEEKDAYS = new HashSet<>();

    static {
        for (String language : LANGUAGES) {
            Locale locale = Locale.forLanguageTag(language);
            for (TextStyle style : STYLES) {
                for (Month month : Month.values()) {
                    Month other = MONTHS.put(key(month.getDisplayName(style, locale)), month);
                    if (other != null && other != month) {
                        throw new AssertionError(month + " in " + language + " has a name of " + other);
                    }
                }
                for (DayOfWeek day : DayOfWeek.values()) {
                    WEEKDAYS.add(key(day.getDisplayName(style, locale)));
                }
            }
        }
    }

    private CalendarNames() {}

    static @Nullable Month month(String name) {
        return MONTHS.get(key(name));
    }

    static boolean isWeekday(String name) {
        return WEEKDAYS.contains(key(name));
    }

    private static String key(String name) {
        return ACCENTS_AND_DOTS
                .matcher(Normalizer.normalize(name, Normalizer.Form.NFD))
                .replaceAll("")
                .toLowerCase(Locale.ROOT);
    }
}
