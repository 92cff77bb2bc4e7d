package io.ibid.core.mesh;

import io.ibid.core.auth.Rights;
import io.ibid.core.env.PeerKey;
import org.jspecify.annotations.Nullable;

/**
 * A link to a peer, as the peer at its other end announces it.
 *
 * @param transport see {@link io.ibid.core.env.Link#transport}
 * @param rights the rights of {@code peer} that the other end has verified in the handshake; null without a login, or
 *     if that end announces none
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
