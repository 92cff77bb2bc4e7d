package io.ibid.core.query.function;

import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.function.IntPredicate;

/** The functions that trim, pad and repeat strings. */
final class PaddingFunctions {

    /** Up to this many characters are searched linearly. */
    private static final int FEW = 32;

    private PaddingFunctions() {}

    static List<Function> all() {
        return List.of(
                Function.strict("trim", 1, 2, (a, in) -> trim("trim", a, in, true, true)),
                Function.strict("ltrim", 1, 2, (a, in) -> trim("ltrim", a, in, true, false)),
                Function.strict("rtrim", 1, 2, (a, in) -> trim("rtrim", a, in, false, true)),
                Function.strict("lpad", 2, 3, (a, in) -> pad("lpad", a, in, true)),
                Function.strict("rpad", 2, 3, (a, in) -> pad("rpad", a, in, false)),
                Function.strict("repeat", 2, 2, PaddingFunctions::repeat));
    }

    /** Trims a string. The second argument is the set of characters to remove, and defaults to white space. */
    private static Value trim(String name, Value[] arguments, Invocation in, boolean left, boolean right) {
        if (!(arguments[0] instanceof Value.Text(String text))
                || (arguments.length == 2 && !(arguments[1] instanceof Value.Text))) {
            return in.wrongType(name);
        }
        IntPredicate isTrimmed =
                arguments.length == 2 ? oneOf(((Value.Text) arguments[1]).value(), in) : Character::isWhitespace;
        int from = 0;
        int to = text.length();
        while (left && from < to && isTrimmed.test(text.codePointAt(from))) {
            from += Character.charCount(text.codePointAt(from));
        }
        while (right && from < to && isTrimmed.test(text.codePointBefore(to))) {
            to -= Character.charCount(text.codePointBefore(to));
        }
        return Value.of(text.substring(from, to));
    }

    private static IntPredicate oneOf(String characters, Invocation in) {
        if (characters.length() <= FEW) {
            return codePoint -> characters.indexOf(codePoint) >= 0;
        }
        return in.codePointsOf(characters)::get;
    }

    private static Value pad(String name, Value[] arguments, Invocation in, boolean left) {
        if (!(arguments[0] instanceof Value.Text(String text))
                || !(Arithmetic.wholeAsInteger(arguments[1]) instanceof Value.Int(long wanted))
                || (arguments.length == 3 && !(arguments[2] instanceof Value.Text))) {
            return in.wrongType(name);
        }
        String filling = arguments.length == 3 ? ((Value.Text) arguments[2]).value() : " ";
        int size = in.codePointCount(text);
        if (wanted <= size) {
            return Value.of(text.substring(0, text.offsetByCodePoints(0, (int) Math.max(wanted, 0))));
        }
        if (filling.isEmpty()) {
            return arguments[0];
        }
        if (QueryThreshold.FUNCTION_RESULT_BYTES.isExceededBy(wanted)) {
            throw TextFunctions.tooLong(name);
        }
        int[] points = filling.codePoints().limit(wanted).toArray();
        StringBuilder padding = new StringBuilder();
        for (int i = 0; i < wanted - size; i++) {
            padding.appendCodePoint(points[i % points.length]);
        }
        String result = left ? padding + text : text + padding;
        TextFunctions.requireShort(name, result);
        return Value.of(result);
    }

    private static Value repeat(Value[] arguments, Invocation in) {
        if (!(arguments[0] instanceof Value.Text(String text))
                || !(Arithmetic.wholeAsInteger(arguments[1]) instanceof Value.Int(long times))) {
            return in.wrongType("repeat");
        }
        if (text.isEmpty() || times <= 0) {
            return Value.of("");
        }
        if (QueryThreshold.FUNCTION_RESULT_BYTES.observe(
                times > QueryThreshold.FUNCTION_RESULT_BYTES.value() / TextFunctions.utf8Length(text))) {
            throw TextFunctions.tooLong("repeat");
        }
        return Value.of(text.repeat((int) times));
    }
}
