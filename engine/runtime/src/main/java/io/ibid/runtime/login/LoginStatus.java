package io.ibid.runtime.login;

import io.ibid.core.env.Timers;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.watch.Watched;
import java.util.Optional;
import java.util.concurrent.Executor;

/**
 * Reports who is logged in at a server, whenever a login takes effect, ends or expires. Loop only, except for the
 * constructor and {@link #user}.
 *
 * <p>One timer awaits the expiry. It counts neither the machine's sleep nor a changed wall clock, so the renewal's checks
 * of the login's age refresh the user too. While sync is stopped there are none, and the timer's bound stands in.
 */
public final class LoginStatus {
    private static final long EXPIRY_DELAY_MS_MAX = 60_000;

    private final Logins logins;
    private final ServerAddress server;
    private final Timers timers;
    private final Watched<Optional<String>> user;
    private Timers.Timer expiry = () -> {};

    public LoginStatus(Logins logins, ServerAddress server, Timers timers, Executor loop) {
        this.logins = logins;
        this.server = server;
        this.timers = timers;
        this.user = new Watched<>(loop, this::readAndAwaitExpiry);
        loop.execute(() -> {
            logins.whenChanged(user::refresh);
            logins.whenAgeChecked(server, user::refresh);
            user.refresh();
        });
    }

    /** Returns the value of {@link LoginView#userInEffect}. */
    public Watched<Optional<String>> user() {
        return user;
    }

    /** Without a listener this is not called, so the timer is not set again. */
    private Optional<String> readAndAwaitExpiry() {
        LoginView view = logins.view();
        expiry.cancel();
        if (view.hasLoginAt(server)) { // an expired login is valid again once a wrong clock is corrected
            ServerLogin login = view.current(server);
            long leftMs = login == null ? EXPIRY_DELAY_MS_MAX : login.left().toMillis() + 1;
            expiry = timers.after(Math.min(leftMs, EXPIRY_DELAY_MS_MAX), user::refresh);
        }
        return Optional.ofNullable(view.userInEffect(server));
    }
}
