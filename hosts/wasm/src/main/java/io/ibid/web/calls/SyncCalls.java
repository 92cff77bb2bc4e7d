package io.ibid.web.calls;

import io.ibid.core.database.Database;
import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.runtime.Engine;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.logging.Excerpt;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.sync.Addresses;
import io.ibid.runtime.sync.Dialling;
import io.ibid.web.tabs.LastLogout;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The calls {@code sync.*} that control sync. Sync runs while any client has started it, with the addresses of all
 * clients. Loop only.
 */
final class SyncCalls {
    private static final Logger LOG = Logs.of(SyncCalls.class);
    private static final long SYNC_GROUP_MAX = 0xffff_ffffL;

    private final Engine engine;
    private final Database database;
    private final Logins logins;
    private final Dialling dialling;
    private final LastLogout lastLogout;
    private final @Nullable ServerAddress server;
    private final List<Call> starts = new ArrayList<>();

    /** The addresses of each client. */
    private final Map<Call, List<String>> configurations = new LinkedHashMap<>();

    /** @param server null if the database has none */
    SyncCalls(Engine engine, LastLogout lastLogout, @Nullable ServerAddress server) {
        this.engine = engine;
        this.database = engine.database();
        this.logins = engine.logins();
        this.dialling = engine.dialling();
        this.lastLogout = lastLogout;
        this.server = server;
    }

    void register(Calls calls) {
        calls.register("sync.start", this::start);
        calls.register("sync.configure", this::configure);
        calls.register("sync.reconnect", this::reconnect);
        if (server != null) {
            new AuthCalls(engine, server, lastLogout, this::stopForAll).register(calls);
        }
    }

    /** The one event of this watch tells the client that a logout has stopped sync. */
    private void start(Call call) {
        if (lastLogout.isVoided(call)) {
            call.emit(Value.NULL);
            return;
        }
        long delayMs = lastLogout.startDelayMs(call);
        starts.add(call);
        call.onCancel(() -> {
            if (starts.remove(call) && starts.isEmpty()) {
                dialling.stop();
            }
        });
        engine.env().timers().after(delayMs, () -> {
            if (!starts.isEmpty()) {
                dial();
            }
        });
    }

    private void stopForAll() {
        List<Call> stopped = List.copyOf(starts);
        starts.clear();
        stopped.forEach(start -> start.emit(Value.NULL));
        dialling.stop();
    }

    /** The addresses of all clients add up. For the other settings, the last change counts. */
    private void configure(Call call) {
        List<String> tcpServers = call.texts("tcpServers");
        List<String> urls = call.texts("urls");
        long routingHint = bounded(call, "routingHint", Long.MAX_VALUE);
        long syncGroup = bounded(call, "syncGroup", SYNC_GROUP_MAX);
        long retryIntervalMs = call.integer("retryIntervalMs", 0);
        tcpServers.forEach(address -> reportUnusable(call, unsupportedPeer(address)));
        List<String> addresses =
                Addresses.ofServers(server, urls, logins::useAsGuest, invalid -> reportUnusable(call, invalid));
        if (!addresses.isEmpty()) {
            database.sync().deliveries().expectServer();
        }
        logins.setRoutingHint(routingHint);
        database.setSyncGroup(syncGroup);
        database.sync().setRetryIntervalMs(retryIntervalMs);
        configurations.put(call, addresses);
        call.onCancel(() -> {
            configurations.remove(call);
            redial();
        });
        redial();
    }

    /** Returns an optional number, which is 0 by default. */
    private static long bounded(Call call, String name, long max) {
        long value = call.integer(name, 0);
        if (value < 0 || value > max) {
            throw new IbidException(ErrorCode.VALIDATION, name + " must be from 0 to " + max + ", not " + value);
        }
        return value;
    }

    private static IbidException unsupportedPeer(String address) {
        return new IbidException(
                ErrorCode.SDK_UNSUPPORTED,
                "This platform cannot dial " + Excerpt.of(address) + " by TCP; it syncs through a server only");
    }

    /** An address that cannot be used is an event of the watch, and the other addresses still take effect. */
    private static void reportUnusable(Call watch, IbidException cause) {
        LOG.warn("Cannot apply part of the transport configuration: {}", cause.getMessage());
        watch.emit(Value.of(String.valueOf(cause.getMessage())));
    }

    private void redial() {
        if (dialling.isActive()) {
            dial();
        }
    }

    private void dial() {
        List<String> addresses = new ArrayList<>(Addresses.ofServer(server));
        configurations.values().forEach(addresses::addAll);
        dialling.dial(addresses);
    }

    /** The client reports that the network has changed. */
    private void reconnect(Call call) {
        dialling.reconnect();
        call.reply(Value.NULL);
    }
}
