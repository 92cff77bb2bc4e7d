package io.ibid.simulation.workload;

import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.sync.subscription.Subscriptions;
import io.ibid.simulation.machine.Cluster;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.oracle.Claims;
import io.ibid.simulation.population.Population;
import io.ibid.simulation.population.Wish;
import java.util.SplittableRandom;
import java.util.TreeMap;

/**
 * People change their minds: they subscribe to more and to less, and they change to whom a device sends what, while it runs and while it does
 * not. One thread.
 */
public final class SubscriptionChanges {
    private final Cluster cluster;
    private final SplittableRandom random;
    private final Population population;
    private final Traffic traffic;
    private final Claims claims;

    public SubscriptionChanges(
            Cluster cluster, Population population, Traffic traffic, Claims claims, SplittableRandom random) {
        this.cluster = cluster;
        this.random = random;
        this.population = population;
        this.traffic = traffic;
        this.claims = claims;
    }

    /** Some peer that is no server wants something more or less. */
    public void changeWish() {
        changeWish(any());
    }

    public void changeWish(SimulatedPeer peer) {
        int number = peer.number();
        if (population.servers().get(number)) {
            return;
        }
        Wish wish = Population.any(random, traffic.collections(), traffic.tenants());
        if (claims.wished(number).contains(wish)) {
            if (!isReliedOn(number, wish)) {
                claims.cancelled(number, wish);
                cluster.trace(peer.address(), "cancel", wish);
                SimulatedPeer.Process process = peer.process();
                if (process != null) {
                    subscriptions(process).remove(wish.subscription());
                }
            }
        } else if (isAllowed(number, wish)) {
            claims.added(number, wish);
            cluster.trace(peer.address(), "subscribe", wish);
            SimulatedPeer.Process process = peer.process();
            if (process != null) {
                subscriptions(process).add(wish.subscription());
            }
        }
    }

    /** Where interests shrink from the root, what was wanted from the beginning is wanted for ever. */
    private boolean isReliedOn(int peer, Wish wish) {
        return population.isShrinking() && population.wishes().get(peer).contains(wish);
    }

    private boolean isAllowed(int peer, Wish wish) {
        return !population.isShrinking()
                || peer == 0
                || population.wishes().get(population.parents().get(peer)).stream()
                        .anyMatch(above -> above.covers(wish));
    }

    /** Some peer restricts to whom it sends a collection, or lifts that. */
    public void changeScope() {
        changeScope(any());
    }

    public void changeScope(SimulatedPeer peer) {
        String collection =
                traffic.collections().get(random.nextInt(traffic.collections().size()));
        SyncScope[] scopes = SyncScope.values();
        SyncScope scope = random.nextBoolean() ? SyncScope.ALL_PEERS : scopes[random.nextInt(scopes.length)];
        TreeMap<String, SyncScope> changed =
                new TreeMap<>(claims.scopes(peer.number()).byCollection());
        changed.put(collection, scope);
        cluster.trace(peer.address(), "scope", collection + " " + scope.text());
        cluster.restrict(peer, new SyncScopes(changed));
    }

    /** In most worlds, and in every shop, all is open again in the end. */
    public void openScopes(boolean isShop) {
        if (isShop || random.nextInt(5) > 0) {
            cluster.peers().forEach(peer -> cluster.restrict(peer, new SyncScopes(new TreeMap<>())));
        }
    }

    private SimulatedPeer any() {
        return cluster.peers().get(random.nextInt(cluster.peers().size()));
    }

    private static Subscriptions subscriptions(SimulatedPeer.Process process) {
        return process.database().sync().subscriptions();
    }
}
