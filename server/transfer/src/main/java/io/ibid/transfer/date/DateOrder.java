package io.ibid.transfer.date;

import java.util.Locale;

/** The order of day, month and year in a written date. */
public enum DateOrder {
    DMY,
    MDY,
    YMD;

    /** Returns the word of {@code --dates}. */
    String word() {
        return name().toLowerCase(Locale.ROOT);
    }
}
