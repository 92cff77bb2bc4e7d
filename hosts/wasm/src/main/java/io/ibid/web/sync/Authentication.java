package io.ibid.web.sync;

import io.ibid.core.database.Database;
import io.ibid.core.env.Timers.Timer;
import io.ibid.core.error.IbidException;
import io.ibid.core.revocation.Revocations;
import io.ibid.core.value.Value;
import io.ibid.peer.transport.login.KeptLogins;
import io.ibid.peer.transport.login.Login;
import io.ibid.peer.transport.login.LoginState;
import io.ibid.peer.transport.login.RenewalSchedule;
import io.ibid.runtime.calls.Call;
import io.ibid.runtime.calls.Calls;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.LoginCredential;
import io.ibid.runtime.login.LoginRejectedException;
import io.ibid.runtime.sync.PublishedLogin;
import io.ibid.web.engine.Loop;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The user of a database that has a server: the calls {@code auth.*}, and the login that the core enforces. All pages
 * share one user.
 */
final class Authentication implements Account.User {
    private final Loop loop;
    private final Database database;
    private final Account account;
    private final LastLogout lastLogout;
    private final ExpirationHandlers handlers;
    private final List<Call> statusWatches = new ArrayList<>();
    private final PublishedLogin kept;
    private PublishedLogin published = PublishedLogin.none();
    private Value shownStatus = Value.NULL;
    private Timer expiryCheck = () -> {};

    Authentication(
            ServerClient client, Database database, KeptLogins logins, LastLogout lastLogout, ServerAddress server) {
        this.loop = client.loop;
        this.database = database;
        this.lastLogout = lastLogout;
        this.account = new Account(client, logins, server, this);
        this.handlers = new ExpirationHandlers(loop, account::state, account::retryLogin);
        database.sync().deliveries().expectServer();
        onLoginChanged();
        this.kept = published;
    }

    void register(Calls calls) {
        calls.register("auth.login", this::logInFor);
        calls.register("auth.handler", handlers::add);
        calls.register("auth.handled", handlers::onHandled);
        calls.register("auth.status", this::watchStatus);
    }

    void whenKeptLoginApplies(Runnable task) {
        kept.whenDecided(task);
    }

    Account account() {
        return account;
    }

    /**
     * A watch with one event, because a page that closes waits for its requests, and a server may take long to respond.
     */
    private void logInFor(Call call) {
        if (lastLogout.voids(call)) {
            reply(call, null, LoginState.discarded());
            return;
        }
        String userAtStart = call.arguments().get("renews") instanceof Value.Text(String user)
                ? user
                : account.state().user();
        account.logIn(call.text("provider"), call.text("token"), userAtStart, outcome -> {
            switch (outcome) {
                case LoginAttempt.Accepted accepted -> {
                    handlers.prefer(call.client());
                    PublishedLogin login = published;
                    login.whenDecided(() -> reply(call, accepted.login().clientInfo(), login.failure()));
                }
                case LoginAttempt.Failed failed ->
                    reply(
                            call,
                            failed.error() instanceof LoginRejectedException rejected ? rejected.clientInfo() : null,
                            failed.error());
            }
        });
    }

    private static void reply(Call call, @Nullable String clientInfo, @Nullable IbidException error) {
        call.emit(Value.Struct.EMPTY
                .with("clientInfo", clientInfo == null ? Value.NULL : Value.of(clientInfo))
                .with("isRejected", Value.of(error instanceof LoginRejectedException))
                .with("error", error == null ? Value.NULL : Calls.describe(error)));
    }

    /** Later writes belong to the next user. */
    void logOut(Call call) {
        handlers.clear();
        account.logOut();
        lastLogout.record(call);
        refreshStatus();
    }

    @Override
    public void logIn(Duration left, Runnable done) {
        handlers.ask(left, done);
    }

    @Override
    public Revocations revocations() {
        return database.revocations();
    }

    @Override
    public void onLoginChanged() {
        PublishedLogin next = published.next(credential());
        if (next != null) {
            published = next;
            next.applyTo(database);
            next.whenDecided(this::refreshStatus);
        }
        refreshStatus();
    }

    /** The newest one, even if it has expired: its permissions still bind the device. */
    private @Nullable LoginCredential credential() {
        Login login = account.state().identifying(account.state().requiresCredentials());
        return login == null ? null : login.certified();
    }

    private void watchStatus(Call call) {
        refreshStatus();
        statusWatches.add(call);
        call.onCancel(() -> statusWatches.remove(call));
        call.emit(shownStatus);
    }

    /** A valid login is checked periodically too: the machine may sleep, or a full storage may recover. */
    private void refreshStatus() {
        Login login = account.state().current();
        String userId = login == null ? null : published.userInEffect(login.userId(), credential());
        Value status = Value.Struct.EMPTY
                .with("userID", userId == null ? Value.NULL : Value.of(userId))
                .with("logoutMs", Value.of(lastLogout.atMs()));
        if (!status.equals(shownStatus)) {
            shownStatus = status;
            statusWatches.forEach(call -> call.emit(status));
        }
        expiryCheck.cancel();
        if (login != null) {
            expiryCheck =
                    loop.after(Math.min(login.left().toMillis() + 1, RenewalSchedule.INTERVAL_MS), this::refreshStatus);
        }
    }
}
