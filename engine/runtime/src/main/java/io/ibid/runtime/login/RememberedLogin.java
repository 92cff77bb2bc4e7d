package io.ibid.runtime.login;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A login to which its user can return with a secret, and without the server. Immutable.
 *
 * @param login the user's latest login at that server
 * @param failures the switches that have begun since the last one with the right secret
 */
record RememberedLogin(String server, ServerLogin login, SecretVerifier verifier, long failures) {
    static final int FAILURES_MAX = 10;

    boolean isOf(String otherServer, String user) {
        return server.equals(otherServer) && login.userId().equals(user);
    }

    boolean hasAttemptsLeft() {
        return failures < FAILURES_MAX;
    }

    boolean isRevokedBy(Predicate<Grant> isRevoked) {
        LoginCredential certified = login.certified();
        return certified != null && isRevoked.test(certified.grant());
    }

    /** Returns the part of the login that trusts no retired CA, or null if there is none. */
    @Nullable
    RememberedLogin without(Predicate<PeerKey> isRetired) {
        if (login.authorityKeys().stream().noneMatch(isRetired)) {
            return this;
        }
        ServerLogin rest = login.rejected();
        return rest.authorityKeys().stream().noneMatch(isRetired) ? withLogin(rest) : null;
    }

    RememberedLogin withLogin(ServerLogin renewed) {
        return new RememberedLogin(server, renewed, verifier, failures);
    }

    RememberedLogin withFailures(long count) {
        return new RememberedLogin(server, login, verifier, count);
    }
}
