package io.ibid.transfer.csv;

import de.siegmar.fastcsv.reader.AbstractBaseCsvCallbackHandler;
import de.siegmar.fastcsv.reader.CsvParseException;
import de.siegmar.fastcsv.reader.CsvReader;
import de.siegmar.fastcsv.reader.FieldMismatchStrategy;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.ParseLimitException;
import io.ibid.transfer.file.InputFile;
import io.ibid.transfer.file.RecordLimit;
import io.ibid.transfer.message.CommandFailure;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.Reader;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.List;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** One pass over the rows of a table. It skips the rows that have only blanks and separators. */
final class CsvRows implements AutoCloseable {
    /** Matches the position in the parser's messages. */
    private static final Pattern PLACE = Pattern.compile(" ?\\(?record starting at line \\d+\\)?");

    private final InputFile file;
    private final long linesBefore;
    private final boolean areQuotesMeaningless;
    private final CsvReader<CsvRow> reader;
    private final Iterator<CsvRow> rows;
    /** The line on which the current row begins. */
    private long line;

    /** Takes ownership of the reader, and begins at the dialect's header. */
    CsvRows(InputFile file, Reader text, CsvDialect dialect) {
        this.file = file;
        this.linesBefore = dialect.headerLine() - 1;
        this.areQuotesMeaningless = dialect.quotesEverything();
        this.reader = CsvReader.builder()
                .fieldSeparator(dialect.separator())
                .extraFieldStrategy(
                        FieldMismatchStrategy.IGNORE) // counted by the caller, whose message can name the header
                .missingFieldStrategy(FieldMismatchStrategy.IGNORE)
                .allowUnclosedQuote(false)
                .trimWhitespacesAroundQuotes(true)
                .maxBufferSize(RecordLimit.bytes())
                .build(new Collector(), skipLines(text, linesBefore));
        this.rows = reader.iterator();
    }

    /** Skips the lines above the header. They need not be CSV, so the parser must not see them. */
    private static Reader skipLines(Reader text, long lines) {
        BufferedReader rest = new BufferedReader(text);
        try {
            for (long skipped = 0; skipped < lines; skipped++) {
                if (rest.readLine() == null) {
                    break;
                }
            }
        } catch (IOException unreadable) {
            throw new UncheckedIOException(unreadable); // the readers of an InputFile throw none
        }
        return rest;
    }

    /** Returns the next row, or null after the last one. */
    @Nullable
    CsvRow next() {
        try {
            while (rows.hasNext()) {
                CsvRow row = rows.next();
                if (row.usedWidth() > 0) {
                    return row;
                }
            }
            return null;
        } catch (CsvParseException broken) {
            throw explain(broken);
        }
    }

    /** Converts the parser's exception, which wraps whatever is thrown while it reads a row. */
    private CommandFailure explain(CsvParseException broken) {
        Throwable cause = broken;
        while (cause.getCause() != null) {
            cause = cause.getCause();
        }
        if (cause instanceof CommandFailure failure) {
            return failure;
        }
        String problem = String.valueOf(cause.getMessage());
        return file.failure(
                line,
                problem.contains("buffer size")
                        ? RecordLimit.problem() + "; look for a missing closing quote"
                        : PLACE.matcher(problem).replaceFirst(""));
    }

    @Override
    public void close() {
        try {
            reader.close();
        } catch (IOException unclosable) {
            throw CommandFailure.failure("cannot close " + file.name() + ": " + unclosable.getMessage());
        }
    }

    private final class Collector extends AbstractBaseCsvCallbackHandler<CsvRow> {
        private List<CsvRow.Cell> cells = new ArrayList<>();
        private long bytes;

        @Override
        protected void handleBegin(long startingLineNumber) {
            line = linesBefore + startingLineNumber;
            cells = new ArrayList<>(cells.size());
            bytes = 0;
            file.recordBudget().close();
        }

        @Override
        protected void handleField(int index, char[] buffer, int offset, int length, boolean quoted) {
            String text = new String(buffer, offset, length);
            String trimmed = CellText.trim(text);
            charge(RecordLimit.VALUE_BYTES + (long) length);
            if (CellText.mayBeContainer(trimmed)) {
                charge(parsedBytes(trimmed));
            }
            cells.add(new CsvRow.Cell(quoted ? text : trimmed, quoted && !areQuotesMeaningless));
        }

        /**
         * Estimates the memory of a cell's parsed JSON, which is many times that of its text. Only in a large row is
         * the JSON parsed to measure it.
         */
        private long parsedBytes(String json) {
            if (bytes <= ParseBudget.UNPOOLED_BYTES) {
                return 7L * json.length();
            }
            // Charge the shared budget in advance with the most that the trial parse can take.
            long trialBytes = Math.min(RecordLimit.bytes(), (long) ParseBudget.JSON_GROWTH_MAX * json.length());
            file.recordBudget().charge(trialBytes);
            ParseBudget measured = ParseBudget.upTo("a cell", RecordLimit.bytes());
            try {
                Json.parse(json, measured);
                return measured.usedBytes();
            } catch (ParseLimitException tooLarge) {
                throw file.failure(line, RecordLimit.problem());
            } catch (MalformedException noJson) {
                return 0;
            } finally {
                file.recordBudget().refund(trialBytes);
            }
        }

        private void charge(long more) {
            bytes += more;
            if (RecordLimit.isExceededBy(bytes)) {
                throw file.failure(line, RecordLimit.problem());
            }
            file.recordBudget().charge(more);
        }

        @Override
        protected CsvRow buildRecord() {
            return new CsvRow(line, cells, bytes);
        }
    }
}
