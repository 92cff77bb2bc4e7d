package io.ibid.legacy;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.legacy.LegacySelection;
import io.ibid.core.query.legacy.LegacyWrites;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.legacy.DocumentEdit.Change;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Translates the writes of the legacy API to DQL statements. */
final class Writes {

    private Writes() {}

    /** Upserts a document, and creates a counter for each {@link DittoCounter} in it. */
    static DittoDocumentId upsert(
            Runner runner, String collection, Map<String, ?> document, DittoWriteStrategy strategy) {
        List<List<String>> counters = new ArrayList<>();
        Map<?, ?> content = withoutCounters(document, List.of(), counters);
        Value.Struct arguments = Value.Struct.builder()
                .put("document", PlainContent.value(content))
                .build();
        String insert = "INSERT INTO " + LegacySelection.name(collection) + " " + strategy.clause();
        if (counters.isEmpty()) {
            return upsertedId(runner.run(insert, arguments).ids(), arguments);
        }
        return runner.together(transaction -> {
            List<Value> written = transaction.run(insert, arguments).ids();
            DittoDocumentId id = upsertedId(written, arguments);
            if (!written.isEmpty() || strategy.updatesExisting()) {
                counters.forEach(path -> add(transaction, collection, id, new Change.Addition(path, 0)));
            }
            return id;
        });
    }

    private static DittoDocumentId upsertedId(List<Value> ids, Value.Struct arguments) {
        // No id is returned for an existing document that stays unchanged, but then the given document has one.
        return ids.isEmpty()
                ? DittoDocumentId.of((Value.Struct) arguments.get("document"))
                : new DittoDocumentId(ids.getFirst());
    }

    private static Map<?, ?> withoutCounters(Map<?, ?> document, List<String> prefix, List<List<String>> counters) {
        Map<@Nullable Object, @Nullable Object> content = LinkedHashMap.newLinkedHashMap(document.size());
        document.forEach((key, value) -> {
            if (!(key instanceof String name)) {
                content.put(key, value); // the conversion of the content rejects this key
                return;
            }
            List<String> path = new ArrayList<>(prefix);
            path.add(name);
            switch (value) {
                case DittoCounter counter -> counters.add(path);
                case Map<?, ?> map -> content.put(name, withoutCounters(map, path, counters));
                case null, default -> content.put(name, value);
            }
        });
        return content;
    }

    /** Lets the application change the selected documents, and writes the changes. */
    static Map<DittoDocumentId, List<DittoUpdateResult>> update(
            Runner runner, LegacySelection selection, Consumer<List<DittoMutableDocument>> changes) {
        return runner.together(transaction -> {
            List<DocumentEdit> edits = transaction.run(selection.select(), selection.arguments()).rows().stream()
                    .map(row -> new DocumentEdit(new DittoDocument(row)))
                    .toList();
            changes.accept(edits.stream().map(DittoMutableDocument::new).toList());
            Map<DittoDocumentId, List<DittoUpdateResult>> results = new LinkedHashMap<>();
            for (DocumentEdit edit : edits) {
                write(transaction, selection.collection(), edit);
                results.put(edit.id(), edit.results());
            }
            return results;
        });
    }

    /** Writes the changes in their order. Consecutive changes share a statement unless their paths overlap. */
    private static void write(Runner runner, String collection, DocumentEdit edit) {
        List<Change> together = new ArrayList<>();
        for (Change change : edit.changes()) {
            if (change instanceof Change.Addition addition) {
                setAndUnset(runner, collection, edit.id(), together);
                add(runner, collection, edit.id(), addition);
            } else if (change instanceof Change.Clearing clearing) {
                setAndUnset(runner, collection, edit.id(), together);
                // The next change writes the field again, so a schema may have it as REQUIRED.
                runner.run(
                        DeclaredSchema.UNDECLARED + LegacyWrites.unset(collection, new Path(clearing.path())),
                        Value.Struct.EMPTY.with("id", edit.id().toValue()));
            } else {
                if (together.stream().anyMatch(earlier -> overlap(earlier.path(), change.path()))) {
                    setAndUnset(runner, collection, edit.id(), together);
                }
                together.add(change);
            }
        }
        setAndUnset(runner, collection, edit.id(), together);
    }

    private static boolean overlap(List<String> a, List<String> b) {
        int shorter = Math.min(a.size(), b.size());
        return a.subList(0, shorter).equals(b.subList(0, shorter));
    }

    private static void setAndUnset(Runner runner, String collection, DittoDocumentId id, List<Change> changes) {
        if (changes.isEmpty()) {
            return;
        }
        Value.Struct.Builder arguments = Value.Struct.builder().put("id", id.toValue());
        List<String> set = new ArrayList<>();
        List<String> unset = new ArrayList<>();
        for (Change change : changes) {
            if (change instanceof Change.Assignment(List<String> path, Value value)) {
                String parameter = "v" + set.size();
                arguments.put(parameter, value);
                set.add(LegacyWrites.field(collection, new Path(path)) + " = :" + parameter);
            } else {
                unset.add(LegacyWrites.field(collection, new Path(change.path())));
            }
        }
        String name = LegacySelection.name(collection);
        String statement = "UPDATE " + name
                + (set.isEmpty() ? "" : " SET " + String.join(", ", set))
                + (unset.isEmpty() ? "" : " UNSET " + String.join(", ", unset))
                + " WHERE " + name + ".`_id` = :id";
        runner.run(statement, arguments.build());
        changes.clear();
    }

    private static void add(Runner runner, String collection, DittoDocumentId id, Change.Addition addition) {
        Value.Struct arguments = Value.Struct.builder()
                .put("id", id.toValue())
                .put("value", Value.of(addition.amount()))
                .build();
        runner.run(LegacyWrites.increment(collection, new Path(addition.path()), FieldType.PN_COUNTER), arguments);
    }

    /** Returns the selected document, or null if there is none. */
    static @Nullable DittoDocument single(Runner runner, LegacySelection selection) {
        List<ResultRow> rows =
                runner.run(selection.select(), selection.arguments()).rows();
        return rows.isEmpty() ? null : new DittoDocument(rows.getFirst());
    }

    /** Like {@link #update}, for a selection of at most one document. */
    static List<DittoUpdateResult> updateSingle(
            Runner runner, LegacySelection selection, DittoSingleMutableDocumentUpdater changes) {
        Objects.requireNonNull(changes, "changes");
        List<DittoUpdateResult> results = new ArrayList<>();
        update(runner, selection, documents -> {
                    if (!documents.isEmpty()) {
                        Thrown.call(() -> changes.update(documents.getFirst()));
                    }
                })
                .values()
                .forEach(results::addAll);
        return List.copyOf(results);
    }

    static List<DittoDocumentId> ids(Runner.Outcome outcome) {
        return outcome.ids().stream().map(DittoDocumentId::new).toList();
    }
}
