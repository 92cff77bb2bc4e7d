package io.ibid.core.mesh;

import io.ibid.core.auth.Attestation;
import io.ibid.core.auth.Rights;
import org.jspecify.annotations.Nullable;

/**
 * The part of a presence record that version 0.1 lacks. A peer that announces it also relays circuits, and reports its
 * mesh to its server.
 *
 * @param identity the user who has logged in on the peer; null without a login
 * @param isHiddenFromServers whether the peer's application has turned small peer info off, so that no server is sent
 *     its record
 * @param rights the rights that the peer claims for its login; null without a login, and from version 0.2
 */
public record PeerDetails(
        long syncGroup,
        SubscriptionSummary subscriptions,
        @Nullable Attestation identity,
        boolean isHiddenFromServers,
        @Nullable Rights rights) {
    static final PeerDetails INITIAL = new PeerDetails(0, SubscriptionSummary.NONE, null, false);

    public PeerDetails(
            long syncGroup,
            SubscriptionSummary subscriptions,
            @Nullable Attestation identity,
            boolean isHiddenFromServers) {
        this(syncGroup, subscriptions, identity, isHiddenFromServers, null);
    }

    PeerDetails withRights(@Nullable Rights claimed) {
        return new PeerDetails(syncGroup, subscriptions, identity, isHiddenFromServers, claimed);
    }

    PeerDetails withIdentity(@Nullable Attestation attestation) {
        return new PeerDetails(syncGroup, subscriptions, attestation, isHiddenFromServers, rights);
    }

    PeerDetails withSyncGroup(long group) {
        return new PeerDetails(group, subscriptions, identity, isHiddenFromServers, rights);
    }

    PeerDetails withSubscriptions(SubscriptionSummary summary) {
        return new PeerDetails(syncGroup, summary, identity, isHiddenFromServers, rights);
    }

    PeerDetails withHiddenFromServers(boolean isHidden) {
        return new PeerDetails(syncGroup, subscriptions, identity, isHidden, rights);
    }
}
