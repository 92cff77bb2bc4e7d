package io.ibid.core.route;

import io.ibid.core.env.PeerKey;

/**
 * The reason why a circuit has ended. Relays forward it unencrypted and could forge it, so it contains no free text.
 *
 * @param peer the peer that the cause concerns
 */
record CircuitEnd(Cause cause, PeerKey peer) {

    /** The ordinals are the numbers on the wire. */
    enum Cause {
        CLOSED,
        LINK_LOST,
        NO_LINK,
        UNSUPPORTED,
        TLS_FAILED,
        LOGIN_ENDED
    }

    String description() {
        return switch (cause) {
            case CLOSED -> peer + " closed the connection before the response was complete";
            case LINK_LOST -> "the route broke: the link to " + peer + " was lost; try again";
            case NO_LINK -> "the route is out of date: there is no link to " + peer + " any more; try again";
            case UNSUPPORTED -> peer + " does not accept routed connections; upgrade it";
            case TLS_FAILED ->
                "TLS failed at " + peer + ": either a relay has changed the data, or the two peers have neither the"
                        + " same shared key nor logins at the same server";
            case LOGIN_ENDED -> peer + " ended the connection, because this peer's login has expired or was revoked";
        };
    }
}
