package io.ibid.peer.runtime.sync;

import io.ibid.core.auth.Login;
import io.ibid.core.error.IbidException;
import io.ibid.peer.transport.tls.PeerCredential;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** A login or logout that the core was told of, and whether the store agrees with it yet. Thread-safe. */
final class PublishedLogin {
    /** Pending ends as Applied or Failed. Failed becomes Applied when the storage recovers. */
    private sealed interface Phase {
        record Pending(@Nullable String formerUser) implements Phase {}

        record Failed(IbidException cause) implements Phase {}

        record Applied() implements Phase {}
    }

    private final @Nullable PeerCredential credential;
    private final CountDownLatch outcome = new CountDownLatch(1);
    private volatile Phase phase;

    /** @param credential null for a logout, which takes effect at once */
    PublishedLogin(@Nullable PeerCredential credential, @Nullable String formerUser) {
        this.credential = credential;
        this.phase = credential == null ? new Phase.Applied() : new Phase.Pending(formerUser);
    }

    @Nullable
    PeerCredential credential() {
        return credential;
    }

    Login login() {
        return credential == null
                ? Login.NONE
                : new Login(credential.grant(), credential.authorityKeys(), credential.attestation());
    }

    void onApplied() {
        phase = new Phase.Applied();
        outcome.countDown();
    }

    void onFailed(IbidException cause) {
        if (!isApplied()) {
            phase = new Phase.Failed(cause);
            outcome.countDown();
        }
    }

    /** Returns whether the login has been applied or has failed within this time. */
    boolean awaitOutcome(long timeoutMs) throws InterruptedException {
        return isApplied() || outcome.await(timeoutMs, TimeUnit.MILLISECONDS);
    }

    boolean isApplied() {
        return phase instanceof Phase.Applied;
    }

    @Nullable
    IbidException failure() {
        return phase instanceof Phase.Failed(IbidException cause) ? cause : null;
    }

    /** The user whom statements serve; null for nobody. */
    @Nullable
    String userInEffect() {
        return switch (phase) {
            case Phase.Pending pending -> pending.formerUser();
            case Phase.Failed failed -> null;
            case Phase.Applied applied ->
                credential == null ? null : credential.grant().userId();
        };
    }
}
