package io.ibid.runtime.login;

import io.ibid.core.env.Timers;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.watch.Watched;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.BooleanSupplier;

/**
 * Reports who is logged in at a server, whenever a login takes effect, ends or expires. Any thread.
 *
 * <p>One timer awaits the expiry. It counts neither the machine's sleep nor a changed wall clock. So every other timer of
 * the engine, and every {@link #read}, checks the login too, and a device at rest checks it as often as a renewal would.
 */
public final class LoginStatus {
    private static final long BACKGROUND_CHECK_INTERVAL_MS = 60_000;

    private final Logins logins;
    private final Timers timers;
    private final BooleanSupplier isInBackground;
    private final ServerAddress server;
    private final Watched<Optional<String>> user;

    /** The value that the watches have. */
    private volatile Optional<String> reported = Optional.empty();

    /** Loop only. */
    private Timers.Timer expiry = () -> {};

    public LoginStatus(
            Logins logins, ServerAddress server, Timers timers, Executor loop, BooleanSupplier isInBackground) {
        this.logins = logins;
        this.timers = timers;
        this.isInBackground = isInBackground;
        this.server = server;
        this.user = new Watched<>(loop, this::readAndAwaitExpiry);
        loop.execute(() -> {
            logins.whenChanged(user::refresh);
            user.refresh();
        });
    }

    /** Returns the value of {@link LoginView#userInEffect}, and notifies the watches if they have another. */
    public Optional<String> read() {
        Optional<String> now = Optional.ofNullable(logins.view().userInEffect(server));
        if (!now.equals(reported)) {
            user.mayHaveChanged();
        }
        return now;
    }

    public Watched<Optional<String>> user() {
        return user;
    }

    /** Without a listener this is not called, so the timer is not set again. */
    private Optional<String> readAndAwaitExpiry() {
        LoginView view = logins.view();
        expiry.cancel();
        if (view.hasLoginAt(server)) { // an expired login is valid again once a wrong clock is corrected
            long checkMs = isInBackground.getAsBoolean() ? BACKGROUND_CHECK_INTERVAL_MS : Logins.CHECK_INTERVAL_MS;
            ServerLogin login = view.current(server);
            long leftMs = login == null ? checkMs : login.left().toMillis() + 1;
            expiry = timers.after(Math.min(leftMs, checkMs), user::refresh);
        }
        reported = Optional.ofNullable(view.userInEffect(server));
        return reported;
    }
}
