package io.ibid.runtime.sync;

import io.ibid.core.auth.Login;
import io.ibid.core.database.Database;
import io.ibid.core.error.IbidException;
import io.ibid.runtime.login.LoginCredential;
import java.util.Objects;
import java.util.Queue;
import java.util.concurrent.ConcurrentLinkedQueue;
import org.jspecify.annotations.Nullable;

/** A login or logout that the core was told of, and whether the store agrees with it yet. Thread-safe. */
public final class PublishedLogin {
    /** Pending ends as Applied or Failed. Failed becomes Applied when the storage recovers. */
    private sealed interface Phase {
        record Pending(@Nullable String formerUser) implements Phase {}

        record Failed(IbidException cause) implements Phase {}

        record Applied() implements Phase {}
    }

    private final @Nullable LoginCredential credential;
    private final Queue<Runnable> waiting = new ConcurrentLinkedQueue<>();
    private volatile Phase phase;

    /** @param credential null for a logout, which takes effect at once */
    private PublishedLogin(@Nullable LoginCredential credential, @Nullable String formerUser) {
        this.credential = credential;
        this.phase = credential == null ? new Phase.Applied() : new Phase.Pending(formerUser);
    }

    public static PublishedLogin none() {
        return new PublishedLogin(null, null);
    }

    /** Returns what must be published if the device has this credential now; null if nothing has changed. */
    public @Nullable PublishedLogin next(@Nullable LoginCredential present) {
        return Objects.equals(present, credential) ? null : new PublishedLogin(present, userInEffect());
    }

    /** Loop only. */
    public void applyTo(Database database) {
        database.setLogin(login(), this::onApplied, this::onFailed);
    }

    private Login login() {
        return credential == null
                ? Login.NONE
                : new Login(credential.grant(), credential.authorityKeys(), credential.attestation());
    }

    private void onApplied() {
        phase = new Phase.Applied();
        tellOutcome();
    }

    private void onFailed(IbidException cause) {
        if (!isApplied()) {
            phase = new Phase.Failed(cause);
            tellOutcome();
        }
    }

    /** Runs the task once the login has been applied or has failed, which may be at once. */
    public void whenDecided(Runnable task) {
        waiting.add(task);
        if (!(phase instanceof Phase.Pending)) {
            tellOutcome();
        }
    }

    private void tellOutcome() {
        for (Runnable task = waiting.poll(); task != null; task = waiting.poll()) {
            task.run();
        }
    }

    private boolean isApplied() {
        return phase instanceof Phase.Applied;
    }

    public @Nullable IbidException failure() {
        return phase instanceof Phase.Failed(IbidException cause) ? cause : null;
    }

    /**
     * The user to show as logged in, given a valid login's user and the device's credential: the former user or nobody,
     * until it has taken effect.
     */
    public @Nullable String userInEffect(String loggedIn, @Nullable LoginCredential present) {
        return isApplied() && Objects.equals(credential, present) ? loggedIn : userInEffect();
    }

    /** The user whom statements serve; null for nobody. */
    private @Nullable String userInEffect() {
        return switch (phase) {
            case Phase.Pending pending -> pending.formerUser();
            case Phase.Failed failed -> null;
            case Phase.Applied applied ->
                credential == null ? null : credential.grant().userId();
        };
    }
}
