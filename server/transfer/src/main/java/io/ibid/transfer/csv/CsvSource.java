package io.ibid.transfer.csv;

import io.ibid.core.value.Value;
import io.ibid.transfer.file.Entry;
import io.ibid.transfer.file.EntrySource;
import io.ibid.transfer.file.InputFile;
import io.ibid.transfer.file.TypedDocument;
import io.ibid.transfer.file.Warnings;
import io.ibid.transfer.message.CommandFailure;
import java.util.List;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The rows of a table as documents. A document has no field for an empty cell. */
public final class CsvSource implements EntrySource {
    private static final Pattern TOTAL = Pattern.compile("(?i)(grand )?(totals?|sum|summe|gesamt):?");

    private final InputFile file;
    private final String collection;
    private final Warnings warnings;
    private final CsvDialect dialect;
    private final CsvHeader header;
    private final List<ColumnType> columns;

    /** Whether the next read must observe the cells, to warn of numbers that stay text. */
    private boolean looksForNumbers;

    /**
     * Detects the dialect. With {@link CsvOptions#types}, this reads the whole file to find the type of each column.
     *
     * @param idColumn the column of the ids, which cannot be floats
     */
    public CsvSource(InputFile file, String collection, CsvOptions options, String idColumn, Warnings warnings) {
        this.file = file;
        this.collection = collection;
        this.warnings = warnings;
        this.dialect = CsvDialect.detect(file, options, warnings);
        this.header = readHeader();
        this.columns = header.names().stream()
                .map(name -> new ColumnType(name, dialect.separator(), name.equals(idColumn)))
                .toList();
        this.looksForNumbers = !options.types();
        if (options.types()) {
            findTypes(options.decimal());
        }
    }

    private CsvHeader readHeader() {
        try (CsvRows rows = new CsvRows(file, file.openText(), dialect)) {
            CsvRow row = rows.next();
            if (row == null) {
                throw CommandFailure.failure(file.name() + " is empty from line " + dialect.headerLine()
                        + " on; a table needs a line that names the fields");
            }
            if (CellText.isNumber(row.firstText())) {
                warnings.add(file.at(row.line(), "this line is taken as the header, though it begins with a number"));
            }
            return new CsvHeader(file, row, warnings);
        }
    }

    private void findTypes(@Nullable DecimalMark given) {
        forEachRow(this::observe);
        DecimalMark ofTable = ColumnType.provenMark(columns);
        columns.forEach(column -> column.decide(given, ofTable, file, warnings));
    }

    private void observe(CsvRow row) {
        for (int i = 0; i < row.usedWidth(); i++) {
            if (!row.cells().get(i).isEmpty()) {
                columns.get(i).observe(row.line(), row.cells().get(i));
            }
        }
    }

    /** Visits each row below the header, and returns the last one, or null. */
    private @Nullable CsvRow forEachRow(Consumer<CsvRow> consumer) {
        try (CsvRows rows = new CsvRows(file, file.openText(), dialect)) {
            rows.next(); // the header
            CsvRow last = null;
            for (CsvRow row = rows.next(); row != null; row = rows.next()) {
                header.requireFit(row);
                consumer.accept(row);
                last = row;
            }
            return last;
        }
    }

    @Override
    public String describe() {
        return dialect.describe() + ", columns "
                + columns.stream().map(ColumnType::describe).collect(Collectors.joining(", "));
    }

    @Override
    public List<String> columnNames() {
        return header.names();
    }

    @Override
    public void read(Consumer<Entry> consumer) {
        CsvRow last = forEachRow(row -> {
            if (looksForNumbers) {
                observe(row);
            }
            consumer.accept(
                    new Entry.Document(row.line(), collection, TypedDocument.plain(document(row)), row.bytes()));
        });
        if (looksForNumbers) {
            looksForNumbers = false;
            warnOfNumbers();
        }
        if (last != null && TOTAL.matcher(last.firstText()).matches()) {
            warnings.add(
                    file.at(last.line(), "the last row looks like a row of totals, and is imported like the others"));
        }
    }

    private void warnOfNumbers() {
        List<String> names = columns.stream()
                .filter(ColumnType::holdsNumbers)
                .map(ColumnType::name)
                .toList();
        if (!names.isEmpty()) {
            warnings.add(file.name() + ": the numbers in the " + (names.size() == 1 ? "column " : "columns ")
                    + Warnings.names(names) + " are imported as text; --types reads them as numbers");
        }
    }

    private Value.Struct document(CsvRow row) {
        int width = row.usedWidth();
        Value.Struct.Builder document = Value.Struct.builder(width);
        for (int i = 0; i < width; i++) {
            CsvRow.Cell cell = row.cells().get(i);
            if (cell.isEmpty()) {
                continue;
            }
            String name = header.names().get(i);
            if (header.isNameless(i)) {
                warnings.add(
                        file.name() + ": column " + (i + 1) + " has no name in the header, and is imported as " + name);
            }
            document.put(name, columns.get(i).read(cell));
        }
        return document.build();
    }
}
