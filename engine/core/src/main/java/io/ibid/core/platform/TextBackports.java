package io.ibid.core.platform;

import java.io.BufferedReader;
import java.io.StringReader;
import java.util.function.Predicate;
import java.util.regex.MatchResult;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Newer methods of strings and patterns. */
public final class TextBackports {

    private TextBackports() {}

    @SuppressWarnings("AnnotateFormatMethod") // the compiler has checked the original call
    public static String formatted(String format, Object... arguments) {
        return String.format(format, arguments);
    }

    public static int indexOf(String text, int character, int from, int to) {
        int at = text.substring(from, to).indexOf(character);
        return at < 0 ? -1 : from + at;
    }

    public static boolean isBlank(String text) {
        return stripLeading(text).isEmpty();
    }

    public static String strip(String text) {
        return stripTrailing(stripLeading(text));
    }

    public static String stripLeading(String text) {
        int from = 0;
        while (from < text.length() && Character.isWhitespace(text.charAt(from))) {
            from++;
        }
        return text.substring(from);
    }

    public static String stripTrailing(String text) {
        int to = text.length();
        while (to > 0 && Character.isWhitespace(text.charAt(to - 1))) {
            to--;
        }
        return text.substring(0, to);
    }

    public static Stream<String> lines(String text) {
        return new BufferedReader(new StringReader(text)).lines();
    }

    public static String repeat(String text, int count) {
        if (count < 0) {
            throw new IllegalArgumentException("cannot repeat a string " + count + " times");
        }
        int length = Math.multiplyExact(text.length(), count);
        StringBuilder repeated = new StringBuilder(length);
        while (repeated.length() < length) {
            repeated.append(text);
        }
        return repeated.toString();
    }

    public static StringBuilder repeat(StringBuilder text, int codePoint, int count) {
        return count == 0 ? text : text.append(repeat(new String(Character.toChars(codePoint)), count));
    }

    public static boolean isEmpty(CharSequence text) {
        return text.length() == 0;
    }

    public static Predicate<String> asMatchPredicate(Pattern pattern) {
        return text -> pattern.matcher(text).matches();
    }

    public static Stream<MatchResult> results(Matcher matcher) {
        return StreamBackports.takeWhile(Stream.generate(() -> matcher), Matcher::find)
                .map(Matcher::toMatchResult);
    }
}
