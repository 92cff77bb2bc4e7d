package io.ibid.cli.results;

import io.ibid.cli.terminal.CellWidth;
import io.ibid.core.value.Value;
import io.ibid.transfer.message.Printable;
import java.util.ArrayList;
import java.util.List;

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
        return CellWidth.of(text);
    }

    /** Returns the text, or as much of it as fits together with an ellipsis. */
    public static String fit(String text, int cells) {
        if (text.length() * 2L <= cells || width(text) <= cells) {
            return text;
        }
        return cells < 1 ? "" : text.substring(0, end(text, 0, cells - 1)) + ELLIPSIS;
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
        List<String> lines = new ArrayList<>();
        int start = 0;
        do {
            if (lines.size() == linesMax - 1) {
                lines.add(fit(text.substring(start), cells));
                break;
            }
            int end = Math.max(end(text, start, cells), Math.min(start + 1, text.length()));
            lines.add(text.substring(start, end));
            start = end;
        } while (start < text.length());
        return lines;
    }

    /** Returns the end of the longest substring that begins at {@code start} and fits into {@code cells} cells. */
    private static int end(String text, int start, int cells) {
        int used = 0;
        int end = start;
        while (end < text.length()) {
            int point = text.codePointAt(end);
            used += CellWidth.of(point);
            if (used > cells) {
                break;
            }
            end += Character.charCount(point);
        }
        return end;
    }
}
