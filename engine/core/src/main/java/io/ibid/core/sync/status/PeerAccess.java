package io.ibid.core.sync.status;

import io.ibid.core.auth.Grant;
import io.ibid.core.env.PeerKey;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.sync.peer.RemotePeer;
import io.ibid.core.sync.session.Session;
import io.ibid.core.value.Value;
import java.time.Instant;
import java.util.List;
import java.util.Objects;

/** One peer's permissions and subscriptions, for {@code system:peer_access}. Immutable. */
record PeerAccess(PeerKey key, boolean isLocal, Grant grant, List<SubscriptionQuery> subscriptions) {

    /** Returns the remote peer of an open session. */
    static PeerAccess of(Session session) {
        RemotePeer remote = Objects.requireNonNull(session.remote());
        return new PeerAccess(
                remote.peerKey(), false, remote.grant(), session.sender().queries());
    }

    Value.Struct row() {
        return Value.Struct.builder()
                .put("_id", Value.of(key.toString()))
                .put("is_local", Value.of(isLocal))
                .put("user_id", grant.userId().isEmpty() ? Value.NULL : Value.of(grant.userId()))
                .put("expires_at", expiry())
                .put("permissions", grant.permissions().toValue())
                .put(
                        "subscriptions",
                        new Value.Array(
                                subscriptions.stream().map(PeerAccess::describe).toList()))
                .build();
    }

    private Value expiry() {
        return grant.expiresAtMs() == Grant.NEVER
                ? Value.NULL
                : Value.of(Instant.ofEpochMilli(grant.expiresAtMs()).toString());
    }

    private static Value describe(SubscriptionQuery query) {
        return Value.Struct.builder()
                .put("query", Value.of(query.canonicalText()))
                .put("args", query.arguments())
                .build();
    }
}
