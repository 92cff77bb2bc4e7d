package io.ibid.server.api;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.legacy.LegacySelection;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.runtime.statement.Execution;
import io.ibid.server.http.ApiResponse;
import io.ibid.server.http.Row;
import io.ibid.server.http.Spool;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** One request to {@code find}, {@code findbyid} or {@code count}. Runs on a thread of the pool. */
record LegacyRead(OpenDatabase database, StatementRunner runner, Job job) {
    private static final int DEFAULT_LIMIT = 1_000;

    ApiResponse find(LegacyFields body) {
        LegacySelection selection =
                body.selection().limited(body.count("limit", DEFAULT_LIMIT)).offset(body.count("offset", 0));
        for (LegacyFields term : body.has("sort") ? body.objects("sort") : List.<LegacyFields>of()) {
            boolean descending = term.has("direction")
                    && term.choice("direction", "asc", "desc").equals("desc");
            selection = selection.sorted(term.text("property"), descending);
        }
        Function<ResultRow, Value> fields = serialization(body);
        if (body.flag("describe")) {
            return documents(
                    "EXPLAIN " + selection.select(),
                    selection,
                    plan -> document(Value.of("query_details"), details(plan.value())));
        }
        return documents(selection.select(), selection, row -> document(row.identity(), fields.apply(row)));
    }

    private ApiResponse documents(
            String statement, LegacySelection selection, Function<ResultRow, Value.Struct> document) {
        Spool rows = job.newSpool();
        try (Execution execution = execute(statement, selection)) {
            int count = runner.spool(
                    () -> {
                        ResultRow row = execution.next();
                        return row == null ? null : Row.of(document.apply(row));
                    },
                    job,
                    rows);
            return response(execution, Value.Struct.EMPTY, new LegacyResponse.Listed("documents", count, rows));
        } catch (Throwable e) {
            rows.close();
            throw e;
        }
    }

    /**
     * Finds one document. The response's {@code fields} is null if there is no such document, or the credential may not
     * read it.
     */
    ApiResponse findById(LegacyFields body) {
        LegacySelection selection = LegacySelection.of(body.text("collection"), body.value("id"));
        Function<ResultRow, Value> fields = serialization(body);
        try (Execution execution = execute(selection.select(), selection)) {
            ResultRow row = execution.next();
            return response(execution, document(body.value("id"), row == null ? Value.NULL : fields.apply(row)), null);
        }
    }

    ApiResponse count(LegacyFields body) {
        LegacySelection selection = body.selection();
        try (Execution execution = execute(selection.count(), selection)) {
            return response(execution, Objects.requireNonNull(execution.next()).value(), null);
        }
    }

    private Execution execute(String statement, LegacySelection selection) {
        return database.execute(statement, selection.arguments(), job.terms().options());
    }

    private static ApiResponse response(
            Execution execution, Value.Struct members, LegacyResponse.@Nullable Listed list) {
        long commitId = execution.commitId();
        return LegacyResponse.of(commitId, TypedDocument.with(members, "txnId", Value.of(commitId)), list);
    }

    private static Value.Struct document(Value id, Value fields) {
        return Value.Struct.of(Map.of("id", id, "fields", fields));
    }

    private static Function<ResultRow, Value> serialization(LegacyFields body) {
        body.flag("formatAttachment"); // only validated: a token is always {id, len, metadata}
        boolean withTypes = body.has("serializedAs")
                && body.choice("serializedAs", "latestValues", "latestValuesAndTypes")
                        .equals("latestValuesAndTypes");
        return row -> withTypes ? new TypedDocument(row).withTypes() : TypedDocument.withoutId(row.value());
    }

    /** Summarizes the output of EXPLAIN for the option {@code describe}. */
    private static Value details(Value.Struct plan) {
        Value path = firstSearchedKey(plan);
        return path == null
                ? Value.Struct.of(Map.of("full_scan", Value.Struct.EMPTY))
                : Value.Struct.of(Map.of("index_scan", Value.Struct.of(Map.of("path", path))));
    }

    /** Returns the path of the first index key or {@code _id} by which a part of a plan finds documents, or null. */
    private static @Nullable Value firstSearchedKey(Value part) {
        List<Value> children = List.of();
        if (part instanceof Value.Array array) {
            children = array.elements();
        } else if (part instanceof Value.Struct operator) {
            if (operator.get("index_key") instanceof Value.Struct key) {
                return key.get("key");
            }
            if (operator.get("#operator").equals(Value.of("idScan"))) {
                return new Value.Array(List.of(Value.of("_id")));
            }
            children = List.of("plan", "children", "desc", "descriptor", "spans").stream()
                    .map(operator::get)
                    .toList();
        }
        return children.stream()
                .map(LegacyRead::firstSearchedKey)
                .filter(Objects::nonNull)
                .findFirst()
                .orElse(null);
    }
}
