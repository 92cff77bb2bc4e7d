package io.ibid.core.mesh;

import io.ibid.core.auth.Attestation;
import org.jspecify.annotations.Nullable;

/**
 * The part of a presence record that version 0.1 lacks. A peer that announces it also relays circuits, and reports its mesh to its server.
 *
 * @param identity who has logged in on the peer; null without a login
 */
public record PeerDetails(
        long syncGroup,
        SubscriptionSummary subscriptions,
        @Nullable Attestation identity) {
    static final PeerDetails INITIAL = new PeerDetails(0, SubscriptionSummary.NONE, null);

    PeerDetails withIdentity(@Nullable Attestation attestation) {
        return new PeerDetails(syncGroup, subscriptions, attestation);
    }
}
