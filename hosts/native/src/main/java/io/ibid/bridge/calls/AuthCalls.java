package io.ibid.bridge.calls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.transport.login.BlockingLogins;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.calls.LoginCalls;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Logins;
import java.util.List;

/** The calls {@code auth.*} of a database that has a server. All clients share one user. Loop only. */
final class AuthCalls {
    private static final long STATUS_CHECK_MS = 500;

    private final BlockingLogins logins;
    private final ServerAddress server;
    private final Workers workers;
    private final LoginCalls shared;

    AuthCalls(OpenDatabase database, ServerAddress server, Workers workers) {
        this.logins = database.sync().logins();
        this.server = server;
        this.workers = workers;
        this.shared = new LoginCalls(database.engine(), server, "task");
    }

    /** @param stopSync runs as a setter */
    void register(Calls calls, Runnable stopSync) {
        calls.register("auth.login", this::logIn);
        calls.register(
                "auth.logout",
                request -> workers.set(request, () -> {
                    stopSync.run();
                    logins.logOut(server);
                }));
        calls.register("auth.status", request -> workers.get(request, this::status));
        calls.register("auth.observe", watch -> shared.watchStatus(watch, STATUS_CHECK_MS, this::status));
        shared.register(calls);
    }

    /** Makes the calls fail, for a database without a server. */
    static void registerUnsupported(Calls calls) {
        for (String name :
                List.of("auth.login", "auth.logout", "auth.status", "auth.observe", "auth.handler", "auth.handled")) {
            calls.register(
                    name,
                    call -> call.fail(new IbidException(
                            ErrorCode.SDK_UNSUPPORTED,
                            "The call " + name + " needs a database that connects to a server")));
        }
    }

    boolean hasHandler() {
        return shared.hasHandler();
    }

    /** A login begins after the earlier setters, such as a logout. Later setters do not wait for the server. */
    private void logIn(Call request) {
        Logins.Secret secret = LoginCalls.secretOf(request);
        workers.setThen(request, () -> {}, () -> shared.logIn(request.client(), secret, null, request::reply));
    }

    private Value status() {
        Value.Struct status = shared.status();
        return status.with("isAuthenticated", Value.of(status.get("userID") instanceof Value.Text));
    }
}
