package io.ibid.runtime.login;

import io.ibid.core.env.Clock;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Offload;
import io.ibid.core.env.Timers;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.value.Json;
import io.ibid.core.value.Value;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The last login at each server, which is saved for the next process: a device that starts without a network is still
 * logged in until the login expires. An expired login is kept too, because its permissions still bind the device.
 *
 * <p>A change takes effect in memory at once, and is written off the loop, one write at a time. Loop only.
 */
public final class KeptLogins {
    private static final Logger log = Logs.of(KeptLogins.class);

    private static final long RETRY_MS = 3_000;

    private final LoginStore store;
    private final Offload offload;
    private final Timers timers;

    /** Immutable, and replaced by each change. */
    private Map<String, ServerLogin> byServer;

    /** The logins that the store holds. */
    private Map<String, ServerLogin> saved;

    /** The logins of the last write, whether or not it has succeeded; null before the first. */
    private @Nullable Map<String, ServerLogin> attempted;

    /** The tasks that wait for the write in flight; null if there is no write in flight. */
    private @Nullable List<Runnable> waiting;

    /** Set after a write has failed, until one succeeds. */
    private Timers.@Nullable Timer retry;

    private boolean isClosed;

    /** Reads the store on the calling thread. */
    public KeptLogins(LoginStore store, LoginCredential.Reader reader, Offload offload, Clock clock, Timers timers) {
        this.store = store;
        this.offload = offload;
        this.timers = timers;
        this.byServer = Collections.unmodifiableMap(decode(store.read(), reader, clock));
        this.saved = byServer;
    }

    /** Returns the logins by the URLs of their servers. The map never changes. */
    public Map<String, ServerLogin> all() {
        return byServer;
    }

    public void put(String server, ServerLogin login) {
        Map<String, ServerLogin> next = new TreeMap<>(byServer);
        next.put(server, login);
        replace(next);
    }

    public void remove(String server) {
        Map<String, ServerLogin> next = new TreeMap<>(byServer);
        if (next.remove(server) != null) {
            replace(next);
        }
    }

    private void replace(Map<String, ServerLogin> next) {
        byServer = Collections.unmodifiableMap(next);
        save();
    }

    /** Runs the task once the present logins are written, or their write has failed. That may be at once. */
    void whenSaved(Runnable task) {
        if (waiting == null) {
            task.run();
        } else {
            waiting.add(task);
        }
    }

    /** Starts no further write, and runs the task once the changes up to now are written or have failed. */
    void close(Runnable done) {
        isClosed = true;
        if (retry != null) {
            retry.cancel();
        }
        whenSaved(done);
    }

    @RetriedOnFullHeap
    private void save() {
        if (waiting == null && !isClosed) {
            List<Runnable> tasks = new ArrayList<>();
            waiting = tasks;
            write(tasks);
        }
    }

    @RetriedOnFullHeap
    private void write(List<Runnable> tasks) {
        Map<String, ServerLogin> logins = byServer;
        boolean hasUserLeft = saved.entrySet().stream().anyMatch(each -> {
            ServerLogin present = logins.get(each.getKey());
            return present == null || !present.userId().equals(each.getValue().userId());
        });
        boolean isRepeated = logins.equals(attempted);
        attempted = logins;
        offload.run(() -> writeOrDelete(logins, hasUserLeft, isRepeated), failure -> {
            onWritten(logins, failure);
            if (isOutdated(logins)) {
                write(tasks);
            } else {
                waiting = null;
                tasks.forEach(Runnable::run);
            }
        });
    }

    @RetriedOnFullHeap
    private boolean isOutdated(Map<String, ServerLogin> logins) {
        return !logins.equals(byServer);
    }

    /** Runs off the loop. A restart must not bring back a user who has left, and deleting needs no free space. */
    @RetriedOnFullHeap
    private void writeOrDelete(Map<String, ServerLogin> logins, boolean hasUserLeft, boolean isRepeated) {
        try {
            store.write(encode(logins));
        } catch (IOException failure) {
            if (hasUserLeft) {
                delete(isRepeated);
            }
            throw new UncheckedIOException(failure.getMessage(), failure);
        }
    }

    /** Removes all logins from the store. Runs off the loop. */
    void delete() {
        delete(false);
    }

    private void delete(boolean isRepeated) {
        try {
            store.delete();
        } catch (IOException e) {
            String message = "Cannot delete the saved login in {}, so a restart would use it: {}";
            if (isRepeated) {
                log.debug(message, store, e.getMessage());
            } else {
                log.error(message, store, e.getMessage());
            }
        }
    }

    @RetriedOnFullHeap
    private void onWritten(Map<String, ServerLogin> logins, @Nullable Throwable failure) {
        if (retry != null) {
            retry.cancel();
        } else if (failure != null) {
            log.warn("Saving the login in {} failed, and will be retried: {}", store, failure.getMessage());
        }
        retry = failure == null || isClosed ? null : timers.after(RETRY_MS, this::save);
        if (failure == null) {
            saved = logins;
        }
    }

    // ---- the stored form

    private static Map<String, ServerLogin> decode(
            byte @Nullable [] content, LoginCredential.Reader reader, Clock clock) {
        Map<String, ServerLogin> logins = new TreeMap<>();
        try {
            if (content != null && Json.parse(content) instanceof Value.Struct servers) {
                for (int i = 0; i < servers.size(); i++) {
                    ServerLogin login = decodeLogin(servers.value(i), reader, clock);
                    if (login != null) {
                        logins.put(servers.name(i), login);
                    }
                }
            }
        } catch (IbidException e) {
            log.warn("Cannot read the saved logins; a new login is needed: {}", e.getMessage());
        }
        return logins;
    }

    /** Returns null if a field is missing. */
    private static @Nullable ServerLogin decodeLogin(Value kept, LoginCredential.Reader reader, Clock clock) {
        if (!(kept instanceof Value.Struct fields)
                || !(fields.get("credential") instanceof Value.Text(String credential))
                || !(fields.get("userId") instanceof Value.Text(String userId))
                || !(fields.get("lifeMs") instanceof Value.Int(long lifeMs))
                || !(fields.get("expiresAtMs") instanceof Value.Int(long expiresAtMs))) {
            return null;
        }
        return new ServerLogin(
                credential,
                userId,
                fields.get("clientInfo") instanceof Value.Text(String info) ? info : null,
                reader.read(fields),
                fields.get("requiresCredentials").equals(Value.of(true)),
                fields.get("secretHash") instanceof Value.Text(String hash) ? hash : "",
                ServerLogin.Lifetime.restored(clock, lifeMs, expiresAtMs),
                fields.get("successorCredential") instanceof Value.Text(String successor) ? successor : null,
                ServerLogin.setsOf(fields));
    }

    private static byte[] encode(Map<String, ServerLogin> logins) {
        Value.Struct.Builder servers = Value.Struct.builder(logins.size());
        logins.forEach((server, login) -> servers.put(server, encodeLogin(login)));
        return Json.write(servers.build()).getBytes(StandardCharsets.UTF_8);
    }

    private static Value.Struct encodeLogin(ServerLogin login) {
        ServerLogin.Lifetime lifetime = login.lifetime();
        Value.Struct.Builder fields = Value.Struct.builder()
                .put("credential", Value.of(login.credential()))
                .put("userId", Value.of(login.userId()))
                .put("lifeMs", Value.of(lifetime.totalMs()))
                .put("expiresAtMs", Value.of(lifetime.monotonicLeftMs() > 0 ? lifetime.endAtMs() : 0))
                .put("clientInfo", login.clientInfo() == null ? Value.NULL : Value.of(login.clientInfo()))
                .put("requiresCredentials", Value.of(login.requiresCredentials()))
                .put("secretHash", Value.of(login.secretHash()));
        if (login.successorCredential() != null) {
            fields.put("successorCredential", Value.of(login.successorCredential()));
        }
        if (login.sets() != null) {
            fields.put("sets", login.sets().toValue());
        }
        if (login.certified() != null) {
            login.certified().addTo(fields);
        }
        return fields.build();
    }
}
