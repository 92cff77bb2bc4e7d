package io.ibid.transfer;

import io.ibid.transfer.file.FileName;
import io.ibid.transfer.message.CommandFailure;
import java.nio.file.Path;

/** The formats in which documents are written. The command line accepts their names in lower case. */
public enum ExportFormat {
    /** One JSON array. */
    JSON,
    /** One JSON object per line. */
    JSONL,
    /** A table with a header, and a column for each field that any document has. */
    CSV,
    /** The same table, separated by tabs. */
    TSV,
    /**
     * An archive: the only format that keeps types, attachments and indexes, and the only one for several collections.
     */
    IBID;

    /**
     * Returns the format that a file's name selects. Any other name gets JSON lines: plain ones for a collection, an
     * archive for a database.
     */
    public static ExportFormat of(Path file, boolean isWholeDatabase) {
        FileName name = FileName.of(file);
        if (name.isSpreadsheet()) {
            throw CommandFailure.failure(
                    "cannot write the spreadsheet " + name + "; export to a CSV file, which spreadsheets open");
        }
        return switch (name.extension()) {
            case "json" -> JSON;
            case "csv" -> CSV;
            case "tsv" -> TSV;
            case "ibid" -> IBID;
            case "zip", "parquet", "zst", "xz", "bz2" ->
                throw CommandFailure.failure("cannot write the format of " + name
                        + "; use .ibid, .json, .jsonl, .csv or .tsv, and add .gz to compress");
            default -> isWholeDatabase ? IBID : JSONL;
        };
    }
}
