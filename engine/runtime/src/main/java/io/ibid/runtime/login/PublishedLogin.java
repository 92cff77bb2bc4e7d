package io.ibid.runtime.login;

import io.ibid.core.auth.Login;
import io.ibid.core.auth.LoginSets;
import io.ibid.core.auth.SetLimit;
import io.ibid.core.env.Logs;
import io.ibid.core.error.IbidException;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;

/**
 * A login or logout that was passed to the database, and whether it has taken effect. Loop only, except for
 * {@link #userInEffect(String)}.
 */
final class PublishedLogin {
    private static final Logger log = Logs.of(PublishedLogin.class);

    /** Pending ends as Applied or Failed. Failed becomes Applied when the storage recovers. */
    private sealed interface Phase {
        record Pending(@Nullable String formerUser) implements Phase {}

        record Failed(IbidException cause) implements Phase {}

        record Applied() implements Phase {}
    }

    private final @Nullable LoginCredential credential;
    private final @Nullable LoginSets sets;
    private final List<Consumer<@Nullable IbidException>> waiting = new ArrayList<>();
    private volatile Phase phase;

    /** @param credential null for a logout, which takes effect at once */
    private PublishedLogin(
            @Nullable LoginCredential credential, @Nullable LoginSets sets, @Nullable String formerUser) {
        this.credential = credential;
        this.sets = sets;
        this.phase = credential == null ? new Phase.Applied() : new Phase.Pending(formerUser);
    }

    static PublishedLogin none() {
        return new PublishedLogin(null, null, null);
    }

    /** Returns the successor of this login if the device now has this credential; null if nothing has changed. */
    @Nullable
    PublishedLogin next(@Nullable LoginCredential present, @Nullable LoginSets presentSets) {
        return Objects.equals(present, credential) && Objects.equals(presentSets, sets)
                ? null
                : new PublishedLogin(
                        present,
                        presentSets,
                        userInEffect(
                                credential == null ? null : credential.grant().userId()));
    }

    /** Returns the login in the form that the database enforces. */
    Login login() {
        return credential == null
                ? Login.NONE
                : new Login(
                        credential.grant(),
                        credential.authorityKeys(),
                        credential.attestation(),
                        sets,
                        credential.permits());
    }

    /** Logs the limits that the sets have reached since the former login. */
    void logLimitsSince(PublishedLogin former) {
        List<String> logged = former.limits();
        limits().stream().filter(limit -> !logged.contains(limit)).forEach(limit -> log.warn("{}", limit));
    }

    private List<String> limits() {
        List<String> sentences = new ArrayList<>();
        if (credential != null && sets != null) {
            for (SetLimit limit : SetLimit.values()) {
                for (String set : sets.at(limit)) {
                    sentences.add(limit.describe(set, credential.grant().userId()) + " " + limit.remedy());
                }
            }
        }
        return sentences;
    }

    void onApplied() {
        phase = new Phase.Applied();
        notifyWaiting();
    }

    void onFailed(IbidException cause) {
        if (!(phase instanceof Phase.Applied)) {
            phase = new Phase.Failed(cause);
            notifyWaiting();
        }
    }

    /** Calls back with null once the login is applied, or with the cause once it has failed. That may be at once. */
    void whenDecided(Consumer<@Nullable IbidException> done) {
        waiting.add(done);
        if (!(phase instanceof Phase.Pending)) {
            notifyWaiting();
        }
    }

    private void notifyWaiting() {
        while (!waiting.isEmpty()) {
            waiting.removeFirst().accept(phase instanceof Phase.Failed(IbidException cause) ? cause : null);
        }
    }

    /**
     * Returns the user whom statements serve: the given user once this login is applied, and until then the former user
     * or nobody.
     */
    @Nullable
    String userInEffect(@Nullable String loggedIn) {
        return switch (phase) {
            case Phase.Pending pending -> pending.formerUser();
            case Phase.Failed failed -> null;
            case Phase.Applied applied -> loggedIn;
        };
    }
}
