package io.ibid.core.store;

import io.ibid.core.query.Statement;
import io.ibid.core.query.data.DocumentAccess;
import io.ibid.core.query.data.IndexShape;
import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Target;
import io.ibid.core.query.execution.Result;
import io.ibid.core.query.expression.Limits;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.store.decision.IndexWork;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A store whose collection {@code c} has full-text and array indexes, and the conditions of its statements. */
final class SearchedStore implements AutoCloseable {
    final TestStore store;
    StatementOptions options = StatementOptions.FLEXIBLE;
    long memoryBytes = 64 << 20;

    /** The documents that statements may read and write; null for all. */
    @Nullable
    Predicate<DocumentId> permitted;

    /** Whether {@link #permitted} restricts only reading. */
    boolean mayWriteAll;

    SearchedStore(int device) {
        this(new TestStore(device));
    }

    SearchedStore(TestStore store) {
        this.store = store;
    }

    void index(String name, IndexShape.Kind kind, String... fields) {
        List<IndexShape.Key> keys = Stream.of(fields)
                .map(field -> new IndexShape.Key(TestStore.path(field), false))
                .toList();
        store.write(IndexWork.create(
                store.store.head(), new IndexShape("c", name, keys, kind == IndexShape.Kind.ORDERED, kind), false));
        store.work(Integer.MAX_VALUE, 1_000);
    }

    /** Runs a statement in a transaction of its own. */
    List<String> run(String text, Value argument) {
        List<String> lines = new ArrayList<>();
        store.clock.nowMs++;
        store.transact(transaction -> lines.addAll(run(transaction, text, argument)));
        return lines;
    }

    List<String> run(String text, String argument) {
        return run(text, Value.of(argument));
    }

    /** Runs a statement with the argument {@code :q}, and returns its rows and written ids as JSON. */
    List<String> run(Target target, String text, Value argument) {
        List<String> lines = new ArrayList<>();
        try (Result result = execute(target, text, argument)) {
            for (ResultRow row = result.next(); row != null; row = result.next()) {
                lines.add(Json.write(row.value()));
            }
            result.mutatedIds().forEach(id -> lines.add(Json.write(id)));
        }
        return lines;
    }

    Result execute(Target target, String text, Value argument) {
        Statement statement = Statement.prepare(text, options);
        return (permitted == null ? statement : statement.restrictedTo(new Permitted(permitted, mayWriteAll)))
                .execute(target, Value.Struct.builder().put("q", argument).build(), Limits.of(0, memoryBytes));
    }

    @Override
    public void close() {
        store.close();
    }

    private record Permitted(Predicate<DocumentId> ids, boolean writesAll) implements DocumentAccess {
        @Override
        public boolean mayRead(String collection, DocumentId id) {
            return ids.test(id);
        }

        @Override
        public boolean mayReadAll(String collection) {
            return false;
        }

        @Override
        public boolean mayReadSome(String collection) {
            return true;
        }

        @Override
        public boolean readsEverything() {
            return false;
        }

        @Override
        public boolean mayWrite(String collection, DocumentId id) {
            return writesAll || ids.test(id);
        }
    }
}
