package io.ibid.core.mesh;

import io.ibid.core.env.LinkProfile;
import io.ibid.core.env.PeerKey;
import java.util.List;

/**
 * A discovered peer, which the {@link ConnectionChooser} may connect to. Nothing in it is trusted: the handshake
 * decides who is there. Immutable.
 *
 * @param addresses as {@link io.ibid.core.env.Links#dial} takes them, best first; at least one
 * @param keyPrefix the text of the peer's key ({@link PeerKey#toString}) or its beginning; empty if unknown, and then
 *     the peer is dialed once to learn it
 * @param profile the kind of link that the addresses lead to
 * @param isForced whether to connect even if the mesh does not need the link
 */
public record Candidate(List<String> addresses, String keyPrefix, LinkProfile profile, boolean isForced) {

    public Candidate {
        addresses = List.copyOf(addresses);
        if (addresses.isEmpty()) {
            throw new IllegalArgumentException("a discovered peer needs an address");
        }
    }

    /** A peer on the LAN that is dialed if the mesh needs the link. */
    public static Candidate onLan(List<String> addresses, String keyPrefix) {
        return new Candidate(addresses, keyPrefix, LinkProfile.LAN, false);
    }

    public Candidate forced() {
        return new Candidate(addresses, keyPrefix, profile, true);
    }
}
