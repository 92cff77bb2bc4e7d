package io.ibid.core.mesh;

import io.ibid.core.auth.IdSet;
import io.ibid.core.auth.Rights;
import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.PresenceGraph.Member;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * What presence tells about the rights of one peer. A peer announces its own rights, and also those that it has
 * verified in the certificates of its neighbors. So one honest neighbor exposes a peer that claims too much, and
 * reveals the rights of a peer whose version announces none. A peer that lies about its neighbors can only make the
 * mesh bypass them. Immutable.
 *
 * @param rights null if the peer has a login and nobody has said what it allows
 * @param isConfirmed whether a neighbor has verified these rights
 * @param isDisputed whether a neighbor has verified other rights
 * @param isAnnounced whether the peer announces rights itself, as those do that pass on entries which a server has
 *     signed
 */
public record KnownRights(@Nullable Rights rights, boolean isConfirmed, boolean isDisputed, boolean isAnnounced) {

    /** A peer without a login. */
    public static final KnownRights UNRESTRICTED = new KnownRights(Rights.ALL, false, false, false);

    /** The rights of this peer itself. */
    public static KnownRights own(@Nullable Rights rights) {
        return rights == null ? UNRESTRICTED : new KnownRights(rights, true, false, true);
    }

    /** The rights of every member of the graph. What this peer has verified itself overrules all that others say. */
    public static Map<PeerKey, KnownRights> of(PresenceGraph graph) {
        Map<PeerKey, KnownRights> known = new LinkedHashMap<>();
        for (Member member : graph.others()) {
            Rights claimed = member.details() == null ? null : member.details().rights();
            known.put(member.key(), new KnownRights(claimed, false, false, claimed != null));
        }
        for (Member witness : graph.others()) {
            for (Connection link : witness.connections()) {
                known.computeIfPresent(link.peer(), (key, before) -> before.withTestimony(link.rights()));
            }
        }
        for (Connection link : graph.connections()) {
            if (link.rights() != null) {
                known.computeIfPresent(
                        link.peer(), (key, said) -> new KnownRights(link.rights(), true, false, said.isAnnounced));
            }
        }
        for (Member member : graph.others()) {
            if (member.details() == null || member.details().identity() == null) {
                known.computeIfPresent(member.key(), (key, said) -> said.rights == null ? UNRESTRICTED : said);
            }
        }
        return known;
    }

    private KnownRights withTestimony(@Nullable Rights verified) {
        if (verified == null) {
            return this;
        }
        return rights == null || rights.equals(verified)
                ? new KnownRights(verified, true, isDisputed, isAnnounced)
                : new KnownRights(rights, isConfirmed, true, isAnnounced);
    }

    /**
     * The rights by which the peer deserves links. Null if they are unknown, or if all neighbors that speak of them
     * contradict the peer.
     */
    @Nullable
    Rights credible() {
        return isDisputed && !isConfirmed ? null : rights;
    }

    /**
     * Whether the peer can be relied on to pass on these documents, if it subscribes to them.
     *
     * @param isFromServer whether a server has signed them, so that the right to read is enough
     */
    boolean relays(int collection, IdSet ids, boolean isFromServer) {
        if (rights == null || isDisputed) {
            return false;
        }
        return isFromServer && isAnnounced ? rights.read().covers(collection, ids) : rights.mayRelay(collection, ids);
    }
}
