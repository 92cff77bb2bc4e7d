package io.ibid.runtime.calls;

import io.ibid.core.env.Timers;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.runtime.Engine;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.ExpirationHandler;
import io.ibid.runtime.login.LoginOutcome;
import io.ibid.runtime.login.LoginRejectedException;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.login.ServerLogin;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The expiration handlers of clients, their logins at the database's server, and their watches of the status. Loop
 * only, except for the constructor and {@link #status}.
 */
public final class LoginCalls {
    private final Logins logins;
    private final Timers timers;
    private final ServerAddress server;
    private final String resultName;
    private final List<Handler> handlers = new ArrayList<>();
    private final List<PolledWatch> statusWatches = new ArrayList<>();
    private long lastQuestion;

    /** @param resultName see {@link ExpirationHandler#resultName} */
    public LoginCalls(Engine engine, ServerAddress server, String resultName) {
        this.logins = engine.logins();
        this.timers = engine.env().timers();
        this.server = server;
        this.resultName = resultName;
    }

    /** Registers the calls that are the same in every host, and begins to follow the logins. */
    public void register(Calls calls) {
        calls.register("auth.handler", this::addHandler);
        calls.register("auth.handled", this::onHandled);
        logins.whenChanged(() -> List.copyOf(statusWatches).forEach(PolledWatch::poll));
    }

    /** Returns the part of the status that every host reports. */
    public Value.Struct status() {
        String user = logins.view().userInEffect(server);
        return Value.Struct.EMPTY.with("userID", user == null ? Value.NULL : Value.of(user));
    }

    /**
     * Sends the status to a watch now, and whenever a login takes effect, ends or expires.
     *
     * @param checkMs the longest time between two checks while there is a login, even an expired one. A check notices a
     *     changed clock, and the machine's sleep, which a timer does not count
     * @param status returns {@link #status} with the host's own fields
     */
    public void watchStatus(Call watch, long checkMs, Supplier<Value> status) {
        PolledWatch polled = PolledWatch.start(watch, timers, () -> untilNextCheckMs(checkMs), status);
        statusWatches.add(polled);
        watch.onCancel(() -> statusWatches.remove(polled));
    }

    private long untilNextCheckMs(long checkMs) {
        if (!logins.view().hasLoginAt(server)) {
            return PolledWatch.NEVER;
        }
        ServerLogin login = logins.view().current(server);
        return login == null ? checkMs : Math.min(login.left().toMillis() + 1, checkMs);
    }

    /** Returns the provider and the token in the arguments of a login. */
    public static Logins.Secret secretOf(Call login) {
        return new Logins.Secret(login.text("provider"), login.text("token"));
    }

    /**
     * Logs in, and passes the outcome on once the login is in effect or has failed.
     *
     * @param renewedUser see {@link Logins#logIn}
     */
    public void logIn(String client, Logins.Secret secret, @Nullable String renewedUser, Consumer<Value> done) {
        logins.logIn(server, secret, renewedUser, outcome -> {
            switch (outcome) {
                case LoginOutcome.Accepted accepted -> {
                    logins.handlers(server).prefer(client);
                    logins.whenApplied(
                            failure -> done.accept(outcome(accepted.login().clientInfo(), failure)));
                }
                case LoginOutcome.Failed failed -> done.accept(outcome(failed.clientInfo(), failed.error()));
            }
        });
    }

    /** Returns the outcome of a login as clients receive it. */
    public static Value outcome(@Nullable String clientInfo, @Nullable IbidException error) {
        return Value.Struct.EMPTY
                .with("clientInfo", clientInfo == null ? Value.NULL : Value.of(clientInfo))
                .with("isRejected", Value.of(error instanceof LoginRejectedException))
                .with("error", error == null ? Value.NULL : Calls.describe(error));
    }

    private void addHandler(Call watch) {
        Handler handler = new Handler(watch);
        handlers.add(handler);
        logins.handlers(server).add(handler);
        watch.onCancel(() -> remove(handler));
    }

    public boolean hasHandler() {
        return !handlers.isEmpty();
    }

    public void removeHandlers() {
        List.copyOf(handlers).forEach(this::remove);
    }

    private void remove(Handler handler) {
        handlers.remove(handler);
        logins.handlers(server).remove(handler);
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

        /** The number of the last event. */
        private long question;

        private Runnable done = () -> {};

        Handler(Call watch) {
            this.watch = watch;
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
