package io.ibid.core.query.expression;

import io.ibid.core.query.data.ResultRow;
import io.ibid.core.query.data.Row;
import io.ibid.core.query.data.Sizes;
import io.ibid.core.query.function.Invocation;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.ParseBudget;
import io.ibid.core.value.Value;
import java.time.Instant;
import java.util.Arrays;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Where an execution stands: the rows at hand and everything expressions read. The cursors of a plan move it along;
 * expressions only read it, except that loops set their variables. Confined to one execution.
 */
public final class Scope implements Invocation {

    private static final Value[] NONE = new Value[0];

    /** By number of the FROM term; null for the unmatched side of an outer join. */
    public final @Nullable Row[] rows;

    final Value[] parameters;
    final Value[] variables;
    final @Nullable Object[] caches;
    public final Limits limits;
    private @Nullable Memory memory;
    private @Nullable Warnings warnings;
    private int buildingDepth;
    private long buildingBytes;

    /** Where the call of the running function stands in the statement. */
    int callAt;

    /**
     * By {@link #callAt}. One expression can hold the results of thousands of calls, so each call pays for its last
     * one.
     */
    private @Nullable Map<Integer, ParseBudget> parsed;

    /** The current group, where there is one. */
    public Value[] groupKeys = NONE;

    public Value[] aggregates = NONE;

    /** The current row as it will be answered, once a cursor has made it. */
    @Nullable
    public ResultRow output;

    public Scope(Layout layout, Value[] parameters, Limits limits) {
        this(layout, parameters, limits, new Object[layout.caches()]);
    }

    /**
     * @param caches may be shared by scopes with the same parameters, also between threads: its entries are immutable
     */
    public Scope(Layout layout, Value[] parameters, Limits limits, @Nullable Object[] caches) {
        rows = new Row[layout.terms()];
        variables = layout.variables() == 0 ? NONE : new Value[layout.variables()];
        Arrays.fill(variables, Value.MISSING);
        this.caches = caches;
        this.parameters = parameters;
        this.limits = limits;
    }

    /** Made when first asked for: most executions neither keep rows nor warn. */
    public Memory memory() {
        if (memory == null) {
            memory = new Memory(limits);
        }
        return memory;
    }

    public Warnings warnings() {
        if (warnings == null) {
            warnings = new Warnings();
        }
        return warnings;
    }

    /** Gives all memory back. */
    public void releaseMemory() {
        if (memory != null) {
            memory.releaseAll();
        }
        parsed = null;
    }

    /**
     * Accounts for the values that a comprehension builds. What an inner one has built counts until the outermost is
     * done: a few loops in each other would otherwise fill any memory, or double a value with each level.
     */
    void beginBuilding() {
        buildingDepth++;
    }

    void growBuilding(long bytes) {
        buildingBytes += bytes;
        memory().grow(bytes, "a comprehension", "iterate over fewer elements");
    }

    /**
     * The value, if it would fit into the statement's memory with each part standing there by itself. A literal may
     * hold one value twice, and the next literal that one: it takes no space, but whoever writes or compares it has to
     * go through all of it.
     */
    Value fitting(Value literal) {
        long bytes = Sizes.of(literal);
        if (QueryThreshold.UNCOUNTED_LITERAL_BYTES.isExceededBy(bytes)) {
            String what = buildingDepth > 0 ? "a comprehension" : "an array or object in an expression";
            memory().grow(bytes, what, "make it smaller");
            memory().shrink(bytes);
        }
        return literal;
    }

    void endBuilding() {
        if (--buildingDepth == 0 && buildingBytes > 0) {
            memory().shrink(buildingBytes);
            buildingBytes = 0;
        }
    }

    /** How many of each a statement's expressions refer to. */
    public record Layout(int terms, int variables, int caches) {}

    @Override
    public long nowMs() {
        return limits.nowMs();
    }

    @Override
    public Value request() {
        Limits.Origin origin = limits.origin();
        return Value.Struct.builder()
                .put("app_id", Value.of(origin.databaseId()))
                .put("database_id", Value.of(origin.databaseId()))
                .put("request_id", origin.requestId().isEmpty() ? Value.MISSING : Value.of(origin.requestId()))
                .put("start_time", Value.of(Instant.ofEpochMilli(limits.nowMs()).toString()))
                .build();
    }

    @Override
    public ParseBudget parseBudget() {
        if (parsed == null) {
            parsed = new TreeMap<>();
        }
        ParseBudget budget = parsed.computeIfAbsent(callAt, at -> memory().newParseBudget());
        budget.close();
        return budget;
    }

    @Override
    public Value wrongType(String function) {
        warnings().count(function + " got a value of the wrong type and returned MISSING");
        return Value.MISSING;
    }

    @Override
    public Value zonelessDate(String function) {
        warnings().count(function + " got a date without a time zone and returned MISSING");
        return Value.MISSING;
    }
}
