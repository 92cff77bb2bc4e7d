package io.ibid;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.legacy.DittoIdentity;
import io.ibid.peer.app.HostedSync;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.sdk.Sandbox;
import io.ibid.peer.sdk.Stages;
import io.ibid.peer.sdk.Watches;
import io.ibid.peer.sdk.Work;
import io.ibid.peer.transport.login.BlockingLogins;
import io.ibid.peer.transport.login.ExpirationThread;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Departure;
import io.ibid.runtime.login.LoginOutcome;
import io.ibid.runtime.login.LoginStatus;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.sync.SetterOrder;
import java.time.Duration;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;
import java.util.concurrent.Flow;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Logs in to the server of {@link DittoConfig.Connect.Server}. The expiration handler is called to log in while sync is
 * active and no user is logged in, and again halfway through a login's lifetime. Sync with the server starts after the
 * login. Thread-safe.
 */
public final class DittoAuthenticator {
    private static final DittoAuthenticationStatus NOBODY = new DittoAuthenticationStatus(false, null);

    private final BlockingLogins logins;
    private final ServerAddress server;
    private final HostedSync sync;
    private final LoginStatus loginStatus;
    private final Stages stages;
    private final Sandbox sandbox;
    private final Set<Thread> loginThreads = Collections.synchronizedSet(new HashSet<>());
    private final Watches watches;
    private final Supplier<Ditto> ditto;
    private volatile @Nullable ExpirationHandler handler;
    /** Reports changes of the status to the callback of version 4, if there is one. */
    private @Nullable DittoAsyncCancellable statusObserver;

    DittoAuthenticator(
            OpenDatabase database,
            ServerAddress server,
            HostedSync sync,
            Stages stages,
            Watches watches,
            Supplier<Ditto> ditto) {
        this.logins = database.sync().logins();
        this.server = server;
        this.sandbox = Sandbox.of(database.directory());
        this.sync = sync;
        this.loginStatus = database.engine().newLoginStatus(server);
        this.stages = stages;
        this.watches = watches;
        this.ditto = ditto;
        logins.expect(server);
        logins.post(on -> on.handlers(server).add(new HandlerAdapter()));
        // The process may have crashed between the last login and the hiding of the former user's work. If the hiding
        // fails again, the core logs that, and the status stays unauthenticated until it succeeds.
        var unused = logins.awaitApplied();
    }

    /** Called when a login is needed. */
    @FunctionalInterface
    public interface ExpirationHandler {

        /**
         * Called on an SDK thread, and expected to call {@link DittoAuthenticator#login}. While no user is logged in,
         * it is called again every 5 s.
         *
         * @param timeUntilExpiration zero if no user is logged in
         * @return a stage that completes once the login was attempted. Its failure is logged. A handler that has not
         *     completed after 20 s, or after half of {@code timeUntilExpiration}, is interrupted and called again
         */
        CompletionStage<Void> onExpiration(Ditto ditto, Duration timeUntilExpiration) throws Exception;
    }

    /** Receives the outcome of a login. */
    @FunctionalInterface
    public interface LoginCallback {
        void onLogin(@Nullable DittoException exception) throws Exception;
    }

    /** Receives the outcome of a login, and the server's client info as JSON. */
    @FunctionalInterface
    public interface LoginCallbackWithClientInfoJSON {
        void onLogin(@Nullable String clientInfoJson, @Nullable DittoException exception) throws Exception;
    }

    /** Cleans up after a logout, for example by evicting the user's documents. */
    @FunctionalInterface
    public interface LogoutCleanup {
        void onLogout(Ditto ditto) throws Exception;
    }

    /** Receives changes of the authentication status. */
    @FunctionalInterface
    public interface StatusListener {
        void onStatusChanged(DittoAuthenticationStatus status) throws Exception;
    }

    /**
     * The outcome of a login.
     *
     * @param clientInfoJson the server's client info as JSON, which a failed login may also have
     * @param exception null if the login succeeded
     */
    public record LoginResult(
            @Nullable String clientInfoJson, @Nullable DittoException exception) {}

    /**
     * Sets the handler that is called when a login is needed.
     *
     * @param handler must be set before sync is started; with null, the next start fails
     */
    public synchronized void setExpirationHandler(@Nullable ExpirationHandler handler) {
        this.handler = handler;
        if (statusObserver != null) {
            statusObserver.cancel();
            statusObserver = null;
        }
    }

    /** Returns the expiration handler, or null if none is set. */
    public @Nullable ExpirationHandler getExpirationHandler() {
        return handler;
    }

    /** Use {@link #setExpirationHandler}. */
    @Deprecated
    public synchronized void setCallback(DittoAuthenticationCallback callback) {
        Objects.requireNonNull(callback, "callback");
        setExpirationHandler((instance, left) -> {
            if (left.isZero()) {
                callback.onAuthenticationRequired(this);
            } else {
                callback.onAuthenticationExpiringSoon(this, left.toSeconds());
            }
            return CompletableFuture.completedFuture(null);
        });
        AtomicReference<DittoAuthenticationStatus> known = new AtomicReference<>(getStatus());
        statusObserver = observeStatus(status -> {
            if (!status.equals(known.getAndSet(status))) {
                callback.onAuthenticationStatusDidChange(this);
            }
        });
    }

    /** Installs the login handling that an identity of version 4 specifies. */
    void logInAs(DittoIdentity identity) {
        if (identity instanceof DittoIdentity.OnlinePlayground online) {
            setExpirationHandler((instance, left) -> login(online.token(), DittoAuthenticationProvider.development())
                    .thenRun(() -> {}));
        } else if (identity instanceof DittoIdentity.OnlineWithAuthentication online) {
            setCallback(online.callback());
        }
    }

    /**
     * Logs in. If sync is active, sync with the server starts at once.
     *
     * @param token the credential that identifies the user to the provider
     * @param provider verifies the token: {@link DittoAuthenticationProvider#custom} names one of the server's
     *     providers, and {@link DittoAuthenticationProvider#development} stands for {@code ibid serve --dev-token}
     * @return a stage of the outcome. A rejected login or an unresponsive server does not fail the stage:
     *     {@link LoginResult#exception} then holds {@code authentication/failed-to-authenticate}. It holds
     *     {@code store/backend} if the storage cannot hide what this login may not see, as on a full disk. No user is
     *     authenticated then, and the login takes effect when the storage recovers
     */
    public CompletionStage<LoginResult> login(String token, DittoAuthenticationProvider provider) {
        Objects.requireNonNull(token, "token");
        Objects.requireNonNull(provider, "provider");
        return stages.submit(Work.on(stages::callback, () -> attemptUntilAborted(token, provider)), result -> result);
    }

    private LoginResult attemptUntilAborted(String token, DittoAuthenticationProvider provider) {
        loginThreads.add(Thread.currentThread());
        try {
            return attempt(token, provider);
        } finally {
            loginThreads.remove(Thread.currentThread());
        }
    }

    /** Fails the logins that are in flight. */
    void abortLogins() {
        loginThreads.forEach(Thread::interrupt);
    }

    /** Logs in like {@link #login(String, DittoAuthenticationProvider)}, at the provider of this name. */
    public CompletionStage<LoginResult> login(String token, String provider) {
        return login(token, new DittoAuthenticationProvider(provider));
    }

    /**
     * Logs in like {@link #login(String, DittoAuthenticationProvider)}, and calls the callback on a thread of the SDK.
     */
    public void login(String token, DittoAuthenticationProvider provider, LoginCallback callback) {
        Objects.requireNonNull(callback, "callback");
        whenLoggedIn(login(token, provider), result -> {
            try {
                callback.onLogin(result.exception());
            } catch (Exception e) {
                SdkLog.LOG.error("A login callback failed", e);
            }
        });
    }

    /**
     * Logs in like {@link #login(String, DittoAuthenticationProvider, LoginCallback)}, at the provider of this name.
     */
    public void login(String token, String provider, LoginCallback callback) {
        login(token, new DittoAuthenticationProvider(provider), callback);
    }

    /**
     * Logs in like {@link #login(String, DittoAuthenticationProvider)}, and calls the callback on a thread of the SDK.
     */
    public void login(String token, DittoAuthenticationProvider provider, LoginCallbackWithClientInfoJSON callback) {
        Objects.requireNonNull(callback, "callback");
        whenLoggedIn(login(token, provider), result -> {
            try {
                callback.onLogin(result.clientInfoJson(), result.exception());
            } catch (Exception e) {
                SdkLog.LOG.error("A login callback failed", e);
            }
        });
    }

    /**
     * Logs in like {@link #login(String, DittoAuthenticationProvider, LoginCallbackWithClientInfoJSON)}, at the
     * provider of this name.
     */
    public void login(String token, String provider, LoginCallbackWithClientInfoJSON callback) {
        login(token, new DittoAuthenticationProvider(provider), callback);
    }

    private static void whenLoggedIn(CompletionStage<LoginResult> login, Consumer<LoginResult> callback) {
        login.whenComplete((result, failure) -> {
            if (result != null) {
                callback.accept(result);
            } else if (failure instanceof DittoException known) {
                callback.accept(new LoginResult(null, known));
            } else {
                String code = ErrorCode.AUTHENTICATION_FAILED.text();
                callback.accept(
                        new LoginResult(null, DittoException.of(code, "The login failed: " + failure, failure)));
            }
        });
    }

    private LoginResult attempt(String token, DittoAuthenticationProvider provider) {
        if (sandbox.whyOffline() != null) {
            String code = ErrorCode.AUTHENTICATION_FAILED.text();
            return new LoginResult(null, DittoException.of(code, "Cannot log in: " + sandbox.whyOffline(), null));
        }
        return switch (logins.attempt(server, new Logins.Secret(provider.rawValue(), token))) {
            case LoginOutcome.Accepted accepted -> {
                IbidException failure = logins.awaitApplied();
                yield new LoginResult(
                        accepted.login().clientInfo(), failure == null ? null : DittoException.of(failure));
            }
            case LoginOutcome.Failed failed -> new LoginResult(failed.clientInfo(), DittoException.of(failed.error()));
        };
    }

    /** Lets the runtime call whichever handler the application has set at that moment. Loop only. */
    private final class HandlerAdapter implements io.ibid.runtime.login.ExpirationHandler {
        private String name = "";

        @Override
        public Runnable call(Duration left, Runnable done) {
            ExpirationHandler called = handler;
            if (called == null) {
                done.run();
                return () -> {};
            }
            name = called.getClass().getName();
            return new ExpirationThread(
                            () -> called.onExpiration(ditto.get(), left), () -> logins.post(on -> done.run()))
                    .start();
        }

        @Override
        public String name() {
            return name;
        }

        @Override
        public String resultName() {
            return "stage";
        }
    }

    /**
     * Stops sync and discards the login, also if it is {@linkplain #remember remembered}. The documents stay on this device. If another user logs in next, those with
     * undelivered changes are hidden, and are delivered under a login that permits it.
     */
    public void logout() {
        logout(null);
    }

    /**
     * Calls {@link #logout()}, and then runs the cleanup.
     *
     * @param cleanup called on this thread. Its exceptions are logged
     */
    public void logout(@Nullable LogoutCleanup cleanup) {
        sync.leave(Departure.LOGOUT);
        if (cleanup != null) {
            try {
                cleanup.onLogout(ditto.get());
            } catch (Exception e) {
                SdkLog.LOG.error("The cleanup after a logout failed", e);
            }
        }
    }

    /**
     * Remembers the present login and its renewals on this device, so that its user can return by {@link #switchTo}.
     *
     * @param secret a PIN, or a key that biometrics release. It replaces that user's former secret
     * @return a stage that completes once the login is saved, and fails if nobody is logged in
     */
    public CompletionStage<Void> remember(String secret) {
        Objects.requireNonNull(secret, "secret");
        return submit(done -> sync.remember(secret, done));
    }

    /** Works like {@link #logout()}, but keeps the user's {@linkplain #remember remembered} login. */
    public void lock() {
        sync.leave(Departure.LOCK);
    }

    /**
     * Changes to a {@linkplain #remember remembered} user, without the server. Start sync again if a lock has stopped it.
     *
     * @return a stage that completes once statements see only what that user may see. It fails with
     *     {@code authentication/failed-to-authenticate} if the secret is wrong, or the user is not among the
     *     {@link #getRememberedUsers remembered users}. The tenth wrong secret in a row erases the login
     */
    public CompletionStage<Void> switchTo(String userId, String secret) {
        Objects.requireNonNull(userId, "userId");
        Objects.requireNonNull(secret, "secret");
        return submit(done -> sync.switchTo(userId, secret, refusal -> {
            if (refusal == null) {
                stages.callback(() -> done.accept(logins.awaitApplied()));
            } else {
                done.accept(refusal);
            }
        }));
    }

    /** Returns the users to whom {@link #switchTo} can change, in ascending order. */
    public List<String> getRememberedUsers() {
        return logins.rememberedUsers(server);
    }

    /** Begins the change on this thread, so that a later lock cannot overtake it. */
    private CompletionStage<Void> submit(SetterOrder.Setter change) {
        Work<Boolean> work = outcome -> change.start(failure -> outcome.accept(
                failure == null ? Boolean.TRUE : null,
                failure instanceof IbidException known ? DittoException.of(known) : failure));
        return stages.submit(work, ended -> ended).thenRun(() -> {});
    }

    /**
     * Returns the current authentication status. A login counts once it has taken effect, also one from an earlier
     * process.
     */
    public DittoAuthenticationStatus getStatus() {
        return statusOf(loginStatus.read());
    }

    private static DittoAuthenticationStatus statusOf(Optional<String> user) {
        return user.map(id -> new DittoAuthenticationStatus(true, id)).orElse(NOBODY);
    }

    /**
     * Calls the listener with the status soon after registration, and after each change, on an SDK thread.
     *
     * @return a handle that stops the calls when cancelled
     */
    public DittoAsyncCancellable observeStatus(StatusListener listener) {
        Objects.requireNonNull(listener, "listener");
        return watches.watch(loginStatus.user()::watch, DittoAuthenticator::statusOf, listener::onStatusChanged)
                ::cancel;
    }

    /** Publishes the authentication status as a reactive stream. */
    public Flow.Publisher<DittoAuthenticationStatus> observeStatus() {
        return watches.publisher(loginStatus.user()::watch, DittoAuthenticator::statusOf);
    }
}
