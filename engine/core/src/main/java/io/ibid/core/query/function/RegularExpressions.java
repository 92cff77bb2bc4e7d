package io.ibid.core.query.function;

import com.google.re2j.Matcher;
import com.google.re2j.Pattern;
import com.google.re2j.PatternSyntaxException;
import io.ibid.core.threshold.QueryThreshold;
import org.jspecify.annotations.Nullable;

/**
 * Regular expressions for {@code regexp_like} and SIMILAR TO. Patterns are untrusted, so they run on RE2, whose time is
 * linear in the string for any pattern. A backtracking engine could be kept busy for ever.
 */
public final class RegularExpressions {

    /** The rest of a repetition after its opening brace. */
    private static final Pattern TIMES = Pattern.compile("[0-9]{1,9}(,[0-9]{0,9})?\\}");

    private static final int TIMES_CHARS_MAX = 20;

    private RegularExpressions() {}

    /**
     * Compiles an expression that may match anywhere in a string.
     *
     * @param flags letters out of {@code icmnsx}. Of {@code i} and {@code c} the later one counts, and {@code n} means
     *     {@code s}
     * @return null if the expression or a flag is invalid
     */
    public static @Nullable Pattern compile(String expression, String flags) {
        int bits = 0;
        boolean extended = false;
        for (int i = 0; i < flags.length(); i++) {
            switch (flags.charAt(i)) {
                case 'i' -> bits |= Pattern.CASE_INSENSITIVE;
                case 'c' -> bits &= ~Pattern.CASE_INSENSITIVE;
                case 'm' -> bits |= Pattern.MULTILINE;
                case 's', 'n' -> bits |= Pattern.DOTALL;
                case 'x' -> extended = true;
                default -> {
                    return null;
                }
            }
        }
        return compiled(extended ? withoutBlanks(expression) : expression, bits);
    }

    /**
     * Compiles a SIMILAR TO pattern, which is anchored at both ends. {@code %} and {@code _} work as in LIKE, and
     * {@code |}, brackets, groups and quantifiers as in regular expressions.
     *
     * @return null if the pattern is invalid
     */
    public static @Nullable Pattern compileSimilar(String pattern, int escape) {
        return compiled(ofSimilar(pattern, escape), 0);
    }

    /** Returns whether an expression matches anywhere in a string. */
    public static boolean finds(Pattern pattern, String text, WorkMeter limits) {
        return pattern.matcher(MeteredText.of(text, pattern.programSize(), limits))
                .find();
    }

    /** Returns whether an expression matches a whole string. */
    public static boolean matches(Pattern pattern, String text, WorkMeter limits) {
        return pattern.matcher(MeteredText.of(text, pattern.programSize(), limits))
                .matches();
    }

    private static String ofSimilar(String pattern, int escape) {
        StringBuilder expression = new StringBuilder("\\A(?:");
        boolean inClass = false;
        for (int i = 0; i < pattern.length(); ) {
            int c = pattern.codePointAt(i);
            i += Character.charCount(c);
            if (c == escape && i < pattern.length()) {
                int literal = pattern.codePointAt(i);
                i += Character.charCount(literal);
                appendLiteral(expression, literal);
            } else if (inClass) {
                inClass = c != ']';
                expression.append(c == '\\' || c == '[' ? "\\" : "").appendCodePoint(c);
            } else {
                switch (c) {
                    case '%' -> expression.append("(?s:.*)");
                    case '_' -> expression.append("(?s:.)");
                    case '(' -> expression.append("(?:");
                    case '|', ')', '*', '+', '?' -> expression.appendCodePoint(c);
                    case '{' -> {
                        Matcher times =
                                TIMES.matcher(pattern.substring(i, Math.min(pattern.length(), i + TIMES_CHARS_MAX)));
                        if (times.lookingAt()) {
                            expression.append('{').append(times.group());
                            i += times.end();
                        } else {
                            appendLiteral(expression, c);
                        }
                    }
                    case '[' -> {
                        inClass = true;
                        expression.append('[');
                    }
                    default -> appendLiteral(expression, c);
                }
            }
        }
        return expression.append(")\\z").toString();
    }

    private static void appendLiteral(StringBuilder expression, int codePoint) {
        boolean word = Character.isLetterOrDigit(codePoint) || codePoint > 127 || codePoint <= ' ';
        expression.append(word ? "" : "\\").appendCodePoint(codePoint);
    }

    private static @Nullable Pattern compiled(String expression, int bits) {
        if (QueryThreshold.REGEX_INSTRUCTIONS.isExceededBy(RegularExpressionSize.of(expression))) {
            return null;
        }
        try {
            return Pattern.compile(expression, bits);
        } catch (PatternSyntaxException invalid) {
            return null;
        }
    }

    /** Returns the reason why {@link #compile} rejects these arguments. */
    public static String fault(String expression, String flags) {
        for (int i = 0; i < flags.length(); i++) {
            if ("icmnsx".indexOf(flags.charAt(i)) < 0) {
                return "the valid flags are i, c, m, s and x, not " + flags.charAt(i);
            }
        }
        return fault(flags.contains("x") ? withoutBlanks(expression) : expression);
    }

    /** Returns the reason why {@link #compileSimilar} rejects these arguments. */
    public static String similarFault(String pattern, int escape) {
        return fault(ofSimilar(pattern, escape));
    }

    private static String fault(String expression) {
        if (QueryThreshold.REGEX_INSTRUCTIONS.isExceededBy(RegularExpressionSize.of(expression))) {
            return "it is too large once its repetitions are expanded";
        }
        try {
            return Pattern.compile(expression).pattern();
        } catch (PatternSyntaxException invalid) {
            String place = invalid.getDescription().startsWith("missing closing") ? "" : " " + invalid.getPattern();
            return invalid.getDescription() + place;
        }
    }

    /**
     * Implements the flag x, which RE2 lacks: removes blanks and comments outside brackets, unless they are escaped.
     */
    private static String withoutBlanks(String expression) {
        StringBuilder kept = new StringBuilder();
        boolean inClass = false;
        for (int i = 0; i < expression.length(); i++) {
            char c = expression.charAt(i);
            if (c == '\\' && i + 1 < expression.length()) {
                char next = expression.charAt(++i);
                kept.append(Character.isWhitespace(next) || next == '#' ? "" : "\\")
                        .append(next);
            } else if (inClass) {
                inClass = c != ']';
                kept.append(c);
            } else if (c == '#') {
                while (i + 1 < expression.length() && expression.charAt(i + 1) != '\n') {
                    i++;
                }
            } else if (!Character.isWhitespace(c)) {
                inClass = c == '[';
                kept.append(c);
            }
        }
        return kept.toString();
    }
}
