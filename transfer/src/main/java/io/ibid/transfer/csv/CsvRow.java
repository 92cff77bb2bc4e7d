package io.ibid.transfer.csv;

import java.util.List;

/**
 * One row of a table.
 *
 * @param line where the row begins, from 1
 * @param bytes roughly what the row takes in memory
 */
record CsvRow(long line, List<Cell> cells, long bytes) {

    /** @param text without the blanks around it, unless they stand inside the quotes */
    record Cell(String text, boolean isQuoted) {
        boolean isEmpty() {
            return text.isEmpty() && !isQuoted;
        }
    }

    int width() {
        return cells.size();
    }

    /** How many cells hold any text. */
    int filled() {
        return (int) cells.stream().filter(cell -> !cell.text().isEmpty()).count();
    }

    /** The width without the empty cells at the end. */
    int usedWidth() {
        int width = width();
        while (width > 0 && cells.get(width - 1).isEmpty()) {
            width--;
        }
        return width;
    }

    String firstText() {
        return cells.getFirst().text();
    }
}
