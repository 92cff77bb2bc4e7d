package io.ibid.core.database.requests;

import io.ibid.core.platform.Hex;
import io.ibid.core.query.Statement;
import io.ibid.core.value.Sha256;
import io.ibid.core.value.Value;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Counts the executions of a cached statement, and their duration. Thread-safe. */
public final class StatementUsage {
    private final Statement statement;
    private final AtomicLong uses = new AtomicLong();
    private final AtomicLong totalNs = new AtomicLong();
    private final AtomicLong longestNs = new AtomicLong();
    private volatile long lastMs;
    private volatile @Nullable Supplier<Value.Struct> plan;

    public StatementUsage(Statement statement) {
        this.statement = statement;
    }

    public Statement statement() {
        return statement;
    }

    void used(long elapsedNs, long startMs) {
        uses.incrementAndGet();
        totalNs.addAndGet(elapsedNs);
        longestNs.accumulateAndGet(elapsedNs, Math::max);
        lastMs = startMs;
    }

    void planned(Supplier<Value.Struct> last) {
        plan = last;
    }

    /** Returns the statement's row in {@code system:shared_statements}. */
    public Value.Struct shown() {
        long count = uses.get();
        Value.Struct.Builder row = Value.Struct.builder()
                .put("_id", Value.of(id()))
                .put("text", Value.of(statement.text()))
                .put("uses", Value.of(count));
        if (count > 0) {
            row.put("avgElapsed", Value.of(totalNs.get() / count))
                    .put("maxElapsed", Value.of(longestNs.get()))
                    .put("lastUse", Value.of(Instant.ofEpochMilli(lastMs).toString()));
        }
        Supplier<Value.Struct> last = plan;
        if (last != null) {
            row.put("plan", last.get());
        }
        return row.build();
    }

    /** Returns a hash of the text and the options, since the same text with other options is another statement. */
    private String id() {
        MessageDigest hash = Sha256.digest();
        hash.update(statement.options().toString().getBytes(StandardCharsets.UTF_8));
        hash.update(statement.text().getBytes(StandardCharsets.UTF_8));
        return Hex.format(hash.digest(), 0, 16);
    }
}
