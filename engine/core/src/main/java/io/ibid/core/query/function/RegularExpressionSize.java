package io.ibid.core.query.function;

import com.google.re2j.Pattern;
import io.ibid.core.threshold.QueryThreshold;
import java.util.ArrayDeque;
import java.util.Deque;

/**
 * Estimates how many instructions RE2 compiles an expression to, without compiling it. RE2 expands repetitions into
 * copies, and nested ones multiply: the 24 characters of {@code ((a{1000}){1000}){1000}} would give a billion
 * instructions. RE2/J does not guard against that.
 */
final class RegularExpressionSize {
    private static final Pattern BOUNDS = Pattern.compile("[0-9]{1,9}(,[0-9]{0,9})?");
    private static final Pattern COMMA = Pattern.compile(",");

    private final String expression;
    private int at;
    /** The size read so far at this level of parentheses, without the last atom. */
    private long sum;
    /** The size of the last atom, which a repetition multiplies. */
    private long last;

    private RegularExpressionSize(String expression) {
        this.expression = expression;
    }

    /** Returns an estimate that is never much too low. For an invalid expression the result is arbitrary. */
    static long of(String expression) {
        return new RegularExpressionSize(expression).read();
    }

    private long read() {
        Deque<Long> outer = new ArrayDeque<>();
        while (at < expression.length() && sum + last <= QueryThreshold.REGEX_INSTRUCTIONS.intValue()) {
            char c = expression.charAt(at++);
            switch (c) {
                case '\\' -> escape();
                case '[' -> {
                    atom(1);
                    skipClass();
                }
                case '(' -> {
                    outer.push(sum + last);
                    sum = 0;
                    last = 0;
                }
                case ')' -> {
                    long group = sum + last + 2;
                    sum = outer.isEmpty() ? 0 : outer.pop();
                    last = group;
                }
                case '{' -> repeat();
                case '*', '+', '?' -> last++;
                default -> atom(1);
            }
        }
        long size = sum + last;
        for (long level : outer) {
            size += level;
        }
        return size;
    }

    private void atom(long size) {
        sum += last;
        last = size;
    }

    private void escape() {
        if (expression.startsWith("Q", at)) {
            int end = expression.indexOf("\\E", at);
            int literalsEnd = end < 0 ? expression.length() : end;
            sum += literalsEnd - at - 1;
            at = end < 0 ? literalsEnd : end + 2;
            return;
        }
        atom(1);
        if (at == expression.length()) {
            return;
        }
        char c = expression.charAt(at++);
        if ((c == 'x' || c == 'p' || c == 'P') && at < expression.length() && expression.charAt(at) == '{') {
            int end = expression.indexOf('}', at);
            at = end < 0 ? expression.length() : end + 1;
        }
    }

    /** Skips a character class, whose first character may be a literal closing bracket. */
    private void skipClass() {
        if (at < expression.length() && expression.charAt(at) == '^') {
            at++;
        }
        if (at < expression.length() && expression.charAt(at) == ']') {
            at++;
        }
        while (at < expression.length()) {
            char c = expression.charAt(at++);
            if (c == ']') {
                return;
            }
            if (c == '\\') {
                at++;
            } else if (c == '[' && expression.startsWith(":", at)) {
                int end = expression.indexOf(":]", at);
                at = end < 0 ? at : end + 2;
            }
        }
    }

    /** Reads {@code n}}, {@code n,}} or {@code n,m}}; anything else is literal. */
    private void repeat() {
        int end = expression.indexOf('}', at);
        String bounds = end < 0 ? "" : expression.substring(at, end);
        if (!BOUNDS.matches(bounds)) {
            atom(1);
            return;
        }
        long times = 1;
        for (String bound : COMMA.split(bounds, -1)) {
            times = bound.isEmpty() ? times + 1 : Math.max(times, Long.parseLong(bound));
        }
        last = Math.min(QueryThreshold.REGEX_INSTRUCTIONS.intValue() + 1, Math.max(last, 1) * times);
        at = end + 1;
    }
}
