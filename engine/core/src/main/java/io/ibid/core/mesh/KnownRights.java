package io.ibid.core.mesh;

import io.ibid.core.auth.IdSet;
import io.ibid.core.auth.Rights;
import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.PresenceGraph.Member;
import java.util.LinkedHashMap;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The rights of one peer, as presence reports them. A peer announces its own rights, and also those that it has
 * verified in the certificates of its neighbors. So one honest neighbor exposes a peer that claims too much, and
 * reveals the rights of a peer whose version announces none. A peer that lies about its neighbors can only make the
 * mesh bypass them. Immutable.
 *
 * @param rights null if the peer has a login whose rights no peer has announced
 * @param isConfirmed whether a neighbor has verified these rights
 * @param isDisputed whether a neighbor has verified other rights
 * @param isAnnounced whether the peer announces its rights itself. Only such peers relay the entries that a server has
 *     signed
 */
public record KnownRights(@Nullable Rights rights, boolean isConfirmed, boolean isDisputed, boolean isAnnounced) {

    /** The rights of a peer without a login. */
    public static final KnownRights UNRESTRICTED = new KnownRights(Rights.ALL, false, false, false);

    /** Returns the rights of this peer itself. */
    public static KnownRights own(@Nullable Rights rights) {
        return rights == null ? UNRESTRICTED : new KnownRights(rights, true, false, true);
    }

    /**
     * Returns the rights of every member of the graph. Rights that this peer has verified itself overrule the
     * announcements of others.
     */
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
     * Returns the rights that count for choosing links to the peer. Returns null if they are unknown, or if all
     * neighbors that announce them contradict the peer.
     */
    @Nullable
    Rights credible() {
        return isDisputed && !isConfirmed ? null : rights;
    }

    /**
     * Returns whether the peer reliably relays these documents, provided that it subscribes to them.
     *
     * @param isFromServer whether a server has signed the documents, so that the right to read is enough
     */
    boolean relays(int collection, IdSet ids, boolean isFromServer) {
        if (rights == null || isDisputed) {
            return false;
        }
        return isFromServer && isAnnounced ? rights.read().covers(collection, ids) : rights.mayRelay(collection, ids);
    }
}
