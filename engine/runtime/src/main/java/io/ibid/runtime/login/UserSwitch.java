package io.ibid.runtime.login;

import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.platform.Hex;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Remembers logins at one server under their users' secrets, and releases one for the right secret. The caller runs one
 * operation at a time, and each passes its failure or null to {@code done}. Loop only.
 */
final class UserSwitch {
    private static final int SALT_BYTES = 16;

    private final LoginContext context;
    private final KeptLogins kept;
    private final String server;

    /** Makes a released login the present one. */
    private final Consumer<ServerLogin> enter;

    UserSwitch(LoginContext context, KeptLogins kept, String server, Consumer<ServerLogin> enter) {
        this.context = context;
        this.kept = kept;
        this.server = server;
        this.enter = enter;
    }

    /** See {@link Logins#remember}. */
    void remember(String secret, @Nullable String expectedUser, Consumer<@Nullable Throwable> done) {
        ServerLogin login = kept.all().get(server);
        if (secret.isEmpty()) {
            done.accept(new IbidException(ErrorCode.VALIDATION, "Cannot remember the login: the secret is empty"));
        } else if (login == null || !login.isValid()) {
            done.accept(failure("Cannot remember the login: nobody is logged in; call login first"));
        } else {
            String user = expectedUser == null ? login.userId() : expectedUser;
            byte[] salt = new byte[SALT_BYTES];
            context.randomness().fill(salt);
            List<SecretVerifier> computed = new ArrayList<>(1);
            Runnable hash = () -> computed.add(
                    SecretVerifier.of(secret, Hex.format(salt), context.host().secretIterations()));
            context.host().offload().run(hash, thrown -> {
                if (thrown == null) {
                    store(user, computed.getFirst(), done);
                } else {
                    done.accept(thrown);
                }
            });
        }
    }

    private void store(String user, SecretVerifier verifier, Consumer<@Nullable Throwable> done) {
        ServerLogin login = kept.all().get(server);
        if (login == null || !login.userId().equals(user)) {
            done.accept(failure("Cannot remember the login of " + user + ": the user has changed meanwhile"));
            return;
        }
        RememberedLogin remembered = new RememberedLogin(server, login, verifier, 0);
        if (remembered.isRevokedBy(context.target()::isRevoked)) {
            done.accept(failure("Cannot remember the login of " + user + ": it was revoked; log in again"));
            return;
        }
        kept.remember(remembered);
        kept.whenSaved(() -> done.accept(kept.isSaved() ? null : notSaved("the remembered login")));
    }

    /** See {@link Logins#switchTo}. The attempt is saved as a failure first, so that a kill gains no further guess. */
    void switchTo(String user, String secret, Consumer<@Nullable Throwable> done) {
        RememberedLogin before = findUsable(user, done);
        if (before == null) {
            return;
        }
        kept.remember(before.withFailures(before.failures() + 1));
        kept.whenSaved(() -> {
            if (kept.isSaved()) {
                verify(before, secret, done);
            } else {
                cancel(before, notSaved("the count of attempts"), done);
            }
        });
    }

    private void verify(RememberedLogin before, String secret, Consumer<@Nullable Throwable> done) {
        List<Boolean> isRight = new ArrayList<>(1);
        context.host().offload().run(() -> isRight.add(before.verifier().accepts(secret)), thrown -> {
            if (thrown == null) {
                onVerified(before.login().userId(), isRight.getFirst(), done);
            } else {
                cancel(before, thrown, done);
            }
        });
    }

    /** An attempt whose secret was not checked does not count. */
    private void cancel(RememberedLogin before, Throwable cause, Consumer<@Nullable Throwable> done) {
        RememberedLogin now = kept.findRemembered(server, before.login().userId());
        if (now != null) {
            kept.remember(now.withFailures(before.failures()));
        }
        done.accept(cause);
    }

    private void onVerified(String user, boolean isRight, Consumer<@Nullable Throwable> done) {
        RememberedLogin now = findUsable(user, done); // a renewal or a revocation may have come meanwhile
        if (now == null) {
            return;
        }
        if (isRight) {
            kept.remember(now.withFailures(0));
            try {
                enter.accept(now.login());
            } finally { // the loop survives a failed read of the store, and the caller must not wait for ever
                kept.whenSaved(() -> done.accept(null));
            }
        } else if (now.hasAttemptsLeft()) {
            long left = RememberedLogin.FAILURES_MAX - now.failures();
            done.accept(cannotSwitch(user, "the secret is wrong; attempts left: " + left));
        } else {
            kept.forget(each -> each.isOf(server, user));
            String cause = "the secret was wrong " + now.failures() + " times, so the login was erased; log in again";
            kept.whenSaved(() -> done.accept(cannotSwitch(user, cause)));
        }
    }

    /** Returns the user's remembered login, or else passes the reason to {@code failed} and returns null. */
    private @Nullable RememberedLogin findUsable(String user, Consumer<@Nullable Throwable> failed) {
        RememberedLogin found = kept.findRemembered(server, user);
        if (found == null || found.isRevokedBy(context.target()::isRevoked)) {
            failed.accept(cannotSwitch(user, "this device remembers no login of that user; log in, and call remember"));
            return null;
        }
        if (!found.login().isValid()) {
            failed.accept(cannotSwitch(user, "the remembered login has expired; log in again"));
            return null;
        }
        return found;
    }

    private static IbidException cannotSwitch(String user, String cause) {
        return failure("Cannot switch to " + user + ": " + cause);
    }

    private static IbidException failure(String message) {
        return new IbidException(ErrorCode.AUTHENTICATION_FAILED, message);
    }

    private static IbidException notSaved(String what) {
        return new IbidException(
                ErrorCode.STORE_BACKEND,
                "Cannot save " + what + ": the storage has failed, or the database is closing");
    }
}
