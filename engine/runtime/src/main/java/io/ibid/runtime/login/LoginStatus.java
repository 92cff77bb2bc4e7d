package io.ibid.runtime.login;

import io.ibid.core.env.Timers;
import io.ibid.runtime.Engine;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.watch.Watched;
import java.util.Optional;

/**
 * Reports who is logged in at a server, whenever a login takes effect, ends or expires. Any thread.
 *
 * <p>One timer awaits the expiry. It counts neither the machine's sleep nor a changed wall clock. So every other timer of
 * the engine, and every {@link #read}, checks the login too, and a device at rest checks it as often as a renewal would.
 */
public final class LoginStatus {
    private static final long BACKGROUND_CHECK_INTERVAL_MS = 60_000;

    private final Engine engine;
    private final ServerAddress server;
    private final Watched<Optional<String>> user;

    /** The value that the watches have. */
    private volatile Optional<String> reported = Optional.empty();

    /** Loop only. */
    private Timers.Timer expiry = () -> {};

    public LoginStatus(Engine engine, ServerAddress server) {
        this.engine = engine;
        this.server = server;
        this.user = new Watched<>(engine.loop(), this::readAndAwaitExpiry);
        engine.loop().execute(() -> {
            engine.logins().whenChanged(user::refresh);
            engine.whenTimerFired(this::read);
            user.refresh();
        });
    }

    /** Returns the value of {@link LoginView#userInEffect}, and notifies the watches if they have another. */
    public Optional<String> read() {
        Optional<String> now = Optional.ofNullable(engine.logins().view().userInEffect(server));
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
        LoginView view = engine.logins().view();
        expiry.cancel();
        if (view.hasLoginAt(server)) { // an expired login is valid again once a wrong clock is corrected
            boolean isInBackground = engine.database().parameters().current().isInBackground();
            long checkMs = isInBackground ? BACKGROUND_CHECK_INTERVAL_MS : Logins.CHECK_INTERVAL_MS;
            ServerLogin login = view.current(server);
            long leftMs = login == null ? checkMs : login.left().toMillis() + 1;
            expiry = engine.env().timers().after(Math.min(leftMs, checkMs), user::refresh);
        }
        reported = Optional.ofNullable(view.userInEffect(server));
        return reported;
    }
}
