package io.ibid.cli.results;

/** How rows are printed. The command line accepts the names in lower case. */
public enum OutputFormat {
    /** Columns for people, as wide as the terminal. */
    TABLE,
    /** One JSON object per line, for programs. */
    JSON
}
