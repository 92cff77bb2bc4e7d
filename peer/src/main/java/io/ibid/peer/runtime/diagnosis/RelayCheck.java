package io.ibid.peer.runtime.diagnosis;

import static io.ibid.peer.runtime.diagnosis.Sentences.capitalized;
import static io.ibid.peer.runtime.diagnosis.Sentences.quoted;

import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.Connection;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.mesh.SubscriptionSummary;
import io.ibid.core.mesh.Topic;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.settings.SyncScope;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the relays whose subscriptions are too narrow. A peer passes on only the documents that it subscribes to, so two peers that share a
 * collection need a path on which every relay subscribes to it. The check reports a gap if this peer is one of its ends, or its relay.
 *
 * <p>Two conditions cannot be compared by their hashes. So a filtered subscription counts as too narrow only if an end takes the whole
 * collection, and a peer that does not publish its subscriptions counts as relaying everything.
 */
final class RelayCheck {
    /** How much of a collection a peer subscribes to, in ascending order. */
    private enum Interest {
        NONE,
        /** It has documents of the collection, and no subscription. */
        OFFERS,
        FILTERED,
        WHOLE,
        UNKNOWN
    }

    /** A device, or all servers together. */
    private static final class Node {
        /** Null for this peer, and for the servers. */
        final @Nullable PeerKey key;

        final Function<String, Interest> interest;
        final List<Node> links = new ArrayList<>();

        Node(@Nullable PeerKey key, Function<String, Interest> interest) {
            this.key = key;
            this.interest = interest;
        }
    }

    /** The documents in question: some of a collection, or all of it. */
    private record Demand(String collection, Interest least) {
        boolean isRelayedBy(Node node) {
            return node.interest.apply(collection).compareTo(least) >= 0;
        }

        boolean isWantedBy(Node node) {
            return isRelayedBy(node) && node.interest.apply(collection) != Interest.UNKNOWN;
        }

        boolean isOfferedBy(Node node) {
            return isWantedBy(node) || node.interest.apply(collection) == Interest.OFFERS;
        }
    }

    private final Facts facts;
    private final Node server = new Node(null, collection -> Interest.WHOLE);
    private final Node self;
    private final List<Finding> findings = new ArrayList<>();

    private RelayCheck(Facts facts) {
        this.facts = facts;
        this.self = facts.isServer() ? server : new Node(null, ownInterests());
        buildGraph();
    }

    static List<Finding> findings(Facts facts) {
        RelayCheck check = new RelayCheck(facts);
        for (String collection : knownCollections(facts)) {
            check.check(new Demand(collection, Interest.FILTERED));
            check.check(new Demand(collection, Interest.WHOLE));
        }
        return check.findings;
    }

    /** Presence carries only the hashes of names, so a peer can check the collections that it or a neighbour uses. */
    private static SortedSet<String> knownCollections(Facts facts) {
        SortedSet<String> names = new TreeSet<>(facts.collections());
        facts.sync().subscriptions().forEach(query -> names.add(query.collection()));
        facts.sync()
                .neighbours()
                .forEach(neighbour -> neighbour.subscriptions().forEach(query -> names.add(query.collection())));
        return names;
    }

    private Function<String, Interest> ownInterests() {
        Map<String, Interest> interests = new LinkedHashMap<>();
        facts.collections().stream()
                .filter(collection -> facts.sync().scopes().of(collection) == SyncScope.ALL_PEERS)
                .forEach(collection -> interests.put(collection, Interest.OFFERS));
        for (SubscriptionQuery query : facts.sync().subscriptions()) {
            interests.merge(
                    query.collection(),
                    query.isUnfiltered() ? Interest.WHOLE : Interest.FILTERED,
                    (before, added) -> before == Interest.WHOLE ? before : added);
        }
        return collection -> interests.getOrDefault(collection, Interest.NONE);
    }

    private static Interest interest(@Nullable SubscriptionSummary summary, String collection) {
        if (summary == null) {
            return Interest.UNKNOWN;
        }
        if (summary.subscribesTo(collection)) {
            return summary.subscribesToAllOf(collection) ? Interest.WHOLE : Interest.FILTERED;
        }
        return summary.topics().contains(Topic.offered(collection)) ? Interest.OFFERS : Interest.NONE;
    }

    private void buildGraph() {
        PresenceGraph graph = facts.graph();
        Map<PeerKey, Node> nodes = new LinkedHashMap<>();
        nodes.put(facts.self(), self);
        for (PresenceGraph.Member member : graph.others()) {
            nodes.put(member.key(), new Node(member.key(), collection -> interest(member.subscriptions(), collection)));
        }
        link(self, graph.connections(), graph.hasServer(), nodes);
        for (PresenceGraph.Member member : graph.others()) {
            link(nodes.getOrDefault(member.key(), self), member.connections(), member.hasServer(), nodes);
        }
    }

    private void link(Node node, List<Connection> connections, boolean hasServer, Map<PeerKey, Node> nodes) {
        for (Connection connection : connections) {
            Node other = nodes.get(connection.peer());
            if (other != null) {
                node.links.add(other);
            }
        }
        if (hasServer) {
            node.links.add(server);
            server.links.add(node);
        }
    }

    private void check(Demand demand) {
        findGaps(self, demand);
        if (!demand.isRelayedBy(self)) {
            self.links.forEach(neighbour -> findGaps(neighbour, demand));
        }
    }

    /** Searches from one end, through the peers that relay first. What is reached only later lies behind a relay that is too narrow. */
    private void findGaps(Node start, Demand demand) {
        if (!demand.isOfferedBy(start)) {
            return;
        }
        // For each node that was reached, the first narrow relay on its path, or the start if there is none.
        Map<Node, Node> blockers = new LinkedHashMap<>(Map.of(start, start));
        Deque<Node> queue = new ArrayDeque<>(List.of(start));
        while (!queue.isEmpty()) {
            Node node = queue.removeFirst();
            Node blocker = blockers.getOrDefault(node, start);
            if (blocker == start && !demand.isRelayedBy(node)) {
                blocker = node;
            }
            for (Node next : node.links) {
                if (blockers.putIfAbsent(next, blocker) != null) {
                    continue;
                }
                if (blocker == start && demand.isRelayedBy(next)) {
                    queue.addFirst(next);
                } else {
                    queue.addLast(next);
                }
                boolean isInvolved = start == self || blocker == self;
                if (blocker != start && isInvolved && (needs(start, next, demand) || needs(next, start, demand))) {
                    findings.add(gap(start, blocker, next, demand.collection()));
                }
            }
        }
    }

    /** What a peer only offers to the server probably matches the filter of its relay, as with a shop's sensor and its gateway. */
    private boolean needs(Node receiver, Node sender, Demand demand) {
        boolean mayMatchFilter = receiver == server && demand.least() == Interest.WHOLE && !demand.isWantedBy(sender);
        return demand.isWantedBy(receiver) && demand.isOfferedBy(sender) && !mayMatchFilter;
    }

    private Finding gap(Node one, Node relay, Node other, String collection) {
        boolean isFiltered = relay.interest.apply(collection) == Interest.FILTERED;
        String message = capitalized(name(relay)) + " is the relay between " + name(one) + " and " + name(other)
                + ", but its subscriptions are too narrow: it passes on "
                + (isFiltered ? "only some" : "no") + " documents of " + quoted(collection) + ".";
        return new Finding(Cause.NARROW_RELAY, message, relay.key, null, collection);
    }

    private String name(Node node) {
        if (node.key != null) {
            return facts.name(node.key);
        }
        return node == server ? "the server" : "this peer";
    }
}
