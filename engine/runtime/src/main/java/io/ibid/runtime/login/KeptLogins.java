package io.ibid.runtime.login;

import io.ibid.core.env.Clock;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Offload;
import io.ibid.core.env.PeerKey;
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
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The last login at each server, which is saved for the next process: a device that starts without a network is still
 * logged in until the login expires. An expired login is kept too, because its permissions still bind the device.
 * The {@linkplain RememberedLogin remembered logins} are saved in the same write.
 *
 * <p>A change takes effect in memory at once, and is written off the loop, one write at a time. Loop only.
 */
public final class KeptLogins {
    private static final Logger log = Logs.of(KeptLogins.class);

    private static final long RETRY_MS = 3_000;

    /** The field of the stored form that is no server's URL. */
    private static final String REMEMBERED = "remembered";

    private final LoginStore store;
    private final Offload offload;
    private final Timers timers;

    /** All that is saved. Immutable. */
    private record SavedLogins(Map<String, ServerLogin> byServer, List<RememberedLogin> remembered) {}

    /** Replaced by each change. */
    private volatile SavedLogins present;

    /** The logins that the store holds. */
    private SavedLogins saved;

    /** The logins of the last write, whether or not it has succeeded; null before the first. */
    private @Nullable SavedLogins attempted;

    /** The tasks that wait for the write in flight; null if there is no write in flight. */
    private @Nullable List<Runnable> waiting;

    /** Set after a write has failed, until one succeeds. */
    private Timers.@Nullable Timer retry;

    private boolean isClosed;

    /** Reads and repairs the store on the calling thread. */
    public KeptLogins(LoginStore store, LoginCredential.Reader reader, Offload offload, Clock clock, Timers timers) {
        this.store = store;
        this.offload = offload;
        this.timers = timers;
        byte[] content = store.read();
        this.saved = decode(content, reader, clock);
        this.present = saved;
        if (content != null && !(all().isEmpty() && remembered().isEmpty())) {
            repair(content);
        }
    }

    private void repair(byte[] content) {
        try {
            store.repair(content);
        } catch (IOException e) {
            log.warn("Cannot repair the saved logins in {}, so only one file holds them: {}", store, e.getMessage());
        }
    }

    /** Returns the logins by the URLs of their servers. The map never changes. */
    public Map<String, ServerLogin> all() {
        return present.byServer();
    }

    /** Also renews the remembered login of that user. */
    public void put(String server, ServerLogin login) {
        put(server, login, authority -> false);
    }

    /** Also removes the server's retired CAs from the remembered logins, so that no switch trusts them again. */
    void put(String server, ServerLogin login, Predicate<PeerKey> isRetired) {
        Map<String, ServerLogin> next = new TreeMap<>(all());
        next.put(server, login);
        replace(
                next,
                remembered().stream()
                        .map(each -> each.isOf(server, login.userId()) ? each.withLogin(login) : each)
                        .map(each -> each.server().equals(server) ? each.without(isRetired) : each)
                        .filter(Objects::nonNull)
                        .toList());
    }

    public void remove(String server, Departure departure) {
        Map<String, ServerLogin> next = new TreeMap<>(all());
        if (next.remove(server) != null) {
            replace(next, rememberedAfter(server, departure));
        }
    }

    private List<RememberedLogin> rememberedAfter(String server, Departure departure) {
        ServerLogin leaving = all().get(server);
        return leaving == null || departure == Departure.LOCK
                ? remembered()
                : rememberedExcept(each -> each.isOf(server, leaving.userId()));
    }

    /** Any thread. */
    List<RememberedLogin> remembered() {
        return present.remembered();
    }

    @Nullable
    RememberedLogin findRemembered(String server, String user) {
        return remembered().stream()
                .filter(each -> each.isOf(server, user))
                .findFirst()
                .orElse(null);
    }

    /** Replaces what is remembered of that user. */
    void remember(RememberedLogin login) {
        List<RememberedLogin> next = new ArrayList<>(
                rememberedExcept(each -> each.isOf(login.server(), login.login().userId())));
        next.add(login);
        replace(all(), next);
    }

    void forget(Predicate<RememberedLogin> isErased) {
        List<RememberedLogin> next = rememberedExcept(isErased);
        if (next.size() < remembered().size()) {
            replace(all(), next);
        }
    }

    private List<RememberedLogin> rememberedExcept(Predicate<RememberedLogin> isOmitted) {
        return remembered().stream().filter(each -> !isOmitted.test(each)).toList();
    }

    private void replace(Map<String, ServerLogin> byServer, List<RememberedLogin> remembered) {
        present = new SavedLogins(Collections.unmodifiableMap(new TreeMap<>(byServer)), List.copyOf(remembered));
        save();
    }

    /** Tells a task of {@link #whenSaved} whether the write has succeeded. */
    boolean isSaved() {
        return retry == null && !isClosed;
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
        SavedLogins logins = present;
        boolean hasUserLeft = saved.byServer().entrySet().stream().anyMatch(each -> {
            ServerLogin now = logins.byServer().get(each.getKey());
            return now == null || !now.userId().equals(each.getValue().userId());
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
    private boolean isOutdated(SavedLogins logins) {
        return !logins.equals(present);
    }

    /** Runs off the loop. A restart must not bring back a user who has left, and deleting needs no free space. */
    @RetriedOnFullHeap
    private void writeOrDelete(SavedLogins logins, boolean hasUserLeft, boolean isRepeated) {
        try {
            store.write(encode(logins));
        } catch (IOException failure) {
            if (hasUserLeft) {
                delete(isRepeated);
            }
            throw new UncheckedIOException(failure.getMessage(), failure);
        }
    }

    /** Leaves only the logins in the store that stay remembered. Runs off the loop, after {@link #close}. */
    void removeAfterClose(String server, Departure departure) {
        present = new SavedLogins(Collections.emptySortedMap(), rememberedAfter(server, departure));
        if (remembered().isEmpty()) {
            delete(false);
            return;
        }
        try {
            store.write(encode(present));
        } catch (IOException e) {
            log.warn("Cannot save the remembered logins in {}, so they are erased: {}", store, e.getMessage());
            delete(false);
        }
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
    private void onWritten(SavedLogins logins, @Nullable Throwable failure) {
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

    private static SavedLogins decode(byte @Nullable [] content, LoginCredential.Reader reader, Clock clock) {
        Map<String, ServerLogin> logins = new TreeMap<>();
        List<RememberedLogin> remembered = new ArrayList<>();
        try {
            if (content != null && Json.parse(content) instanceof Value.Struct servers) {
                if (servers.get(REMEMBERED) instanceof Value.Array(List<Value> entries)) {
                    entries.forEach(entry -> decodeRemembered(entry, reader, clock, remembered));
                }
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
        return new SavedLogins(Collections.unmodifiableMap(logins), List.copyOf(remembered));
    }

    /** Skips a damaged entry, and one whose last attempt a kill has interrupted. */
    private static void decodeRemembered(
            Value entry, LoginCredential.Reader reader, Clock clock, List<RememberedLogin> remembered) {
        try {
            if (entry instanceof Value.Struct fields
                    && fields.get("server") instanceof Value.Text(String server)
                    && fields.get("salt") instanceof Value.Text(String salt)
                    && fields.get("iterations") instanceof Value.Int(long iterations)
                    && fields.get("hash") instanceof Value.Text(String hash)
                    && fields.get("failures") instanceof Value.Int(long failures)
                    && failures < RememberedLogin.FAILURES_MAX) {
                ServerLogin login = decodeLogin(fields.get("login"), reader, clock);
                if (login != null) {
                    remembered.add(
                            new RememberedLogin(server, login, new SecretVerifier(salt, iterations, hash), failures));
                }
            }
        } catch (IbidException e) {
            log.warn("Cannot read a remembered login; its user must log in again: {}", e.getMessage());
        }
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

    private static byte[] encode(SavedLogins logins) {
        Value.Struct.Builder servers = Value.Struct.builder();
        logins.byServer().forEach((server, login) -> servers.put(server, encodeLogin(login)));
        if (!logins.remembered().isEmpty()) {
            servers.put(
                    REMEMBERED,
                    new Value.Array(logins.remembered().stream()
                            .map(KeptLogins::encodeRemembered)
                            .toList()));
        }
        return Json.write(servers.build()).getBytes(StandardCharsets.UTF_8);
    }

    private static Value encodeRemembered(RememberedLogin remembered) {
        return Value.Struct.builder()
                .put("server", Value.of(remembered.server()))
                .put("login", encodeLogin(remembered.login()))
                .put("salt", Value.of(remembered.verifier().salt()))
                .put("iterations", Value.of(remembered.verifier().iterations()))
                .put("hash", Value.of(remembered.verifier().hash()))
                .put("failures", Value.of(remembered.failures()))
                .build();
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
