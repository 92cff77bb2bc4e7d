package io.ibid.peer.transport.login;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Logs;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.runtime.link.ServerAddress;
import java.util.Objects;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/** The login at one server and the attempts to get one, until a logout ends them. Not thread-safe. */
public final class LoginState {
    private static final Logger log = Logs.of(LoginState.class);

    private final KeptLogins logins;
    private final String server;
    /** The provider that was last named; null until there is one. */
    private @Nullable String provider;

    private int running;
    /** Why the last attempt failed; null after a success. */
    private @Nullable ConnectionFailure failure;
    /** The failure that a dial has last passed on. */
    private @Nullable ConnectionFailure reported;

    private boolean isClosed;

    public LoginState(KeptLogins logins, ServerAddress server) {
        this.logins = logins;
        this.server = server.toString();
    }

    /** The login that is valid now; null when there is none. */
    public @Nullable Login current() {
        return logins.valid(server);
    }

    /** Who has logged in and not out; null for nobody. The login may have expired. */
    public @Nullable String user() {
        Login last = logins.get(server);
        return last == null ? null : last.userId();
    }

    /**
     * Until a login or a named provider shows that the server is one for development, it is assumed to have a provider.
     */
    public boolean requiresCredentials() {
        Login last = logins.get(server);
        if (last != null && last.requiresCredentials()) {
            return true;
        }
        return provider == null ? last == null : !provider.equals(Logins.DEVELOPMENT);
    }

    /**
     * The last login, valid or not, if its certificate may identify the device. A development server must not vouch for
     * a device that also has a real login.
     *
     * @param hasRealLogin whether any server of the device {@linkplain #requiresCredentials requires credentials}
     */
    public @Nullable Login identifying(boolean hasRealLogin) {
        Login last = logins.get(server);
        return last == null || last.certified() == null || (hasRealLogin && !last.requiresCredentials()) ? null : last;
    }

    void setProvider(String provider) {
        this.provider = provider;
    }

    public void beginAttempt(String provider) {
        setProvider(provider);
        running++;
    }

    public void endAttempt() {
        running--;
    }

    public boolean isLoggingIn() {
        return running > 0;
    }

    boolean hasFailed() {
        return failure != null;
    }

    public static IbidException discarded() {
        return new IbidException(
                ErrorCode.AUTHENTICATION_FAILED,
                "the login was discarded, because the application logged out or closed the database meanwhile");
    }

    /**
     * @param userAtStart the {@link #user} when the attempt began
     * @throws IbidException if the login comes too late
     */
    public void recordSuccess(Login login, @Nullable String userAtStart) {
        if (isClosed) {
            throw discarded();
        }
        boolean isRenewal = login.userId().equals(userAtStart);
        if (isRenewal && !login.userId().equals(user())) {
            throw new IbidException(
                    ErrorCode.AUTHENTICATION_FAILED, "the login was discarded, because the user has changed meanwhile");
        }
        logins.put(server, login);
        failure = null;
        reported = null;
    }

    /**
     * While an earlier login is valid no dial fails for want of one, so a failed renewal is logged here, unless it was
     * cancelled.
     */
    public void recordFailure(ConnectionFailure cause, boolean isCancelled) {
        if (!isClosed && !isCancelled && current() != null && !cause.equals(failure)) {
            log.warn(
                    "cannot renew the login at {}: {}; sync ends when the current login expires", server, cause.text());
        }
        failure = cause;
    }

    /** The server does not accept the credential, although it has not expired; see {@link Login#refused}. */
    public void recordRefusal(String credential) {
        Login login = current();
        if (!isClosed && login != null && login.credential().equals(credential)) {
            logins.put(server, login.refused());
        }
    }

    /**
     * A dial waits until there is a login, until an attempt fails for a new cause, or until the application has had
     * enough time to begin one.
     *
     * @param isLate whether the dial has waited for {@code LOGIN_WAIT_MS}
     */
    public boolean keepsDialWaiting(boolean isLate) {
        if (isClosed || current() != null || (failure != null && !failure.equals(reported))) {
            return false;
        }
        return !isLate || (isLoggingIn() && failure == null);
    }

    /** Returns why there is no login, for a dial that has ended its wait. */
    public ConnectionFailure reportFailure() {
        reported = failure;
        return Objects.requireNonNullElse(
                failure, new ConnectionFailure(ConnectionFailure.Kind.NO_CREDENTIAL, "not logged in to this server"));
    }

    /** Discards the login and the attempts in flight. The next user needs a new state. */
    public void logOut() {
        logins.remove(server);
        close();
    }

    /** Discards the attempts in flight. */
    public void close() {
        isClosed = true;
    }
}
