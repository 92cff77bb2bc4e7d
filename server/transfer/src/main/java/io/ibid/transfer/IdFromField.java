package io.ibid.transfer;

import io.ibid.core.value.Value;
import io.ibid.transfer.file.Entry;
import io.ibid.transfer.file.EntrySource;
import io.ibid.transfer.file.InputFile;
import io.ibid.transfer.file.TypedDocument;
import io.ibid.transfer.file.Warnings;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/** Gives each document of a table or JSON file the value of one of its fields as {@code _id}. The field stays. */
record IdFromField(EntrySource source, String field, InputFile file, Warnings warnings) implements EntrySource {
    @Override
    public String describe() {
        return source.describe() + ", ids from " + field;
    }

    @Override
    public void read(Consumer<Entry> consumer) {
        source.read(entry -> consumer.accept(entry instanceof Entry.Document document ? withId(document) : entry));
    }

    private Entry withId(Entry.Document document) {
        Value.Struct fields = document.content().fields();
        Value id = fields.get(field);
        if (id.equals(Value.MISSING) || id.equals(Value.NULL)) {
            List<String> names = IntStream.range(0, fields.size())
                    .filter(i -> !fields.value(i).equals(Value.NULL))
                    .mapToObj(fields::name)
                    .toList();
            throw file.failure(
                    document.line(),
                    "--id names " + Warnings.quote(field) + ", which has no value here"
                            + (names.isEmpty() ? "" : "; the fields are " + Warnings.names(names)));
        }
        if (!document.id().equals(Value.MISSING) && !document.id().equals(id)) {
            warnings.add("replaced id", () -> file.at(document.line(), "--id replaces the _id of this document"));
        }
        return new Entry.Document(
                document.line(),
                document.collection(),
                TypedDocument.plain(TypedDocument.withId(fields, id)),
                document.bytes());
    }
}
