package io.ibid.core.mesh;

import io.ibid.core.auth.Attestation;
import org.jspecify.annotations.Nullable;

/**
 * The part of a presence record that version 0.1 lacks. A peer that announces it also relays circuits, and reports its mesh to its server.
 *
 * @param identity who has logged in on the peer; null without a login
 * @param isHiddenFromServers whether the peer's application has turned small peer info off, so that no server is sent its record
 */
public record PeerDetails(
        long syncGroup,
        SubscriptionSummary subscriptions,
        @Nullable Attestation identity,
        boolean isHiddenFromServers) {
    static final PeerDetails INITIAL = new PeerDetails(0, SubscriptionSummary.NONE, null, false);

    PeerDetails withIdentity(@Nullable Attestation attestation) {
        return new PeerDetails(syncGroup, subscriptions, attestation, isHiddenFromServers);
    }

    PeerDetails withSyncGroup(long group) {
        return new PeerDetails(group, subscriptions, identity, isHiddenFromServers);
    }

    PeerDetails withSubscriptions(SubscriptionSummary summary) {
        return new PeerDetails(syncGroup, summary, identity, isHiddenFromServers);
    }

    PeerDetails withHiddenFromServers(boolean isHidden) {
        return new PeerDetails(syncGroup, subscriptions, identity, isHidden);
    }
}
