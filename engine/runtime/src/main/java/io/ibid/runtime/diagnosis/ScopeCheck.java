package io.ibid.runtime.diagnosis;

import static io.ibid.runtime.diagnosis.Sentences.capitalized;
import static io.ibid.runtime.diagnosis.Sentences.quoted;

import io.ibid.core.mesh.GraphHistory;
import io.ibid.core.mesh.PresenceGraph;
import io.ibid.core.query.SubscriptionQuery;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.sync.status.SyncFacts.Neighbour;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Set;

/**
 * Finds the sync scopes that keep a collection from a peer that subscribes to it. A server accepts every collection
 * without subscribing, so a scope that excludes servers counts as intended, unless another device asks that server for
 * the collection.
 */
final class ScopeCheck {

    private final Facts facts;

    /** The presence graph, including the links that are reconnecting. */
    private final PresenceGraph graph;

    /** The collections that this peer subscribes to and, if it is a server, those that its devices expect from it. */
    private final Set<String> wanted = new LinkedHashSet<>();

    private final List<Finding> findings = new ArrayList<>();

    private ScopeCheck(Facts facts, GraphHistory history) {
        this.facts = facts;
        this.graph = history.withLostLinks(facts.graph());
        facts.sync().subscriptions().forEach(query -> wanted.add(query.collection()));
        if (facts.isServer()) {
            facts.sync().neighbours().forEach(this::addExpectations);
        }
    }

    static List<Finding> findings(Facts facts, GraphHistory history) {
        ScopeCheck check = new ScopeCheck(facts, history);
        for (Neighbour neighbour : facts.sync().neighbours()) {
            check.checkOwnScopes(neighbour);
            check.checkRemoteScopes(neighbour);
        }
        return check.findings;
    }

    /**
     * Adds the collections that a device expects from this server. They exclude those that the device itself keeps from
     * the server.
     */
    private void addExpectations(Neighbour device) {
        device.subscriptions().stream()
                .map(SubscriptionQuery::collection)
                .filter(collection -> !device.withheld().contains(collection))
                .forEach(wanted::add);
    }

    private void checkOwnScopes(Neighbour neighbour) {
        facts.sync().scopes().byCollection().forEach((collection, scope) -> {
            if (!scope.admits(neighbour.peer().isServer())
                    && neighbour.subscriptions().stream()
                            .anyMatch(query -> query.collection().equals(collection))
                    && !(scope == SyncScope.BIG_PEER_ONLY && sharesServerWith(neighbour))) {
                add(
                        neighbour,
                        collection,
                        "This peer does not send " + quoted(collection) + " to " + name(neighbour)
                                + ", because the collection's sync scope is " + scope.text() + ".");
            }
        });
    }

    /**
     * Checks the collections that a neighbour withholds. A remote peer does not reveal its scope. While both peers have
     * a server, that scope may be BigPeerOnly, and the documents may arrive from the server.
     */
    private void checkRemoteScopes(Neighbour neighbour) {
        for (String collection : neighbour.withheld()) {
            if (wanted.contains(collection) && !sharesServerWith(neighbour)) {
                add(
                        neighbour,
                        collection,
                        capitalized(name(neighbour)) + " does not send " + quoted(collection)
                                + " to this peer, because of the sync scope that it has set for the collection.");
            }
        }
    }

    private boolean sharesServerWith(Neighbour neighbour) {
        PresenceGraph.Member member = graph.member(neighbour.peer().peerKey());
        return graph.hasServer() && member != null && member.hasServer();
    }

    private String name(Neighbour neighbour) {
        return neighbour.actsAsServer()
                ? "the server"
                : facts.name(neighbour.peer().peerKey());
    }

    private void add(Neighbour neighbour, String collection, String message) {
        findings.add(new Finding(Cause.SYNC_SCOPE, message, neighbour.peer().peerKey(), null, collection));
    }
}
