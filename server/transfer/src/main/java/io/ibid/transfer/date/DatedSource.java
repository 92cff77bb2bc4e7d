package io.ibid.transfer.date;

import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.transfer.file.Entry;
import io.ibid.transfer.file.EntrySource;
import io.ibid.transfer.file.InputFile;
import io.ibid.transfer.file.TypedDocument;
import io.ibid.transfer.file.Warnings;
import io.ibid.transfer.message.CommandFailure;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.BiConsumer;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Converts the columns of {@code --dates} in a table or JSON file, and warns of other columns of dates. A nested field's
 * column is its path with dots, and the elements of an array belong to the array's column.
 */
public final class DatedSource implements EntrySource {
    /** Bounds the cost of a path in a file with long keys. */
    private static final int PATH_CHARACTERS_MAX = 1_000;

    private final EntrySource source;
    private final InputFile file;
    private final Warnings warnings;
    private final Map<String, DateColumn> columns = new LinkedHashMap<>();

    /** Null after the first read, which has reported them. */
    private @Nullable UnconvertedDates unconverted = new UnconvertedDates();

    /** If there are options, this reads the whole file, since its last row may decide the order of day and month. */
    public DatedSource(EntrySource source, List<DateOption> options, InputFile file, Warnings warnings) {
        this.source = source;
        this.file = file;
        this.warnings = warnings;
        for (DateOption option : options) {
            if (columns.put(option.column(), new DateColumn(option)) != null) {
                throw CommandFailure.usage("--dates names " + Warnings.quote(option.column()) + " twice");
            }
        }
        if (!columns.isEmpty()) {
            observeColumns();
            warnings.beginRereading();
            columns.values().forEach(column -> column.decide(warnings));
        }
    }

    private void observeColumns() {
        Set<String> absent = new LinkedHashSet<>(columns.keySet());
        source.columnNames().forEach(absent::remove);
        source.read(entry -> {
            if (entry instanceof Entry.Document document) {
                visitFields(document.content().fields(), "", (path, value) -> {
                    DateColumn column = columns.get(path);
                    absent.remove(path);
                    if (column != null && needsConversion(value)) {
                        column.observe(cell(document, path, value));
                    }
                });
            }
        });
        if (!absent.isEmpty()) {
            throw CommandFailure.failure(
                    "--dates names " + Warnings.quote(absent.iterator().next()) + ", which " + file.name()
                            + " does not have; "
                            + (source.columnNames().isEmpty()
                                    ? "a nested field is a path such as order.delivered"
                                    : "the columns are " + Warnings.names(source.columnNames())));
        }
    }

    @Override
    public String describe() {
        return source.describe()
                + (columns.isEmpty() ? "" : ", dates in " + Warnings.names(List.copyOf(columns.keySet())));
    }

    @Override
    public void read(Consumer<Entry> consumer) {
        source.read(entry -> consumer.accept(entry instanceof Entry.Document document ? process(document) : entry));
        if (unconverted != null) {
            unconverted.reportTo(warnings);
            unconverted = null;
        }
    }

    private Entry process(Entry.Document document) {
        UnconvertedDates others = unconverted;
        if (others != null) {
            visitFields(document.content().fields(), "", (path, value) -> {
                if (value instanceof Value.Text && !columns.containsKey(path)) {
                    others.observe(cell(document, path, value));
                }
            });
        }
        if (columns.isEmpty()) {
            return document;
        }
        Value.Struct fields = convertFields(document, document.content().fields(), "");
        long bytes = Math.max(document.bytes(), Json.write(fields).length()); // a date may have grown
        return new Entry.Document(document.line(), document.collection(), TypedDocument.plain(fields), bytes);
    }

    private static void visitFields(Value.Struct object, String prefix, BiConsumer<String, Value> visitor) {
        for (int i = 0; i < object.size(); i++) {
            visit(object.value(i), prefix.isEmpty() ? object.name(i) : prefix + object.name(i), visitor);
        }
    }

    private static void visit(Value value, String path, BiConsumer<String, Value> visitor) {
        visitor.accept(path, value);
        if (value instanceof Value.Struct object && path.length() < PATH_CHARACTERS_MAX) {
            visitFields(object, path + ".", visitor);
        } else if (value instanceof Value.Array(List<Value> elements)) {
            elements.forEach(element -> visit(element, path, visitor));
        }
    }

    private Value.Struct convertFields(Entry.Document document, Value.Struct object, String prefix) {
        Value.Struct.Builder converted = Value.Struct.builder(object.size());
        for (int i = 0; i < object.size(); i++) {
            converted.put(object.name(i), convert(document, object.value(i), prefix + object.name(i)));
        }
        return converted.build();
    }

    private Value convert(Entry.Document document, Value value, String path) {
        if (value instanceof Value.Struct object && path.length() < PATH_CHARACTERS_MAX) {
            return convertFields(document, object, path + ".");
        }
        if (value instanceof Value.Array(List<Value> elements)) {
            return new Value.Array(elements.stream()
                    .map(element -> convert(document, element, path))
                    .toList());
        }
        DateColumn column = columns.get(path);
        return column != null && needsConversion(value) ? Value.of(column.convert(cell(document, path, value))) : value;
    }

    private static boolean needsConversion(Value value) {
        return value instanceof Value.Text(String text)
                ? !text.isBlank()
                : !(value instanceof Value.Null || value instanceof Value.Array);
    }

    private DateCell cell(Entry.Document document, String path, Value value) {
        return new DateCell(
                file, document.line(), path, value instanceof Value.Text(String text) ? text : Json.write(value));
    }
}
