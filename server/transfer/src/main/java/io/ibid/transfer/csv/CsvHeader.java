package io.ibid.transfer.csv;

import io.ibid.transfer.file.InputFile;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** The field names of a table's columns. A column without a name is called {@code column_N}. */
final class CsvHeader {
    private final InputFile file;
    private final CsvRow row;
    private final List<String> names = new ArrayList<>();

    CsvHeader(InputFile file, CsvRow row) {
        this.file = file;
        this.row = row;
        Set<String> seen = new HashSet<>();
        for (int column = 0; column < row.width(); column++) {
            CsvRow.Cell cell = row.cells().get(column);
            String name = isNameless(column)
                    ? "column_" + (column + 1)
                    : CellText.unprotect(cell.isQuoted() ? cell.text() : CellText.trim(cell.text()));
            if (!seen.add(name)) {
                throw file.failure(row.line(), "the header names " + name + " twice");
            }
            names.add(name);
        }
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
