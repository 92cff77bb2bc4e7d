package io.ibid.server.api;

import io.ibid.core.query.legacy.LegacyCondition;
import io.ibid.core.query.legacy.LegacySelection;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/** One command of the legacy route {@code write}, validated before the transaction begins. */
sealed interface LegacyCommand {
    String collection();

    /**
     * Inserts or updates one document.
     *
     * @param document if it has no {@code _id}, one is generated
     */
    record Upsert(String collection, Value.Struct document, SortedMap<Path, FieldType> types)
            implements LegacyCommand {}

    record Update(LegacySelection selection, List<Change> changes) implements LegacyCommand {
        @Override
        public String collection() {
            return selection.collection();
        }
    }

    record Remove(LegacySelection selection) implements LegacyCommand {
        @Override
        public String collection() {
            return selection.collection();
        }
    }

    enum Method {
        SET,
        SET_ATTACHMENT,
        INCREMENT,
        REPLACE_WITH_COUNTER
    }

    /**
     * One change of an {@link Update}.
     *
     * @param path as the client wrote it, for errors
     * @param steps see {@link LegacyCondition#steps}
     */
    record Change(Method method, String path, List<Value> steps, Value value) {}

    static LegacyCommand parse(LegacyFields command) {
        return switch (command.choice("method", "upsert", "update", "remove")) {
            case "upsert" -> new Upsert(command.text("collection"), document(command), types(command));
            case "update" ->
                new Update(
                        command.selection(),
                        command.objects("commands").stream()
                                .map(LegacyCommand::change)
                                .toList());
            default -> new Remove(command.selection());
        };
    }

    private static Value.Struct document(LegacyFields upsert) {
        LegacyFields value = upsert.object("value");
        if (!upsert.has("id")) {
            return value.fields();
        }
        if (value.has("_id") && !value.value("_id").equals(upsert.value("id"))) {
            throw value.invalid("_id", "differs from \"id\"");
        }
        return TypedDocument.with(value.fields(), "_id", upsert.value("id"));
    }

    private static SortedMap<Path, FieldType> types(LegacyFields upsert) {
        SortedMap<Path, FieldType> types = new TreeMap<>();
        if (!upsert.has("valueTypeOverrides")) {
            return types;
        }
        LegacyFields overrides = upsert.object("valueTypeOverrides");
        for (int i = 0; i < overrides.fields().size(); i++) {
            String name = overrides.fields().name(i);
            List<Value> steps =
                    upsert.object("value").has(name) ? List.of(Value.of(name)) : LegacyCondition.steps(name);
            if (steps.stream().anyMatch(Value.Int.class::isInstance)) {
                throw overrides.invalid(name, "names an element of an array, which has no type of its own");
            }
            types.put(
                    TypedDocument.path(steps),
                    switch (overrides.choice(name, "counter", "register", "attachment")) {
                        case "counter" -> FieldType.PN_COUNTER;
                        case "register" -> FieldType.REGISTER;
                        default -> FieldType.ATTACHMENT;
                    });
        }
        Path previous = null;
        for (Path path : types.keySet()) {
            if (previous != null && path.startsWith(previous)) {
                throw overrides.invalid(path.toString(), "lies inside " + previous + ", which is not a map");
            }
            previous = path;
        }
        return types;
    }

    private static Change change(LegacyFields change) {
        String method = change.choice("method", "set", "setAttachment", "increment", "replaceWithCounter");
        String path = change.text("path");
        List<Value> steps = LegacyCondition.steps(path);
        if (steps.getFirst().equals(Value.of("_id"))) {
            throw change.invalid("path", "leads to the document id, which cannot be modified");
        }
        return switch (method) {
            case "set" -> new Change(Method.SET, path, steps, change.value("value"));
            case "setAttachment" -> new Change(Method.SET_ATTACHMENT, path, steps, token(change));
            case "increment" -> new Change(Method.INCREMENT, path, steps, number(change));
            default ->
                new Change(
                        Method.REPLACE_WITH_COUNTER, path, steps, change.has("value") ? number(change) : Value.of(0));
        };
    }

    private static Value number(LegacyFields change) {
        Value value = change.value("value");
        if (value instanceof Value.Int || value instanceof Value.Float) {
            return value;
        }
        throw change.invalid("value", "must be a number");
    }

    /**
     * Returns the attachment token of a change. The response of an upload, which has no metadata, is accepted as a
     * token too.
     */
    private static Value token(LegacyFields change) {
        LegacyFields given = change.object("value");
        Value token = given.has("metadata")
                ? given.fields()
                : TypedDocument.with(given.fields(), "metadata", Value.Struct.EMPTY);
        if (!AttachmentToken.is(token)) {
            throw change.invalid("value", "must be an attachment token: id, len and optionally metadata");
        }
        return token;
    }
}
