package io.ibid.runtime.calls;

import io.ibid.core.database.Database;
import io.ibid.core.env.Logs;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.runtime.Engine;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.sync.Dialling;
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

    private final Timers timers;
    private final Database database;
    private final Logins logins;
    private final Dialling dialling;
    private final Failover failover;
    private final @Nullable ServerAddress server;
    private final List<Call> starts = new ArrayList<>();

    /** The further addresses of each client. */
    private final Map<Call, List<String>> configurations = new LinkedHashMap<>();

    /** @param server null if the database has none */
    SyncCalls(Engine engine, Failover failover, @Nullable ServerAddress server) {
        this.timers = engine.env().timers();
        this.database = engine.database();
        this.logins = engine.logins();
        this.dialling = engine.dialling();
        this.failover = failover;
        this.server = server;
    }

    void register(Calls calls) {
        calls.register("sync.start", this::start);
        calls.register("sync.configure", this::configure);
        calls.register("sync.reconnect", this::reconnect);
        if (server != null) {
            new AuthCalls(logins, server, timers, failover, this::stopForAll).register(calls);
        }
    }

    /** The one event of this watch tells the client that a logout has stopped sync. */
    private void start(Call call) {
        if (failover.isVoided(call)) {
            call.emit(Value.NULL);
            return;
        }
        long delayMs = failover.startDelayMs(call);
        starts.add(call);
        call.onCancel(() -> {
            if (starts.remove(call) && starts.isEmpty()) {
                dialling.stop();
            }
        });
        timers.after(delayMs, () -> {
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
        List<String> addresses = strings(call, "tcpServers");
        if (addresses.stream().anyMatch(ServerAddress::isUrl)) {
            throw new IbidException(ErrorCode.VALIDATION, "`tcpServers` must hold host:port; a URL belongs in `urls`");
        }
        long routingHint = optionalInteger(call, "routingHint");
        long syncGroup = optionalInteger(call, "syncGroup");
        long retryIntervalMs = optionalInteger(call, "retryIntervalMs");
        for (String url : strings(call, "urls")) {
            try {
                ServerAddress further = ServerAddress.parse(url);
                database.sync().deliveries().expectServer();
                if (!further.equals(server)) {
                    logins.useAsGuest(further);
                    addresses.add(further.toString());
                }
            } catch (IbidException invalid) {
                LOG.warn("Cannot apply part of the transport configuration: {}", invalid.getMessage());
                call.emit(Value.of(String.valueOf(invalid.getMessage())));
            }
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

    /** Returns an empty list if the argument is absent. */
    private static List<String> strings(Call call, String name) {
        List<String> strings = new ArrayList<>();
        Value argument = call.arguments().get(name);
        if (argument instanceof Value.Array(List<Value> elements)
                && elements.stream().allMatch(Value.Text.class::isInstance)) {
            elements.forEach(element -> strings.add(((Value.Text) element).value()));
        } else if (!argument.equals(Value.MISSING)) {
            throw new IbidException(ErrorCode.VALIDATION, "`" + name + "` must be an array of strings");
        }
        return strings;
    }

    private static long optionalInteger(Call call, String name) {
        return call.arguments().get(name).equals(Value.MISSING) ? 0 : call.integer(name);
    }

    private void redial() {
        if (dialling.isActive()) {
            dial();
        }
    }

    private void dial() {
        List<String> addresses = new ArrayList<>();
        if (server != null) {
            addresses.add(server.toString());
        }
        configurations.values().forEach(addresses::addAll);
        dialling.dial(addresses);
    }

    /** The client reports that the network has changed. */
    private void reconnect(Call call) {
        dialling.reconnect();
        call.reply(Value.NULL);
    }
}
