package io.ibid.web.calls;

import io.ibid.core.value.Value;
import io.ibid.runtime.Engine;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.LoginCalls;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.LoginOutcome;
import io.ibid.runtime.login.Logins;
import io.ibid.web.tabs.LastLogout;

/** The calls {@code auth.*} of a database that has a server. All clients share one user. Loop only. */
final class AuthCalls {
    private final Logins logins;
    private final ServerAddress server;
    private final LastLogout lastLogout;
    private final Runnable stopSync;
    private final LoginCalls shared;

    /** @param stopSync stops sync for all clients, and notifies them */
    AuthCalls(Engine engine, ServerAddress server, LastLogout lastLogout, Runnable stopSync) {
        this.logins = engine.logins();
        this.server = server;
        this.lastLogout = lastLogout;
        this.stopSync = stopSync;
        this.shared = new LoginCalls(engine, server, "promise");
    }

    void register(Calls calls) {
        calls.register("auth.login", this::logIn);
        calls.register("auth.logout", this::logOut);
        calls.register("auth.status", watch -> shared.watchStatus(watch, Logins.CHECK_INTERVAL_MS, this::status));
        shared.register(calls);
    }

    /**
     * This is a watch with one event, because a client that closes waits for its requests, and a server may be slow.
     */
    private void logIn(Call call) {
        if (lastLogout.isVoided(call)) {
            call.emit(LoginCalls.outcome(null, LoginOutcome.Failed.discarded().error()));
            return;
        }
        String renewedUser = call.arguments().get("renews") instanceof Value.Text(String user) ? user : null;
        shared.logIn(call.client(), LoginCalls.secretOf(call), renewedUser, call::emit);
    }

    /** Stops sync and removes the handlers of all clients, which would otherwise log the former user in again. */
    private void logOut(Call call) {
        if (lastLogout.hasRun(call)) {
            call.reply(Value.NULL);
            return;
        }
        lastLogout.onLogout(call);
        stopSync.run();
        shared.removeHandlers();
        logins.logOut(server, () -> {
            lastLogout.saveLogout();
            call.reply(Value.NULL);
        });
    }

    private Value status() {
        return shared.status().with("logoutMs", Value.of(lastLogout.logoutMs()));
    }
}
