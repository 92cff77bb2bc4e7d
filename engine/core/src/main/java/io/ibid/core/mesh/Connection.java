package io.ibid.core.mesh;

import io.ibid.core.auth.Rights;
import io.ibid.core.env.PeerKey;
import org.jspecify.annotations.Nullable;

/**
 * A link, as the peer at its other end tells of it.
 *
 * @param transport what carries it, see {@link io.ibid.core.env.Link#transport}
 * @param rights of {@code peer}, as the other end has verified them in the handshake; null without a login, or if that
 *     end does not say
 */
public record Connection(
        PeerKey peer, String transport, @Nullable Rights rights) {

    public Connection(PeerKey peer, String transport) {
        this(peer, transport, null);
    }

    Connection withRights(@Nullable Rights verified) {
        return new Connection(peer, transport, verified);
    }
}
