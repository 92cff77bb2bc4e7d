package io.ibid.server.audit;

import static io.ibid.server.threshold.OperationsThreshold.AUDIT_TEXT_CHARS;

import io.ibid.core.auth.Permissions;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.folder.DatabaseOptions;
import io.ibid.server.audit.AuditFolder.Kind;
import io.ibid.server.database.Databases;
import io.ibid.server.routing.Exchange;
import io.ibid.server.routing.Principal;
import io.ibid.server.routing.Role;
import java.io.IOException;
import java.time.Instant;
import java.time.InstantSource;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.Set;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Records administrative acts, logins and rejected attempts. Each database, and the operator, has bounded files of its
 * own ({@link AuditFolder}), which the credentials share fairly ({@link FairShare}). An act is on disk before its
 * response is sent. Thread-safe.
 */
public final class AuditLog {
    private static final Logger LOG = LoggerFactory.getLogger("io.ibid.audit");
    private static final String LOGIN = "login";

    /** The actions that change no configuration, and that a program may repeat all day. */
    private static final Set<String> ROUTINE = Set.of(
            LOGIN,
            "export",
            "backup.create",
            "undo.preview",
            "remote_query",
            "statement.evict",
            "statement.execute_function");

    /** How an attempt ended. */
    enum Outcome {
        OK,
        /** The actor had the right, but the action failed. */
        FAILED,
        /** The credential was missing or invalid, or lacked a right. */
        REFUSED
    }

    private final AuditFolder folder;
    private final InstantSource clock;
    private final AtomicLong lastId = new AtomicLong();
    private final AtomicLong lostEntries = new AtomicLong();

    /**
     * Creates the log. Each file is created with its first entry.
     *
     * @param main the options of the main database
     */
    public AuditLog(DatabaseOptions main, Databases databases, InstantSource clock) {
        this.folder = new AuditFolder(main, databases);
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

    /** Records a failure that {@link FailureAudit} does not see, such as one after the response has begun. */
    public void recordFailure(Exchange exchange, String action, String error) {
        record(
                Actor.of(exchange),
                action,
                Outcome.FAILED,
                Value.Struct.builder().put("error", Value.of(error)).build());
    }

    /** Records an accepted login. It does not wait for an fsync, because a whole fleet may log in at once. */
    public void recordLogin(Exchange exchange, String userId, Value.Struct details) {
        Principal user = new Principal("user:" + userId, Role.NONE, Permissions.NONE, () -> true);
        record(Actor.of(exchange).as(user), LOGIN, Outcome.OK, details);
    }

    /** Records an entry. Never throws, because the act has already happened, and its client must learn that. */
    void record(Actor actor, String action, Outcome outcome, Value.Struct details) {
        Kind kind = switch (outcome) {
            case OK -> ROUTINE.contains(action) ? Kind.ROUTINE : Kind.ACT;
            case FAILED -> Kind.ROUTINE;
            case REFUSED -> Kind.REFUSAL;
        };
        boolean fsync = kind != Kind.REFUSAL && !action.equals(LOGIN);
        AuditFile file = folder.fileOf(actor, kind);
        file.lock.lock();
        try {
            if (!file.isFailing) { // on a full disk, each entry would read the whole file in vain
                makeSpace(file, actor);
            }
            append(file, line(actor, action, outcome, details), fsync);
        } finally {
            file.lock.unlock();
        }
    }

    /** Halves a full file. If that fails, the file keeps growing, since the next entry matters more than the bound. */
    private void makeSpace(AuditFile file, Actor cause) {
        try {
            int discarded = file.makeSpace();
            if (discarded > 0) {
                lostEntries.addAndGet(discarded);
                Value.Struct details = Value.Struct.builder()
                        .put("entries", Value.of(discarded))
                        .build();
                append(file, line(cause.as(Principal.SERVER), "audit.discard", Outcome.OK, details), false);
            }
        } catch (IOException e) {
            LOG.error("Cannot make space in the audit log of the database {}: {}", cause.database(), e.toString());
        }
    }

    private String line(Actor actor, String action, Outcome outcome, Value.Struct details) {
        Instant now = clock.instant();
        long id = lastId.updateAndGet(last -> Math.max(last + 1, ChronoUnit.MICROS.between(Instant.EPOCH, now)));
        return Json.write(Value.Struct.builder()
                .put("id", Value.of(id))
                .put("time", Value.of(now.truncatedTo(ChronoUnit.MILLIS).toString()))
                .put("actor", shorten(Value.of(actor.principal().name())))
                .put("address", Value.of(actor.address()))
                .put("database", Value.of(actor.database()))
                .put(AuditFolder.GENERATION, Value.of(actor.generation()))
                .put("action", Value.of(action))
                .put("outcome", Value.of(outcome.name().toLowerCase(Locale.ROOT)))
                .put("details", shortenFields(details))
                .build());
    }

    private void append(AuditFile file, String line, boolean fsync) {
        LOG.info("{}", line);
        try {
            file.append(line, fsync);
            file.isFailing = false;
        } catch (IOException e) {
            lostEntries.incrementAndGet();
            if (fsync || !file.isFailing) {
                LOG.error("Cannot write this entry to the audit log: {}", line, e);
            }
            file.isFailing = true;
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

    /**
     * Deletes the logs of dropped databases, except for the most recent ones. Call it whenever a database is hosted,
     * because only that can add a log.
     */
    public void deleteOldLogs() {
        try {
            folder.deleteOldLogs();
        } catch (IOException | IbidException e) {
            LOG.warn("Cannot delete the audit log of a dropped database: {}", e.toString());
        }
    }

    /**
     * Returns the newest entries whose id is below {@code before}, oldest first.
     *
     * @param databaseId null for all databases
     */
    List<Value> latest(@Nullable String databaseId, int limit, long before) {
        AuditPage page = new AuditPage(limit, before);
        try {
            if (databaseId == null) {
                folder.readAll(page);
            } else {
                folder.read(page, databaseId);
            }
        } catch (IOException e) {
            throw new IbidException(ErrorCode.STORE_BACKEND, "Cannot read the audit log: " + e.getMessage(), e);
        }
        return page.entries();
    }

    /** Returns how many entries could not be written, or were discarded from a full file, since the server started. */
    public long lostEntries() {
        return lostEntries.get();
    }
}
