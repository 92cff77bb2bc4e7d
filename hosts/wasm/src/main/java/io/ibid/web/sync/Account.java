package io.ibid.web.sync;

import static io.ibid.core.threshold.TransportThreshold.LOGIN_WAIT_MS;

import io.ibid.core.env.Links;
import io.ibid.core.env.Timers.Timer;
import io.ibid.core.error.IbidException;
import io.ibid.core.revocation.Revocations;
import io.ibid.peer.transport.login.KeptLogins;
import io.ibid.peer.transport.login.Login;
import io.ibid.peer.transport.login.LoginState;
import io.ibid.peer.transport.login.Logins;
import io.ibid.runtime.link.ServerAddress;
import java.time.Duration;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** This device at one server: its login, the renewal of that, and its link. */
final class Account implements SocketLink.Owner {
    /** The application's side of the account at its own server. */
    interface User extends Renewal.Request {
        Revocations revocations();

        /**
         * Must tell the core of the present login. No link shows that login earlier, or it would carry the former
         * user's work.
         */
        void onLoginChanged();
    }

    /** A dial that waits for a login. */
    private record PendingDial(Links.Dialler dialler, long lateAtMs, Timer timer) {}

    private final ServerClient client;
    private final KeptLogins logins;
    private final ServerAddress server;
    private final @Nullable User user;
    private final Renewal renewal;
    private LoginState state;
    private @Nullable PendingDial pending;
    /** The newest one, which may have ended. */
    private @Nullable SocketLink link;

    /** @param user null for a guest, which logs in as in development, and whose login does not identify the device */
    Account(ServerClient client, KeptLogins logins, ServerAddress server, @Nullable User user) {
        this.client = client;
        this.logins = logins;
        this.server = server;
        this.user = user;
        this.state = new LoginState(logins, server);
        this.renewal = new Renewal(client.loop, () -> state.current(), user == null ? this::logInAsGuest : user);
    }

    String address() {
        return server.toString();
    }

    LoginState state() {
        return state;
    }

    private void logInAsGuest(Duration left, Runnable done) {
        logIn(Logins.DEVELOPMENT, Logins.GUEST_TOKEN, state.user(), outcome -> done.run());
    }

    void logIn(String provider, String token, @Nullable String userAtStart, Consumer<LoginAttempt.Outcome> done) {
        LoginState begun = state;
        begun.beginAttempt(provider);
        onChanged();
        LoginAttempt attempt = new LoginAttempt(client, server, user == null ? null : user.revocations(), outcome -> {
            begun.endAttempt();
            LoginAttempt.Outcome recorded = record(begun, outcome, userAtStart);
            onChanged();
            done.accept(recorded);
        });
        attempt.start(provider, token);
    }

    private static LoginAttempt.Outcome record(
            LoginState state, LoginAttempt.Outcome outcome, @Nullable String userAtStart) {
        try {
            switch (outcome) {
                case LoginAttempt.Accepted accepted -> state.recordSuccess(accepted.login(), userAtStart);
                case LoginAttempt.Failed failed -> state.recordFailure(failed.cause(), false);
            }
            return outcome;
        } catch (IbidException discarded) {
            return LoginAttempt.Failed.of(discarded);
        }
    }

    void logOut() {
        state.logOut();
        state = new LoginState(logins, server);
        onChanged();
    }

    @Override
    public @Nullable String token() {
        Login login = state.current();
        return login == null ? null : login.credential();
    }

    @Override
    public void onRefused(String token) {
        state.recordRefusal(token);
        onChanged();
    }

    private void onChanged() {
        if (user != null) {
            user.onLoginChanged();
        }
        if (link != null) {
            link.renew();
        }
        resumeDial();
        renewal.onLoginChanged();
    }

    /** The server is dialled from now on. */
    void start() {
        renewal.start();
    }

    /** Call it after the core has stopped its dialer, which then expects no outcome. */
    void stop() {
        renewal.stop();
        if (pending != null) {
            pending.timer().cancel();
            pending = null;
        }
        if (link != null) {
            link.close("sync was stopped");
        }
    }

    void retryLogin() {
        renewal.retryNow();
    }

    void dial(Links.Dialler dialler) {
        if (!ServerClient.isSafe(server)) {
            client.loop.execute(() ->
                    dialler.failed(LoginAttempt.Failed.of(server.tlsRequired()).cause()));
            return;
        }
        long waitMs = LOGIN_WAIT_MS.value();
        pending = new PendingDial(
                dialler, client.loop.monotonicMs() + waitMs, client.loop.after(waitMs, this::resumeDial));
        client.loop.execute(this::resumeDial);
    }

    private void resumeDial() {
        PendingDial dial = pending;
        if (dial == null || state.keepsDialWaiting(client.loop.monotonicMs() >= dial.lateAtMs())) {
            return;
        }
        pending = null;
        dial.timer().cancel();
        if (state.current() == null) {
            dial.dialler().failed(state.reportFailure());
        } else {
            link = new SocketLink(client, server, this, link == null ? 0 : link.nextAllowanceMs(), dial.dialler());
        }
    }
}
