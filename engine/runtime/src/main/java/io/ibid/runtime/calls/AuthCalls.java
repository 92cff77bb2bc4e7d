package io.ibid.runtime.calls;

import io.ibid.core.env.Timers;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.ExpirationHandler;
import io.ibid.runtime.login.LoginOutcome;
import io.ibid.runtime.login.LoginRejectedException;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.login.ServerLogin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The calls {@code auth.*} of a database that has a server. All clients share one user. Loop only. */
final class AuthCalls {
    private final Logins logins;
    private final ServerAddress server;
    private final Timers timers;
    private final Failover failover;
    private final Runnable stopSync;
    private final List<Handler> handlers = new ArrayList<>();
    private final List<Call> statusWatches = new ArrayList<>();
    private long lastRequest;
    private Value shownStatus = Value.NULL;
    private Timers.Timer statusCheck = () -> {};

    /** @param stopSync stops sync for all clients, and notifies them */
    AuthCalls(Logins logins, ServerAddress server, Timers timers, Failover failover, Runnable stopSync) {
        this.logins = logins;
        this.server = server;
        this.timers = timers;
        this.failover = failover;
        this.stopSync = stopSync;
        logins.whenChanged(this::refreshStatus);
    }

    void register(Calls calls) {
        calls.register("auth.login", this::logIn);
        calls.register("auth.logout", this::logOut);
        calls.register("auth.handler", this::addHandler);
        calls.register("auth.handled", this::onHandled);
        calls.register("auth.status", this::watchStatus);
    }

    /**
     * This is a watch with one event, because a client that closes waits for its requests, and a server may be slow.
     */
    private void logIn(Call call) {
        if (failover.isVoided(call)) {
            emitOutcome(call, null, LoginOutcome.Failed.discarded().error());
            return;
        }
        Logins.Secret secret = new Logins.Secret(call.text("provider"), call.text("token"));
        String renewedUser = call.arguments().get("renews") instanceof Value.Text(String user) ? user : null;
        logins.logIn(server, secret, renewedUser, outcome -> {
            switch (outcome) {
                case LoginOutcome.Accepted accepted -> {
                    logins.handlers(server).prefer(call.client());
                    logins.whenApplied(
                            failure -> emitOutcome(call, accepted.login().clientInfo(), failure));
                }
                case LoginOutcome.Failed failed -> emitOutcome(call, failed.clientInfo(), failed.error());
            }
        });
    }

    private static void emitOutcome(Call call, @Nullable String clientInfo, @Nullable IbidException error) {
        call.emit(Value.Struct.EMPTY
                .with("clientInfo", clientInfo == null ? Value.NULL : Value.of(clientInfo))
                .with("isRejected", Value.of(error instanceof LoginRejectedException))
                .with("error", error == null ? Value.NULL : Calls.describe(error)));
    }

    /** Stops sync and removes the handlers of all clients, which would otherwise log the former user in again. */
    private void logOut(Call call) {
        if (failover.hasRun(call)) {
            call.reply(Value.NULL);
            return;
        }
        failover.onLogout(call);
        stopSync.run();
        List.copyOf(handlers).forEach(this::remove);
        logins.logOut(server, () -> {
            failover.saveLogout();
            call.reply(Value.NULL);
        });
    }

    // ---- expiration handlers

    /** A client keeps this watch while it has started sync and has a handler. */
    private void addHandler(Call watch) {
        Handler handler = new Handler(watch);
        handlers.add(handler);
        logins.handlers(server).add(handler);
        watch.onCancel(() -> remove(handler));
    }

    private void remove(Handler handler) {
        handlers.remove(handler);
        logins.handlers(server).remove(handler);
    }

    private void onHandled(Call call) {
        long request = call.integer("question");
        for (Handler handler : List.copyOf(handlers)) {
            if (handler.request == request && handler.client().equals(call.client())) {
                handler.done.run();
            }
        }
        call.reply(Value.NULL);
    }

    /** The handler of one client. An event calls it, and {@code auth.handled} reports its completion. */
    private final class Handler implements ExpirationHandler {
        private final Call watch;

        /** The number of the last event. */
        private long request;

        private Runnable done = () -> {};

        Handler(Call watch) {
            this.watch = watch;
        }

        @Override
        public Runnable call(Duration left, Runnable completed) {
            request = ++lastRequest;
            done = completed;
            watch.emit(
                    Value.Struct.EMPTY.with("question", Value.of(request)).with("leftMs", Value.of(left.toMillis())));
            return () -> {}; // a client's code cannot be interrupted
        }

        @Override
        public String name() {
            return "of the application";
        }

        @Override
        public String resultName() {
            return "promise";
        }

        @Override
        public String client() {
            return watch.client();
        }
    }

    // ---- the status

    private void watchStatus(Call call) {
        refreshStatus();
        statusWatches.add(call);
        call.onCancel(() -> statusWatches.remove(call));
        call.emit(shownStatus);
    }

    /** A valid login is checked periodically too, because a timer does not count the machine's sleep. */
    private void refreshStatus() {
        String userId = logins.view().userInEffect(server);
        Value status = Value.Struct.EMPTY
                .with("userID", userId == null ? Value.NULL : Value.of(userId))
                .with("logoutMs", Value.of(failover.logoutMs()));
        if (!status.equals(shownStatus)) {
            shownStatus = status;
            List.copyOf(statusWatches).forEach(call -> call.emit(status));
        }
        statusCheck.cancel();
        ServerLogin login = logins.view().current(server);
        if (login != null) {
            statusCheck =
                    timers.after(Math.min(login.left().toMillis() + 1, Logins.CHECK_INTERVAL_MS), this::refreshStatus);
        }
    }
}
