package io.ibid.server.api;

import io.ibid.core.auth.Rules;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.list.StoredList;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.legacy.LegacySelection;
import io.ibid.core.query.legacy.LegacyWrites;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.query.schema.FieldShape;
import io.ibid.core.query.schema.ShapeKind;
import io.ibid.core.settings.Catalogue;
import io.ibid.core.store.record.AttachmentToken;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.FieldType;
import io.ibid.core.value.Json;
import io.ibid.core.value.Path;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.runtime.statement.Committed;
import io.ibid.runtime.statement.ResourceShare;
import io.ibid.runtime.statement.TransactionOptions;
import io.ibid.runtime.statement.TransactionScope;
import io.ibid.server.api.LegacyCommand.Change;
import io.ibid.server.api.LegacyCommand.Method;
import io.ibid.server.http.ApiResponse;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Runs the commands of one request to the legacy route {@code write}, atomically. An update or a removal skips the
 * documents that the credential may read but not write, and counts them. Runs on a thread of the pool.
 */
record LegacyTransaction(TransactionScope scope, Job job, DeclaredSchema schema) {
    private static final TransactionOptions OPTIONS = new TransactionOptions(false, "store/write");

    static ApiResponse run(LegacyFields body, OpenDatabase database, Job job) {
        List<LegacyCommand> commands =
                body.objects("commands").stream().map(LegacyCommand::parse).toList();
        Committed<List<Value.Struct>> committed = commit(commands, database, job);
        Value commitId = Value.of(committed.commitId());
        List<Value> results = Objects.requireNonNull(committed.value()).stream()
                .<Value>map(result -> TypedDocument.with(result, "transactionId", commitId))
                .toList();
        return LegacyResponse.of(
                committed.commitId(), Value.Struct.of(Map.of("results", new Value.Array(results))), null);
    }

    /** Runs the commands in one transaction. Admission control counts the whole transaction as one write. */
    private static Committed<List<Value.Struct>> commit(List<LegacyCommand> commands, OpenDatabase database, Job job) {
        try (ResourceShare.Permit permit = job.share().beginWrite()) {
            do {
                job.check();
            } while (!permit.tryProceed());
            Job scheduled = job.until(
                    job.deadline(),
                    () -> !permit.tryProceed() || job.cancelled().getAsBoolean());
            return database.transaction(OPTIONS, scope -> {
                try (permit) {
                    permit.onWriteLockAcquired();
                    LegacyTransaction transaction = new LegacyTransaction(
                            scope, scheduled, database.parameters().get(Catalogue.SCHEMA));
                    List<Value.Struct> results =
                            commands.stream().map(transaction::run).toList();
                    job.principal().withoutSets().requireValid(); // each statement has checked the sets
                    return results;
                }
            });
        }
    }

    /** Runs one command, and returns its result without the transaction id. */
    private Value.Struct run(LegacyCommand command) {
        String collection = command.collection();
        if (!writable().coversSome(collection)) {
            throw new IbidException(
                    ErrorCode.PERMISSION_DENIED,
                    "Cannot write to " + collection + ": the credential has no write permission for this collection");
        }
        return switch (command) {
            case LegacyCommand.Upsert upsert -> upsert(upsert);
            case LegacyCommand.Update(LegacySelection selection, List<Change> changes) ->
                forEachWritable(selection, id -> changes.forEach(change -> apply(change, collection, id)))
                        .result("update", "updated")
                        .put("error", Value.of(0))
                        .build();
            case LegacyCommand.Remove(LegacySelection selection) ->
                remove(selection).result("remove", "deleted").build();
        };
    }

    private Rules writable() {
        return job.principal().permissions().write();
    }

    private Value.Struct upsert(LegacyCommand.Upsert upsert) {
        // The statement's own definitions would override the schema.
        SortedMap<Path, FieldType> types =
                schema.collections().containsKey(upsert.collection()) ? new TreeMap<>() : withStoredCounters(upsert);
        List<Value> ids = write(
                LegacyWrites.SETTING_COUNTERS + LegacyWrites.upsert(upsert.collection(), types),
                operands(Value.MISSING, upsert.document()));
        return Value.Struct.of(Map.of("method", Value.of("upsert"), "id", ids.getFirst()));
    }

    /** This API has one kind of counter, which stands for a stored COUNTER too. */
    private SortedMap<Path, FieldType> withStoredCounters(LegacyCommand.Upsert upsert) {
        SortedMap<Path, FieldType> types = new TreeMap<>(upsert.types());
        Value id = upsert.document().get("_id");
        if (types.containsValue(FieldType.PN_COUNTER)
                && !(id instanceof Value.Missing)
                && job.principal().permissions().read().covers(upsert.collection(), DocumentId.of(id))) {
            LegacySelection one = LegacySelection.of(upsert.collection(), id);
            for (ResultRow row : read(one.select(), one.arguments())) {
                TypedDocument stored = new TypedDocument(row);
                types.replaceAll((path, type) ->
                        type.isCounter() && stored.type(path) == FieldType.COUNTER ? FieldType.COUNTER : type);
            }
        }
        return types;
    }

    private record Counts(long written, long denied) {
        /**
         * Builds a command's result. Any other failure fails the whole request, so the counts of errors are always 0.
         */
        Value.Struct.Builder result(String method, String writtenAs) {
            return Value.Struct.builder()
                    .put("method", Value.of(method))
                    .put(writtenAs, Value.of(written))
                    .put("permissionDenied", Value.of(denied))
                    .put("internalError", Value.of(0));
        }
    }

    private Counts remove(LegacySelection selection) {
        if (writable().coversAll(selection.collection())) {
            return new Counts(write(selection.delete(), selection.arguments()).size(), 0);
        }
        return forEachWritable(selection, id -> {
            LegacySelection one = LegacySelection.of(selection.collection(), id);
            write(one.delete(), one.arguments());
        });
    }

    private Counts forEachWritable(LegacySelection selection, Consumer<Value> action) {
        List<ResultRow> matches = read(selection.ids(), selection.arguments());
        long written = 0;
        for (ResultRow match : matches) {
            Value id = match.value().get("_id");
            if (writable().covers(selection.collection(), DocumentId.of(id))) {
                action.accept(id);
                written++;
            }
        }
        return new Counts(written, matches.size() - written);
    }

    private void apply(Change change, String collection, Value id) {
        LegacySelection one = LegacySelection.of(collection, id);
        TypedDocument document =
                new TypedDocument(read(one.select(), one.arguments()).getFirst());
        FieldShape shape = schema.collections().get(collection);
        if (shape != null) {
            applyDeclared(change, collection, id, document, shape);
            return;
        }
        Path field = field(change.steps(), document);
        FieldType before = document.type(field);
        if (field.depth() < change.steps().size()) {
            write(
                    LegacyWrites.set(collection, field, FieldType.REGISTER),
                    operands(id, wholeValue(change, id, document, field)));
            return;
        }
        boolean isCounter = before == FieldType.COUNTER || before == FieldType.PN_COUNTER;
        if (change.method() == Method.INCREMENT && before != null && !isCounter) {
            throw rejected(change, id, "it is not a counter; use replaceWithCounter first");
        }
        boolean keepsType = (isCounter && Objects.requireNonNull(before).asCount(change.value()) != null)
                || (before == FieldType.MAP
                        && change.value() instanceof Value.Array
                        && StoredList.resembles(document.get(field)));
        if (change.method() == Method.SET && keepsType) {
            write(LegacyWrites.SETTING_COUNTERS + LegacyWrites.set(collection, field), operands(id, change.value()));
            return;
        }
        // Without the removal, an object would merge into the old map, and a new counter would continue the old one.
        boolean overwritesRegister = change.method() == Method.SET && before == FieldType.REGISTER;
        if (before != null && change.method() != Method.INCREMENT && !overwritesRegister) {
            write(LegacyWrites.unset(collection, field), operands(id, Value.MISSING));
        }
        String statement = switch (change.method()) {
            case SET -> LegacyWrites.set(collection, field, typeOf(change.value(), document, field));
            case SET_ATTACHMENT -> LegacyWrites.set(collection, field, FieldType.ATTACHMENT);
            case INCREMENT ->
                LegacyWrites.increment(collection, field, Objects.requireNonNullElse(before, FieldType.PN_COUNTER));
            case REPLACE_WITH_COUNTER -> LegacyWrites.increment(collection, field, FieldType.PN_COUNTER);
        };
        write(statement, operands(id, change.value()));
    }

    /** Applies a change without definitions, so that the schema chooses the field's type and checks its value. */
    private void applyDeclared(Change change, String collection, Value id, TypedDocument document, FieldShape shape) {
        Path field = Path.ROOT;
        FieldShape declared = shape;
        for (String name : field(change.steps(), document).keys()) {
            if (declared == null || declared.kind() == ShapeKind.MAP) {
                field = field.child(name);
                declared = shape.at(field);
            }
        }
        Value value = wholeValue(change, id, document, field);
        boolean isMap = declared == null || declared.kind() == ShapeKind.MAP;
        if (change.method() == Method.REPLACE_WITH_COUNTER || (isMap && change.method() == Method.SET)) {
            // The next statement writes the field again, so it may be REQUIRED.
            write(DeclaredSchema.UNDECLARED + LegacyWrites.unset(collection, field), operands(id, Value.MISSING));
        }
        FieldType type =
                declared == null ? document.type(field) : declared.kind().storedAs();
        String statement = switch (change.method()) {
            case SET, SET_ATTACHMENT -> LegacyWrites.SETTING_COUNTERS + LegacyWrites.set(collection, field);
            case INCREMENT, REPLACE_WITH_COUNTER ->
                LegacyWrites.increment(
                        collection, field, type == FieldType.COUNTER ? FieldType.COUNTER : FieldType.PN_COUNTER);
        };
        write(statement, operands(id, value));
    }

    /** Returns the value to write to the field, which the change's steps may lead into. */
    private static Value wholeValue(Change change, Value id, TypedDocument document, Path field) {
        if (field.depth() < change.steps().size() && change.method() != Method.SET) {
            throw rejected(change, id, "only set can change a value inside the array or register " + field);
        }
        return replaced(document.get(field), field.depth(), change, id);
    }

    /**
     * Returns the field that a change writes. Its path is shorter than the steps if they lead into an array or a
     * register, which is written as a whole.
     */
    private static Path field(List<Value> steps, TypedDocument document) {
        Path field = Path.ROOT;
        for (Value step : steps) {
            if (!(step instanceof Value.Text(String name)) || isObjectInRegister(document, field)) {
                break;
            }
            field = field.child(name);
        }
        return field;
    }

    private static boolean isObjectInRegister(TypedDocument document, Path field) {
        return document.get(field) instanceof Value.Struct && document.type(field) == FieldType.REGISTER;
    }

    /**
     * Returns the type with which a value is written. An object stays a register if it was one, so that statements in
     * strict mode still see it.
     */
    private static FieldType typeOf(Value value, TypedDocument document, Path field) {
        if (AttachmentToken.is(value)) {
            return FieldType.ATTACHMENT;
        }
        return value instanceof Value.Struct && !isObjectInRegister(document, field)
                ? FieldType.MAP
                : FieldType.REGISTER;
    }

    /**
     * Returns a copy of {@code holder} that has the change's value at the remaining steps. The first {@code depth}
     * steps lead to {@code holder}.
     */
    private static Value replaced(Value holder, int depth, Change change, Value id) {
        if (depth == change.steps().size()) {
            return change.value();
        }
        Value step = change.steps().get(depth);
        if (step instanceof Value.Text(String name)) {
            Value.Struct object = holder instanceof Value.Struct existing ? existing : Value.Struct.EMPTY;
            return TypedDocument.with(object, name, replaced(object.get(name), depth + 1, change, id));
        }
        long index = ((Value.Int) step).value();
        if (!(holder instanceof Value.Array(List<Value> elements)) || index > elements.size()) {
            throw rejected(change, id, "there is no array with at least " + index + " elements");
        }
        List<Value> changed = new ArrayList<>(elements);
        if (index == elements.size()) {
            changed.add(Value.MISSING);
        }
        changed.set((int) index, replaced(changed.get((int) index), depth + 1, change, id));
        return new Value.Array(changed);
    }

    private static IbidException rejected(Change change, Value id, String cause) {
        return new IbidException(
                ErrorCode.VALIDATION,
                "Cannot change " + change.path() + " of document " + Json.write(id) + ": " + cause);
    }

    private static Value.Struct operands(Value id, Value value) {
        return Value.Struct.of(Map.of("id", id, "value", value));
    }

    private List<ResultRow> read(String statement, Value.Struct arguments) {
        try (Result result = execute(statement, arguments)) {
            return result.rest();
        }
    }

    /** Runs a mutation, and returns the ids of the written documents. */
    private List<Value> write(String statement, Value.Struct arguments) {
        try (Result result = execute(statement, arguments)) {
            return result.mutatedIds();
        }
    }

    /**
     * Checks the deadline before each statement, because a short statement never checks it, and a request can have
     * many.
     */
    private Result execute(String statement, Value.Struct arguments) {
        job.check();
        return scope.execute(statement, arguments, job.terms().options());
    }
}
