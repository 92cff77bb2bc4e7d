package io.ibid.transfer.csv;

import org.jspecify.annotations.Nullable;

/**
 * What the user has said about a table. What is null is detected.
 *
 * @param types whether cells become numbers, booleans, objects and lists
 * @param headerLine the line that names the fields, from 1
 */
public record CsvOptions(
        boolean types,
        @Nullable Character separator,
        @Nullable Integer headerLine,
        @Nullable DecimalMark decimal) {
    public static final CsvOptions DETECT = new CsvOptions(false, null, null, null);
}
