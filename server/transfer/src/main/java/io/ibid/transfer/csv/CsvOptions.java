package io.ibid.transfer.csv;

import org.jspecify.annotations.Nullable;

/**
 * The user's options for a table. An option that is null is detected.
 *
 * @param types whether cells become numbers, booleans, objects and lists
 * @param headerLine the line that names the fields, starting at 1
 */
public record CsvOptions(
        boolean types,
        @Nullable Character separator,
        @Nullable Integer headerLine,
        @Nullable DecimalMark decimal) {
    public static final CsvOptions DETECT = new CsvOptions(false, null, null, null);
}
