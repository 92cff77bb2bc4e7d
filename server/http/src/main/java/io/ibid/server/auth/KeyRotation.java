package io.ibid.server.auth;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import io.ibid.core.error.ErrorCode;
import io.ibid.core.error.IbidException;
import io.ibid.core.value.Value;
import io.ibid.peer.runtime.OpenDatabase;
import io.ibid.peer.transport.tls.Authorities;
import io.ibid.peer.transport.tls.CertificateAuthority;
import io.ibid.peer.transport.tls.PeerCredential;
import io.ibid.server.auth.DeviceTokens.LoginToken;
import io.ibid.server.http.Failure;
import io.ibid.server.http.Rejection;
import java.time.Instant;
import java.util.concurrent.locks.ReentrantLock;
import java.util.function.UnaryOperator;

/**
 * Holds the keys with which one server database signs logins, and replaces them. Each step is durable before it takes
 * effect. Thread-safe.
 */
public final class KeyRotation {
    private final OpenDatabase database;
    private final DeviceTokens tokens;

    /** Held during a step, which may wait long for the write lock. */
    private final ReentrantLock changes = new ReentrantLock();

    private volatile Authorities authorities;
    private boolean requiresCredentials;

    /** Loads the keys, and makes the database act as a server toward its peers. */
    KeyRotation(OpenDatabase database, DeviceTokens tokens, boolean requiresCredentials) {
        this.database = database;
        this.tokens = tokens;
        this.requiresCredentials = requiresCredentials;
        this.authorities = Authorities.load(
                database.localState().get(Authorities.NAMESPACE, Authorities.ENTRY),
                database.directory(),
                database.databaseId(),
                database.cipher());
        apply(authorities);
    }

    public Authorities authorities() {
        return authorities;
    }

    /**
     * Creates a new CA and signing key. The previous ones stay trusted.
     *
     * @throws Rejection 409 during an overlap
     */
    public Authorities rotate(Instant now) {
        return change(before -> {
            if (before.previous() != null) {
                throw Failure.conflict(
                                "cannot rotate the keys of the database " + database.databaseId() + ": the rotation of "
                                        + before.rotatedAt() + " is not complete; retire its previous keys first")
                        .rejection();
            }
            return before.rotated(now);
        });
    }

    /**
     * Stops trusting the previous CA and signing key.
     *
     * @throws Rejection 409 outside an overlap
     */
    public Authorities retire() {
        return change(before -> {
            if (before.previous() == null) {
                throw Failure.conflict("cannot retire the previous keys of the database " + database.databaseId()
                                + ": it trusts only its current ones; rotate first")
                        .rejection();
            }
            return before.retired();
        });
    }

    /** Sets whether peers on loopback need a certificate too. A change restarts the sessions. */
    void setRequiresCredentials(boolean requires) {
        changes.lock();
        try {
            if (requires != requiresCredentials) {
                requiresCredentials = requires;
                apply(authorities);
            }
        } finally {
            changes.unlock();
        }
    }

    private Authorities change(UnaryOperator<Authorities> step) {
        changes.lock();
        try {
            Authorities next = step.apply(authorities);
            database.localState().put(Authorities.NAMESPACE, Authorities.ENTRY, next.encode());
            apply(next);
            return next;
        } finally {
            changes.unlock();
        }
    }

    /**
     * Puts keys into effect. The tokens change first, so that a retired key admits none of the sessions that restart.
     */
    private void apply(Authorities next) {
        tokens.trust(next);
        authorities = next;
        database.sync().actAsServer(next, requiresCredentials);
    }

    /** Signs a revocation. */
    byte[] sign(byte[] message) {
        return authorities.oldest().sign(message);
    }

    /**
     * Adds the certificate and the token to a login's response. A login during an overlap gets a second token, to which
     * the device switches when it learns of the retirement.
     *
     * @param certified the grant with its sets filled in
     * @param generation the generation that signs. An exchanged token keeps its own
     * @throws IbidException see {@link CertificateAuthority#issue(PeerKey, Grant)}
     */
    void issue(PeerKey device, LoginToken token, Grant certified, int generation, Value.Struct.Builder response) {
        Authorities issuer = authorities;
        if (generation < issuer.oldestGeneration() || (token.sets() == null && generation != issuer.generation())) {
            throw new IbidException(ErrorCode.AUTHENTICATION_FAILED, "the server's keys have just changed");
        }
        boolean isOverlap = generation > issuer.oldestGeneration();
        PeerCredential credential = token.sets() == null
                ? issuer.issue(device, certified)
                : issuer.issueWithSets(device, certified, generation);
        credential.addTo(response);
        response.put("jwt", Value.of(tokens.sign(token.signedBy(generation, isOverlap))));
        if (isOverlap) {
            response.put("successorJwt", Value.of(tokens.sign(token.signedBy(generation, false))));
        }
    }
}
