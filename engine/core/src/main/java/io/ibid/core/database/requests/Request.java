package io.ibid.core.database.requests;

import io.ibid.core.error.IbidException;
import io.ibid.core.threshold.QueryThreshold;
import io.ibid.core.value.Value;
import java.time.Instant;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One execution of one statement, from its text to its last row. The executing thread writes it, and any thread may
 * read it.
 */
public final class Request {
    /** The heap size of a request, its node in the history, and the counters of its plan. */
    private static final int OVERHEAD_BYTES = 512;

    private final Requests requests;
    private final long number;
    private final String text;
    private final String requestType;
    private final long startMs;
    private final long startNs;
    private volatile String queryType = "unknown";
    private volatile @Nullable StatementUsage usage;
    private volatile long prepareNs;
    private volatile long planNs;
    private volatile @Nullable Supplier<Value.Struct> plan;
    private final AtomicLong rows = new AtomicLong();
    private volatile long endNs;
    private volatile @Nullable String errorCode;
    private volatile @Nullable String qualifier;
    private boolean wasLoggedAsSlow;
    /** The memory that the plan holds, if it is kept after the end; otherwise 0. */
    private long keptPlanBytes;

    Request(Requests requests, long number, String text, String requestType, long startMs, long startNs) {
        this.requests = requests;
        this.number = number;
        this.text = QueryThreshold.REQUEST_TEXT_CHARS.isExceededBy(text.length())
                ? text.substring(0, QueryThreshold.REQUEST_TEXT_CHARS.intValue()) + "…"
                : text;
        this.requestType = requestType;
        this.startMs = startMs;
        this.startNs = startNs;
    }

    long number() {
        return number;
    }

    /** Returns the statement's text, truncated if it is very long. */
    String text() {
        return text;
    }

    /** Returns the request's id, which its rows and {@code request_info()} show. */
    public String id() {
        return requests.idOf(number);
    }

    /** Returns when the request began, in milliseconds since 1970. */
    public long startMs() {
        return startMs;
    }

    /** Returns how long preparing took, in nanoseconds. That is nearly 0 for a cached statement. */
    public long prepareNs() {
        return prepareNs;
    }

    /**
     * Records that the text has been prepared.
     *
     * @param statementUsage counts the statement's executions; null if the statement is not cached
     */
    public void prepared(String statementQueryType, @Nullable StatementUsage statementUsage) {
        queryType = statementQueryType;
        usage = statementUsage;
        prepareNs = requests.nanoTime() - startNs;
    }

    /**
     * Records the plan. The plan of a very long statement is not shown.
     *
     * @param shownPlan may be called at any later time
     * @param chosenInNs how long planning took
     * @param argumentBytes the size of the arguments that the plan may refer to
     */
    public void planned(Supplier<Value.Struct> shownPlan, long chosenInNs, long argumentBytes) {
        planNs = chosenInNs;
        if (QueryThreshold.REQUEST_TEXT_CHARS.isExceededBy(text.length())) {
            return;
        }
        plan = shownPlan;
        StatementUsage counted = usage;
        if (counted != null && !QueryThreshold.KEPT_PLAN_ARGUMENT_BYTES.isExceededBy(argumentBytes)) {
            counted.planned(shownPlan);
            keptPlanBytes = counted.statement().memoryBytes() + argumentBytes;
        }
    }

    /** Adds to the number of returned rows. */
    public void addRows(int count) {
        rows.lazySet(rows.get() + count);
    }

    /** Logs the request once if it has become slow. Called periodically while it runs. */
    public void check() {
        long elapsedNs = requests.nanoTime() - startNs;
        if (!wasLoggedAsSlow && requests.isSlow(elapsedNs)) {
            wasLoggedAsSlow = true;
            requests.logSlow(this, elapsedNs, false);
        }
    }

    /** Records the end of the request. Only the first call counts. */
    public void end(@Nullable Throwable cause) {
        if (endNs != 0) {
            return;
        }
        errorCode = cause == null
                ? null
                : cause instanceof IbidException error ? error.code().text() : "internal";
        endNs = requests.nanoTime();
        long elapsedNs = endNs - startNs;
        StatementUsage counted = usage;
        if (counted != null) {
            counted.used(elapsedNs, startMs);
        }
        usage = null; // the history must not keep statements alive that it does not account for
        if (keptPlanBytes == 0) {
            plan = null;
        }
        qualifier = requests.ended(this, elapsedNs, cause != null);
        if (wasLoggedAsSlow || requests.isSlow(elapsedNs)) {
            requests.logSlow(this, elapsedNs, true);
        }
    }

    /** Returns the approximate heap size in the history, which is constant once the request has ended. */
    long memoryBytes() {
        return OVERHEAD_BYTES + 2L * text.length() + keptPlanBytes;
    }

    /** Returns the request's row. Members that are zero are left out. */
    Value.Struct shown() {
        boolean ended = endNs != 0;
        long elapsedNs = (ended ? endNs : requests.nanoTime()) - startNs;
        Value.Struct.Builder times = Value.Struct.builder()
                .put("elapsed", Value.of(elapsedNs))
                .put("start", Value.of(Instant.ofEpochMilli(startMs).toString()));
        if (prepareNs > 0) {
            times.put("parse", Value.of(prepareNs));
        }
        if (planNs > 0) {
            times.put("plan", Value.of(planNs));
        }
        Value.Struct.Builder row = Value.Struct.builder()
                .put("_id", Value.of(id()))
                .put("database_id", Value.of(requests.databaseId()))
                .put("featureFlags", Value.of("0x0"))
                .put("queryType", Value.of(queryType))
                .put("requestType", Value.of(requestType))
                .put("state", Value.of(!ended ? "executing" : errorCode == null ? "completed" : "failed"))
                .put("text", Value.of(text))
                .put("times", times.build());
        Supplier<Value.Struct> shownPlan = plan;
        if (shownPlan != null) {
            row.put("plan", shownPlan.get());
        }
        if (rows.get() > 0) {
            row.put("resultCount", Value.of(rows.get()));
        }
        String error = errorCode;
        if (error != null) {
            row.put("error", Value.of(error));
        }
        if (qualifier != null) {
            row.put("~qualifier", Value.of(qualifier));
        }
        return row.build();
    }
}
