package io.ibid.server.audit;

import static io.ibid.server.threshold.OperationsThreshold.AUDIT_TEXT_CHARS;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.server.routing.Exchange;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.TreeMap;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.locks.Lock;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Predicate;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records administrative acts and refused attempts, for all databases of a server. An act is on disk before its response is sent. Anybody
 * can cause a refusal, so refusals have files of their own and no fsync: a flood of them displaces no act. Thread-safe.
 */
public final class AuditLog {
    private static final Logger LOG = LoggerFactory.getLogger("io.ibid.audit");

    /** How an attempt ended. */
    enum Outcome {
        OK,
        /** The actor was allowed to try. */
        FAILED,
        /** The credential was missing or invalid, or lacked a right. */
        REFUSED
    }

    private final AuditFile acts;
    private final AuditFile refusals;
    private final InstantSource clock;
    private final Lock lock = new ReentrantLock();
    private final AtomicLong lostEntries = new AtomicLong();

    // Both are guarded by the lock.
    private long lastId;
    private boolean isFailing;

    /** @param folder created at the first entry */
    public AuditLog(Path folder, InstantSource clock) {
        this.acts = new AuditFile(folder, "audit");
        this.refusals = new AuditFile(folder, "audit-refused");
        this.clock = clock;
    }

    /**
     * Records an act that has succeeded, with the principal, the database and the client's address.
     *
     * @param action such as {@code key.create}
     * @param details what the act applied to; never a secret
     */
    public void record(Exchange exchange, String action, Value.Struct details) {
        record(Actor.of(exchange), action, Outcome.OK, details);
    }

    /** Records an act that failed after its response had begun, which {@link FailureAudit} cannot see. */
    public void recordFailure(Exchange exchange, String action, String error) {
        record(
                Actor.of(exchange),
                action,
                Outcome.FAILED,
                Value.Struct.builder().put("error", Value.of(error)).build());
    }

    /** Never throws: the act has happened by now, and its client must learn that. */
    void record(Actor actor, String action, Outcome outcome, Value.Struct details) {
        lock.lock();
        try {
            Instant now = clock.instant();
            lastId = Math.max(lastId + 1, ChronoUnit.MICROS.between(Instant.EPOCH, now));
            String line = Json.write(Value.Struct.builder()
                    .put("id", Value.of(lastId))
                    .put("time", Value.of(now.truncatedTo(ChronoUnit.MILLIS).toString()))
                    .put("actor", shorten(Value.of(actor.principal().name())))
                    .put("address", Value.of(actor.address()))
                    .put("database", Value.of(actor.database()))
                    .put("action", Value.of(action))
                    .put("outcome", Value.of(outcome.name().toLowerCase(Locale.ROOT)))
                    .put("details", shortenFields(details))
                    .build());
            LOG.info("{}", line);
            append(line, outcome != Outcome.REFUSED);
        } finally {
            lock.unlock();
        }
    }

    private void append(String line, boolean isAct) {
        try {
            (isAct ? acts : refusals).append(line, isAct);
            isFailing = false;
        } catch (IOException e) {
            lostEntries.incrementAndGet();
            if (isAct || !isFailing) {
                LOG.error("Cannot write this entry to the audit log: {}", line, e);
            }
            isFailing = true;
        }
    }

    private static Value.Struct shortenFields(Value.Struct details) {
        Value.Struct.Builder shortened = Value.Struct.builder(details.size());
        for (int i = 0; i < details.size(); i++) {
            shortened.put(details.name(i), shorten(details.value(i)));
        }
        return shortened.build();
    }

    private static Value shorten(Value value) {
        String text = value instanceof Value.Text(String plain) ? plain : Json.write(value);
        return AUDIT_TEXT_CHARS.isExceededBy(text.codePointCount(0, text.length()))
                ? Value.of(text.substring(0, text.offsetByCodePoints(0, AUDIT_TEXT_CHARS.intValue())) + "…")
                : value;
    }

    /** The newest entries that match and whose id is below {@code before}, the oldest of them first. */
    List<Value> latest(int limit, long before, Predicate<Value.Struct> filter) {
        TreeMap<Long, Value> latest = new TreeMap<>();
        lock.lock();
        try {
            for (AuditFile file : List.of(acts, refusals)) {
                file.read(entry -> {
                    if (entry.get("id") instanceof Value.Int(long id) && id < before && filter.test(entry)) {
                        latest.put(id, entry);
                        if (latest.size() > limit) {
                            latest.pollFirstEntry();
                        }
                    }
                });
            }
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "Cannot read the audit log: " + e.getMessage(), e);
        } finally {
            lock.unlock();
        }
        return List.copyOf(latest.values());
    }

    /** The entries that could not be written since the server started. */
    public long lostEntries() {
        return lostEntries.get();
    }
}
