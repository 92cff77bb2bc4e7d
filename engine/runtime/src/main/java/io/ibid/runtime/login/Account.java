package io.ibid.runtime.login;

import static io.ibid.core.threshold.TransportThreshold.LOGIN_WAIT_MS;

import io.ibid.core.env.ConnectionFailure;
import io.ibid.core.env.Logs;
import io.ibid.core.env.PeerKey;
import io.ibid.core.env.Timers;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.LoginOutcome.Accepted;
import io.ibid.runtime.login.LoginOutcome.Failed;
import io.ibid.runtime.login.Logins.Secret;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.concurrent.Executor;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * This device at one server: its login, the attempts to get one, its renewal, and the dials that wait for it. Either
 * the application logs in, or the account has a secret and logs in by itself. Loop only.
 */
final class Account {
    private static final Logger log = Logs.of(Account.class);

    private final LoginContext context;
    private final KeptLogins kept;
    private final ServerAddress server;

    /** Whether an authority's revocations bind the device. Null for a guest, whose login does not identify it. */
    private final @Nullable Predicate<PeerKey> isObeyed;

    private final Runnable onChanged;
    private final Executor whenApplied;
    private final Renewal renewal;
    private final ExpirationHandlers handlers;
    private final UserSwitch userSwitch;
    private final LoginTokenExchange exchange;
    private final CredentialRefresh refresh;
    private final List<Attempt> attempts = new ArrayList<>();
    private final List<TokenRequest> requests = new ArrayList<>();
    private boolean isDialled;

    /** Whether a rejection is being saved. The application learns of it afterwards, since a restart would undo it. */
    private boolean isSavingRejection;

    /** Null if the application logs in itself. The supplier may block. */
    private @Nullable Supplier<Secret> secret;

    /** The provider that was named last; null until there is one. */
    private @Nullable String provider;

    /** Why the last attempt failed; null after a success. */
    private @Nullable ConnectionFailure failure;

    /** The last failure that was reported to a dial. */
    private @Nullable ConnectionFailure reported;

    /**
     * @param onChanged must pass the present login to the database, and then call {@link #resume}
     * @param whenApplied runs a task once the database has applied the present login, or has failed to
     */
    Account(
            LoginContext context,
            KeptLogins kept,
            ServerAddress server,
            @Nullable Predicate<PeerKey> isObeyed,
            Runnable onChanged,
            Executor whenApplied) {
        this.context = context;
        this.kept = kept;
        this.server = server;
        this.isObeyed = isObeyed;
        this.onChanged = onChanged;
        this.whenApplied = whenApplied;
        this.renewal = new Renewal(context.timers(), this::current, this::renew);
        this.handlers =
                new ExpirationHandlers(context.timers(), this::current, () -> !attempts.isEmpty(), renewal::endPause);
        this.userSwitch = new UserSwitch(context, kept, server.toString(), this::enter);
        LoginTokenExchange.Attempts exchanges =
                (former, done) -> new LoginAttempt(context, server, former, isObeyed, done);
        this.exchange = new LoginTokenExchange(context, exchanges, this::onExchanged);
        this.refresh = new CredentialRefresh(context, exchanges, this::current, this::onRefreshed);
    }

    Renewal renewal() {
        return renewal;
    }

    ExpirationHandlers handlers() {
        return handlers;
    }

    UserSwitch userSwitch() {
        return userSwitch;
    }

    /** Returns the last login, even if it has expired; null before the first one and after a logout. */
    private @Nullable ServerLogin last() {
        return kept.all().get(server.toString());
    }

    private @Nullable ServerLogin current() {
        ServerLogin login = last();
        return login != null && login.isValid() ? login : null;
    }

    private @Nullable String user() {
        ServerLogin login = last();
        return login == null ? null : login.userId();
    }

    /** Returns what other threads may know of this account; null for a guest. */
    LoginView.@Nullable OwnServer describe() {
        return isObeyed == null
                ? null
                : new LoginView.OwnServer(
                        server, last(), requiresCredentials(), secret != null, failure != null, isSavingRejection);
    }

    /** A server is assumed to have a provider, until a login or a named provider shows that it is for development. */
    private boolean requiresCredentials() {
        ServerLogin login = last();
        if (login != null && login.requiresCredentials()) {
            return true;
        }
        return provider == null ? login == null : !provider.equals(Logins.DEVELOPMENT);
    }

    void use(String provider, Supplier<Secret> secret) {
        this.provider = provider;
        this.secret = secret;
        onChanged.run();
    }

    /** Logins are renewed only while the server is dialled. */
    void setDialled(boolean isDialledNow) {
        if (isDialled == isDialledNow) {
            return;
        }
        isDialled = isDialledNow;
        if (isDialled) {
            renewal.start();
        } else {
            renewal.stop();
            handlers.abandon();
            failRequests();
        }
    }

    /** See {@link Logins#restartAfterFullHeap}. */
    void restart(Failed cause) {
        exchange.cancel();
        refresh.restart();
        renewal.stop();
        handlers.abandon();
        for (Attempt attempt : List.copyOf(attempts)) {
            attempts.remove(attempt);
            attempt.run.end(cause);
        }
        if (isDialled) {
            renewal.start();
        }
    }

    /** Lets the waiting dials and the renewal react to a change of the login, once the database is notified. */
    void resume() {
        List.copyOf(requests).forEach(TokenRequest::resume);
        if (!isSavingRejection) {
            renewal.onLoginChanged();
        }
    }

    // ---- logging in and out

    /** See {@link Logins#logIn}. */
    Runnable logIn(Secret with, @Nullable String renewedUser, Consumer<LoginOutcome> done) {
        Attempt attempt = new Attempt(with, renewedUser == null ? user() : renewedUser, done);
        provider = with.provider();
        attempts.add(attempt);
        attempt.run.start();
        onChanged.run();
        return attempt::discard;
    }

    /** An attempt in flight. */
    private final class Attempt {
        private final LoginAttempt run;
        private final @Nullable String userAtStart;
        private final boolean isOfHandler = handlers.isCalling();
        private final Consumer<LoginOutcome> done;

        Attempt(Secret with, @Nullable String userAtStart, Consumer<LoginOutcome> done) {
            this.run = new LoginAttempt(context, server, with, isObeyed, this::onEnded);
            this.userAtStart = userAtStart;
            this.done = done;
        }

        void discard() {
            attempts.remove(this);
            run.end(Failed.discarded());
        }

        private void onEnded(LoginOutcome outcome) {
            if (!attempts.remove(this)) {
                done.accept(outcome); // a discarded attempt changes nothing
                return;
            }
            LoginOutcome result = outcome instanceof Accepted accepted ? checkUser(accepted) : outcome;
            switch (result) {
                case Accepted accepted -> {
                    forgetExpired();
                    List<PeerKey> listed = accepted.login().authorityKeys();
                    recordSuccess(accepted.login(), authority -> !listed.contains(authority));
                }
                case Failed failed -> recordFailure(failed.cause());
            }
            try {
                onChanged.run();
            } finally { // the loop survives a failed read of the store, and the caller must not wait for ever
                kept.whenSaved(() -> done.accept(result));
            }
        }

        /** After a switch, a handler that still has the former user's token must not bring that user back. */
        private LoginOutcome checkUser(Accepted accepted) {
            String next = accepted.login().userId();
            String present = user();
            if (next.equals(present)) {
                return accepted;
            }
            if (next.equals(userAtStart)) {
                return discarded("the user has changed meanwhile");
            }
            if (isOfHandler && present != null && kept.findRemembered(server.toString(), present) != null) {
                return discarded("the expiration handler was to renew the login of " + present
                        + ", but the token is of " + next + "; call lock before another user logs in");
            }
            return accepted;
        }

        private static Failed discarded(String cause) {
            return Failed.of(
                    new IbidException(ErrorCode.AUTHENTICATION_FAILED, "the login was discarded, because " + cause));
        }
    }

    /** Makes a remembered login the present one, by the usual change of user. */
    private void enter(ServerLogin login) {
        List.copyOf(attempts).forEach(Attempt::discard);
        provider = null;
        recordSuccess(login, authority -> false);
        handlers.onSwitched();
        onChanged.run();
    }

    /** An absent user's expired login stays until a server is reached, because a wrong clock may yet be corrected. */
    private void forgetExpired() {
        String present = user();
        kept.forget(each -> each.server().equals(server.toString())
                && !each.login().isValid()
                && !each.login().userId().equals(present));
    }

    private void recordSuccess(ServerLogin login, Predicate<PeerKey> isRetired) {
        exchange.cancel();
        refresh.restart();
        kept.put(server.toString(), login, isRetired);
        failure = null;
        reported = null;
    }

    /** No dial fails while an earlier login is valid, so no dialer would log a failed renewal. */
    private void recordFailure(ConnectionFailure cause) {
        log.debug("Logging in at {} failed: {}", server, cause.text());
        if (current() != null && !cause.equals(failure) && (secret == null || isDialled)) {
            log.warn(
                    "cannot renew the login at {}: {}; sync ends when the current login expires", server, cause.text());
        }
        failure = cause;
    }

    private void renew(Duration left, Runnable done) {
        if (secret == null) {
            handlers.call(left, done);
        } else if (left.isZero()) {
            done.run(); // the dialer logs in, with its own backoff
        } else {
            withSecret(with -> logIn(with, null, outcome -> done.run()), failed -> done.run());
        }
    }

    /** Reads the secret off the loop. That fails if the supplier throws, or if a logout overtakes it. */
    private void withSecret(Consumer<Secret> next, Consumer<ConnectionFailure> failed) {
        Supplier<Secret> source = Objects.requireNonNull(secret);
        List<Secret> read = new ArrayList<>(1);
        context.host().offload().run(() -> read.add(source.get()), thrown -> {
            if (secret == null) {
                failed.accept(Failed.discarded().cause());
            } else if (!source.equals(secret)) {
                withSecret(next, failed); // the result may be the former user's secret
            } else if (thrown != null) {
                ConnectionFailure cause =
                        Failed.of(LoginAttempt.asError(thrown)).cause();
                recordFailure(cause);
                failed.accept(cause);
            } else {
                next.accept(read.getFirst());
            }
        });
    }

    /** See {@link Logins#onRejected}. */
    void onRejected(String token) {
        ServerLogin login = current();
        if (login != null && login.credential().equals(token)) {
            exchange.cancel();
            refresh.cancel();
            continueWith(login.rejected());
            isSavingRejection = true;
            kept.whenSaved(() -> {
                isSavingRejection = false;
                onChanged.run();
            });
            onChanged.run();
        }
    }

    /** See {@link Logins#onOutdated}. */
    void onOutdated(String token) {
        exchange.onOutdated(token);
    }

    private void onExchanged(LoginOutcome outcome) {
        switch (outcome) {
            case Accepted accepted -> keep(accepted.login());
            case Failed failed -> List.copyOf(requests).forEach(request -> request.fail(failed.cause()));
        }
    }

    /** See {@link Logins#refreshCredential}. */
    void refreshCredential() {
        if (isDialled) {
            refresh.request();
        }
    }

    private void onRefreshed(LoginOutcome outcome) {
        switch (outcome) {
            case Accepted accepted -> keep(accepted.login());
            case Failed failed ->
                log.info(
                        "cannot update the credential for neighbours at {}, and will retry: {}",
                        server,
                        failed.cause().text());
        }
    }

    private void keep(ServerLogin exchanged) {
        continueWith(exchanged);
        onChanged.run();
    }

    /** Replaces the login with a later form of it. That may lack a newer CA, so only a CA that it drops is retired. */
    private void continueWith(ServerLogin next) {
        ServerLogin former = last();
        List<PeerKey> dropped = new ArrayList<>(former == null ? List.of() : former.authorityKeys());
        dropped.removeAll(next.authorityKeys());
        kept.put(server.toString(), next, dropped::contains);
    }

    void leave(Departure departure) {
        refresh.cancel();
        exchange.cancel();
        kept.remove(server.toString(), departure);
        secret = null;
        provider = null;
        failure = null;
        reported = null;
        List.copyOf(attempts).forEach(Attempt::discard);
        onChanged.run();
    }

    void close() {
        secret = null;
        setDialled(false);
        failRequests();
        List.copyOf(attempts).forEach(Attempt::discard);
    }

    // ---- dials

    /** See {@link Logins#awaitToken}. */
    void awaitToken(Consumer<String> done, Consumer<ConnectionFailure> failed) {
        refresh.cancel(); // a new token would end the handshake, and the new session requests its own
        TokenRequest request = new TokenRequest(done, failed);
        requests.add(request);
        context.loop().execute(request::resume);
    }

    private void failRequests() {
        refresh.cancel();
        exchange.cancel();
        List.copyOf(requests).forEach(request -> request.fail(Logins.NOT_LOGGED_IN));
    }

    /** A dial that waits for a token. It has ended once it has left {@link #requests}. */
    private final class TokenRequest {
        private enum Phase {
            /** The application has time to begin a login. */
            WAITING,
            /** The time to begin a login is over, and the dial waits only for a first attempt that is in flight. */
            LATE,
            /** The account's secret is being read or used. */
            LOGGING_IN,
            /** The dial waits for the {@link LoginTokenExchange}. */
            EXCHANGING
        }

        private final Consumer<String> done;
        private final Consumer<ConnectionFailure> failed;
        private final Timers.Timer timer = context.timers().after(LOGIN_WAIT_MS.startTimer(), this::onLate);
        private Phase phase = Phase.WAITING;

        TokenRequest(Consumer<String> done, Consumer<ConnectionFailure> failed) {
            this.done = done;
            this.failed = failed;
        }

        private void onLate() {
            if (phase == Phase.WAITING) {
                LOGIN_WAIT_MS.expired();
                phase = Phase.LATE;
                resume();
            }
        }

        void resume() {
            if (phase == Phase.LOGGING_IN || !requests.contains(this)) {
                return;
            }
            if (phase == Phase.EXCHANGING) {
                // An earlier session could offer documents that the new login is about to evict.
                whenApplied.execute(this::finish);
            } else if (secret != null) {
                phase = Phase.LOGGING_IN;
                withSecret(this::logInIfNeeded, this::fail);
            } else if (!keepsWaiting()) {
                finish();
            }
        }

        /** A dial ends early if an attempt has failed for a cause that no dial has reported yet. */
        private boolean keepsWaiting() {
            if (current() != null || (failure != null && !failure.equals(reported))) {
                return false;
            }
            return phase == Phase.WAITING || (!attempts.isEmpty() && failure == null);
        }

        /**
         * Logs in if necessary. A saved login that was made with another secret is used only while the present secret
         * yields no login.
         */
        private void logInIfNeeded(Secret with) {
            ServerLogin login = current();
            if (login != null && login.secretHash().equals(context.protocol().hash(with))) {
                finish();
            } else if (requests.contains(this)) {
                logIn(with, null, this::onLoginEnded);
            }
        }

        /** A new login is shown even if it has expired at once, so that the server's rejection names the cause. */
        private void onLoginEnded(LoginOutcome outcome) {
            if (!(outcome instanceof Accepted accepted) || !accepted.login().equals(last())) {
                finish();
            } else if (tryEnd()) {
                done.accept(accepted.login().credential());
            }
        }

        private void finish() {
            ServerLogin login = current();
            if (login == null) {
                reported = failure;
                fail(Objects.requireNonNullElse(failure, Logins.NOT_LOGGED_IN));
            } else if (exchange.isNeededBy(login) && requests.contains(this)) {
                phase = Phase.EXCHANGING;
                exchange.start(login);
            } else if (tryEnd()) {
                done.accept(login.credential());
            }
        }

        void fail(ConnectionFailure cause) {
            if (tryEnd()) {
                failed.accept(cause);
            }
        }

        private boolean tryEnd() {
            timer.cancel();
            return requests.remove(this);
        }
    }
}
