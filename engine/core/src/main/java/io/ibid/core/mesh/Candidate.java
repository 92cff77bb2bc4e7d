package io.ibid.core.mesh;

import io.ibid.core.env.LinkProfile;
import io.ibid.core.env.PeerKey;
import java.util.List;

/**
 * A discovered peer, which the {@link ConnectionChooser} may connect to. None of its fields is trusted, because only
 * the handshake identifies a peer. Immutable.
 *
 * @param addresses one or more addresses for {@link io.ibid.core.env.Links#dial}, the best first
 * @param keyPrefix the text of the peer's key ({@link PeerKey#toString}) or its beginning. If it is empty, the peer is
 *     dialed once to learn the key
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

    /** Returns a candidate on the LAN, which is dialed only if the mesh needs the link. */
    public static Candidate onLan(List<String> addresses, String keyPrefix) {
        return new Candidate(addresses, keyPrefix, LinkProfile.LAN, false);
    }

    public Candidate forced() {
        return new Candidate(addresses, keyPrefix, profile, true);
    }
}
