package io.ibid.transfer.csv;

import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import io.ibid.transfer.file.RecordLimit;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The rules for interpreting the text of a cell. Import and export share them, so that a string survives a round trip.
 *
 * <p>An export protects a string in two ways. Quotes keep {@code "7"} from becoming a number. A leading apostrophe is
 * needed where quotes are not enough: spreadsheets run a formula even in quotes, and JSON or {@code 1,200} is quoted in
 * any case.
 */
final class CellText {
    /** The characters that begin a formula, including their full-width forms, which East Asian spreadsheets accept. */
    private static final String FORMULA_STARTS = "=+-@\uFF1D\uFF0B\uFF0D\uFF20";

    private static final Pattern DIGITS = Pattern.compile("-?\\d+");

    private static final Pattern NINETEEN_DIGITS = Pattern.compile("\\d{19}");
    private static final Pattern JSON_STRING_OR_NUMBER =
            Pattern.compile("\"(?:[^\"\\\\]++|\\\\.)*+\"|-?\\d[\\d.eE+-]*+");

    private CellText() {}

    /** Returns the cell for a string. */
    static String protect(String text) {
        return needsApostrophe(text) ? "'" + text : text;
    }

    /** Returns whether the cell begins with an apostrophe that {@link #protect} would have added. */
    static boolean isProtected(String cell) {
        return cell.startsWith("'") && needsApostrophe(cell);
    }

    /** Returns the string of a cell. */
    static String unprotect(String cell) {
        return isProtected(cell) ? cell.substring(1) : cell;
    }

    /** Checks the string after its own leading apostrophes, so that {@code '=1} and {@code =1} get different cells. */
    private static boolean needsApostrophe(String text) {
        int start = 0;
        while (start < text.length() && text.charAt(start) == '\'') {
            start++;
        }
        String bare = text.substring(start);
        return mayRunAsFormula(bare) || (bare.contains(",") && isNumber(bare)) || container(bare) != null;
    }

    private static boolean mayRunAsFormula(String text) {
        String visible = text.stripLeading();
        return text.startsWith("\t")
                || text.startsWith("\r")
                || (!visible.isEmpty() && FORMULA_STARTS.indexOf(visible.charAt(0)) >= 0);
    }

    /**
     * Returns whether the cell needs quotes, because an import would otherwise trim it, give it a type, or mistake one
     * of its characters for the separator.
     */
    static boolean needsQuotes(String cell) {
        return !cell.equals(trim(cell))
                || isNumber(cell)
                || isCode(cell)
                || bool(cell) != null
                || cell.chars().anyMatch(character -> CsvDialect.SEPARATORS.indexOf(character) >= 0);
    }

    /**
     * Removes the blanks around a cell. Unlike {@link String#strip}, this also removes the no-break spaces of text
     * copied from the web.
     */
    static String trim(String cell) {
        int start = 0;
        int end = cell.length();
        while (start < end && isBlank(cell.charAt(start))) {
            start++;
        }
        while (start < end && isBlank(cell.charAt(end - 1))) {
            end--;
        }
        return cell.substring(start, end);
    }

    private static boolean isBlank(char character) {
        return Character.isWhitespace(character) || Character.isSpaceChar(character);
    }

    static boolean isNumber(String cell) {
        return DecimalMark.POINT.parse(cell) != null || DecimalMark.COMMA.parse(cell) != null;
    }

    /** Returns whether the cell has digits that a number would lose: leading zeros, or more than fit in 64 bits. */
    static boolean isCode(String cell) {
        return DIGITS.matcher(cell).matches() && DecimalMark.POINT.parse(cell) == null;
    }

    static @Nullable Value bool(String cell) {
        return cell.equalsIgnoreCase("true") ? Value.TRUE : cell.equalsIgnoreCase("false") ? Value.FALSE : null;
    }

    static boolean mayBeContainer(String cell) {
        return (cell.startsWith("{") && cell.endsWith("}")) || (cell.startsWith("[") && cell.endsWith("]"));
    }

    /** Returns the JSON with quotes around each integer beyond 64 bits, which would otherwise be rounded to a float. */
    static String quoteLongIntegers(String json) {
        if (!NINETEEN_DIGITS.matcher(json).find() || container(json) == null) {
            return json;
        }
        return JSON_STRING_OR_NUMBER.matcher(json).replaceAll(token -> isCode(token.group()) ? "\"$0\"" : "$0");
    }

    /**
     * Returns the object or list that the cell holds as JSON. Returns null if it holds none, or one that is too large
     * for an import.
     */
    static @Nullable Value container(String cell) {
        try {
            return mayBeContainer(cell) ? Json.parse(cell, ParseBudget.upTo("a cell", RecordLimit.bytes())) : null;
        } catch (MalformedException notJson) {
            return null;
        }
    }
}
