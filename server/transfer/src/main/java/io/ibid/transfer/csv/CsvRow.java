package io.ibid.transfer.csv;

import java.util.List;

/**
 * One row of a table.
 *
 * @param line the line on which the row begins, starting at 1
 * @param bytes roughly the row's size in memory
 */
record CsvRow(long line, List<Cell> cells, long bytes) {

    /**
     * One cell.
     *
     * @param text without the blanks around it, unless they are inside the quotes
     */
    record Cell(String text, boolean isQuoted) {
        boolean isEmpty() {
            return text.isEmpty() && !isQuoted;
        }
    }

    int width() {
        return cells.size();
    }

    /** Returns how many cells hold any text. */
    int filled() {
        return (int) cells.stream().filter(cell -> !cell.text().isEmpty()).count();
    }

    /** Returns the width without the empty cells at the end. */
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
