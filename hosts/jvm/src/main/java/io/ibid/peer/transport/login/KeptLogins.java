package io.ibid.peer.transport.login;

import io.ibid.core.env.Logs;
import io.ibid.core.value.Json;
import io.ibid.core.value.MalformedException;
import io.ibid.core.value.Value;
import io.ibid.peer.platform.Host;
import io.ibid.runtime.login.LoginCredential;
import io.ibid.runtime.login.LoginStore;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Logins by server, also those of an earlier process: a device that starts without a network is still logged in until
 * the login expires. An expired login is kept, because its permissions still bind the device. Read when first asked
 * for, since most databases never speak to a server. Thread-safe; may block.
 */
public final class KeptLogins {
    private static final Logger log = Logs.of(KeptLogins.class);

    private static final long RETRY_NS = TimeUnit.SECONDS.toNanos(1);

    private final LoginCredential.Reader reader;
    private final Map<String, Login> byServer = new TreeMap<>();
    private @Nullable LoginStore store;
    private boolean isRead;

    /** When the last write has failed, by {@link System#nanoTime}; null if the store is up to date. */
    private @Nullable Long failedAtNs;

    public KeptLogins(LoginCredential.Reader reader) {
        this.reader = reader;
    }

    public synchronized void keepIn(LoginStore where) {
        store = where;
        isRead = false;
    }

    /** Also repeats a write that a full disk has rejected. A device that syncs calls this every few seconds. */
    synchronized @Nullable Login get(String server) {
        read();
        if (failedAtNs != null
                && System.nanoTime() - failedAtNs > RETRY_NS
                && !Host.current().isMainThread()) {
            write();
        }
        return byServer.get(server);
    }

    @Nullable
    Login valid(String server) {
        Login login = get(server);
        return login != null && login.isValid() ? login : null;
    }

    synchronized void put(String server, Login login) {
        read();
        Login former = byServer.put(server, login);
        write();
        if (former != null && !former.userId().equals(login.userId())) {
            deleteIfOutdated();
        }
    }

    synchronized void remove(String server) {
        read();
        if (byServer.remove(server) != null) {
            write();
            deleteIfOutdated();
        }
    }

    /** A restart must not bring back a user who has left. */
    private void deleteIfOutdated() {
        if (failedAtNs != null && store != null) {
            try {
                store.delete();
            } catch (IOException e) {
                log.error("Cannot delete the saved login in {}, so a restart would use it: {}", store, e.getMessage());
            }
        }
    }

    private void read() {
        if (isRead || store == null) {
            return;
        }
        isRead = true;
        byte[] content = store.read();
        try {
            if (content != null && Json.parse(content) instanceof Value.Struct servers) {
                for (int i = 0; i < servers.size(); i++) {
                    Login login = login(servers.value(i));
                    if (login != null) {
                        byServer.put(servers.name(i), login);
                    }
                }
            }
        } catch (MalformedException e) {
            log.warn("Cannot read the saved logins; a new login is needed: {}", e.getMessage());
        }
    }

    /** Null if a field is missing. */
    private @Nullable Login login(Value kept) {
        if (!(kept instanceof Value.Struct fields)
                || !(fields.get("credential") instanceof Value.Text(String credential))
                || !(fields.get("userId") instanceof Value.Text(String userId))
                || !(fields.get("lifeMs") instanceof Value.Int(long lifeMs))
                || !(fields.get("expiresAtMs") instanceof Value.Int(long expiresAtMs))) {
            return null;
        }
        return new Login(
                credential,
                userId,
                fields.get("clientInfo") instanceof Value.Text(String info) ? info : null,
                reader.read(fields),
                fields.get("requiresCredentials").equals(Value.of(true)),
                fields.get("secretHash") instanceof Value.Text(String hash) ? hash : "",
                Login.Lifetime.restored(lifeMs, expiresAtMs),
                fields.get("successorCredential") instanceof Value.Text(String successor) ? successor : null);
    }

    private void write() {
        if (store == null) {
            return;
        }
        Value.Struct.Builder servers = Value.Struct.builder(byServer.size());
        byServer.forEach((server, login) -> servers.put(server, fields(login)));
        try {
            store.write(Json.write(servers.build()).getBytes(StandardCharsets.UTF_8));
            failedAtNs = null;
        } catch (IOException e) {
            if (failedAtNs == null) {
                log.warn("Saving the login in {} failed, and will be retried: {}", store, e.getMessage());
            }
            failedAtNs = System.nanoTime();
        }
    }

    private static Value.Struct fields(Login login) {
        Login.Lifetime lifetime = login.lifetime();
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
        if (login.certified() != null) {
            login.certified().addTo(fields);
        }
        return fields.build();
    }
}
