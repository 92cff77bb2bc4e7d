package io.ibid.core.mesh;

import static io.ibid.core.threshold.TransportThreshold.RECONNECT_MS;
import static io.ibid.core.threshold.TransportThreshold.REMEMBERED_LOSSES;

import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.PresenceGraph.Member;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * The links that the presence graph has lost in the last seconds, and the peers that it has gained. Links close
 * whenever a login is renewed, so a diagnosis needs this to tell a missing path from one that is coming back.
 * Immutable.
 */
public final class GraphHistory {

    /** @param lost a peer with only the links that it has lost */
    private record Loss(Member lost, long atMs) {}

    private final PeerKey own;

    /** Oldest first. */
    private final List<Loss> losses;

    /** The time at which each new member of the graph has joined. */
    private final Map<PeerKey, Long> arrivals;

    private GraphHistory(PeerKey own, List<Loss> losses, Map<PeerKey, Long> arrivals) {
        this.own = own;
        this.losses = losses;
        this.arrivals = arrivals;
    }

    static GraphHistory empty(PeerKey own) {
        return new GraphHistory(own, List.of(), Collections.emptyMap());
    }

    /** Returns a copy without the changes that are no longer recent. */
    GraphHistory at(long nowMs) {
        GraphHistory recent = new GraphHistory(own, new ArrayList<>(losses), new LinkedHashMap<>(arrivals));
        recent.losses.removeIf(loss -> RECONNECT_MS.isReachedBy(nowMs - loss.atMs()));
        recent.arrivals.values().removeIf(atMs -> RECONNECT_MS.isReachedBy(nowMs - atMs));
        return recent;
    }

    /** Returns the history with the change from one graph to the next. */
    GraphHistory after(PresenceGraph before, PresenceGraph now, long nowMs) {
        GraphHistory next = at(nowMs);
        next.arrivals.keySet().removeIf(peer -> now.member(peer) == null);
        for (Member member : now.others()) {
            if (before.member(member.key()) == null && !next.hasLostLinks(member.key())) {
                next.arrivals.put(member.key(), nowMs);
            }
        }
        next.addLoss(self(before), self(now), nowMs);
        before.others().forEach(member -> next.addLoss(member, now.member(member.key()), nowMs));
        next.losses
                .subList(0, next.losses.size() - REMEMBERED_LOSSES.cap(next.losses.size()))
                .clear();
        return next;
    }

    private boolean hasLostLinks(PeerKey peer) {
        return losses.stream().anyMatch(loss -> loss.lost().key().equals(peer));
    }

    private Member self(PresenceGraph graph) {
        return new Member(own, null, graph.hasServer(), graph.connections(), null);
    }

    private void addLoss(Member before, @Nullable Member now, long nowMs) {
        if (before.equals(now)) {
            return;
        }
        SortedMap<PeerKey, Connection> lost = byPeer(before);
        if (now != null) {
            now.connections().forEach(connection -> lost.remove(connection.peer()));
        }
        boolean hasLostServer = before.hasServer() && (now == null || !now.hasServer());
        if (hasLostServer || !lost.isEmpty()) {
            Member member = new Member(before.key(), null, hasLostServer, List.copyOf(lost.values()), before.details());
            losses.add(new Loss(member, nowMs));
        }
    }

    private static SortedMap<PeerKey, Connection> byPeer(Member member) {
        SortedMap<PeerKey, Connection> links = new TreeMap<>();
        member.connections().forEach(connection -> links.put(connection.peer(), connection));
        return links;
    }

    /**
     * Returns whether the peer has joined the mesh so recently that it may still be choosing its links. A peer that
     * returns is not new.
     */
    public boolean isNew(PeerKey peer) {
        return arrivals.containsKey(peer);
    }

    /** Returns the graph as it would be if the lost links, and the peers behind them, were back. */
    public PresenceGraph withLostLinks(PresenceGraph graph) {
        SortedMap<PeerKey, Member> members = new TreeMap<>();
        members.put(own, self(graph));
        graph.others().forEach(member -> members.put(member.key(), member));
        losses.reversed().forEach(loss -> members.merge(loss.lost().key(), loss.lost(), GraphHistory::merged));
        Member self = Objects.requireNonNull(members.remove(own));
        return new PresenceGraph(self.hasServer(), self.connections(), List.copyOf(members.values()));
    }

    private static Member merged(Member newer, Member older) {
        SortedMap<PeerKey, Connection> links = byPeer(older);
        links.putAll(byPeer(newer));
        return new Member(
                newer.key(),
                newer.description(),
                newer.hasServer() || older.hasServer(),
                List.copyOf(links.values()),
                newer.details() != null ? newer.details() : older.details());
    }
}
