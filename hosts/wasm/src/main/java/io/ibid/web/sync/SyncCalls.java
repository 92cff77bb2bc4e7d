package io.ibid.web.sync;

import io.ibid.core.database.Database;
import io.ibid.core.env.Links;
import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.login.KeptLogins;
import io.ibid.peer.transport.login.LoginProtocol;
import io.ibid.peer.transport.tls.EncodedCredential;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.LoginStore;
import io.ibid.web.engine.Loop;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The calls {@code sync.*}. Sync runs while any page has started it, with the addresses and subscriptions of all pages.
 */
public final class SyncCalls implements Links {
    /**
     * A new leader waits this long for the subscriptions of all pages. One that its first session lacks would need a
     * new backfill.
     */
    static final long TAKEOVER_MS = 500;

    private static final Logger LOG = Logs.of(SyncCalls.class);

    /**
     * What the folder gives to a login.
     *
     * @param signer returns the device's signature in DER
     */
    public record Device(String peerKey, UnaryOperator<byte[]> signer, LoginStore logins, LoginStore lastLogout) {}

    private final Loop loop;
    private final Database database;
    private final ServerClient client;
    private final KeptLogins logins = new KeptLogins(EncodedCredential::read);
    private final LastLogout lastLogout;
    private final @Nullable Authentication auth;
    private final long openedAtMs;
    private final List<Call> starts = new ArrayList<>();
    /** The further WebSocket URLs of each page. */
    private final Map<Call, List<ServerAddress>> configurations = new LinkedHashMap<>();

    private final Map<String, Account> dialled = new LinkedHashMap<>();
    private boolean isStarted;

    /** @param server null if the database has none */
    public SyncCalls(Loop loop, Network network, Database database, Device device, @Nullable ServerAddress server) {
        this.loop = loop;
        this.database = database;
        this.client = new ServerClient(
                loop,
                network,
                new LoginProtocol(database.databaseId(), device.peerKey(), device.signer(), EncodedCredential::read));
        this.openedAtMs = loop.wallMs();
        database.sync().peers().saveAcknowledgementsPromptly();
        logins.keepIn(device.logins());
        this.lastLogout = new LastLogout(device.lastLogout());
        this.auth = server == null ? null : new Authentication(client, database, logins, lastLogout, server);
    }

    public void register(Calls calls) {
        calls.register("sync.start", this::start);
        calls.register("sync.configure", this::configure);

        calls.register("sync.reconnect", this::reconnect);

        Authentication user = auth;
        if (user != null) {
            user.register(calls);
            calls.register("auth.logout", call -> logOut(call, user));
        }
    }

    /**
     * Runs the tasks in order, once the kept login is in effect. A crash may have come before the former user's work
     * was hidden.
     */
    public void whenReady(Runnable task) {
        if (auth == null) {
            task.run();
        } else {
            auth.whenKeptLoginApplies(task);
        }
    }

    public boolean isStarted() {
        return isStarted;
    }

    /** Whether there is a valid login at the database's server. */
    public boolean hasCredential() {
        return auth != null && auth.account().token() != null;
    }

    @Override
    public void dial(String address, Dialler dialler) {
        Objects.requireNonNull(dialled.get(address), address).dial(dialler);
    }

    private void start(Call call) {
        if (lastLogout.voids(call)) {
            call.emit(Value.NULL);
            return;
        }
        boolean isTakeover = call.integer("sinceMs") < openedAtMs;
        starts.add(call);
        call.onCancel(() -> {
            starts.remove(call);
            stopIfUnwanted();
        });
        loop.after(isTakeover ? TAKEOVER_MS : 0, () -> {
            if (!isStarted && !starts.isEmpty()) {
                isStarted = true;
                redial();
                database.sync().start();
            }
        });
    }

    private void stopIfUnwanted() {
        if (isStarted && starts.isEmpty()) {
            isStarted = false;
            database.sync().stop();
            redial();
        }
    }

    /**
     * Stops sync for all pages, whose expiration handlers would otherwise log the user in again. The one event of a
     * start tells them.
     */
    private void logOut(Call call, Authentication user) {
        if (!lastLogout.covers(call)) {
            starts.forEach(start -> start.emit(Value.NULL));
            starts.clear();
            stopIfUnwanted();
            user.logOut(call);
        }
        call.reply(Value.NULL);
    }

    /** The URLs of all pages add up. For the other settings, the last change counts. */
    private void configure(Call call) {
        List<ServerAddress> servers = new ArrayList<>();
        for (Value url : ((Value.Array) call.arguments().get("urls")).elements()) {
            try {
                servers.add(ServerAddress.parse(((Value.Text) url).value()));
                database.sync().deliveries().expectServer();
            } catch (IbidException invalid) {
                LOG.warn("Cannot apply part of the transport configuration: {}", invalid.getMessage());
                call.emit(Value.of(String.valueOf(invalid.getMessage())));
            }
        }
        client.setRoutingHint(call.integer("routingHint"));
        database.setSyncGroup(call.integer("syncGroup"));
        database.sync().setRetryIntervalMs(call.integer("retryIntervalMs"));
        configurations.put(call, servers);
        call.onCancel(() -> {
            configurations.remove(call);
            redial();
        });
        redial();
    }

    private void redial() {
        Map<String, Account> wanted = isStarted ? wantedAccounts() : Map.of();
        for (Account account : List.copyOf(dialled.values())) {
            if (!wanted.containsKey(account.address())) {
                dialled.remove(account.address());
                database.sync().disconnect(account.address());
                account.stop();
            }
        }
        for (Account account : wanted.values()) {
            if (dialled.putIfAbsent(account.address(), account) == null) {
                account.start();
                database.sync().connect(account.address());
            }
        }
    }

    private Map<String, Account> wantedAccounts() {
        Map<String, Account> wanted = new LinkedHashMap<>();
        if (auth != null) {
            wanted.put(auth.account().address(), auth.account());
        }
        for (List<ServerAddress> servers : configurations.values()) {
            for (ServerAddress server : servers) {
                wanted.computeIfAbsent(server.toString(), address -> new Account(client, logins, server, null));
            }
        }
        return wanted;
    }

    /** The browser is online again. */
    private void reconnect(Call call) {
        if (isStarted) {
            database.sync().onNetworkChanged();
            dialled.values().forEach(Account::retryLogin);
        }
        call.reply(Value.NULL);
    }
}
