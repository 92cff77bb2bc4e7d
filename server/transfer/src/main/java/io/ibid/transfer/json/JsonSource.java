package io.ibid.transfer.json;

import com.fasterxml.jackson.core.JsonToken;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.transfer.file.Entry;
import io.ibid.transfer.file.EntrySource;
import io.ibid.transfer.file.InputFile;
import io.ibid.transfer.file.TypedDocument;
import io.ibid.transfer.file.Warnings;
import io.ibid.transfer.message.CommandFailure;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** The documents of a JSON file: an array of objects, objects one after another, or records that one object wraps. */
public final class JsonSource implements EntrySource {
    private static final Pattern START = Pattern.compile("\\s*(\\{\\s*[\"}]|\\[\\s*[{\\]])");

    private final InputFile file;
    private final String collection;
    private final Warnings warnings;
    private final RecordPath path;
    private final List<String> columns;

    private final UnaryOperator<Value> wrappers;

    public JsonSource(InputFile file, String collection, JsonOptions options, Warnings warnings) {
        this.file = file;
        this.collection = collection;
        this.warnings = warnings;
        RecordSearch.Records records = options.records() == null
                ? RecordSearch.find(file, warnings)
                : RecordSearch.Records.at(RecordPath.parse(options.records()));
        this.path = records.path();
        this.columns = records.columns();
        this.wrappers = options.keepsWrappers() ? UnaryOperator.identity() : new ExtendedJson(file, warnings)::unwrap;
    }

    /** Returns whether the text begins like JSON that contains objects. */
    public static boolean recognizes(InputFile file) {
        return START.matcher(file.sample()).lookingAt();
    }

    public String recordPath() {
        return path.toString();
    }

    @Override
    public String describe() {
        return path.equals(RecordPath.TOP) ? "JSON" : "JSON, records at " + path;
    }

    @Override
    public void read(Consumer<Entry> consumer) {
        try (JsonTokens tokens = new JsonTokens(file, warnings, wrappers)) {
            new Pass(tokens, consumer).run();
        }
    }

    private final class Pass {
        private final JsonTokens tokens;
        private final Consumer<Entry> consumer;
        private long documents;
        private long skipped;

        Pass(JsonTokens tokens, Consumer<Entry> consumer) {
            this.tokens = tokens;
            this.consumer = consumer;
        }

        void run() {
            while (tokens.next() != null) {
                visitEach(0, null);
            }
            if (documents == 0 && skipped > 0) {
                throw CommandFailure.failure(file.name() + " has no records at " + path);
            }
        }

        /** Visits the current value, or each element if it is an array. */
        private void visitEach(int depth, @Nullable String id) {
            if (!tokens.isAt(JsonToken.START_ARRAY)) {
                visit(depth, id);
                return;
            }
            while (tokens.next() != JsonToken.END_ARRAY) {
                visit(depth, null);
            }
        }

        private void visit(int depth, @Nullable String id) {
            long line = tokens.line();
            if (depth == path.steps().size()) {
                emit(line, id);
            } else if (!descend(depth)) {
                skipped++;
                warnings.add("no record", () -> file.at(line, "a value has nothing at " + path + ", and is left out"));
            }
        }

        /** Follows one step of the path. Returns false if the current value has no such member. */
        private boolean descend(int depth) {
            if (!tokens.isAt(JsonToken.START_OBJECT)) {
                tokens.skip();
                return false;
            }
            String step = path.steps().get(depth);
            boolean isEvery = step.equals(RecordPath.EVERY_MEMBER);
            boolean isFound = false;
            for (String name = tokens.nextMember(); name != null; name = tokens.nextMember()) {
                if ((isEvery || step.equals(name)) && !tokens.isAt(JsonToken.VALUE_NULL)) {
                    isFound = true;
                    visitEach(depth + 1, isEvery ? name : null);
                } else {
                    tokens.skip();
                }
            }
            return isFound;
        }

        private void emit(long line, @Nullable String id) {
            Value record = columns.isEmpty() ? tokens.record() : withNames(tokens.record(), line);
            if (!(record instanceof Value.Struct fields)) {
                throw file.failure(line, "a document must be a JSON object, but here is " + kind(record));
            }
            Value.Struct document =
                    id == null || fields.indexOf("_id") >= 0 ? fields : TypedDocument.withId(fields, Value.of(id));
            documents++;
            consumer.accept(new Entry.Document(line, collection, TypedDocument.plain(document), tokens.recordBytes()));
        }
    }

    private Value.Struct withNames(Value row, long line) {
        if (!(row instanceof Value.Array cells) || cells.elements().size() != columns.size()) {
            throw file.failure(
                    line, "a row must be an array with one value for each of the " + columns.size() + " columns");
        }
        Value.Struct.Builder document = Value.Struct.builder(columns.size());
        for (int i = 0; i < columns.size(); i++) {
            document.put(columns.get(i), cells.elements().get(i));
        }
        return document.build();
    }

    private static String kind(Value value) {
        return switch (value) {
            case Value.Array array -> "an array";
            case Value.Text text -> "a string";
            case Value.Int number -> "a number";
            case Value.Float number -> "a number";
            default -> Json.write(value);
        };
    }
}
