package io.ibid.simulation.workload;

import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.machine.Simulation;
import io.ibid.simulation.oracle.Guarantees;
import io.ibid.simulation.population.Population;
import io.ibid.simulation.population.SimulatedQuery;
import java.util.SplittableRandom;
import java.util.TreeMap;

/** Adds and cancels subscriptions and changes sync scopes at random, on running and on stopped peers. One thread. */
public final class SubscriptionChanges {
    private final Simulation simulation;
    private final SplittableRandom random;
    private final Population population;
    private final Traffic traffic;
    private final Guarantees guarantees;
    private final boolean keepsFirstQueries;

    /**
     * @param isOrdered whether causal order must be guaranteed throughout, so that no peer cancels an initial
     *     subscription
     */
    public SubscriptionChanges(
            Simulation simulation,
            Population population,
            Traffic traffic,
            Guarantees guarantees,
            boolean isOrdered,
            SplittableRandom random) {
        this.keepsFirstQueries = isOrdered || population.isShrinking();
        this.simulation = simulation;
        this.random = random;
        this.population = population;
        this.traffic = traffic;
        this.guarantees = guarantees;
    }

    /** Adds or cancels a subscription of a random peer, unless that peer is a server. */
    public void changeSubscription() {
        changeSubscription(any());
    }

    public void changeSubscription(SimulatedPeer peer) {
        int number = peer.number();
        if (population.servers().get(number)) {
            return;
        }
        SimulatedQuery query = Population.any(random, traffic.collections(), traffic.tenants());
        if (guarantees.subscribed(number).contains(query)) {
            if (!isReliedOn(number, query)) {
                guarantees.cancelled(number, query);
                simulation.trace(peer.address(), "cancel", query);
                SimulatedPeer.Process process = peer.process();
                if (process != null) {
                    process.unsubscribe(query.subscription());
                }
            }
        } else if (isAllowed(number, query)) {
            guarantees.added(number, query);
            simulation.trace(peer.address(), "subscribe", query);
            SimulatedPeer.Process process = peer.process();
            if (process != null) {
                process.subscribe(query.subscription());
            }
        }
    }

    /** Returns whether the subscription must stay, because causal order rests on a peer's initial subscriptions. */
    private boolean isReliedOn(int peer, SimulatedQuery query) {
        return keepsFirstQueries && population.queries().get(peer).contains(query);
    }

    private boolean isAllowed(int peer, SimulatedQuery query) {
        return !population.isShrinking()
                || peer == 0
                || population.queries().get(population.parents().get(peer)).stream()
                        .anyMatch(above -> above.covers(query));
    }

    /** Restricts or opens the sync scope of a random collection on a random peer. */
    public void changeScope() {
        changeScope(any());
    }

    public void changeScope(SimulatedPeer peer) {
        String collection =
                traffic.collections().get(random.nextInt(traffic.collections().size()));
        SyncScope[] scopes = SyncScope.values();
        SyncScope scope = random.nextBoolean() ? SyncScope.ALL_PEERS : scopes[random.nextInt(scopes.length)];
        TreeMap<String, SyncScope> changed =
                new TreeMap<>(guarantees.scopes(peer.number()).byCollection());
        changed.put(collection, scope);
        simulation.trace(peer.address(), "scope", collection + " " + scope.text());
        simulation.restrict(peer, new SyncScopes(changed));
    }

    /** Opens all scopes when the faults end, in most runs and in every shop. */
    public void calm(boolean isShop) {
        if (isShop || random.nextInt(5) > 0) {
            openScopes();
        }
    }

    /** Opens all scopes, and returns whether any was restricted. */
    public boolean openScopes() {
        boolean wasRestricted = simulation.peers().stream()
                .flatMap(peer -> guarantees.scopes(peer.number()).byCollection().values().stream())
                .anyMatch(scope -> scope != SyncScope.ALL_PEERS);
        simulation.peers().forEach(peer -> simulation.restrict(peer, new SyncScopes(new TreeMap<>())));
        return wasRestricted;
    }

    private SimulatedPeer any() {
        return simulation.peers().get(random.nextInt(simulation.peers().size()));
    }
}
