package io.ibid.peer.transport;

import static io.ibid.core.threshold.TransportThreshold.LOGIN_WAIT_MS;

import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.Condition;
import java.util.concurrent.locks.ReentrantLock;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * The logins of this device, by server. A login yields a credential that names the device and is sent in each session's handshake until it
 * expires. Any thread; blocks.
 */
public final class Logins {
    /** The provider of servers in development: one shared token for everybody. */
    public static final String DEVELOPMENT = "__playgroundProvider";

    private static final Logger log = Logs.of(Logins.class);

    private final LoginClient client;
    private final KeptLogins logins = new KeptLogins();
    private final Map<String, Secret> secrets = new ConcurrentHashMap<>();
    /** By server; guarded by the lock. */
    private final Map<String, Attempts> attempts = new HashMap<>();

    private volatile Runnable refusal = () -> {};
    private final ReentrantLock lock = new ReentrantLock();
    private final Condition changed = lock.newCondition();
    private boolean closed;

    /**
     * A login that the server has accepted.
     *
     * @param credential shown at the begin of sessions
     * @param lifeMs the whole time for which it was granted
     * @param expiresNs when it ends by {@link System#nanoTime}, which stops while the machine sleeps
     * @param expiresAtMs when it ends by the wall clock, which may be set back; the earlier of the two counts
     * @param userId who the server says the user is
     * @param clientInfo JSON of the server for the app; null: none
     */
    public record Login(
            String credential,
            long lifeMs,
            long expiresNs,
            long expiresAtMs,
            String userId,
            @Nullable String clientInfo) {

        static Login expiringIn(
                long leftMs, long lifeMs, String credential, String userId, @Nullable String clientInfo) {
            return new Login(
                    credential,
                    lifeMs,
                    System.nanoTime() + TimeUnit.MILLISECONDS.toNanos(leftMs),
                    System.currentTimeMillis() + leftMs,
                    userId,
                    clientInfo);
        }

        /** How long it is good for; 0 when it is over. */
        public Duration left() {
            long monotonicMs = TimeUnit.NANOSECONDS.toMillis(expiresNs - System.nanoTime());
            return Duration.ofMillis(Math.max(0, Math.min(monotonicMs, expiresAtMs - System.currentTimeMillis())));
        }

        /** How long it takes until half of its life is over; 0 when it is. */
        public Duration untilHalf() {
            return Duration.ofMillis(Math.max(0, left().toMillis() - lifeMs / 2));
        }

        public boolean isHalfOver() {
            return untilHalf().isZero();
        }

        /** Without the credential. */
        @Override
        public String toString() {
            return "Login[" + userId + ", " + left().toSeconds() + " s]";
        }
    }

    private record Secret(String provider, String token) {
        /** Without the token. */
        @Override
        public String toString() {
            return provider;
        }
    }

    /** What has become of the application's attempts to log in at one server. */
    private static final class Attempts {
        int running;
        /** Why the last attempt failed; null after a success. */
        @Nullable
        String failure;
        /** The failure that a dial has last passed on. */
        @Nullable
        String reported;

        boolean hasNewFailure() {
            return failure != null && !failure.equals(reported);
        }
    }

    Logins(LoginClient client) {
        this.client = client;
    }

    /** From now on logins are remembered there, and those of an earlier process are good again. */
    public void keepIn(LoginStore store) {
        logins.keepIn(store);
    }

    /** Calls back when a server does not accept a login that should be good. */
    public void whenRefused(Runnable listener) {
        refusal = listener;
    }

    /** The server does not accept the login, whatever it has promised: somebody has to log in again. Does not block. */
    void refused(ServerAddress server, byte[] credential) {
        Thread.ofVirtual().name("ibid-login-refused").start(() -> {
            Login login = logins.get(server.toString());
            if (login != null && login.credential().equals(new String(credential, StandardCharsets.US_ASCII))) {
                logins.remove(server.toString());
                refusal.run();
            }
        });
    }

    /** From now on a session with this server begins with a login by this token, whenever the last one has ended. */
    public void use(ServerAddress server, String provider, String token) {
        secrets.put(server.toString(), new Secret(provider, token));
        update(() -> {});
    }

    /** The login that is valid now; null when there is none. */
    public @Nullable Login current(ServerAddress server) {
        Login login = logins.get(server.toString());
        return login == null || login.left().isZero() ? null : login;
    }

    /** Forgets the login and the token. */
    public void forget(ServerAddress server) {
        logins.remove(server.toString());
        secrets.remove(server.toString());
        update(() -> attemptsAt(server).failure = null);
    }

    /** Nobody waits for a login any more. */
    void close() {
        update(() -> closed = true);
    }

    /** Changes the guarded state and wakes the dials that wait for a login. */
    private void update(Runnable change) {
        lock.lock();
        try {
            change.run();
            changed.signalAll();
        } finally {
            lock.unlock();
        }
    }

    private Attempts attemptsAt(ServerAddress server) {
        return attempts.computeIfAbsent(server.toString(), none -> new Attempts());
    }

    /**
     * Waits until there is a login or a token to get one with, until the application's login fails for a new cause, or until the application
     * has had enough time to begin one.
     *
     * @return why there is no login, in case there is none
     */
    private String await(ServerAddress server) throws IOException {
        long leftNs = TimeUnit.MILLISECONDS.toNanos(LOGIN_WAIT_MS.value());
        lock.lock();
        try {
            Attempts tried = attemptsAt(server);
            while (!closed
                    && current(server) == null
                    && !secrets.containsKey(server.toString())
                    && !tried.hasNewFailure()) {
                if (!LOGIN_WAIT_MS.observe(leftNs <= 0)) {
                    leftNs = changed.awaitNanos(leftNs);
                } else if (tried.running > 0 && tried.failure == null) {
                    changed.await();
                } else {
                    break;
                }
            }
            tried.reported = tried.failure;
            return Objects.requireNonNullElse(tried.failure, "not logged in to this server");
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IOException("interrupted while waiting for a login", e);
        } finally {
            lock.unlock();
        }
    }

    /** The credential for a session's handshake; waits for a while when nobody has logged in yet. */
    byte[] credential(ServerAddress server) throws IOException {
        String failure = await(server);
        Login login = current(server);
        Secret secret = secrets.get(server.toString());
        if (login == null && secret != null) {
            login = login(server, secret.provider(), secret.token());
        }
        if (login == null) {
            throw new IOException(failure);
        }
        return login.credential().getBytes(StandardCharsets.US_ASCII);
    }

    /**
     * Logs in. The dialer of this server reports a failure too, so that it is logged also when the application ignores it.
     *
     * @throws IbidException {@code authentication/failed-to-authenticate} when the server refuses; its text is in the message
     * @throws IOException when the server is not reached or does not speak this protocol; the message names the cause
     */
    public Login login(ServerAddress server, String provider, String token) throws IOException {
        update(() -> attemptsAt(server).running++);
        try {
            Login login = client.login(server, provider, token);
            logins.put(server.toString(), login);
            update(() -> {
                attemptsAt(server).failure = null;
                attemptsAt(server).reported = null;
            });
            return login;
        } catch (IbidException refused) {
            update(() -> recordRefusal(server, String.valueOf(refused.getMessage())));
            throw refused;
        } catch (IOException failed) {
            String cause = NetworkErrors.describe(failed);
            log.debug("login at {} failed: {}", server, failed.toString());
            update(() -> attemptsAt(server).failure = cause);
            throw new IOException(cause);
        } finally {
            update(() -> attemptsAt(server).running--);
        }
    }

    /** While an earlier login is valid no dial fails, so a refused renewal is logged here. */
    private void recordRefusal(ServerAddress server, String cause) {
        Attempts tried = attemptsAt(server);
        if (current(server) != null && !cause.equals(tried.failure)) {
            log.warn("cannot renew the login at {}: {}; sync ends when the current login expires", server, cause);
        }
        tried.failure = cause;
    }
}
