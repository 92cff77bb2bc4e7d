package io.ibid.server.admission;

import static io.ibid.server.threshold.ServerThreshold.RESTRICTED_WRITE_LOCK_MS;

import io.ibid.core.database.DiskQuota;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.http.Limit;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The limits that the operator has set for one database.
 *
 * @param fields the limits as they are stored. An absent limit has its default, and a limit of a later release is kept
 *     but ignored
 */
public record DatabaseLimits(Value.Struct fields) {
    static final DatabaseLimits NONE = new DatabaseLimits(Value.Struct.EMPTY);

    private static final String DISK_BYTES = "diskBytes";
    private static final String STATEMENT_MEMORY_BYTES = "statementMemoryBytes";
    private static final String RUNNING_STATEMENTS = "runningStatements";
    private static final String LIVE_QUERIES = "liveQueries";
    private static final String WRITE_LOCK_MS = "writeLockMs";
    private static final String REQUEST_RATE = "requestRate";
    private static final String KEY_RATE = "keyRate";
    private static final List<String> NAMES = List.of(
            DISK_BYTES,
            STATEMENT_MEMORY_BYTES,
            RUNNING_STATEMENTS,
            LIVE_QUERIES,
            WRITE_LOCK_MS,
            REQUEST_RATE,
            KEY_RATE);

    /**
     * Returns these limits with the given changes. A null value resets a limit.
     *
     * @throws IbidException {@code validation/invalid}
     */
    DatabaseLimits with(Value.Struct changes) {
        Value.Struct.Builder changed = Value.Struct.builder();
        for (int i = 0; i < fields.size(); i++) {
            if (changes.indexOf(fields.name(i)) < 0) {
                changed.put(fields.name(i), fields.value(i));
            }
        }
        for (int i = 0; i < changes.size(); i++) {
            check(changes.name(i), changes.value(i));
            if (!changes.value(i).equals(Value.NULL)) {
                changed.put(changes.name(i), changes.value(i));
            }
        }
        return new DatabaseLimits(changed.build());
    }

    private static void check(String name, Value value) {
        if (!NAMES.contains(name)) {
            throw invalid("there is no limit " + name + "; the limits are " + String.join(", ", NAMES));
        }
        boolean isRate = name.equals(REQUEST_RATE) || name.equals(KEY_RATE);
        boolean isValid = isRate ? rate(value) != null : value instanceof Value.Int(long number) && number > 0;
        if (!isValid && !value.equals(Value.NULL)) {
            throw invalid(name + " must be " + (isRate ? "a rate such as \"100/s\"" : "an integer above 0")
                    + ", or null for the default, not " + Json.write(value));
        }
    }

    static IbidException invalid(String cause) {
        return new IbidException(ErrorCode.VALIDATION, "cannot set the limits: " + cause);
    }

    /** Returns every limit, with null for one that is not set. */
    public Value.Struct describe() {
        Value.Struct.Builder all = Value.Struct.builder();
        NAMES.forEach(name -> all.put(name, fields.indexOf(name) < 0 ? Value.NULL : fields.get(name)));
        return all.build();
    }

    /** Returns the disk quota, or {@link DiskQuota#UNLIMITED}. */
    public long diskBytes() {
        return number(DISK_BYTES, DiskQuota.UNLIMITED);
    }

    /** Returns the most that the database's credentials may hold together. */
    long maxOf(Resource resource) {
        return switch (resource) {
            case STATEMENT_MEMORY -> number(STATEMENT_MEMORY_BYTES, Long.MAX_VALUE);
            case RUNNING_STATEMENTS -> number(RUNNING_STATEMENTS, Long.MAX_VALUE);
            case LIVE_QUERIES -> number(LIVE_QUERIES, Long.MAX_VALUE);
            case CONNECTIONS,
                    WAITING_STATEMENTS,
                    BODY_MEMORY,
                    PARSED_MEMORY,
                    LARGE_RESULTS,
                    ATTACHMENT_STREAMS,
                    TRANSFERS,
                    BACKUPS,
                    REMOTE_QUERIES -> Long.MAX_VALUE;
        };
    }

    /** Returns how long a restricted credential may hold the write lock while other writers wait. */
    Limit writeLockMs() {
        return new Limit(RESTRICTED_WRITE_LOCK_MS, fields.get(WRITE_LOCK_MS) instanceof Value.Int(long ms) ? ms : null);
    }

    /** Returns the rate limit of all credentials together. */
    @Nullable
    Rate requestRate() {
        return rate(fields.get(REQUEST_RATE));
    }

    /** Returns the rate limit of each credential, which replaces the server's. */
    @Nullable
    Rate keyRate() {
        return rate(fields.get(KEY_RATE));
    }

    private long number(String name, long standard) {
        return fields.get(name) instanceof Value.Int(long number) ? number : standard;
    }

    private static @Nullable Rate rate(Value value) {
        return value instanceof Value.Text(String text) ? Rate.parse(text) : null;
    }
}
