package io.ibid.transfer.csv;

import io.ibid.transfer.file.InputFile;
import io.ibid.transfer.file.Warnings;
import java.util.List;
import java.util.Objects;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * How a table is written.
 *
 * @param headerLine the line that names the fields, starting at 1
 * @param quotesEverything whether every cell is quoted, so that quotes do not mark a string
 */
record CsvDialect(char separator, long headerLine, boolean quotesEverything) {
    /**
     * The candidate separators. Of two that split a sample equally well, the earlier one wins, because it is less
     * likely to be part of a value.
     */
    static final String SEPARATORS = "\t;,|";

    /** The first line with which a file tells Excel its separator. */
    private static final Pattern SEPARATOR_LINE = Pattern.compile("(?i)\"?sep=([^\"\\r\\n])\"?[\t;,|]*\\R");

    /** Splits the start of the file with each separator, and takes the one that makes the most regular table. */
    static CsvDialect detect(InputFile file, CsvOptions options, Warnings warnings) {
        Matcher declared = SEPARATOR_LINE.matcher(file.sample());
        boolean isDeclared = declared.lookingAt();
        String separators = options.separator() != null
                ? options.separator().toString()
                : isDeclared ? declared.group(1) : SEPARATORS;
        long firstLine = Objects.requireNonNullElse(options.headerLine(), isDeclared ? 2 : 1);
        List<CsvSample> samples = separators
                .chars()
                .mapToObj(separator -> CsvSample.split(file, (char) separator, firstLine, options.headerLine() == null))
                .toList();
        char usual = file.name().extension().equals("tsv") ? '\t' : ',';
        CsvSample best = samples.stream()
                .filter(CsvSample::hasColumns)
                .reduce((first, second) -> CsvSample.REGULARITY.compare(second, first) > 0 ? second : first)
                .or(() -> samples.stream()
                        .filter(sample -> sample.separator() == usual)
                        .findFirst())
                .orElse(samples.getFirst());
        CsvDialect dialect = best.dialect(firstLine);
        if (best.header() > 0) {
            warnings.add(file.at(
                    dialect.headerLine(),
                    "this line is taken as the header, and what stands above it is left out ("
                            + Warnings.quote(best.rows().getFirst().firstText())
                            + "); --header-line names another line"));
        } else if (options.headerLine() == null && best.hasDoubtfulHeader()) {
            warnings.add(file.at(
                    dialect.headerLine(),
                    "this line is taken as the header, though it may be a title; --header-line names another line"));
        }

        return dialect;
    }

    String describe() {
        String name = separator == '\t' ? "tabs" : "\"" + separator + "\"";
        return "CSV separated by " + name + ", header in line " + headerLine;
    }
}
