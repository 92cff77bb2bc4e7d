package io.ibid.core.mesh;

import io.ibid.core.env.LinkProfile;
import io.ibid.core.env.PeerKey;

/** A remote peer with an open link to this one, as the connection rule sees it. */
public record Neighbor(PeerKey key, LinkProfile profile, Kind kind) {

    /** Why the link exists, whichever end dialed it. */
    public enum Kind {
        /** The rule chose the link, and may close it. */
        CHOSEN,
        /** The link leads to a discovered peer that is marked as forced. */
        FORCED,
        CONFIGURED,
        /** One end is a server. */
        SERVER
    }

    /** Returns whether the link counts towards the limits. */
    public boolean isDiscovered() {
        return kind == Kind.CHOSEN || kind == Kind.FORCED;
    }
}
