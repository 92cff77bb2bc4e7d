package io.ibid.transfer;

import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.preparation.WriteCheck;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Value;
import io.ibid.server.transfer.DeclaredLists;
import io.ibid.transfer.file.Entry;
import io.ibid.transfer.file.EntrySource;
import io.ibid.transfer.file.InputFile;
import io.ibid.transfer.file.Warnings;
import java.util.function.Consumer;

/**
 * Passes documents on, and rejects a value that fails a CHECK, because queries would show it. What the schema hides only
 * causes a warning, for top-level fields, so that an export of such documents can return.
 */
record SchemaCheckedSource(EntrySource source, FieldShape definition, InputFile file, Warnings warnings)
        implements EntrySource {
    @Override
    public String describe() {
        return source.describe();
    }

    @Override
    public void read(Consumer<Entry> consumer) {
        WriteCheck writeCheck = new WriteCheck(file.name().toString(), definition);
        source.read(entry -> {
            if (entry instanceof Entry.Document document) {
                requireChecks(document, writeCheck);
                definition.fields().forEach((name, field) -> check(document, name, field));
            }
            consumer.accept(entry);
        });
    }

    private void requireChecks(Entry.Document document, WriteCheck writeCheck) {
        Value.Struct fields = DeclaredLists.asArrays(document.content().fields(), definition);
        Limits limits =
                Limits.of(System.currentTimeMillis(), Runtime.getRuntime().maxMemory() / 4);
        writeCheck.document(fields, WriteCheck.Former.NONE, false, limits, (path, message) -> {
            if (message.startsWith(path + WriteCheck.FAILS_CHECK)) {
                throw file.failure(document.line(), message);
            }
        });
    }

    private void check(Entry.Document document, String name, FieldShape field) {
        Value value = document.content().fields().get(name);
        if (value.equals(Value.MISSING) || value.equals(Value.NULL)) {
            if (field.required() && !name.equals(FieldShape.ID)) {
                warn(document, name, "is REQUIRED by the schema, so queries will leave out a document without it");
            }
        } else if (field.kind().storedAs() == FieldType.REGISTER
                && !field.kind().accepts(value)) {
            warn(document, name, "is not " + field.kind().description() + ", so the schema will hide it");
        }
    }

    private void warn(Entry.Document document, String name, String problem) {
        warnings.add(name + " " + problem, () -> file.at(document.line(), Warnings.quote(name) + " " + problem));
    }
}
