package io.ibid.core.database;

import io.ibid.core.database.requests.StatementUsage;
import io.ibid.core.memory.MemoryAccount;
import io.ibid.core.query.Statement;
import io.ibid.core.query.plan.StatementOptions;
import io.ibid.core.query.schema.DeclaredSchema;
import io.ibid.core.store.read.SystemCollection;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.Value;
import io.ibid.core.value.ValueOrder;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.LongSupplier;
import org.jspecify.annotations.Nullable;

/**
 * Caches prepared statements by their text and options. Thread-safe. When the cache is full, by count or by bytes, it
 * is emptied. Programs use a few hundred statements with parameters, and one that builds a new text for every call
 * would gain nothing from a better policy.
 */
public final class StatementCache {
    private record Key(String text, StatementOptions options) {
        // Written by hand, because the generated methods of a record are slow until the JIT has fully compiled them.
        @Override
        public boolean equals(@Nullable Object other) {
            return other instanceof Key that && text.equals(that.text) && Objects.equals(options, that.options);
        }

        @Override
        public int hashCode() {
            return text.hashCode();
        }
    }

    private final ConcurrentHashMap<Key, StatementUsage> statements = new ConcurrentHashMap<>();
    private final LongSupplier sizeMax;
    private final MemoryAccount memory;

    /** The schema of the newest statement. Statements of other schemas would only keep those in memory. */
    private volatile DeclaredSchema schema = DeclaredSchema.NONE;

    /** @param sizeMax supplies the most statements to keep; called whenever one is added */
    StatementCache(LongSupplier sizeMax, MemoryAccount memory) {
        this.memory = memory;
        this.sizeMax = sizeMax;
        memory.registerCache(this::clear);
    }

    public Statement prepare(String text, StatementOptions options) {
        return lookUp(text, options).statement();
    }

    /** Returns a cached statement with its usage so far, or null if the text would have to be parsed. */
    public @Nullable StatementUsage find(String text, StatementOptions options) {
        return statements.get(new Key(text, options));
    }

    /** Returns the statement, cached or new, with its usage so far. */
    public StatementUsage lookUp(String text, StatementOptions options) {
        if (QueryThreshold.CACHED_STATEMENT_CHARS.isExceededBy(text.length())) {
            return new StatementUsage(Statement.prepare(text, options));
        }
        Key key = new Key(text, options);
        StatementUsage known = statements.get(key);
        if (known != null) {
            return known;
        }
        StatementUsage statement = new StatementUsage(Statement.prepare(text, options));
        long capacity = sizeMax.getAsLong();
        long bytes = statement.statement().memoryBytes();
        long bytesMax = memory.allowanceBytes();
        if (bytes > bytesMax) {
            return statement;
        }
        if (!schema.equals(options.schema())) {
            schema = options.schema();
            clear();
        }
        if (statements.size() >= capacity || memory.usedBytes() + bytes > bytesMax) {
            clear();
        }
        if (capacity > 0 && statements.putIfAbsent(key, statement) == null) {
            memory.reserve(bytes);
        }
        return statement;
    }

    /** Removes the statements one by one, so that the account stays right while other threads add some. */
    private void clear() {
        for (Key key : statements.keySet()) {
            StatementUsage removed = statements.remove(key);
            if (removed != null) {
                memory.release(removed.statement().memoryBytes());
            }
        }
    }

    /** Returns {@code system:shared_statements}. */
    SystemCollection systemCollection() {
        return new SystemCollection() {
            @Override
            public String name() {
                return "shared_statements";
            }

            @Override
            public List<Value.Struct> rows() {
                return statements.values().stream()
                        .map(StatementUsage::shown)
                        .sorted(Comparator.comparing(row -> row.get("_id"), ValueOrder.TOTAL))
                        .toList();
            }
        };
    }
}
