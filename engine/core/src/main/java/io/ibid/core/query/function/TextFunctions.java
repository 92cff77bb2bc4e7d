package io.ibid.core.query.function;

import com.google.re2j.Pattern;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.query.syntax.TextLength;
import io.ibid.core.search.Tokenizer;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;

/** The functions over strings. Positions and lengths count code points from 0. */
final class TextFunctions {

    /** The operator {@code ||}. */
    static final Function CONCATENATION = Function.strict("||", 2, 2, (a, in) -> concat("||", a, in));

    private TextFunctions() {}

    static List<Function> all() {
        return List.of(
                Function.strict("concat", 1, Function.ANY_NUMBER, (a, in) -> concat("concat", a, in)),
                Function.strict(
                        "contains", 2, 2, (a, in) -> pair("contains", a, in, (s, t) -> Value.of(indexOf(s, t) >= 0))),
                Function.strict(
                        "starts_with",
                        2,
                        2,
                        (a, in) -> pair("starts_with", a, in, (s, t) -> Value.of(s.startsWith(t)))),
                Function.strict(
                        "ends_with", 2, 2, (a, in) -> pair("ends_with", a, in, (s, t) -> Value.of(s.endsWith(t)))),
                Function.strict("pos", 2, 2, (a, in) -> pair("pos", a, in, TextFunctions::position)),
                Function.strict(
                        "split",
                        2,
                        2,
                        (a, in) -> pair("split", a, in, (text, delimiter) -> split(text, delimiter, in.parseBudget()))),
                Function.strict("char_length", 1, 1, (a, in) -> charLength("char_length", a, in)),
                Function.strict("character_length", 1, 1, (a, in) -> charLength("character_length", a, in)),
                Function.strict(
                        "byte_length", 1, 1, (a, in) -> single("byte_length", a, in, s -> Value.of(utf8Length(s)))),
                Function.strict(
                        "lower", 1, 1, (a, in) -> single("lower", a, in, s -> Value.of(s.toLowerCase(Locale.ROOT)))),
                Function.strict(
                        "upper", 1, 1, (a, in) -> single("upper", a, in, s -> Value.of(s.toUpperCase(Locale.ROOT)))),
                Function.strict("substr", 2, 3, TextFunctions::substring),
                Function.strict("joinstr", 2, Function.ANY_NUMBER, TextFunctions::join),
                Function.strict("regexp_like", 2, 3, TextFunctions::regexpLike));
    }

    static List<Function> additions() {
        return List.of(
                Function.strict("replace", 3, 4, TextFunctions::replace),
                Function.strict("reverse", 1, 1, (a, in) -> single("reverse", a, in, TextFunctions::reverse)),
                Function.strict("title", 1, 1, (a, in) -> single("title", a, in, TextFunctions::title)));
    }

    /** The body of a function of one string. */
    interface OfText {
        Value apply(String text);
    }

    /** The body of a function of two strings. */
    interface OfTexts {
        Value apply(String first, String second);
    }

    static Value single(String name, Value[] arguments, Invocation in, OfText body) {
        return arguments[0] instanceof Value.Text(String text) ? body.apply(text) : in.wrongType(name);
    }

    static Value pair(String name, Value[] arguments, Invocation in, OfTexts body) {
        return arguments[0] instanceof Value.Text(String first) && arguments[1] instanceof Value.Text(String second)
                ? body.apply(first, second)
                : in.wrongType(name);
    }

    private static Value charLength(String name, Value[] arguments, Invocation in) {
        return single(name, arguments, in, text -> Value.of(text.codePointCount(0, text.length())));
    }

    /** A part that is longer than the text is not prepared, since it may be a long constant. */
    private static int indexOf(String text, String part) {
        return part.length() > text.length() ? -1 : new TextSearch(part).in(text, 0);
    }

    private static Value position(String text, String part) {
        int found = indexOf(text, part);
        return Value.of(found < 0 ? -1 : text.codePointCount(0, found));
    }

    private static Value split(String text, String delimiter, ParseBudget budget) {
        int partBytes = ParseBudget.ELEMENT_BYTES + ParseBudget.TEXT_BYTES;
        budget.charge(text.length());
        List<Value> parts = new ArrayList<>();
        if (delimiter.isEmpty()) {
            budget.charge((long) partBytes * text.length());
            text.codePoints().forEach(c -> parts.add(Value.of(Character.toString(c))));
            return new Value.Array(parts);
        }
        if (delimiter.length() > text.length()) {
            budget.charge(partBytes);
            return new Value.Array(List.of(Value.of(text)));
        }
        TextSearch search = new TextSearch(delimiter);
        int from = 0;
        for (int to = search.in(text, 0); to >= 0; to = search.in(text, from)) {
            budget.charge(partBytes);
            parts.add(Value.of(text.substring(from, to)));
            from = to + delimiter.length();
        }
        parts.add(Value.of(text.substring(from)));
        return new Value.Array(parts);
    }

    private static Value replace(Value[] arguments, Invocation in) {
        Value limit = arguments.length == 4 ? Arithmetic.wholeAsInteger(arguments[3]) : Value.of(-1);
        if (!(arguments[0] instanceof Value.Text(String text))
                || !(arguments[1] instanceof Value.Text(String part))
                || !(arguments[2] instanceof Value.Text(String replacement))
                || !(limit instanceof Value.Int(long max))) {
            return in.wrongType("replace");
        }
        if (part.length() > text.length()) {
            return arguments[0];
        }
        TextSearch search = new TextSearch(part);
        StringBuilder result = new StringBuilder();
        int from = 0;
        // The loop bounds only the characters, because counting the bytes each time would take quadratic time.
        for (int replaced = 0;
                replaced != max && result.length() <= QueryThreshold.FUNCTION_RESULT_BYTES.value();
                replaced++) {
            int to = part.isEmpty() ? -1 : search.in(text, from);
            if (to < 0) {
                break;
            }
            result.append(text, from, to).append(replacement);
            from = to + part.length();
        }
        requireShort("replace", result.append(text, from, text.length()));
        return Value.of(result.toString());
    }

    private static Value reverse(String text) {
        StringBuilder result = new StringBuilder();
        int end = text.length();
        while (end > 0) {
            int start = end - (end > 1 && Character.isLowSurrogate(text.charAt(end - 1)) ? 2 : 1);
            result.append(text, start, end);
            end = start;
        }
        return Value.of(result.toString());
    }

    /** Capitalizes words. They end as in a search, except that an apostrophe continues a word. */
    private static Value title(String text) {
        String lower = text.toLowerCase(Locale.ROOT);
        StringBuilder result = new StringBuilder();
        boolean inWord = false;
        int at = 0;
        while (at < lower.length()) {
            int c = lower.codePointAt(at);
            String character = Character.toString(c);
            result.append(inWord ? character : character.toUpperCase(Locale.ROOT));
            inWord = !Tokenizer.isSeparator(c) || (inWord && (c == '\'' || c == '’'));
            at += character.length();
        }
        return Value.of(result.toString());
    }

    private static Value substring(Value[] arguments, Invocation in) {
        if (!(arguments[0] instanceof Value.Text(String text))
                || !(Arithmetic.wholeAsInteger(arguments[1]) instanceof Value.Int(long start))) {
            return in.wrongType("substr");
        }
        long length = Long.MAX_VALUE;
        if (arguments.length == 3) {
            if (!(Arithmetic.wholeAsInteger(arguments[2]) instanceof Value.Int(long count))) {
                return in.wrongType("substr");
            }
            length = count;
        }
        int size = in.codePointCount(text);
        long from = start < 0 ? size + start : start;
        if (from < 0 || from >= size || length <= 0) {
            return Value.of("");
        }
        long to = length >= size - from ? size : from + length;
        if (size == text.length()) {
            return Value.of(text.substring((int) from, (int) to));
        }
        int begin = text.offsetByCodePoints(0, (int) from);
        return Value.of(text.substring(begin, text.offsetByCodePoints(begin, (int) (to - from))));
    }

    /** Implements {@code ||} and concat. */
    static Value concat(String name, Value[] arguments, Invocation in) {
        StringBuilder result = new StringBuilder();
        for (Value argument : arguments) {
            if (!(argument instanceof Value.Text(String text))) {
                return in.wrongType(name);
            }
            result.append(text);
            requireShort(name, result);
        }
        return Value.of(result.toString());
    }

    private static Value join(Value[] arguments, Invocation in) {
        if (!(arguments[0] instanceof Value.Text(String separator))) {
            return in.wrongType("joinstr");
        }
        List<Value> parts = new ArrayList<>();
        for (int i = 1; i < arguments.length; i++) {
            if (arguments[i] instanceof Value.Array array) {
                parts.addAll(array.elements());
            } else {
                parts.add(arguments[i]);
            }
        }
        StringBuilder result = new StringBuilder();
        for (int i = 0; i < parts.size(); i++) {
            if (!(parts.get(i) instanceof Value.Text(String text))) {
                return in.wrongType("joinstr");
            }
            result.append(i == 0 ? "" : separator).append(text);
            requireShort("joinstr", result);
        }
        return Value.of(result.toString());
    }

    private static Value regexpLike(Value[] arguments, Invocation in) {
        if (!(arguments[0] instanceof Value.Text(String text))
                || !(arguments[1] instanceof Value.Text(String expression))
                || (arguments.length == 3 && !(arguments[2] instanceof Value.Text))) {
            return in.wrongType("regexp_like");
        }
        String flags = arguments.length == 3 ? ((Value.Text) arguments[2]).value() : "";
        Pattern pattern = RegularExpressions.compile(expression, flags);
        return pattern == null
                ? in.wrongType("regexp_like")
                : Value.of(RegularExpressions.finds(pattern, text, in.limits()));
    }

    static int utf8Length(String text) {
        int length = text.length();
        int bytes = length;
        for (int i = 0; i < length; i++) {
            char c = text.charAt(i);
            if (c >= 0x80) {
                // A surrogate pair is two chars and four bytes.
                bytes += c < 0x800 || Character.isSurrogate(c) ? 1 : 2;
            }
        }
        return bytes;
    }

    static void requireShort(String name, CharSequence result) {
        if (TextLength.exceeds(result, QueryThreshold.FUNCTION_RESULT_BYTES)) {
            throw tooLong(name);
        }
    }

    static IbidException tooLong(String name) {
        return new IbidException(
                ErrorCode.QUERY_EVALUATION,
                "the result of " + name + " is longer than " + QueryThreshold.FUNCTION_RESULT_BYTES.intValue()
                        + " bytes");
    }
}
