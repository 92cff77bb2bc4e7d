package io.ibid.runtime.diagnosis;

import io.ibid.core.auth.IdSet;
import io.ibid.core.auth.Rights;
import io.ibid.core.auth.RuleSummary;
import io.ibid.core.env.PeerKey;
import io.ibid.core.mesh.Connection;
import io.ibid.core.mesh.KnownRights;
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
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Finds the pairs of peers in one presence graph that have documents for each other, but no path on which every relay
 * subscribes to those documents and may forward them. A gap is reported if this peer is one of its two ends, or the
 * relay.
 *
 * <p>Only certain gaps are reported. Two conditions cannot be compared by their hashes, so a filtered subscription
 * counts as too narrow only if one end subscribes to the whole collection. A relay is assumed to forward everything if
 * its subscriptions or rights are unknown, or if its rules cannot be compared with those of the ends.
 */
final class PathGaps {

    /** Why a relay does not carry the documents. */
    enum Obstacle {
        NO_SUBSCRIPTION,
        FILTERED_SUBSCRIPTION,
        PERMISSIONS
    }

    /** The two ends of a gap. A null key stands for the servers. */
    record Ends(@Nullable PeerKey one, @Nullable PeerKey other, String collection) {}

    record Gap(Ends ends, PeerKey relay, Obstacle obstacle) {}

    /** How much of a collection a peer subscribes to, in ascending order. */
    private enum Interest {
        NONE,
        /** The peer has documents of the collection, and no subscription. */
        OFFERS,
        FILTERED,
        WHOLE,
        UNKNOWN
    }

    /** A device, or all servers together. */
    private static final class Node {
        /** Null for the servers. */
        final @Nullable PeerKey key;

        final Function<String, Interest> interest;
        final KnownRights known;
        final List<Node> links = new ArrayList<>();

        Node(@Nullable PeerKey key, Function<String, Interest> interest, KnownRights known) {
            this.key = key;
            this.interest = interest;
            this.known = known;
        }

        Rights rights() {
            return Objects.requireNonNullElse(known.rights(), Rights.ALL);
        }
    }

    private final Facts facts;
    private final Node server = new Node(null, collection -> Interest.WHOLE, KnownRights.UNRESTRICTED);
    private final Node self;
    private final Map<PeerKey, Node> nodes = new LinkedHashMap<>();
    private final List<Gap> gaps = new ArrayList<>();

    private PathGaps(Facts facts, PresenceGraph graph) {
        this.facts = facts;
        this.self = facts.isServer()
                ? server
                : new Node(
                        facts.self(),
                        ownInterests(),
                        KnownRights.own(Rights.ofLogin(facts.sync().grant())));
        nodes.put(facts.self(), self);
        Map<PeerKey, KnownRights> rights = KnownRights.of(graph);
        for (PresenceGraph.Member member : graph.others()) {
            KnownRights known = Objects.requireNonNull(rights.get(member.key()));
            nodes.put(member.key(), new Node(member.key(), name -> interest(member.subscriptions(), name), known));
        }
        link(self, graph.connections(), graph.hasServer());
        for (PresenceGraph.Member member : graph.others()) {
            link(nodes.getOrDefault(member.key(), self), member.connections(), member.hasServer());
        }
    }

    static List<Gap> of(Facts facts, PresenceGraph graph) {
        SortedSet<String> collections = knownCollections(facts);
        List<Gap> gaps = new ArrayList<>();
        // A server may know thousands of shops, each with rights of its own. No path between two of them avoids the
        // server.
        for (PresenceGraph part : facts.isServer() ? graph.meshes() : List.of(graph)) {
            PathGaps search = new PathGaps(facts, part);
            collections.forEach(search::check);
            gaps.addAll(search.gaps);
        }
        return gaps;
    }

    /**
     * Returns the collections that this peer or a neighbour uses. No others can be checked, because presence carries
     * only the hashes of names.
     */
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

    private void link(Node node, List<Connection> connections, boolean hasServer) {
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

    /** Checks each set of ids that the rights of some peer name. */
    private void check(String collection) {
        int hash = Topic.whole(collection).collection();
        SortedSet<IdSet> named = new TreeSet<>();
        for (Node node : nodes.values()) {
            named.addAll(node.rights().read().of(hash));
            named.addAll(node.rights().write().of(hash));
        }
        for (IdSet ids : named) {
            new Demand(collection, ids, Interest.FILTERED).check();
            new Demand(collection, ids, Interest.WHOLE).check();
        }
    }

    /** The documents whose paths are checked: either a set of ids, or the whole collection. */
    private final class Demand {
        private final String collection;
        private final int hash;
        private final IdSet ids;
        private final Interest least;

        Demand(String collection, IdSet ids, Interest least) {
            this.collection = collection;
            this.hash = Topic.whole(collection).collection();
            this.ids = ids;
            this.least = least;
        }

        void check() {
            findGaps(self);
            if (!isRelayedBy(self)) {
                self.links.forEach(this::findGaps);
            }
        }

        private void findGaps(Node start) {
            if (!isWantedBy(start) && !isOfferedBy(start)) {
                return;
            }
            blockers(start).forEach((end, blocker) -> {
                if (blocker != start
                        && (start == self || blocker == self)
                        && (needs(end, start) || needs(start, end))) {
                    addGap(start, blocker, end);
                }
            });
        }

        /**
         * Searches the graph from one end, and prefers paths through relays. Returns for each node the first peer on
         * its path that does not relay, or the start if there is no such peer.
         */
        private Map<Node, Node> blockers(Node start) {
            Map<Node, Node> blockers = new LinkedHashMap<>();
            blockers.put(start, start);
            Deque<Node> queue = new ArrayDeque<>(List.of(start));
            while (!queue.isEmpty()) {
                Node node = queue.removeFirst();
                Node blocker = blockers.getOrDefault(node, start);
                if (blocker == start && !isRelayedBy(node)) {
                    blocker = node;
                }
                for (Node next : node.links) {
                    if (blockers.putIfAbsent(next, blocker) != null) {
                        continue;
                    }
                    if (blocker == start && isRelayedBy(next)) {
                        queue.addFirst(next);
                    } else {
                        queue.addLast(next);
                    }
                }
            }
            return blockers;
        }

        /**
         * Returns whether the receiver needs the sender's documents. Documents that a peer only offers to the server
         * probably match the filter of its relay, as with a shop's sensor and its gateway.
         */
        private boolean needs(Node receiver, Node sender) {
            boolean mayMatchFilter = receiver == server && least == Interest.WHOLE && !isSubscribedBy(sender);
            return isWantedBy(receiver) && isOfferedBy(sender) && !mayMatchFilter;
        }

        private void addGap(Node one, Node relay, Node other) {
            Ends ends = new Ends(one.key, other.key, collection);
            PeerKey key = Objects.requireNonNull(relay.key, "a server relays everything");
            if (mayCover(relay.rights().read()) && !isSubscribedBy(relay)) {
                boolean isFiltered = relay.interest.apply(collection) == Interest.FILTERED;
                gaps.add(new Gap(ends, key, isFiltered ? Obstacle.FILTERED_SUBSCRIPTION : Obstacle.NO_SUBSCRIPTION));
            } else if (one.known.rights() != null && other.known.rights() != null) {
                gaps.add(new Gap(ends, key, Obstacle.PERMISSIONS));
            }
        }

        private boolean isSubscribedBy(Node node) {
            return node.interest.apply(collection).compareTo(least) >= 0;
        }

        private boolean isWantedBy(Node node) {
            return isSubscribedBy(node)
                    && node.interest.apply(collection) != Interest.UNKNOWN
                    && node.rights().read().covers(hash, ids);
        }

        private boolean isOfferedBy(Node node) {
            Interest interest = node.interest.apply(collection);
            return (interest == Interest.OFFERS || (isSubscribedBy(node) && interest != Interest.UNKNOWN))
                    && node.rights().write().covers(hash, ids);
        }

        /** A reader passes on signed versions. {@link UnsignedRelayCheck} finds the documents that lack a signature. */
        private boolean isRelayedBy(Node node) {
            return isSubscribedBy(node) && mayCover(node.rights().read());
        }

        /**
         * Returns false if the rules are known to cover none of the ids. If the whole collection is demanded, rules
         * that cover only a part give false too.
         */
        private boolean mayCover(RuleSummary rules) {
            return rules.of(hash).stream()
                    .anyMatch(covered -> !covered.isDisjointFrom(ids)
                            && (least != Interest.WHOLE || covered.contains(ids) || !ids.contains(covered)));
        }
    }
}
