package io.ibid.core.mesh;

import io.ibid.core.env.PeerKey;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The descriptions of the peers that have last left the graph, without their metadata. They name an offline peer that
 * has stored no small peer info here, as in a mesh without a server. Immutable.
 */
final class Departures {
    static final Departures NONE = new Departures(new LinkedHashMap<>());

    private static final int PEERS_MAX = 256;

    /** The earliest departure comes first. */
    private final Map<PeerKey, PeerDescription> descriptions;

    private Departures(Map<PeerKey, PeerDescription> descriptions) {
        this.descriptions = descriptions;
    }

    @Nullable
    PeerDescription descriptionOf(PeerKey peer) {
        return descriptions.get(peer);
    }

    Departures after(PresenceGraph before, PresenceGraph now) {
        Map<PeerKey, PeerDescription> next = null;
        for (PresenceGraph.Member member : before.others()) {
            PeerDescription last = member.description();
            if (last != null && now.member(member.key()) == null) {
                next = next == null ? new LinkedHashMap<>(descriptions) : next;
                next.remove(member.key());
                next.put(
                        member.key(),
                        new PeerDescription(last.deviceName(), last.os(), last.release(), PeerDescription.NO_METADATA));
                if (next.size() > PEERS_MAX) {
                    next.remove(next.keySet().iterator().next());
                }
            }
        }
        return next == null ? this : new Departures(next);
    }
}
