package io.ibid.server.undo;

import io.ibid.core.crdt.Document;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.store.decision.UndoDecision;
import io.ibid.core.store.decision.UndoDecision.Outcome;
import io.ibid.core.store.record.Record;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.transfer.DeclaredLists;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** What an undo does to the documents: the counts by collection, and the first changes. Confined to one thread. */
final class UndoEffects {
    static final int EXAMPLES = 10;
    private static final int EXAMPLE_CHARS = 2_000;

    private final SortedMap<String, long[]> counts = new TreeMap<>();
    private final List<Value> examples = new ArrayList<>();
    private final Map<String, FieldShape> definitions;
    private long changed;

    /** @param definitions those of the schema, by collection */
    UndoEffects(Map<String, FieldShape> definitions) {
        this.definitions = definitions;
    }

    /** Removes the counts and examples of a collection that is not undone. */
    void remove(String collection) {
        long[] removed = counts.remove(collection);
        if (removed != null) {
            changed -= changedOf(removed);
            examples.removeIf(
                    example -> ((Value.Struct) example).get("collection").equals(Value.of(collection)));
        }
    }

    void add(UndoDecision.Plan plan) {
        long[] ofCollection =
                counts.computeIfAbsent(plan.key().collection(), name -> new long[Outcome.values().length]);
        ofCollection[plan.outcome().ordinal()]++;
        if (plan.write() == null) {
            return;
        }
        changed++;
        if (examples.size() < EXAMPLES) {
            examples.add(example(plan));
        }
    }

    boolean hasRestored(String collection) {
        long[] ofCollection = counts.get(collection);
        return ofCollection != null && ofCollection[Outcome.RESTORED.ordinal()] > 0;
    }

    /** Returns the collections in which documents are written. */
    Stream<String> changedCollections() {
        return counts.entrySet().stream()
                .filter(each -> changedOf(each.getValue()) > 0)
                .map(Map.Entry::getKey);
    }

    private static long changedOf(long[] ofCollection) {
        return ofCollection[Outcome.RESTORED.ordinal()] + ofCollection[Outcome.REVERTED.ordinal()];
    }

    /** Returns the number of documents that are written. */
    long changed() {
        return changed;
    }

    private Value example(UndoDecision.Plan plan) {
        Record stored = plan.stored();
        FieldShape definition = definitions.get(plan.key().collection());
        Value.Struct before = stored == null ? null : fieldsOf(stored.document(), definition);
        Value.Struct after = fieldsOf(plan.result(), definition);
        boolean isWhole = plan.outcome() == Outcome.RESTORED;
        return Value.Struct.builder()
                .put("collection", Value.of(plan.key().collection()))
                .put("id", plan.key().id().value())
                .put("before", differences(before, isWhole ? null : after))
                .put("after", differences(after, isWhole ? null : before))
                .build();
    }

    /** Returns null for a deleted document. */
    private static Value.@Nullable Struct fieldsOf(Document document, @Nullable FieldShape definition) {
        return document.isTombstone()
                ? null
                : DeclaredLists.asArrays(document.reading().root().value(), definition);
    }

    /** Returns the fields that the other version lacks or has otherwise. Long ones are only named. */
    private static Value differences(Value.@Nullable Struct version, Value.@Nullable Struct other) {
        if (version == null) {
            return Value.NULL;
        }
        Value.Struct.Builder fields = Value.Struct.builder();
        long chars = 0;
        for (int i = 0; i < version.size() && chars < EXAMPLE_CHARS; i++) {
            Value value = version.value(i);
            if (other == null || !other.get(version.name(i)).equals(value)) {
                chars += version.name(i).length() + Json.write(value).length();
                fields.put(version.name(i), chars < EXAMPLE_CHARS ? value : Value.of("…"));
            }
        }
        return fields.build();
    }

    Value examples() {
        return new Value.Array(List.copyOf(examples));
    }

    Value collections() {
        List<Value> rows = new ArrayList<>();
        counts.forEach((collection, ofCollection) -> {
            Value.Struct.Builder row = Value.Struct.builder().put("collection", Value.of(collection));
            for (Outcome outcome : Outcome.values()) {
                row.put(nameOf(outcome), Value.of(ofCollection[outcome.ordinal()]));
            }
            rows.add(row.build());
        });
        return new Value.Array(rows);
    }

    private static String nameOf(Outcome outcome) {
        return switch (outcome) {
            case RESTORED -> "restored";
            case REVERTED -> "reverted";
            case ALREADY_UNDONE -> "alreadyUndone";
            case OVERWRITTEN -> "overwrittenSince";
            case DELETED -> "deletedSince";
            case EVICTED -> "evictedSince";
            case TOO_MANY_WRITERS -> "tooManyWriters";
        };
    }
}
