package io.ibid.core.sync.status;

import io.ibid.core.auth.Grant;
import io.ibid.core.auth.LoginSets;
import io.ibid.core.auth.Permissions;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.session.Session;
import io.ibid.core.sync.setaside.SetAside;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The state of active sync at one moment, from which a diagnosis is made. Immutable.
 *
 * @param runningMs the time since sync was started
 * @param grant what this peer's own login allows between neighbours
 * @param ownPermissions all that it allows, with the complete sets
 * @param sets see {@link io.ibid.core.auth.Login#sets}
 * @param areRightsOutdated whether the server has said, through neighbours, that the sets have changed
 * @param addresses the configured addresses
 * @param rejections the recent attempts of remote peers that have failed
 */
public record SyncFacts(
        long runningMs,
        Grant grant,
        Permissions ownPermissions,
        @Nullable LoginSets sets,
        boolean areRightsOutdated,
        SyncScopes scopes,
        List<SubscriptionQuery> subscriptions,
        List<Neighbour> neighbours,
        List<AddressStatus> addresses,
        List<Rejection> rejections) {

    /**
     * A remote peer with an established session.
     *
     * @param clockAheadMs how far its clock was ahead of this peer's at the handshake
     * @param subscriptions none for a server, which subscribes to everything without a query
     * @param withheld the collections that its sync scopes withhold from this peer
     * @param unsigned some documents that this peer may not write, and cannot pass on to it with a server's signature
     */
    public record Neighbour(
            RemotePeer peer,
            long clockAheadMs,
            List<SubscriptionQuery> subscriptions,
            List<String> withheld,
            List<DocumentKey> unsigned,
            SetAside setAside) {

        /** Loop only. */
        public static Neighbour of(RemotePeer peer, Session session) {
            return new Neighbour(
                    peer,
                    session.remoteClockAheadMs(),
                    session.sender().queries(),
                    session.receiver().withheldCollections(),
                    session.sender().unsigned(),
                    session.progress().setAside());
        }

        /** Also true of a server that cannot prove its role, because it subscribes to everything all the same. */
        public boolean actsAsServer() {
            return peer.isServer() || peer.claimsServer();
        }
    }
}
