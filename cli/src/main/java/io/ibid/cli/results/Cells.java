package io.ibid.cli.results;

import io.ibid.core.value.Value;
import io.ibid.transfer.message.Printable;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jline.utils.AttributedString;

/**
 * Lays out strings for a terminal. Widths are counted in terminal cells: a character of an East Asian script takes two,
 * and a combining mark none.
 */
public final class Cells {
    private static final String ELLIPSIS = "…";

    private Cells() {}

    /**
     * Formats a value on one line: a string without quotes, MISSING as an empty string, and everything else as JSON.
     */
    static String text(Value value) {
        return switch (value) {
            case Value.Missing missing -> "";
            case Value.Text text -> Printable.line(text.value());
            default -> Printable.json(value);
        };
    }

    static int width(String text) {
        return new AttributedString(text).columnLength();
    }

    /** Returns the text, or as much of it as fits together with an ellipsis. */
    public static String fit(String text, int cells) {
        if (text.length() * 2L <= cells || width(text) <= cells) {
            return text;
        }
        return cells < 1 ? "" : new AttributedString(text).columnSubSequence(0, cells - 1) + ELLIPSIS;
    }

    /** Pads the text with blanks to a width, aligning it to the left or to the right. */
    static String pad(String text, int cells, boolean toTheRight) {
        String blanks = " ".repeat(Math.max(0, cells - width(text)));
        return toTheRight ? blanks + text : text + blanks;
    }

    /**
     * Wraps the text into lines of at most {@code cells} cells. If that needs more than {@code linesMax} lines, the
     * last one ends with an ellipsis.
     */
    static List<String> wrap(String text, int cells, int linesMax) {
        List<AttributedString> lines = new AttributedString(text).columnSplitLength(cells);
        String rest = lines.stream().skip(linesMax - 1).collect(Collectors.joining());
        return Stream.concat(
                        lines.stream().limit(linesMax - 1).map(AttributedString::toString),
                        lines.size() < linesMax ? Stream.empty() : Stream.of(fit(rest, cells)))
                .toList();
    }
}
