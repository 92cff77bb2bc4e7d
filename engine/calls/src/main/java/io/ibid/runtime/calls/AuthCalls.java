package io.ibid.runtime.calls;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.runtime.Engine;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Departure;
import io.ibid.runtime.login.ExpirationHandler;
import io.ibid.runtime.login.ExpirationHandlers;
import io.ibid.runtime.login.LoginOutcome;
import io.ibid.runtime.login.LoginRejectedException;
import io.ibid.runtime.login.LoginStatus;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.sync.SyncLifecycle;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** The calls {@code auth.*}, which fail for a database without a server. All clients share one user. Loop only. */
public final class AuthCalls {
    private final Engine engine;
    private final Logins logins;
    private final SyncLifecycle lifecycle;
    private final String resultName;
    private final List<Handler> handlers = new ArrayList<>();
    private long lastQuestion;

    /** @param resultName see {@link ExpirationHandler#resultName} */
    public AuthCalls(Engine engine, SyncLifecycle lifecycle, String resultName) {
        this.engine = engine;
        this.logins = engine.logins();
        this.lifecycle = lifecycle;
        this.resultName = resultName;
    }

    public void register(Calls calls) {
        ServerAddress server = lifecycle.server();
        if (server == null) {
            registerUnsupported(calls);
            return;
        }
        LoginStatus status = engine.newLoginStatus(server);
        calls.beforeEach(status::read);
        calls.register("auth.login", request -> logIn(server, status, request));
        calls.register("auth.logout", request -> leave(Departure.LOGOUT, request));
        calls.register("auth.lock", request -> leave(Departure.LOCK, request));
        calls.register(
                "auth.remember",
                request -> lifecycle.remember(request.text("secret"), request.optionalText("userID"), request::end));
        calls.register("auth.switchTo", request -> switchTo(server, status, request));
        calls.register(
                "auth.rememberedUsers",
                request -> request.replyInTurn(lifecycle.order(), () -> rememberedUsers(server)));
        calls.register("auth.status", request -> request.replyInTurn(lifecycle.order(), () -> describe(status.read())));
        calls.register("auth.observe", watch -> watch.follow(status.user(), AuthCalls::describe));
        calls.register("auth.handler", watch -> addHandler(server, watch));
        calls.register("auth.handled", this::onHandled);
    }

    private static void registerUnsupported(Calls calls) {
        for (String name : List.of(
                "auth.login",
                "auth.logout",
                "auth.lock",
                "auth.remember",
                "auth.switchTo",
                "auth.rememberedUsers",
                "auth.status",
                "auth.observe",
                "auth.handler",
                "auth.handled")) {
            calls.register(
                    name,
                    call -> call.fail(new IbidException(
                            ErrorCode.SDK_UNSUPPORTED,
                            "The call " + name + " needs a database that connects to a server")));
        }
    }

    private static Value describe(Optional<String> user) {
        return Value.Struct.EMPTY
                .with("userID", user.<Value>map(Value::of).orElse(Value.NULL))
                .with("isAuthenticated", Value.of(user.isPresent()));
    }

    /** A login begins after the earlier setters, such as a logout. Later setters do not wait for the server. */
    private void logIn(ServerAddress server, LoginStatus status, Call request) {
        Logins.Secret secret = new Logins.Secret(request.text("provider"), request.text("token"));
        String renewedUser = request.optionalText("renews");
        request.beginInTurn(
                lifecycle.order(),
                () -> logins.logIn(server, secret, renewedUser, ended -> answer(server, status, request, ended)));
    }

    /** Replies once the login is in effect or has failed. */
    private void answer(ServerAddress server, LoginStatus status, Call request, LoginOutcome outcome) {
        switch (outcome) {
            case LoginOutcome.Accepted accepted -> {
                logins.handlers(server).prefer(request.client());
                logins.whenApplied(failure -> {
                    status.user().refresh(); // an SDK that keeps the status must have it when the login returns
                    request.reply(outcome(accepted.login().clientInfo(), failure));
                });
            }
            case LoginOutcome.Failed failed -> request.reply(outcome(failed.clientInfo(), failed.error()));
        }
    }

    /** Replies once the user's login is in effect. */
    private void switchTo(ServerAddress server, LoginStatus status, Call request) {
        lifecycle.switchTo(request.text("userID"), request.text("secret"), refusal -> {
            if (refusal != null) {
                request.fail(refusal);
                return;
            }
            logins.handlers(server).prefer(request.client());
            logins.whenApplied(failure -> {
                status.user().refresh();
                request.end(failure);
            });
        });
    }

    private Value rememberedUsers(ServerAddress server) {
        return new Value.Array(
                logins.rememberedUsers(server).stream().<Value>map(Value::of).toList());
    }

    /** A handler that stays could log the former user in again, so some SDKs remove those of all clients. */
    private void leave(Departure departure, Call request) {
        if (request.flag("removesHandlers")) {
            List.copyOf(handlers).forEach(Handler::remove);
        }
        lifecycle.leave(departure, request::end);
    }

    /** Returns the outcome of a login as clients receive it. */
    public static Value outcome(@Nullable String clientInfo, @Nullable IbidException error) {
        return Value.Struct.EMPTY
                .with("clientInfo", clientInfo == null ? Value.NULL : Value.of(clientInfo))
                .with("isRejected", Value.of(error instanceof LoginRejectedException))
                .with("error", error == null ? Value.NULL : Calls.describe(error));
    }

    private void addHandler(ServerAddress server, Call watch) {
        Handler handler = new Handler(watch, logins.handlers(server));
        handlers.add(handler);
        logins.handlers(server).add(handler);
        watch.onCancel(handler::remove);
    }

    public boolean hasHandler() {
        return !handlers.isEmpty();
    }

    private void onHandled(Call request) {
        long question = request.integer("question");
        for (Handler handler : List.copyOf(handlers)) {
            if (handler.question == question && handler.client().equals(request.client())) {
                handler.done.run();
            }
        }
        request.reply(Value.NULL);
    }

    /** The handler of one client. An event calls it, and {@code auth.handled} reports its completion. */
    private final class Handler implements ExpirationHandler {
        private final Call watch;
        private final ExpirationHandlers owner;

        /** The number of the last event. */
        private long question;

        private Runnable done = () -> {};

        Handler(Call watch, ExpirationHandlers owner) {
            this.watch = watch;
            this.owner = owner;
        }

        void remove() {
            handlers.remove(this);
            owner.remove(this);
        }

        @Override
        public Runnable call(Duration left, Runnable completed) {
            question = ++lastQuestion;
            done = completed;
            watch.emit(
                    Value.Struct.EMPTY.with("question", Value.of(question)).with("leftMs", Value.of(left.toMillis())));
            return () -> {}; // a client's code cannot be interrupted
        }

        @Override
        public String name() {
            return "of the application";
        }

        @Override
        public String resultName() {
            return resultName;
        }

        @Override
        public String client() {
            return watch.client();
        }
    }
}
