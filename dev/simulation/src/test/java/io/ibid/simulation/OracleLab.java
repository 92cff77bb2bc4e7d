package io.ibid.simulation;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.ibid.core.database.Database;
import io.ibid.core.settings.SyncScope;
import io.ibid.core.settings.SyncScopes;
import io.ibid.core.store.Commit;
import io.ibid.core.store.Decided;
import io.ibid.core.store.change.Change;
import io.ibid.core.store.decision.Transaction;
import io.ibid.core.store.read.Published;
import io.ibid.core.store.record.DocumentKey;
import io.ibid.core.store.record.StoreId;
import io.ibid.core.value.DocumentId;
import io.ibid.core.value.Value;
import io.ibid.simulation.machine.Disk;
import io.ibid.simulation.machine.Machine;
import io.ibid.simulation.machine.SimulatedPeer;
import io.ibid.simulation.oracle.Guarantees;
import io.ibid.simulation.oracle.MeshOracle;
import io.ibid.simulation.oracle.Oracle;
import io.ibid.simulation.oracle.ShopOracle;
import io.ibid.simulation.oracle.Violation;
import io.ibid.simulation.population.Population;
import io.ibid.simulation.population.SimulatedQuery;
import io.ibid.simulation.population.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BooleanSupplier;
import java.util.function.Consumer;
import java.util.stream.IntStream;

/**
 * A chain of scripted peers that the oracles watch, as in a random run. Each peer dials the one before it. A test plants
 * a fault by changing a peer without telling the oracles.
 */
final class OracleLab {
    static final SimulatedQuery QUESTIONS = SimulatedQuery.whole("questions");
    static final SimulatedQuery ANSWERS = SimulatedQuery.whole("answers");
    static final List<SimulatedQuery> BOTH = List.of(QUESTIONS, ANSWERS);

    final Lab lab = new Lab();
    final Guarantees guarantees;
    final Oracle oracle;
    final MeshOracle mesh;
    final ShopOracle shop;
    private int answers;

    /**
     * Creates no peers yet. The first one that the test creates must be the server.
     *
     * @param isTree whether the subscriptions shrink along the chain
     * @param queries for each peer, the subscriptions that the oracles believe it to have from the start
     */
    OracleLab(boolean isTree, List<List<SimulatedQuery>> queries) {
        SessionFixture.silenceLogs();
        List<Integer> numbers = IntStream.range(0, queries.size()).boxed().toList();
        Population population = new Population(
                Topology.CHAIN,
                numbers.stream().map(peer -> Math.max(0, peer - 1)).toList(),
                numbers.stream()
                        .map(peer -> peer == 0 ? List.<Integer>of() : List.of(peer - 1))
                        .toList(),
                numbers.stream().map(peer -> peer == 0).toList(),
                queries.stream().<SortedSet<SimulatedQuery>>map(TreeSet::new).toList(),
                isTree);
        guarantees = new Guarantees(population);
        oracle = new Oracle(guarantees, 1);
        mesh = new MeshOracle(
                new MeshOracle.Conditions(population, Machine.quick(1, 1, 1), new TreeSet<>(), true, true, false),
                oracle,
                lab.peers);
        shop = new ShopOracle(oracle, lab.peers);
    }

    static DocumentKey question(String id) {
        return new DocumentKey(QUESTIONS.collection(), DocumentId.of(Value.of(id)));
    }

    static void assertViolates(String invariant, Runnable step) {
        assertThatThrownBy(step::run).isInstanceOf(Violation.class).hasMessageStartingWith(invariant + ": ");
    }

    /** Adds the next peer of the chain, with its real subscriptions. */
    SimulatedPeer add(List<SimulatedQuery> queries) {
        SimulatedPeer peer = lab.peer(lab.peers.isEmpty());
        start(peer, queries);
        lab.run(2_000);
        return peer;
    }

    /** Opens the peer, lets the oracles check it, and dials the peer before it. */
    void start(SimulatedPeer peer, List<SimulatedQuery> queries) {
        startUnwatched(peer, queries);
        Lab.process(peer).database().listen(commit -> published(peer.number(), commit));
        inspect(peer, state -> {
            mesh.started(peer.number(), state);
            if (peer.takeRestored()) {
                oracle.restored(peer.number(), state);
            } else {
                oracle.reopened(peer.number(), state);
            }
        });
    }

    /** Opens the peer so that the oracles see none of its commits, as if a crash always preceded the publication. */
    void startUnwatched(SimulatedPeer peer, List<SimulatedQuery> queries) {
        List<SimulatedPeer> dials = peer.number() == 0 ? List.of() : List.of(lab.peers.get(peer.number() - 1));
        lab.start(peer, dials, queries.stream().map(SimulatedQuery::query).toArray(String[]::new));
    }

    private void published(int peer, Commit commit) {
        StoreId origin = commit.origin();
        if (origin != null) {
            mesh.applied(peer, commit.after(), origin);
        }
        oracle.published(peer, commit);
        shop.published(peer, commit);
    }

    /** Replaces the peer's folder by the backup, and tells the oracles. */
    void restore(SimulatedPeer peer, Disk backup, List<SimulatedQuery> queries) {
        peer.die(false);
        peer.restore(backup, false);
        oracle.forgetStoresOf(peer.number());
        guarantees.restored(peer.number());
        shop.restored(peer.number());
        start(peer, queries);
    }

    void inspect(SimulatedPeer peer, Consumer<Published> check) {
        try (Published state = Lab.process(peer).database().published()) {
            check.accept(state);
        }
    }

    /** Runs a transaction that the oracles know of, and gives it time to travel. */
    void write(SimulatedPeer peer, Consumer<Transaction> writes) {
        Database database = Lab.process(peer).database();
        List<Decided> outcome = new ArrayList<>();
        database.writer()
                .submit(
                        head -> {
                            Transaction transaction =
                                    head.transaction(database.settings().writing());
                            writes.accept(transaction);
                            Change.Local change = (Change.Local) transaction.seal();
                            shop.decided(peer.number(), guarantees.user(peer.number()), head, change);
                            return change;
                        },
                        outcome::add);
        runUntil(() -> !outcome.isEmpty());
        assertThat(outcome.getFirst()).isInstanceOf(Decided.Committed.class);
        lab.run(2_000);
    }

    /** Creates or changes a question. */
    void ask(SimulatedPeer peer, String id) {
        write(peer, t -> Lab.insert(t, "questions", id, "at", (int) (lab.time.nowUs() / 1_000)));
    }

    /** Writes an answer, which depends on all that the peer shows, and requires that it reaches the receiver. */
    void answer(SimulatedPeer peer, SimulatedPeer receiver) {
        String id = "t0-" + answers++;
        write(peer, t -> Lab.insert(t, "answers", id, "n", 1));
        assertThat(Lab.knows(receiver, "answers", id)).isTrue();
    }

    void evict(SimulatedPeer peer, String question) {
        write(peer, t -> Lab.evict(t, "questions", question));
    }

    /** Cancels a subscription without telling the oracles, so that the peer's units lack what it selects. */
    void deafen(SimulatedPeer peer, SimulatedQuery query) {
        lab.unsubscribe(peer, query.query());
        lab.run(100);
    }

    /** Subscribes without telling the oracles, and waits for the backfill. */
    void listen(SimulatedPeer peer, SimulatedQuery query) {
        lab.subscribe(peer, query.query());
        lab.run(2_000);
    }

    /** Cuts the peer off from the one before it, in both directions. */
    void disconnect(SimulatedPeer peer) {
        String other = lab.peers.get(peer.number() - 1).address();
        lab.network.cut(peer.address(), other);
        lab.network.cut(other, peer.address());
    }

    /** Ends {@link #disconnect}, and gives the peers time to sync. */
    void reconnect(SimulatedPeer peer) {
        lab.network.heal(peer.address(), lab.peers.get(peer.number() - 1).address());
        lab.run(60_000);
    }

    static SyncScopes local(String... collections) {
        Map<String, SyncScope> scopes = new TreeMap<>();
        List.of(collections).forEach(collection -> scopes.put(collection, SyncScope.LOCAL_PEER_ONLY));
        return new SyncScopes(new TreeMap<>(scopes));
    }

    /** Sets the peer's sync scopes, and tells the oracles. */
    void restrict(SimulatedPeer peer, SyncScopes scopes) {
        guarantees.restricted(peer.number(), scopes);
        Lab.process(peer).restrictTo(scopes);
    }

    /** Checks I4 in one direction. */
    void requireCaughtUp(SimulatedPeer sender, SimulatedPeer receiver) {
        inspect(
                sender,
                has -> inspect(
                        receiver, gets -> oracle.requireCaughtUp(sender.number(), has, receiver.number(), gets)));
    }

    /** Checks I6 and I9. */
    void requireTokensHold(SimulatedPeer peer) {
        inspect(peer, state -> mesh.tokensHold(peer, state));
    }

    void runUntil(BooleanSupplier condition) {
        for (int ms = 0; ms < 120_000 && !condition.getAsBoolean(); ms++) {
            lab.run(1);
        }
        assertThat(condition.getAsBoolean()).isTrue();
    }
}
