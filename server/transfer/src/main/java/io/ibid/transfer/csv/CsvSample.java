package io.ibid.transfer.csv;

import static io.ibid.transfer.file.TransferThreshold.IMPORT_SAMPLE_ROWS;

import io.ibid.transfer.file.InputFile;
import io.ibid.transfer.message.CommandFailure;
import java.io.StringReader;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The first rows of a file, split at one separator.
 *
 * @param header the index of the row that names the fields
 * @param isBroken whether the rows ended in a syntax error
 */
record CsvSample(char separator, List<CsvRow> rows, int header, boolean isBroken) {
    /** Ranks samples. The wrong separator gives rows of different widths, and cuts quoted cells apart. */
    static final Comparator<CsvSample> REGULARITY =
            Comparator.comparingDouble(CsvSample::regularShare).thenComparingLong(sample -> -sample.strayQuotes());

    /**
     * Splits the start of a file, and finds its header.
     *
     * @param mayHaveTitle false if the first row is known to be the header
     */
    static CsvSample split(InputFile file, char separator, long firstLine, boolean mayHaveTitle) {
        List<CsvRow> rows = new ArrayList<>();
        boolean isBroken = false;
        try (CsvRows reader =
                new CsvRows(file, new StringReader(file.sample()), new CsvDialect(separator, firstLine, false))) {
            CsvRow row;
            while (!IMPORT_SAMPLE_ROWS.isReachedBy(rows.size()) && (row = reader.next()) != null) {
                rows.add(row);
            }
        } catch (CommandFailure syntaxError) { // reported by the validation, if this separator is chosen
            isBroken = true;
        }
        if (!file.isSampleWhole() && rows.size() > 1) {
            rows.removeLast(); // the sample may have truncated the last row
        }
        CsvSample untitled = new CsvSample(separator, rows, 0, isBroken);
        if (mayHaveTitle && !rows.isEmpty() && untitled.usualWidth() == 0) {
            return new CsvSample(separator, rows, untitled.titleRowsOfOneColumn(), isBroken);
        }
        CsvSample titled = new CsvSample(separator, rows, mayHaveTitle ? untitled.titleRows() : 0, isBroken);
        return titled.header > 0 && titled.hasPlausibleHeader() ? titled : untitled;
    }

    /** Counts the rows at the start that look like a title, a comment or details of the export. */
    private int titleRows() {
        int width = usualWidth();
        int filled = rows.stream()
                .filter(row -> row.width() == width)
                .mapToInt(CsvRow::filled)
                .max()
                .orElse(0);
        int count = 0;
        while (count < rows.size() && filled > 1 && isTitle(count, width, filled)) {
            count++;
        }
        return count;
    }

    /**
     * Counts the title rows of a table with one column, where widths give no hint. A title is then a comment, or
     * several words that only one empty line sets apart.
     */
    private int titleRowsOfOneColumn() {
        int count = 0;
        while (count + 2 < rows.size() && !CellText.isNumber(rows.get(count + 1).firstText())) {
            String text = rows.get(count).firstText();
            boolean isSetApart = text.contains(" ") && isAboveEmptyLine(count) && !isAboveEmptyLine(count + 1);
            if (!text.startsWith("# ") && !isSetApart) {
                break;
            }
            count++;
        }
        return count;
    }

    private boolean isAboveEmptyLine(int index) {
        return rows.get(index + 1).line() > rows.get(index).line() + 1;
    }

    /** Returns whether the table has one column, and its header could also be a title above the real header. */
    boolean hasDoubtfulHeader() {
        return !hasColumns()
                && header + 2 < rows.size()
                && !CellText.isNumber(rows.get(header + 1).firstText())
                && (rows.get(header).firstText().contains(" ") || isAboveEmptyLine(header));
    }

    /**
     * Returns the most frequent width of the rows that the separator splits at all. In a tie, the width of the later
     * rows wins.
     */
    private int usualWidth() {
        Map<Integer, Integer> counts = new HashMap<>();
        int usual = 0;
        for (CsvRow row : rows) {
            if (row.width() > 1 && counts.merge(row.width(), 1, Integer::sum) >= counts.getOrDefault(usual, 0)) {
                usual = row.width();
            }
        }
        return usual;
    }

    /**
     * Returns whether a row looks like a title.
     *
     * @param filled how many cells are filled in the fullest row of the table's width
     */
    private boolean isTitle(int index, int width, int filled) {
        CsvRow row = rows.get(index);
        if (row.firstText().isEmpty()) {
            return row.filled() == 1 && width > 2; // otherwise a header whose index column has no name
        }
        boolean isSparse = row.filled() < filled;
        boolean looksLikeNote =
                row.firstText().startsWith("#") || row.firstText().endsWith(":") || isAboveGap(index, filled);
        return row.filled() == 1
                || (row.width() == width && row.filled() * 2 <= filled)
                || (looksLikeNote && (isSparse || row.width() != width));
    }

    /** Returns whether an empty line comes between this row and the next full one. */
    private boolean isAboveGap(int index, int filled) {
        for (int next = index + 1; next < rows.size(); next++) {
            if (isAboveEmptyLine(next - 1)) {
                return true;
            }
            if (rows.get(next).filled() >= filled) {
                break;
            }
        }
        return false;
    }

    /**
     * Returns whether the row below a supposed title has names, and a table below it. Otherwise the supposed title is
     * the header.
     */
    private boolean hasPlausibleHeader() {
        return header + 1 < rows.size()
                && regularRows() * 2 > rows.size() - header
                && regularRows() > 1
                && !CellText.isNumber(rows.get(header).firstText())
                && rows.get(header).cells().stream()
                        .noneMatch(cell -> !cell.isQuoted()
                                && (cell.text().contains(";") || cell.text().contains("\t")));
    }

    boolean hasColumns() {
        return !rows.isEmpty() && rows.get(header).width() > 1;
    }

    private long regularRows() {
        CsvRow names = rows.get(header);
        return rows.stream()
                .skip(header)
                .filter(row -> CsvHeader.fits(names, row))
                .count();
    }

    private double regularShare() {
        return (double) regularRows() / (rows.size() + (isBroken ? 1 : 0));
    }

    private long strayQuotes() {
        return cells().filter(cell -> !cell.isQuoted() && cell.text().contains("\""))
                .count();
    }

    private Stream<CsvRow.Cell> cells() {
        return rows.stream().skip(header).flatMap(row -> row.cells().stream());
    }

    CsvDialect dialect(long firstLine) {
        boolean quotesEverything = cells().allMatch(cell -> cell.isQuoted() || cell.isEmpty());
        return new CsvDialect(
                separator, rows.isEmpty() ? firstLine : rows.get(header).line(), quotesEverything && !rows.isEmpty());
    }
}
