package io.ibid.peer.transport.login;

import static io.ibid.core.threshold.TransportThreshold.LOGIN_WAIT_MS;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.peer.platform.MainThread;
import io.ibid.peer.platform.Uninterruptibly;
import io.ibid.peer.transport.tls.Identity;
import io.ibid.peer.transport.tls.PeerCredential;
import io.ibid.runtime.link.ConnectionException;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.Departure;
import io.ibid.runtime.login.LoginOutcome;
import io.ibid.runtime.login.LoginView;
import io.ibid.runtime.login.Logins;
import io.ibid.runtime.login.Logins.Secret;
import io.ibid.runtime.login.ServerLogin;
import java.io.IOException;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CancellationException;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The runtime's {@link Logins} for threads that may block. A method that changes them posts to the loop and waits, so
 * the loop must not call it. The methods that only read use the {@link LoginView}, and never block.
 */
public final class BlockingLogins {
    private final Executor loop;

    /** The actions that cancel the waits in progress. Closing runs them, because the loop may end after that. */
    private final Set<Runnable> waits = ConcurrentHashMap.newKeySet();

    private volatile boolean isClosed;

    /** Completes at the next change of the view, and is then replaced. */
    private volatile CompletableFuture<Boolean> nextChange = new CompletableFuture<>();

    /** Null until the database exists, which is opened after its transport. */
    private volatile @Nullable Logins logins;

    public BlockingLogins(Executor loop) {
        this.loop = loop;
    }

    /**
     * Connects this object to the database's logins. Call it once, before the loop uses them.
     *
     * @param onChanged runs on the loop whenever the identity or a login may have changed
     */
    public void attach(Logins attached, Runnable onChanged) {
        attached.whenChanged(() -> {
            signalChange();
            onChanged.run();
        });
        attached.setGuestTokens(server -> DevelopmentTokenFile.ofThisProcess().findFor(server));
        logins = attached;
    }

    private void signalChange() {
        CompletableFuture<Boolean> past = nextChange;
        nextChange = new CompletableFuture<>();
        past.complete(true);
    }

    // ---- reading

    public LoginView view() {
        Logins attached = logins;
        return attached == null ? LoginView.NONE : attached.view();
    }

    /** Returns the login that is valid now, or null. */
    public @Nullable ServerLogin current(ServerAddress server) {
        return view().current(server);
    }

    /** See {@link Logins#rememberedUsers}. */
    public List<String> rememberedUsers(ServerAddress server) {
        return Objects.requireNonNull(logins).rememberedUsers(server);
    }

    /** Returns what the logins let this device prove to other peers, and what it demands of them. */
    public Identity identity() {
        LoginView view = view();
        if (!view.hasServer()) {
            return Identity.ANONYMOUS;
        }
        Identity.Mode mode = view.requiresCredentials() ? Identity.Mode.CERTIFIED : Identity.Mode.DEVELOPMENT;
        ServerLogin login = view.identifying();
        return login != null && login.certified() instanceof PeerCredential credential
                ? new Identity(mode, credential, login.isValid())
                : new Identity(mode, null, false);
    }

    // ---- changing

    /** See {@link Logins#expect}. */
    public void expect(ServerAddress server) {
        change(on -> on.expect(server));
    }

    /** See {@link Logins#use}. */
    public void use(ServerAddress server, String provider, String token) {
        use(server, () -> new Secret(provider, token));
    }

    /** See {@link Logins#use}. */
    public void use(ServerAddress server, Supplier<Secret> secret) {
        String provider = secret.get().provider();
        change(on -> on.use(server, provider, secret));
    }

    /** See {@link Logins#useAsGuest}. */
    public void useAsGuest(ServerAddress server) {
        change(on -> on.useAsGuest(server));
    }

    /** Runs a task with the logins on the loop. Any thread; does not block. */
    public void post(Consumer<Logins> task) {
        Logins attached = Objects.requireNonNull(logins, "the transport belongs to no database");
        loop.execute(() -> task.accept(attached));
    }

    /**
     * Logs in, and returns once the login is saved. See {@link #awaitApplied} for its effect.
     *
     * @throws io.ibid.runtime.login.LoginRejectedException if the server rejects the token
     * @throws IOException if the server is not reached, cannot reach its provider, or does not speak this protocol
     */
    public ServerLogin login(ServerAddress server, String provider, String token) throws IOException {
        return switch (attempt(server, new Secret(provider, token))) {
            case LoginOutcome.Accepted accepted -> accepted.login();
            case LoginOutcome.Failed failed -> {
                if (failed.error().getCause() instanceof IOException) {
                    throw new ConnectionException(failed.cause());
                }
                throw failed.error();
            }
        };
    }

    /** Logs in as {@link #login} does, but returns a failure. An interrupt discards the attempt. */
    public LoginOutcome attempt(ServerAddress server, Secret secret) {
        CompletableFuture<LoginOutcome> outcome = new CompletableFuture<>();
        AtomicReference<Runnable> discard = new AtomicReference<>(() -> {});
        post(on -> discard.set(on.logIn(server, secret, null, outcome::complete)));
        try {
            return await(outcome, LoginOutcome.Failed.discarded());
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            loop.execute(() -> Objects.requireNonNull(discard.get()).run());
            return LoginOutcome.Failed.discarded();
        }
    }

    /**
     * Waits until statements see only what the present login may see, or the storage has rejected that change.
     *
     * @return null if the login is in effect, and otherwise the reason. The login then takes effect later by itself
     */
    public @Nullable IbidException awaitApplied() {
        CompletableFuture<Optional<IbidException>> outcome = new CompletableFuture<>();
        post(on -> on.whenApplied(failure -> outcome.complete(Optional.ofNullable(failure))));
        try {
            return await(outcome, Optional.of(new IbidException(ErrorCode.STORE_CLOSED, "The database is closed")))
                    .orElse(null);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            return new IbidException(
                    ErrorCode.AUTHENTICATION_FAILED, "The wait for the login to take effect was interrupted", e);
        }
    }

    /** See {@link Logins#leave}. Works after closing too. Does not wait for the write lock, which the caller may hold. */
    public void leave(ServerAddress server, Departure departure) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        post(on -> on.leave(server, departure, () -> done.complete(true)));
        awaitUninterruptibly(done);
        if (done.isCancelled()) {
            MainThread.runOff(() -> Objects.requireNonNull(logins).leaveAfterClose(server, departure));
        }
    }

    // ---- dialling

    /** See {@link Logins#awaitToken}. */
    public String awaitToken(ServerAddress server) throws IOException {
        CompletableFuture<Object> outcome = new CompletableFuture<>();
        post(on -> on.awaitToken(server, outcome::complete, cause -> outcome.complete(new ConnectionException(cause))));
        try {
            Object result = await(outcome, new ConnectionException(Logins.NOT_LOGGED_IN));
            if (result instanceof IOException failure) {
                throw failure;
            }
            return (String) result;
        } catch (InterruptedException e) {
            throw interrupted(e);
        }
    }

    /** Waits for a while if a connection depends on a login that has neither succeeded nor failed yet. */
    public void awaitFirstLogin(boolean isLoopback) throws IOException {
        long deadlineNs = System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(LOGIN_WAIT_MS.value());
        try {
            for (CompletableFuture<Boolean> change = nextChange;
                    !isClosed && !identity().allowsPlainTcp(isLoopback) && view().awaitsFirstLogin();
                    change = nextChange) {
                LOGIN_WAIT_MS.observe(false);
                change.get(deadlineNs - System.nanoTime(), TimeUnit.NANOSECONDS);
            }
        } catch (TimeoutException late) {
            LOGIN_WAIT_MS.expired();
        } catch (InterruptedException e) {
            throw interrupted(e);
        } catch (ExecutionException e) {
            throw new AssertionError("a change of the logins never fails", e);
        }
    }

    private static IOException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new IOException("interrupted while waiting for a login", cause);
    }

    /** Ends all attempts and waits, and returns once the logins are saved. Call it while the loop runs. Idempotent. */
    public void close() {
        if (logins != null && !isClosed) {
            CompletableFuture<Boolean> done = new CompletableFuture<>();
            post(on -> on.close(() -> done.complete(true)));
            awaitUninterruptibly(done);
        }
        isClosed = true;
        waits.forEach(Runnable::run);
        signalChange();
    }

    // ---- waiting for the loop

    private void change(Consumer<Logins> change) {
        CompletableFuture<Boolean> done = new CompletableFuture<>();
        post(on -> {
            try {
                change.accept(on);
            } finally {
                done.complete(true);
            }
        });
        awaitUninterruptibly(done);
    }

    private void awaitUninterruptibly(CompletableFuture<Boolean> done) {
        Uninterruptibly.await(() -> await(done, true));
    }

    /** Returns the result, or the given value if the logins are closed without one. */
    private <T> T await(CompletableFuture<T> result, T whenClosed) throws InterruptedException {
        Runnable cancel = () -> result.cancel(false);
        waits.add(cancel);
        try {
            if (isClosed) {
                cancel.run();
            }
            return result.get();
        } catch (CancellationException closed) {
            return whenClosed;
        } catch (ExecutionException e) {
            throw new AssertionError("the loop reports failures as results", e);
        } finally {
            waits.remove(cancel);
        }
    }
}
