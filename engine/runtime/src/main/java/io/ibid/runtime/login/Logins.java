package io.ibid.runtime.login;

import io.ibid.core.auth.Login;
import io.ibid.core.auth.LoginSets;
import io.ibid.core.env.Clock;
import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Randomness;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.runtime.link.ServerAddress;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * The logins of this device, with one {@link Account} for each server. A login yields a token for the sessions with its
 * server, and a certificate for the sessions with other peers.
 *
 * <p>Every change takes the same steps, in one task of the loop:
 *
 * <ol>
 *   <li>The database receives the login that identifies the device, and begins to hide what that login may not see.
 *   <li>The new {@link #view} becomes visible to other threads.
 *   <li>The listeners run, so that open links show the new login or close.
 *   <li>Waiting dials and renewals continue.
 * </ol>
 *
 * <p>Loop only, unless a method says otherwise.
 */
public final class Logins {
    /** The provider of servers in development: one shared token for everybody. */
    public static final String DEVELOPMENT = "__playgroundProvider";

    /** The {@code error.code} with which a server rejects a login for a database that it does not serve. */
    public static final String UNKNOWN_DATABASE = "unknown-database";

    /** The {@code error.code} with which a server rejects a device that was revoked. */
    public static final String REVOKED = "revoked";

    /** How often a login's age is checked, and how often one is requested while nobody is logged in. */
    public static final long CHECK_INTERVAL_MS = 5_000;

    /** Why a dial fails if it has got no login, and no attempt has failed. */
    public static final ConnectionFailure NOT_LOGGED_IN =
            new ConnectionFailure(ConnectionFailure.Kind.NO_CREDENTIAL, "not logged in to this server");

    /** What a guest presents if its host knows no token. */
    private static final String GUEST_TOKEN = "development";

    /** The provider and the token that a device logs in with. */
    public record Secret(String provider, String token) implements LoginProof {
        /** Omits the token. */
        @Override
        public String toString() {
            return provider;
        }
    }

    private final LoginContext context;
    private final KeptLogins kept;
    private Function<ServerAddress, Optional<String>> guestTokens = server -> Optional.empty();

    /** The accounts, in the order in which their servers were first named. */
    private final Map<ServerAddress, Account> accounts = new LinkedHashMap<>();

    private final List<Runnable> listeners = new ArrayList<>();
    private List<String> dialled = List.of();
    private PublishedLogin published = PublishedLogin.none();

    /** Null on a device, whose credential comes from its logins. */
    private @Nullable LoginCredential serverCredential;

    private Timers.Timer expiryCheck = () -> {};
    private boolean isClosed;
    private volatile LoginView view;

    /** Reads the logins that an earlier process has kept. Any thread, before the loop uses this object. */
    public Logins(
            String databaseId,
            LoginHost host,
            LoginTarget target,
            Clock clock,
            Timers timers,
            Randomness randomness,
            Executor loop) {
        this.context = new LoginContext(
                clock, timers, randomness, loop, host, target, new LoginProtocol(databaseId, host, clock));
        this.kept = new KeptLogins(host.store(), host.reader(), host.offload(), clock, timers);
        this.view = new LoginView(kept.all(), List.of(), null, published);
    }

    /** Returns the present state. Any thread. */
    public LoginView view() {
        return view;
    }

    /** Adds a listener that runs whenever the {@link #view} may have changed, or a login has taken effect. */
    public void whenChanged(Runnable listener) {
        listeners.add(listener);
    }

    // ---- servers

    /** Declares that the application logs in at this server itself. A kept login there begins to take effect. */
    public void expect(ServerAddress server) {
        accountAt(server, false);
    }

    /**
     * Lets the device log in at the server by itself, and renew the login while it dials the server.
     *
     * @param secret is read off the loop for each login, so the token may change
     */
    public void use(ServerAddress server, String provider, Supplier<Secret> secret) {
        accountAt(server, false).use(provider, secret);
    }

    /**
     * Lets the device log in at a further URL as in development. That login serves only the sessions with that server,
     * and does not identify the device.
     */
    public void useAsGuest(ServerAddress server) {
        Function<ServerAddress, Optional<String>> tokens = guestTokens;
        accountAt(server, true)
                .use(
                        DEVELOPMENT,
                        () -> new Secret(DEVELOPMENT, tokens.apply(server).orElse(GUEST_TOKEN)));
    }

    /** Sets where {@link #useAsGuest} finds the token for a server. The function is called off the loop. */
    public void setGuestTokens(Function<ServerAddress, Optional<String>> tokens) {
        guestTokens = tokens;
    }

    /** Makes a server's own credential the one that the database enforces, whatever logins it has upstream. */
    public void identifyAsServer(LoginCredential credential) {
        serverCredential = credential;
        context.protocol().declineSets();
        onChanged();
    }

    /** Returns the handlers that are called to log in at the server while it is dialled. */
    public ExpirationHandlers handlers(ServerAddress server) {
        return accountAt(server, false).handlers();
    }

    /** See {@link LoginHttp#setRoutingHint}. */
    public void setRoutingHint(long hint) {
        context.host().http().setRoutingHint(hint);
    }

    /** @param isGuest counts only if the account is new */
    private Account accountAt(ServerAddress server, boolean isGuest) {
        Account account = accounts.get(server);
        if (account == null) {
            account = new Account(
                    context,
                    kept,
                    server,
                    isGuest ? null : key -> obeys(server, key),
                    this::onChanged,
                    task -> whenApplied(failure -> task.run()));
            accounts.put(server, account);
            onChanged();
            account.setDialled(dialled.contains(server.toString()));
        }
        return account;
    }

    /** A device obeys the revocations of the authority that identifies it, and not those of a further server. */
    private boolean obeys(ServerAddress server, PeerKey authority) {
        ServerLogin login = view.identifying();
        LoginCredential present = login != null && login.isValid() ? login.certified() : null;
        return present == null || present.authorityKeys().contains(authority) || !view.hasServerBesides(server);
    }

    // ---- logging in and out

    /**
     * Logs in. The dialer of this server reports a failure too, so it is logged even if the application ignores it.
     *
     * @param renewedUser the user whose login this one renews, or null for the present user. The login is discarded if
     *     it is for that user and another one has logged in meanwhile
     * @param done gets the outcome once an accepted login is saved. See {@link #whenApplied} for its effect
     * @return an action that discards the attempt
     */
    public Runnable logIn(
            ServerAddress server, Secret secret, @Nullable String renewedUser, Consumer<LoginOutcome> done) {
        if (isClosed) {
            done.accept(LoginOutcome.Failed.discarded());
            return () -> {};
        }
        return accountAt(server, false).logIn(secret, renewedUser, done);
    }

    /**
     * Calls back once statements see only what the present login may see, which may be at once.
     *
     * @param done gets null, or the reason why the storage has rejected that change. The login then takes effect later
     *     by itself
     */
    public void whenApplied(Consumer<@Nullable IbidException> done) {
        published.whenDecided(done);
    }

    /**
     * Discards the login, the secret and the attempts in flight. Later writes belong to the next user.
     *
     * @param done runs once a restart can no longer bring the login back. It never runs if {@link #close} came first;
     *     see {@link #leaveAfterClose}
     */
    public void leave(ServerAddress server, Departure departure, Runnable done) {
        if (isClosed) {
            return;
        }
        try {
            accountAt(server, false).leave(departure);
        } finally { // the loop survives a failed read of the store, and the caller must not wait for ever
            kept.whenSaved(done);
        }
    }

    /** See {@link #leave}. */
    public void logOut(ServerAddress server, Runnable done) {
        leave(server, Departure.LOGOUT, done);
    }

    /**
     * Deletes the present logins if there is one at this server, so that the next opening does not bring its user back.
     * Any thread that may block, once {@link #close} has finished.
     */
    public void leaveAfterClose(ServerAddress server, Departure departure) {
        if (view.hasLoginAt(server)) {
            view = view.withoutLogins();
            kept.removeAfterClose(server.toString(), departure);
        }
    }

    // ---- switching users

    /**
     * Remembers the present login and its renewals under a secret, which replaces that user's former one.
     *
     * @param user the user whose secret it is; null for the present user
     * @param done gets null once the login is saved, or the failure
     */
    public void remember(
            ServerAddress server, String secret, @Nullable String user, Consumer<@Nullable Throwable> done) {
        accountAt(server, false).userSwitch().remember(secret, user, done);
    }

    /**
     * Makes a remembered login the present one, without the server. A failure leaves the present user in place. Do not
     * call this method or {@link #remember} while one of them is in flight.
     *
     * @param done gets null once the change is saved, or the failure. See {@link #whenApplied} for its effect
     */
    public void switchTo(ServerAddress server, String user, String secret, Consumer<@Nullable Throwable> done) {
        accountAt(server, false).userSwitch().switchTo(user, secret, done);
    }

    /** Returns the users to whom {@link #switchTo} can switch now, in ascending order. Any thread. */
    public List<String> rememberedUsers(ServerAddress server) {
        return kept.remembered().stream()
                .filter(each -> each.server().equals(server.toString()))
                .filter(each -> each.login().isValid() && !each.isRevokedBy(context.target()::isRevoked))
                .map(each -> each.login().userId())
                .sorted()
                .toList();
    }

    /** Erases the remembered logins that a known revocation matches. */
    public void forgetRevoked() {
        kept.forget(each -> each.isRevokedBy(context.target()::isRevoked));
    }

    // ---- dialling

    /** Names all addresses that are dialled from now on. */
    public void setDialled(Collection<String> addresses) {
        dialled = isClosed ? List.of() : List.copyOf(addresses);
        for (ServerAddress server : List.copyOf(accounts.keySet())) {
            accountAt(server, false).setDialled(dialled.contains(server.toString()));
        }
    }

    /** Fails the logins in flight and starts the renewals again, because any may have lost its next step. Loop only. */
    public void restartAfterFullHeap() {
        LoginOutcome.Failed cause = LoginOutcome.Failed.of(
                new IbidException(ErrorCode.AUTHENTICATION_FAILED, "the heap was full during the login; try again"));
        List.copyOf(accounts.values()).forEach(account -> account.restart(cause));
        onChanged();
    }

    /**
     * Gets the token that a session's handshake shows to the server. An account with a secret logs in if it must.
     * Otherwise the application has {@code LOGIN_WAIT_MS} to begin a login. One of the callbacks runs, in a later task.
     */
    public void awaitToken(ServerAddress server, Consumer<String> done, Consumer<ConnectionFailure> failed) {
        if (isClosed) {
            context.loop().execute(() -> failed.accept(NOT_LOGGED_IN));
        } else {
            accountAt(server, false).awaitToken(done, failed);
        }
    }

    /** Records that the server does not accept a token that has not expired. See {@link ServerLogin#rejected}. */
    public void onRejected(ServerAddress server, String token) {
        if (!isClosed) {
            accountAt(server, false).onRejected(token);
        }
    }

    /** Records that the sets of a token have changed at the server. The next dial exchanges it first. */
    public void onOutdated(ServerAddress server, String token) {
        if (!isClosed) {
            accountAt(server, false).onOutdated(token);
        }
    }

    /**
     * Exchanges the token while the session with the server stays open; see {@link CredentialRefresh}. A failed exchange
     * is retried until the next dial.
     */
    public void refreshCredential(ServerAddress server) {
        if (!isClosed) {
            accountAt(server, false).refreshCredential();
        }
    }

    /** Requests the logins that are due without further backoff, because they may succeed now. */
    public void retryNow() {
        List.copyOf(accounts.values()).forEach(account -> account.renewal().retryNow());
    }

    /**
     * Spares the battery: the requests for a first login at the server back off to this interval, and the login's age
     * is checked that rarely. An interval of 0 restores the normal intervals.
     */
    public void stretchInterval(ServerAddress server, long intervalMs) {
        accountAt(server, false).renewal().stretchInterval(intervalMs);
    }

    /** Ends all attempts and waits, and runs {@code done} once the store is no longer written. Idempotent. */
    public void close(Runnable done) {
        isClosed = true;
        dialled = List.of();
        expiryCheck.cancel();
        List.copyOf(accounts.values()).forEach(Account::close);
        kept.close(done);
    }

    // ---- changes

    private void onChanged() {
        if (isClosed) {
            return;
        }
        List<LoginView.OwnServer> servers = new ArrayList<>();
        for (Account account : accounts.values()) {
            LoginView.OwnServer server = account.describe();
            if (server != null) {
                servers.add(server);
            }
        }
        List<ServerLogin> candidates = certifiedLogins(servers);
        ServerLogin identifying = candidates.stream()
                .filter(ServerLogin::isValid)
                .findFirst()
                .orElse(candidates.isEmpty() ? null : candidates.getFirst());
        if (serverCredential != null || identifying == null) {
            publish(serverCredential, null);
        } else {
            publish(identifying.certified(), identifying.sets());
        }
        view = new LoginView(kept.all(), servers, identifying, published);

        expiryCheck.cancel();
        if (candidates.size() > 1) { // another server's certificate takes over when this one expires
            long leftMs = Objects.requireNonNull(identifying).left().toMillis();
            long delayMs = leftMs == 0 ? CHECK_INTERVAL_MS : Math.min(leftMs + 1, CHECK_INTERVAL_MS);
            expiryCheck = context.timers().after(delayMs, this::onChanged);
        }
        listeners.forEach(Runnable::run);
        List.copyOf(accounts.values()).forEach(Account::resume);
    }

    /**
     * Returns the logins, valid or not, whose certificates may identify the device. A development server must not vouch
     * for a device that also has a server with a provider.
     */
    private static List<ServerLogin> certifiedLogins(List<LoginView.OwnServer> servers) {
        boolean hasProvider = servers.stream().anyMatch(LoginView.OwnServer::requiresCredentials);
        List<ServerLogin> logins = new ArrayList<>();
        for (LoginView.OwnServer server : servers) {
            ServerLogin last = server.last();
            if (last != null && last.certified() != null && (last.requiresCredentials() || !hasProvider)) {
                logins.add(last);
            }
        }
        return logins;
    }

    /** A login counts as applied only once it is saved too, so that a restart does not bring the former user back. */
    private void publish(@Nullable LoginCredential credential, @Nullable LoginSets sets) {
        PublishedLogin next = published.next(credential, sets);
        if (next != null) {
            next.logLimitsSince(published);
            published = next;
            Login login = next.login();
            boolean isRemembered = kept.remembered().stream()
                    .anyMatch(each -> each.login().userId().equals(login.userId()));
            context.target()
                    .setLogin(
                            isRemembered ? login.asRemembered() : login,
                            () -> kept.whenSaved(() -> decide(next::onApplied)),
                            cause -> decide(() -> next.onFailed(cause)));
        }
    }

    /** Changes the phase of a published login in a task of its own, since the database may call back at once. */
    private void decide(Runnable transition) {
        context.loop().execute(() -> {
            transition.run();
            listeners.forEach(Runnable::run);
        });
    }
}
