package io.ibid.cli.terminal;

import org.jline.utils.WCWidth;

/**
 * Measures the width of a string in terminal cells: two for a character of an East Asian script, and none for a
 * combining mark.
 */
public final class CellWidth {

    private CellWidth() {}

    public static int of(String text) {
        return text.codePoints().map(CellWidth::of).sum();
    }

    public static int of(int point) {
        return point < 0x300 ? 1 : Math.max(0, WCWidth.wcwidth(point));
    }
}
