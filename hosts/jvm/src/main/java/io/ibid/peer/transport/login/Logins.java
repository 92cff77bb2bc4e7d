package io.ibid.peer.transport.login;

import static io.ibid.core.threshold.TransportThreshold.LOGIN_WAIT_MS;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.IbidException;
import io.ibid.peer.platform.Platform;
import io.ibid.peer.transport.stream.NetworkErrors;
import io.ibid.peer.transport.tls.Identity;
import io.ibid.peer.transport.tls.PeerCredential;
import io.ibid.runtime.link.ConnectionException;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.LoginStore;
import java.io.IOException;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The logins of this device, by server. A login yields a token for the sessions with that server, and a certificate for
 * those with other peers. Together the logins make up the device's {@link Identity}. Any thread but the loop's; blocks.
 */
public final class Logins {
    /** The provider of servers in development: one shared token for everybody. */
    public static final String DEVELOPMENT = "__playgroundProvider";

    /** The development token with which a device logs in at a further WebSocket URL. */
    public static final String GUEST_TOKEN = "development";

    /** The {@code error.code} with which a server rejects a login for a database that it does not serve. */
    public static final String UNKNOWN_DATABASE = "unknown-database";

    private static final Logger log = Logs.of(Logins.class);

    private final LoginClient client;
    private final Runnable onChange;
    private final KeptLogins logins = new KeptLogins(PeerCredential::read);
    private volatile Runnable listener = () -> {};

    /** Guards the fields below it, and the accounts. */
    private final ReentrantLock lock = new ReentrantLock();

    private final Condition changed = lock.newCondition();
    /** In the order in which the servers were named. */
    private final Map<ServerAddress, Account> accounts = new LinkedHashMap<>();

    private Set<String> dialled = Set.of();
    private boolean closed;

    /** What a device logs in with. */
    public record Secret(String provider, String token) {
        /** Without the token. */
        @Override
        public String toString() {
            return provider;
        }
    }

    /** How this process logs in at one server. */
    private final class Account {
        final ServerAddress server;
        final LoginState state;
        final LoginRenewal renewal;
        /** A guest's login serves only the sessions with its server, and is no part of the identity. */
        final boolean isGuest;
        /** Null if the application logs in itself. */
        volatile @Nullable Supplier<Secret> secret;

        Account(ServerAddress server, boolean isGuest) {
            this.server = server;
            this.isGuest = isGuest;
            this.state = new LoginState(logins, server);
            if (closed) {
                state.close();
            }
            this.renewal = new LoginRenewal("ibid-login-" + server, () -> current(server), left -> {
                if (!left.isZero()) { // otherwise the dialer logs in, with its own backoff
                    tryToRenew(this);
                }
            });
        }

        /** Call it without the lock: the supplier may read a file. */
        @Nullable
        Secret currentSecret() {
            Supplier<Secret> source = secret;
            return source == null ? null : source.get();
        }
    }

    /** @param onChange runs, without the lock, whenever the identity or a login may have changed */
    public Logins(LoginClient client, Runnable onChange) {
        this.client = client;
        this.onChange = onChange;
    }

    /** From now on logins are remembered there, and those of an earlier process are good again. */
    public void keepIn(LoginStore store) {
        logins.keepIn(store);
    }

    /** From now on the revocations that a login brings are stored there, before its certificate is used. */
    public void keepRevocationsIn(RevocationStore store) {
        client.keepRevocationsIn(store);
    }

    /**
     * Declares that the application logs in at this server itself.
     *
     * @param onLoginChanged called after each login, and when the server no longer accepts one
     */
    public void expect(ServerAddress server, Runnable onLoginChanged) {
        listener = onLoginChanged;
        update(() -> accountAt(server));
    }

    /**
     * From now on this device logs in at the server with this token, and renews the login at half its lifetime while it
     * dials the server.
     */
    public void use(ServerAddress server, String provider, String token) {
        use(server, () -> new Secret(provider, token));
    }

    /** As {@link #use(ServerAddress, String, String)}, with a token that may change: each login asks for it again. */
    public void use(ServerAddress server, Supplier<Secret> secret) {
        String provider = secret.get().provider();
        change(() -> {
            Account account = accountAt(server);
            account.secret = secret;
            account.state.setProvider(provider);
            adjustRenewals();
        });
    }

    /** As {@link #use}, but the login does not identify this device to other peers. */
    public void useAsGuest(ServerAddress server, String provider, String token) {
        update(() -> accounts.putIfAbsent(server, new Account(server, true)));
        use(server, provider, token);
    }

    /** These addresses are dialled now, and no others. */
    public void onDialling(Collection<String> addresses) {
        update(() -> {
            dialled = Set.copyOf(addresses);
            adjustRenewals();
        });
    }

    private void adjustRenewals() {
        for (Account account : accounts.values()) {
            if (!closed && account.secret != null && dialled.contains(account.server.toString())) {
                account.renewal.start();
            } else {
                account.renewal.stop();
            }
        }
    }

    /** The login that is valid now; null when there is none. */
    public @Nullable Login current(ServerAddress server) {
        return logins.valid(server.toString());
    }

    boolean isLoggingIn(ServerAddress server) {
        return locked(() -> accountAt(server).state.isLoggingIn());
    }

    /** Discards the login and the token. A login that is in flight is discarded. */
    public void forget(ServerAddress server) {
        change(() -> {
            Account before = accountAt(server);
            before.state.logOut();
            before.renewal.stop();
            accounts.put(server, new Account(server, before.isGuest));
        });
    }

    /**
     * The server does not accept the credential, although it has not expired; see {@link Login#refused}. Does not
     * block.
     */
    public void refused(ServerAddress server, String credential) {
        Platform.current()
                .startIo(
                        "ibid-login-refused",
                        () -> change(() -> accountAt(server).state.recordRefusal(credential)));
    }

    /** Nobody waits for a login any more. */
    public void close() {
        update(() -> {
            closed = true;
            accounts.values().forEach(account -> account.state.close());
            adjustRenewals();
        });
    }

    /** The certificate is that of the first server with a valid one, or else the first that has expired. */
    public Identity identity() {
        return locked(() -> {
            List<Account> own = ownAccounts();
            if (own.isEmpty()) {
                return Identity.ANONYMOUS;
            }
            Identity.Mode mode = own.stream().anyMatch(account -> account.state.requiresCredentials())
                    ? Identity.Mode.CERTIFIED
                    : Identity.Mode.DEVELOPMENT;
            PeerCredential expired = null;
            for (Account account : own) {
                Login login = account.state.identifying(mode == Identity.Mode.CERTIFIED);
                if (login == null) {
                    continue;
                }
                if (login.isValid()) {
                    return new Identity(mode, login.peerCredential(), true);
                }
                expired = expired == null ? login.peerCredential() : expired;
            }
            return new Identity(mode, expired, false);
        });
    }

    /**
     * Whether the application logs in at this URL itself, or a login there has brought a certificate. Small peers issue
     * none.
     */
    public boolean isKnownServer(ServerAddress url) {
        Login last = logins.get(url.toString());
        return (last != null && last.peerCredential() != null)
                || locked(() -> ownAccounts().stream()
                        .anyMatch(account -> account.server.equals(url) && account.secret == null));
    }

    public boolean hasServerBesides(ServerAddress url) {
        return locked(() -> ownAccounts().stream().anyMatch(account -> !account.server.equals(url)));
    }

    private List<Account> ownAccounts() {
        return accounts.values().stream().filter(account -> !account.isGuest).toList();
    }

    /** Waits for a while if a connection depends on a login that has neither succeeded nor failed yet. */
    public void awaitFirstLogin(boolean isLoopback) throws IOException {
        long leftNs = TimeUnit.MILLISECONDS.toNanos(LOGIN_WAIT_MS.value());
        lock.lock();
        try {
            while (!closed
                    && !identity().allowsPlainTcp(isLoopback)
                    && ownAccounts().stream()
                            .allMatch(account -> !account.state.hasFailed() && current(account.server) == null)
                    && !LOGIN_WAIT_MS.observe(leftNs <= 0)) {
                leftNs = changed.awaitNanos(leftNs);
            }
        } catch (InterruptedException e) {
            throw interrupted(e);
        } finally {
            lock.unlock();
        }
    }

    /**
     * Waits as {@link LoginState#keepsDialWaiting} says, or until there is a token to log in with.
     *
     * @return why there is no login, in case there is none
     */
    private ConnectionFailure await(ServerAddress server) throws IOException {
        long leftNs = TimeUnit.MILLISECONDS.toNanos(LOGIN_WAIT_MS.value());
        lock.lock();
        try {
            Account account = accountAt(server);
            while (account.secret == null && account.state.keepsDialWaiting(LOGIN_WAIT_MS.observe(leftNs <= 0))) {
                if (leftNs > 0) {
                    leftNs = changed.awaitNanos(leftNs);
                } else {
                    changed.await();
                }
                account = accountAt(server);
            }
            return account.state.reportFailure();
        } catch (InterruptedException e) {
            throw interrupted(e);
        } finally {
            lock.unlock();
        }
    }

    private static IOException interrupted(InterruptedException cause) {
        Thread.currentThread().interrupt();
        return new IOException("interrupted while waiting for a login", cause);
    }

    /**
     * The credential for a session's handshake; waits for a while when nobody has logged in yet. A saved login that was
     * made with another token serves only as long as the present token does not get one.
     */
    public String credential(ServerAddress server) throws IOException {
        ConnectionFailure failure = await(server);
        Account account = locked(() -> accountAt(server));
        Secret secret = account.currentSecret();
        Login login = current(server);
        if (secret != null && login == null) {
            return login(server, secret.provider(), secret.token()).credential();
        }
        if (secret != null
                && login != null
                && !login.secretHash().equals(client.hash(secret.provider(), secret.token()))) {
            tryToRenew(account);
            login = current(server);
        }
        if (login == null) {
            throw new ConnectionException(failure);
        }
        return login.credential();
    }

    private void tryToRenew(Account account) {
        Secret secret = account.currentSecret();
        try {
            if (secret != null) {
                login(account.server, secret.provider(), secret.token());
            }
        } catch (IOException | IbidException failed) {
            log.debug("the renewal at {} will be retried: {}", account.server, failed.getMessage());
        }
    }

    /**
     * Logs in. The dialer of this server reports a failure too, so that it is logged also when the application ignores
     * it.
     *
     * @throws LoginRejectedException when the server rejects the token; its reason is in the message
     * @throws IOException when the server is not reached, cannot reach its provider, or does not speak this protocol;
     *     the message names the cause
     */
    public Login login(ServerAddress server, String provider, String token) throws IOException {
        Account account = locked(() -> accountAt(server));
        Optional<String> userAtStart = locked(() -> Optional.ofNullable(account.state.user()));
        change(() -> account.state.beginAttempt(provider));
        try {
            Login login = client.login(server, provider, token, authority -> obeys(account, authority));
            change(() -> account.state.recordSuccess(login, userAtStart.orElse(null)));
            return login;
        } catch (IbidException refused) {
            update(() -> recordFailure(account, NetworkErrors.classify(refused)));
            throw refused;
        } catch (IOException failed) {
            ConnectionFailure cause = NetworkErrors.classify(failed);
            log.debug("login at {} failed: {}", server, failed.toString());
            update(() -> recordFailure(account, cause));
            throw new ConnectionException(cause);
        } finally {
            update(account.state::endAttempt);
        }
    }

    /** A device obeys the revocations of the authority that identifies it, and not those of a further server. */
    private boolean obeys(Account account, PeerKey authority) {
        Identity identity = identity();
        PeerCredential present = identity.isValid() ? identity.credential() : null;
        return !account.isGuest
                && (present == null
                        || present.authorityKeys().contains(authority)
                        || !hasServerBesides(account.server));
    }

    private static void recordFailure(Account account, ConnectionFailure cause) {
        account.state.recordFailure(cause, Thread.currentThread().isInterrupted());
    }

    private Account accountAt(ServerAddress server) {
        return accounts.computeIfAbsent(server, none -> new Account(server, false));
    }

    /** As {@link #update}, for a change that may affect a login or the identity. */
    private void change(Runnable change) {
        update(() -> {
            change.run();
            accounts.values().forEach(account -> account.renewal.onLoginChanged());
        });
        onChange.run();
        listener.run();
    }

    /** Changes the guarded state and wakes the connections that wait for a login. */
    private void update(Runnable change) {
        lock.lock();
        try {
            change.run();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private <T> T locked(Supplier<T> read) {
        lock.lock();
        try {
            return read.get();
        } finally {
            lock.unlock();
        }
    }
}
