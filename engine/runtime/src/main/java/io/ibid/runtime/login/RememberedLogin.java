package io.ibid.runtime.login;

import io.ibid.core.auth.Grant;
import java.util.function.Predicate;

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

    RememberedLogin withLogin(ServerLogin renewed) {
        return new RememberedLogin(server, renewed, verifier, failures);
    }

    RememberedLogin withFailures(long count) {
        return new RememberedLogin(server, login, verifier, count);
    }
}
