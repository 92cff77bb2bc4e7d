package io.ibid.core.database;

import io.ibid.core.auth.HeldSets;
import io.ibid.core.auth.Login;
import io.ibid.core.auth.LoginSets;
import io.ibid.core.auth.Permissions;
import io.ibid.core.auth.SetMembers;
import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import io.ibid.core.error.RetriedOnFullHeap;
import io.ibid.core.store.image.Image;
import io.ibid.core.store.image.LoginTable;
import io.ibid.core.store.image.SetTable;
import io.ibid.core.sync.SyncEngine;
import io.ibid.core.sync.peer.OwnSets;
import java.util.List;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * Derives this peer's full rights from its logins and from the server's updates of its sets. Sessions and statements get them
 * at once, and the store through {@link LoginChanges}. Loop only, except for {@link #isLoggedOut}.
 */
final class OwnRights implements OwnSets {
    private static final Logger log = Logs.of(OwnRights.class);

    private final SyncEngine sync;
    private final LoginChanges logins;

    /** Runs when {@code may_write} may have other results. */
    private final Runnable onChanged;

    /** The user who has logged in last, also before a logout or a restart; null if there is none, or it is uncertain. */
    private @Nullable String userId;

    /** That user's sets; null if the login has none, or rows of them are lost. */
    private @Nullable UserSets sets;

    /** The values that are left of that user's damaged sets, until the next login. */
    private SetMembers salvaged = SetMembers.EMPTY;

    /** The sets of the present login's credential. Invariant: if this is not null, neither is {@link #sets}. */
    private @Nullable LoginSets credential;

    /** The latest time in any credential of that user in this process. A restart may find each of them as the saved login. */
    private long latestCredentialMs;

    private boolean isFollowed;
    private volatile Phase phase = Phase.BEFORE_FIRST_LOGIN;

    private enum Phase {
        BEFORE_FIRST_LOGIN,
        /** The store's user has not logged out, but this process has not got the saved login, which may be gone. */
        REOPENED,
        /** As {@link #REOPENED}, but the saved login exists. It takes effect only if the app still names its server. */
        REOPENED_WITH_LOGIN,
        LOGGED_IN,
        /** Lasts until the next login has taken effect, since the former user's documents are visible until then. */
        LOGGED_OUT
    }

    /** Reads the stored sets. Blocks; called before the loop runs. */
    OwnRights(Image opened, SyncEngine sync, LoginChanges logins, Runnable onChanged) {
        this.sync = sync;
        this.logins = logins;
        this.onChanged = onChanged;
        try {
            load(opened);
        } catch (IbidException unreadable) {
            log.warn(
                    "Reading the last login's sets failed, so the server must send them again: {}",
                    unreadable.getMessage());
        }
    }

    private void load(Image image) {
        LoginTable.User user = LoginTable.present(image);
        if (user == null) {
            return;
        }
        phase = user.loggedOutAt() == LoginTable.LOGGED_IN ? Phase.REOPENED : Phase.LOGGED_OUT;
        if (LoginTable.isPresent(image, user.id())) {
            userId = user.id();
            SetTable.State state = SetTable.state(image);
            if (state != null) {
                sets = new UserSets(LoginTable.presentPermissions(image), state);
            } else if (user.setRules() != null) {
                salvaged = SetTable.members(image, user.number()).members();
            }
        }
    }

    /** Returns whether the device has had a user, and no login is in effect. Any thread. */
    boolean isLoggedOut() {
        Phase now = phase;
        return now == Phase.REOPENED || now == Phase.LOGGED_OUT;
    }

    // ---- logins

    /** See {@link Database#onSavedLogin}. */
    void onSavedLogin(String user) {
        if (phase == Phase.REOPENED && user.equals(userId)) {
            phase = Phase.REOPENED_WITH_LOGIN;
        }
    }

    void setLogin(Login login) {
        LoginSets next = login.sets();
        if (login.equals(Login.NONE)) {
            phase = phase == Phase.BEFORE_FIRST_LOGIN ? phase : Phase.LOGGED_OUT;
        } else {
            boolean isReopened = phase == Phase.REOPENED || phase == Phase.REOPENED_WITH_LOGIN;
            if (isReopened && !login.grant().userId().equals(userId)) {
                phase = Phase.LOGGED_OUT;
            }
            sets = next == null ? null : setsFor(login.grant().userId(), next);
            long earlierMs = login.grant().userId().equals(userId) ? latestCredentialMs : 0;
            latestCredentialMs = next == null ? earlierMs : Math.max(earlierMs, next.evaluatedAtMs());
            salvaged = SetMembers.EMPTY;
            userId = login.grant().userId();
        }
        UserSets present = next == null ? null : sets;
        credential = null; // a session that ends in the next call must not adopt anything yet
        sync.setLogin(login, present == null ? login.grant().permissions() : present.permissions());
        credential = next;
        if (!login.equals(Login.NONE) && phase != Phase.LOGGED_OUT) {
            phase = Phase.LOGGED_IN;
        }
        logins.apply(login, present);
        adoptCredential();
        onChanged.run();
    }

    /** See {@link Database#setLogin(Login, Runnable, Consumer)}. */
    void awaitLogin(Runnable applied, Consumer<IbidException> failed) {
        logins.await(new LoginChanges.Caller(
                () -> {
                    onLoginApplied();
                    applied.run();
                },
                failed));
    }

    private void onLoginApplied() {
        if (phase == Phase.LOGGED_OUT && !sync.access().login().equals(Login.NONE)) {
            phase = Phase.LOGGED_IN;
            onChanged.run();
        }
    }

    private UserSets setsFor(String user, LoginSets login) {
        Permissions rules = login.permissions();
        if (!user.equals(userId)) {
            return new UserSets(rules, new SetTable.State(restart(SetMembers.EMPTY, login), List.of()));
        }
        if (sets != null && sets.permissions().toValue().equals(rules.toValue())) {
            return sets;
        }
        // The user's documents came under other rules, or by lost rows, so a truncated set may lack their values.
        SetMembers known = sets == null ? salvaged : sets.state().held().members();
        return new UserSets(rules, new SetTable.State(restart(known, login), login.truncated()));
    }

    /** Returns sets without an epoch, which have adopted the credential whatever its age. */
    private static HeldSets restart(SetMembers known, LoginSets login) {
        return new HeldSets(known, SetMembers.EMPTY, HeldSets.NO_EPOCH, Long.MIN_VALUE).adopt(login);
    }

    private void adoptCredential() {
        if (credential != null && !isFollowed && credential.evaluatedAtMs() > held().evaluatedAtMs()) {
            moveTo(held().adopt(credential), credential.truncated()::contains);
        }
    }

    // ---- sets

    @Override
    public HeldSets held() {
        return sets == null || credential == null ? HeldSets.NONE : sets.state().held();
    }

    @Override
    public void setFollowed(boolean isNowFollowed) {
        isFollowed = isNowFollowed;
        adoptCredential();
    }

    @Override
    public void update(HeldSets next) {
        // A server's clock may have gone back, and no credential that the device has had may pass for newer.
        long atMs = Math.max(next.evaluatedAtMs(), latestCredentialMs);
        moveTo(
                new HeldSets(next.members(), next.pending(), next.epoch(), atMs),
                set -> next.epoch() == HeldSets.NO_EPOCH);
    }

    private void moveTo(HeldSets next, Predicate<String> staysIncomplete) {
        if (sets == null || credential == null) {
            throw new AssertionError("sets have changed while no login has any");
        }
        UserSets present = sets;
        SetTable.State before = present.state();
        SetTable.State after = new SetTable.State(
                next, before.incomplete().stream().filter(staysIncomplete).toList());
        if (after.equals(before)) {
            return;
        }
        present.moveTo(after);
        announce(before.held().members(), present.permissions());
    }

    /** This must finish, because the next session would find no difference to repeat it for. */
    @RetriedOnFullHeap
    private void announce(SetMembers before, Permissions now) {
        logins.applySets(/* hasGained= */ !now.members().minus(before).isEmpty());
        if (!now.members().equals(before)) {
            sync.setOwnPermissions(now);
            onChanged.run();
        }
    }

    @Override
    public void whenApplied(Consumer<@Nullable Throwable> done) {
        logins.whenApplied(done);
    }

    @Override
    public boolean isApplied() {
        return logins.isApplied();
    }
}
