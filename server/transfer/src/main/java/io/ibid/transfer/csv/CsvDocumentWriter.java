package io.ibid.transfer.csv;

import static java.nio.charset.StandardCharsets.UTF_8;

import de.siegmar.fastcsv.writer.CsvWriter;
import de.siegmar.fastcsv.writer.LineDelimiter;
import de.siegmar.fastcsv.writer.QuoteStrategy;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import io.ibid.peer.disk.FileOperations;
import io.ibid.peer.encryption.SealedFile;
import io.ibid.transfer.file.DocumentWriter;
import io.ibid.transfer.file.TypedDocument;
import io.ibid.transfer.file.Warnings;
import io.ibid.transfer.message.Printable;
import java.io.BufferedReader;
import java.io.BufferedWriter;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/**
 * Writes documents as a table by RFC 4180: {@code _id} first, then the other fields by name. The columns are known only
 * after the last document, so the documents are first buffered as JSON lines in a temporary file. {@link CellText}
 * protects the strings.
 */
public final class CsvDocumentWriter implements DocumentWriter {
    private final Writer out;
    private final char separator;
    private final Destination destination;
    private final UnaryOperator<String> escaping;
    private final Warnings warnings;
    private final SealedFile spoolFile;
    private final BufferedWriter spool;
    private final SortedSet<String> fields = new TreeSet<>(
            Comparator.comparing((String name) -> !name.equals("_id")).thenComparing(ValueOrder.KEYS));

    /** In these fields, a string such as {@code AB12} gets quotes, or an import would read the numbers as codes too. */
    private final Set<String> fieldsWithNumbers = new HashSet<>();

    /** Where a table goes. */
    public enum Destination {
        /** Gets a byte order mark, without which Excel does not read UTF-8. */
        FILE,
        /** Gets only the table, for another program. */
        STREAM,
        /** Gets control characters escaped. CSV has no escapes, so an import would not undo that. */
        TERMINAL
    }

    /**
     * Creates the writer and its temporary file.
     *
     * @param scratch the folder for the temporary file
     * @param isEncrypted whether that file is encrypted
     */
    public CsvDocumentWriter(
            Writer out, char separator, Destination destination, Path scratch, boolean isEncrypted, Warnings warnings)
            throws IOException {
        this.out = out;
        this.separator = separator;
        this.destination = destination;
        this.escaping = destination == Destination.TERMINAL ? Printable::lines : UnaryOperator.identity();
        this.warnings = warnings;
        this.spoolFile = SealedFile.temporary(Files.createTempFile(scratch, ".ibid-export-", ".jsonl"), isEncrypted);
        this.spool = new BufferedWriter(new OutputStreamWriter(spoolFile.write(), UTF_8.newEncoder()));
    }

    @Override
    public void add(TypedDocument typed) throws IOException {
        Value.Struct document = typed.fields();
        for (int i = 0; i < document.size(); i++) {
            fields.add(document.name(i));
            if (document.value(i) instanceof Value.Int || document.value(i) instanceof Value.Float) {
                fieldsWithNumbers.add(document.name(i));
            }
            warnOfLoss(document.name(i), document.value(i));
        }
        spool.append(Json.write(document)).append('\n');
    }

    private void warnOfLoss(String field, Value value) {
        if (value instanceof Value.Null) {
            warnings.add("null in the field " + field
                    + " is written as an empty cell, which an import reads as a missing field");
        } else if (value instanceof Value.Struct || value instanceof Value.Array) {
            warnings.add("an object or list in the field " + field
                    + " is written as JSON, which only import --types reads back");
        }
    }

    @Override
    public void finish() throws IOException {
        spool.close();
        if (fields.isEmpty()) {
            return; // a header without names would be no table
        }
        if (destination == Destination.FILE) {
            out.write('\uFEFF');
        }
        Row row = new Row(List.copyOf(fields));
        // The writer is not closed: that would close the target.
        CsvWriter table = CsvWriter.builder()
                .fieldSeparator(separator)
                .lineDelimiter(LineDelimiter.CRLF)
                .quoteStrategy(row)
                .build(out);
        try (BufferedReader lines = new BufferedReader(new InputStreamReader(spoolFile.read(), UTF_8))) {
            row.write(fields.stream().<Value>map(Value::of).toList(), table);
            for (String line = lines.readLine(); line != null; line = lines.readLine()) {
                row.write(
                        fields.stream()
                                .map(((Value.Struct) Json.parse(line))::get)
                                .toList(),
                        table);
            }
            table.flush();
        } catch (UncheckedIOException unwritable) { // thrown by the CSV writer
            throw unwritable.getCause();
        }
    }

    @Override
    public void close() throws IOException {
        try {
            spool.close();
        } finally {
            FileOperations.discard(spoolFile.path());
        }
    }

    /**
     * Writes one row at a time, and tells the CSV writer which of its cells need quotes beyond those that the format
     * demands.
     */
    private final class Row implements QuoteStrategy {
        private final List<String> names;
        private final boolean[] isText;

        Row(List<String> names) {
            this.names = names;
            this.isText = new boolean[names.size()];
        }

        void write(List<Value> values, CsvWriter table) {
            List<@Nullable String> cells = new ArrayList<>(values.size());
            for (Value value : values) {
                isText[cells.size()] = value instanceof Value.Text;
                cells.add(
                        switch (value) {
                            case Value.Missing missing -> null;
                            case Value.Null none -> null;
                            case Value.Text(String text) -> escaping.apply(CellText.protect(text));
                            default -> Printable.json(value);
                        });
            }
            table.writeRecord(cells);
        }

        @Override
        public boolean quoteEmpty(int line, int column) {
            return true;
        }

        @Override
        public boolean quoteValue(int line, int column, String cell) {
            boolean isAmongNumbers = line > 1 && fieldsWithNumbers.contains(names.get(column));
            return isText[column] && (CellText.needsQuotes(cell) || (isAmongNumbers && CellText.isLetteredCode(cell)));
        }
    }
}
