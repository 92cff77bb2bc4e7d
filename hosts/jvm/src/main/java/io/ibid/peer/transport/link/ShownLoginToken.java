package io.ibid.peer.transport.link;

import io.ibid.peer.transport.login.BlockingLogins;
import io.ibid.runtime.link.ServerAddress;
import io.ibid.runtime.login.ServerLogin;
import java.nio.charset.StandardCharsets;
import org.jspecify.annotations.Nullable;

/**
 * The token that a link to a server has presented last. The server ends the link when that token expires. Thread-safe.
 */
public final class ShownLoginToken implements OpenLinks.Validity {
    private final BlockingLogins logins;
    private final ServerAddress server;
    private volatile String token;

    public ShownLoginToken(BlockingLogins logins, ServerAddress server, String token) {
        this.logins = logins;
        this.server = server;
        this.token = token;
    }

    public byte[] bytes() {
        return token.getBytes(StandardCharsets.US_ASCII);
    }

    void outdated() {
        String outdated = token;
        logins.post(on -> on.onOutdated(server, outdated));
    }

    boolean isOwnLogin() {
        return logins.view().isIdentifiedBy(server);
    }

    void refresh() {
        logins.post(on -> on.refreshCredential(server));
    }

    void refused() {
        String rejected = token;
        logins.post(on -> on.onRejected(server, rejected));
    }

    @Override
    public @Nullable String whyObsolete() {
        return null;
    }

    @Override
    public synchronized byte @Nullable [] renewal() {
        ServerLogin login = logins.current(server);
        if (login == null || login.credential().equals(token)) {
            return null;
        }
        token = login.credential();
        return bytes();
    }
}
