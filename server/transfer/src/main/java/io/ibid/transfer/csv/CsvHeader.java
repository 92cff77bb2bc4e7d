package io.ibid.transfer.csv;

import io.ibid.transfer.file.InputFile;
import io.ibid.transfer.file.Warnings;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.IntStream;

/** The field names of a table's columns. A column without a name is called {@code column_N}, and the second {@code unit} is {@code unit_2}. */
final class CsvHeader {
    private final InputFile file;
    private final CsvRow row;
    private final List<String> names = new ArrayList<>();

    CsvHeader(InputFile file, CsvRow row, Warnings warnings) {
        this.file = file;
        this.row = row;
        List<String> written =
                IntStream.range(0, row.width()).mapToObj(this::writtenName).toList();
        Set<String> taken = new HashSet<>(written);
        Map<String, Integer> lastNumbers = new HashMap<>();
        for (String name : written) {
            String distinct = name;
            if (lastNumbers.putIfAbsent(name, 1) != null) {
                do {
                    distinct = name + "_" + lastNumbers.merge(name, 1, Integer::sum);
                } while (!taken.add(distinct));
                warnings.add(file.at(
                        row.line(),
                        "the header repeats " + Warnings.quote(name) + ", so column " + (names.size() + 1)
                                + " is imported as " + Warnings.quote(distinct)));
            }
            names.add(distinct);
        }
    }

    private String writtenName(int column) {
        CsvRow.Cell cell = row.cells().get(column);
        return isNameless(column)
                ? "column_" + (column + 1)
                : CellText.unprotect(cell.isQuoted() ? cell.text() : CellText.trim(cell.text()));
    }

    /** Returns whether a row has a cell for each name of a header, and no value beyond the header's columns. */
    static boolean fits(CsvRow header, CsvRow row) {
        return row.width() >= header.usedWidth() && row.usedWidth() <= header.width();
    }

    void requireFit(CsvRow data) {
        if (!fits(row, data)) {
            throw file.failure(
                    data.line(),
                    (data.width() == 1 ? "here is 1 cell" : "here are " + data.width() + " cells")
                            + ", but the header names " + row.width()
                            + "; if the table is misread, see --separator and --header-line");
        }
    }

    /**
     * Returns whether a column has no name. A quoted empty cell is the empty name, except over the first column, where
     * R writes one above its row numbers.
     */
    boolean isNameless(int column) {
        CsvRow.Cell cell = row.cells().get(column);
        return cell.isEmpty() || (column == 0 && cell.text().isEmpty());
    }

    List<String> names() {
        return names;
    }
}
