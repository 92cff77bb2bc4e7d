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
import java.util.function.BiConsumer;
import org.jspecify.annotations.Nullable;

/** The calls {@code auth.*}. All clients share one user. Loop only. */
final class AuthCalls {
    private static final long STATUS_POLL_MS = 500;

    private record Server(ServerAddress address, LoginCalls calls) {}

    private final BlockingLogins logins;
    private final Workers workers;

    /** The server at which the application logs in; null if the database has none. */
    private final @Nullable Server server;

    AuthCalls(OpenDatabase database, @Nullable ServerAddress address, Workers workers) {
        this.logins = database.sync().logins();
        this.workers = workers;
        this.server = address == null
                ? null
                : new Server(address, new LoginCalls(database.engine().logins(), address, "task"));
    }

    /** @param stopSync runs as a setter */
    void register(Calls calls, Runnable stopSync) {
        register(calls, "auth.login", this::logIn);
        register(
                calls,
                "auth.logout",
                (at, request) -> workers.set(request, () -> {
                    stopSync.run();
                    logins.logOut(at.address());
                }));
        register(calls, "auth.status", (at, request) -> workers.get(request, () -> status(at)));
        register(calls, "auth.observe", (at, watch) -> workers.watch(watch, STATUS_POLL_MS, () -> status(at)));
        register(calls, "auth.handler", (at, watch) -> at.calls().addHandler(watch));
        register(calls, "auth.handled", (at, request) -> at.calls().onHandled(request));
    }

    private void register(Calls calls, String name, BiConsumer<Server, Call> handler) {
        calls.register(name, call -> {
            if (server == null) {
                throw new IbidException(
                        ErrorCode.SDK_UNSUPPORTED, "The call " + name + " needs a database that connects to a server");
            }
            handler.accept(server, call);
        });
    }

    boolean hasHandler() {
        return server != null && server.calls().hasHandler();
    }

    /** A login begins after the earlier setters, such as a logout. Later setters do not wait for the server. */
    private void logIn(Server at, Call request) {
        Logins.Secret secret = LoginCalls.secretOf(request);
        workers.setThen(request, () -> {}, () -> at.calls().logIn(request.client(), secret, null, request::reply));
    }

    private Value status(Server at) {
        String user = logins.view().userInEffect(at.address());
        return Value.Struct.EMPTY
                .with("isAuthenticated", Value.of(user != null))
                .with("userID", user == null ? Value.NULL : Value.of(user));
    }
}
